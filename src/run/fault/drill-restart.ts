/** The end of a restore drill: a restart, which shows a restore that also replaces newer data. */
import { ofKind } from '../../checker/run-index.ts';
import { isDrill } from '../../fault/catalogue.ts';
import type { Injection } from '../../fault/fault.ts';
import { freezeContainers } from '../../fault/pods/all-delete-with-claims.ts';
import { deletePods } from '../../fault/pods/delete-pods.ts';
import { readDurability } from '../../fault/server/persistence.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { RestartedCanary } from '../../model/event/data.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { stepsOf } from '../../model/fault-step.ts';
import { defaultGraceSeconds } from '../../model/kube/workload.ts';
import { parseInfo } from '../../redis/info.ts';
import type { Expectation } from '../../topology/topology.ts';
import type { TopologyContext } from '../context.ts';
import { canaryValue, readServices } from '../evidence/audit.ts';
import { collectLogs, keepLogsBeforeFault } from '../evidence/collect-logs.ts';
import type { RunKeys } from '../keys.ts';
import { throwIfInfrastructureFailed } from '../setup/start/infrastructure-failure.ts';
import { awaitHealthy } from '../setup/start/settle.ts';
import { recoveryTimeoutMs, timingOf } from '../watch/fault-timing.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import { redisServers, sentinelServers } from '../watch/world.ts';
import { save } from './disk/save.ts';
import { injectionOf } from './inject/injection.ts';
import { awaitStopped } from './inject/landing.ts';
import { askChecker } from './judge/judge.ts';

const id = 'restart';
const newer = 'newer than the backup';
const settleMs = 10_000;
const stableMs = 3000;
/** A frozen sidecar would use up a longer grace period, and the data is saved beforehand. */
const graceSeconds = defaultGraceSeconds;
const freezeMs = 900_000;

/**
 * Gives each restored canary a value that no backup has, restarts all servers, and reads the canaries.
 * This follows the audit, so that a restart can neither destroy nor repair the restore's evidence.
 * @throws InfrastructureError when a canary cannot be written, or a server does not stop
 */
export async function restartRestored(context: TopologyContext, keys: RunKeys): Promise<void> {
  const { plan, recorder, topology, progress, signal } = context;
  const restored = isDrill(plan) ? await restoredCanaries(context, keys) : [];
  if (restored.length === 0) return;
  await collectLogs(context);
  recorder.record({ kind: 'measuring' });
  using _logs = await keepLogsBeforeFault(context, id);
  const expectation = topology.expect(recorder.world);
  if (!(await awaitHealthy(context, expectation, 0, settleMs))) {
    recorder.record({ kind: 'drill-restart', outcome: 'skipped', canaries: [] });
    return;
  }
  progress.say('restarting the restored servers, which keep their claims');
  const injection = restartOf(context, keys);
  await freezeSidecars(context, injection);
  const { askOwner, readDeadlineUs } = readServices(context);
  for (const key of restored) {
    const { answer } = await askOwner(key, ['SET', key, newer], readDeadlineUs());
    if (!answer?.ok) {
      const why = answer?.error.message ?? 'the key has no owner';
      throw new InfrastructureError(`cannot write ${key} before the drill's restart: ${why}`);
    }
  }
  const { targets } = injection;
  const saved = await Promise.all(
    targets.map((target) => saveToClaim(context, injection, target).catch(() => null)),
  );
  signal.throwIfAborted();
  const outcome = (await restart(context, injection, expectation)) ? 'recovered' : 'unrecovered';
  if (outcome === 'unrecovered') await throwIfInfrastructureFailed(context);
  const read = async (key: string): Promise<RestartedCanary> => {
    const { owner, answer } = await askOwner(key, ['GET', key], readDeadlineUs());
    const pod = owner?.pod.name ?? null;
    const wasOnClaim = saved[targets.findIndex((target) => target.pod === pod)] ?? null;
    if (!answer?.ok) return { pod, wasOnClaim, value: 'unread' };
    const other = answer.reply === canaryValue(context, key) ? 'reverted' : 'lost';
    return { pod, wasOnClaim, value: answer.reply === newer ? 'kept' : other };
  };
  const canaries = await Promise.all(restored.map(read));
  recorder.record({ kind: 'drill-restart', outcome, canaries });
}

