import { isForbidden, nullIfUnanswered } from '../../../fault/server/persistence.ts';
import { DeadlineError, describeError } from '../../../model/errors.ts';
import type { FaultTarget } from '../../../model/fault.ts';
import { parseInfo } from '../../../redis/info.ts';
import type { Expectation } from '../../../topology/topology.ts';
import type { Applications } from '../../applications/side-by-side.ts';
import type { TopologyContext } from '../../context.ts';
import { type InjectedFault, recordFault } from '../../injected-fault.ts';
import { awaitAcknowledgedLoad } from '../../load/load.ts';
import type { Load } from '../../load/recorded-load.ts';
import { awaitHealthy } from '../../setup/start/settle.ts';
import { recoveryTimeoutMs } from '../../watch/fault-timing.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { serverIn } from '../../watch/world.ts';
import { incarnationOf } from '../inject/incarnation.ts';
import { maxBackOffMs } from '../inject/landing.ts';
import type { ConsumersInFault } from '../recovery/await-applications.ts';
import { currentExpectation } from '../rollout/applied-upgrade.ts';
import { awaitServed } from './await-served.ts';

/** A master waits for its replicas for up to ten seconds, and may then save. */
const shutdownTimeoutMs = 30_000;
/** A container that still runs this long after its server was stopped will not end by itself. */
const outlivedAfterMs = 15_000;
/** A command ends with this code when its container ends first. */
const killedExitCode = 137;

type Server = NonNullable<ReturnType<typeof serverIn>>;

interface Watched {
  readonly load: Load;
  readonly expectation: Expectation;
  readonly applications: Applications;
  readonly consumers: ConsumersInFault;
}

/**
 * Waits for the server's next start once its disk has space again. A stopped server is left to the
 * kubelet. A running server is restarted, but only after it has recovered by itself and the
 * application has had its time, because the restart would hide a failure to recover.
 */
export async function awaitNextStart(
  context: TopologyContext,
  injected: InjectedFault,
  { load, expectation, applications, consumers }: Watched,
): Promise<void> {
  const { recorder, progress } = context;
  const [target] = injected.targets;
  const server = target && serverIn(context, target);
  if (!target || !server) return;
  const record = (
    wait: 'back-off' | 'restart',
    fromUs: number,
    more: { watchedFromUs?: number } = {},
  ) => recorder.record({ kind: 'disk-recovery', faultId: injected.id, wait, fromUs, ...more });
  const missed = (why: string) =>
    recordFault(
      context,
      injected,
      'missed',
      `${target.pod} was not seen to load its files: ${why}`,
    );

  const releasedUs = recorder.nowUs();
  const afterBackOff = nextStartOf(context, target);
  if (await isDown(context, server)) {
    if (await afterBackOff()) record('back-off', releasedUs);
    return;
  }
  const expected = currentExpectation(context, expectation);
  const { id: faultId, injectedUs, timing } = injected;
  const deadlineMs = recoveryTimeoutMs(context, injected);
  const isHealthy = await awaitHealthy(context, expected, 0, deadlineMs);
  const watchedFromUs = recorder.nowUs();
  if (isHealthy) {
    await Promise.all([
      applications.beforeRestart?.({ faultId, injectedUs, healedUs: releasedUs, deadlineMs }),
      // An application that is stuck only in part shows that over a stability window.
      context.clock.sleep(context.setup.shipped ? 0 : timing.stableMs, context.signal),
    ]);
    await Promise.all([
      awaitServed(context, injected, { load, applications }, releasedUs),
      consumers.beforeRestart(injected),
    ]);
  }
  const hasRecovered = isHealthy && (await awaitAcknowledgedLoad(context, load));
  // The kubelet has restarted the server since its writes failed.
  if (incarnationOf(recorder.world, target) !== injected.runIds.get(target.uid)) return;
  if (!hasRecovered) return missed('it did not recover, so the run did not restart it');

  progress.say(`restarting the server of ${target.pod}, to see that its files load`);
  const stopUs = recorder.nowUs();
  const afterShutdown = nextStartOf(context, target);
  const obstacle = await stopServer(context, target, server);
  if (obstacle !== null) return missed(obstacle);
  if (!(await afterShutdown(outlivedAfterMs))) await killIfOutlived(context, target, server);
  if (await afterShutdown())
    record('restart', stopUs, context.setup.shipped ? {} : { watchedFromUs });
  else missed('its container did not start again after the run had told the server to stop');
}