/** The canaries that the audit found although a fault had destroyed every copy. */
function restoredCanaries(context: TopologyContext, keys: RunKeys): Promise<readonly string[]> {
  const found = ofKind(context.recorder.events, 'canary').flatMap(
    ({ stage, key, value, expected }) => (stage === 'after' && value === expected ? key : []),
  );
  return askChecker(
    context,
    'destroyedKeys',
    keys.canaries.filter((key) => found.includes(key)),
  );
}

/** All pods are held until the last has stopped, so that none syncs from a server that still runs. */
function restartOf(context: TopologyContext, keys: RunKeys): Injection {
  const { world } = context.recorder;
  const targets = context.topology.targets(world);
  const canHold = targets.every(
    ({ uid }) => world.pods.get(uid)?.pod.owner?.kind === 'StatefulSet',
  );
  const [step] = stepsOf(context.plan.faults);
  const injection = injectionOf(context, keys, { id, step, targets }, { healAfterMs: freezeMs });
  return { ...injection, hold: canHold ? 'auto' : 'none', graceSeconds, besideOthers: true };
}

/** A sidecar that backed the new value up would hide a restore that replaces newer data. */
function freezeSidecars(context: TopologyContext, injection: Injection): Promise<void> {
  const servers = [...redisServers(context), ...sentinelServers(context)];
  return freezeContainers({
    ...injection,
    runningContainersOf: (target) =>
      injection
        .runningContainersOf(target)
        .filter((name) => !servers.some((one) => one.pod === target.pod && one.container === name)),
  });
}

/** @returns whether the set-up recovered */
async function restart(
  context: TopologyContext,
  injection: Injection,
  expectation: Expectation,
): Promise<boolean> {
  const { targets, signal } = injection;
  const timeoutMs = recoveryTimeoutMs(context, { timing: timingOf(context), targets });
  // After an error, the provider releases the holds when it ends.
  const holds = await deletePods(injection);
  await Promise.all(targets.map((target) => awaitStopped(context, target)));
  await Promise.all(holds.map((hold) => hold.release(signal)));
  if (!(await awaitHealthy(context, expectation, 0, timeoutMs))) return false;
  return awaitHealthy(context, expectation, stableMs, timeoutMs);
}

/**
 * Whether the server's claim has the last write; null if unknown. A server that misses its save at
 * shutdown would load the restored snapshot again, which is not the restore's doing.
 */
async function saveToClaim(
  context: TopologyContext,
  injection: Injection,
  target: FaultTarget,
): Promise<boolean | null> {
  const offsetOf = async (server: FaultTarget): Promise<number> => {
    const info = parseInfo(String(await injection.ask(server, ['INFO', 'replication'])));
    return Number(info.get('replication')?.get('master_repl_offset'));
  };
  const master = injection.targets.find(
    (one) => one.role === 'master' && one.shard === target.shard,
  );
  const written = await offsetOf(master ?? target);
  const wait = { what: `${target.pod} to copy the last write`, timeoutMs: settleMs, everyMs: 50 };
  await waitExcludingStalls(context, wait, async () =>
    (await offsetOf(target)) >= written
      ? { done: true, value: null }
      : { done: false, seen: 'it lags' },
  );
  const { container, settings } =
    ofKind(context.recorder.events, 'server-profile').findLast(({ pod }) => pod === target.pod) ??
    {};
  if (!container?.dataClaim) return container && settings?.dir ? false : null;
  const durability = await readDurability(injection, target);
  if (durability.appendOnly) return true;
  if (!durability.save) return durability.save === null ? null : false;
  return !(await save(context, injection, target, durability)).saveFailed;
}