/**
 * Stops the server with SHUTDOWN, or where that is not allowed with SIGTERM, which it treats alike.
 * @returns why it could not be told to stop; null when it was
 */
export async function stopServer(
  { observer, provider, signal }: TopologyContext,
  { pod, uid }: FaultTarget,
  { address, container }: Server,
): Promise<string | null> {
  const options = { timeoutMs: shutdownTimeoutMs };
  // A server that shuts down closes the connection without a reply.
  const answer = await observer.ask(address, ['SHUTDOWN'], options);
  if (answer.ok || !['ERR', 'NOPERM'].includes(answer.error.class)) return null;
  const refusal = `it refuses SHUTDOWN (${answer.error.message})`;
  if (!isForbidden(refusal)) return refusal;

  const info = await observer.ask(address, ['INFO', 'server']);
  const pid = info.ok ? Number(parseInfo(String(info.reply)).get('server')?.get('process_id')) : 0;
  if (!(pid > 0)) return `${refusal} and does not report its process_id`;
  if (pid === 1 && provider.signalProcess) {
    await provider.signalProcess({ name: pod, uid }, container, 'SIGTERM', signal);
    return null;
  }
  // The container's first process need not pass a signal on.
  const kill = ['sh', '-c', `kill -TERM ${pid}`];
  const failure = await provider.exec(pod, container, kill, options, signal).then(
    ({ exitCode, stderr }) =>
      exitCode === 0 || exitCode === killedExitCode ? null : stderr.toString().trim(),
    (error: unknown) => nullIfUnanswered(error) ?? describeError(error),
  );
  return failure === null ? null : `${refusal}, and kill failed in its container (${failure})`;
}

async function isDown({ observer }: TopologyContext, { address }: Server): Promise<boolean> {
  const ping = await observer.ask(address, ['PING']);
  return !ping.ok && ping.error.class === 'ECONNREFUSED';
}

/** A start script may outlive the server that the run stopped, and nothing would then restart it. */
async function killIfOutlived(
  context: TopologyContext,
  { pod, uid }: FaultTarget,
  server: Server,
): Promise<void> {
  const { recorder, provider, signal } = context;
  if (!(await isDown(context, server))) return;
  const containers = recorder.world.pods.get(uid)?.pod.containers;
  if (containers?.find(({ name }) => name === server.container)?.state !== 'running') return;
  await provider
    .signalProcess?.({ name: pod, uid }, server.container, 'SIGKILL', signal)
    .catch(nullIfUnanswered);
}

/** Returns a wait for the server's first start from now on, which says whether it came. */
function nextStartOf(
  context: TopologyContext,
  target: FaultTarget,
): (timeoutMs?: number) => Promise<boolean> {
  const state = () => {
    const { world } = context.recorder;
    const containers = world.pods.get(target.uid)?.pod.containers;
    const restarts = containers?.find(({ name }) => name === target.container)?.restarts;
    return { restarts, runId: incarnationOf(world, target) };
  };
  const before = state();
  const wait = { what: `${target.pod} to start again`, everyMs: 50 };
  return (timeoutMs = maxBackOffMs) =>
    waitExcludingStalls(context, { ...wait, timeoutMs }, () => {
      const { restarts, runId = before.runId } = state();
      return restarts !== before.restarts || runId !== before.runId
        ? { done: true, value: true }
        : { done: false, seen: 'its container has not restarted' };
    }).catch((error: unknown) => {
      if (error instanceof DeadlineError) return false;
      throw error;
    });
}
