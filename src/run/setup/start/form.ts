import { DeadlineError, InfrastructureError } from '../../../model/errors.ts';
import { type Address, authorityOf } from '../../../redis/address.ts';
import { cliTlsArguments, tlsFilesQuestion } from '../../../redis/cli-tls.ts';
import { formedWithinMs } from '../../../rules/green-within.ts';
import { startAllowance } from '../../../rules/start-allowance.ts';
import { type Former, formerOf } from '../../../topology/form.ts';
import { isOfServers, livePods } from '../../../topology/state.ts';
import { askElsewhere } from '../../find/ask-servers.ts';
import { owningResource } from '../../find/operators.ts';
import { type ObservedStage, type SeenStage, SetupBroken } from '../../stage.ts';
import { waitPatiently } from '../../watch/patience.ts';
import { untilAnswered } from '../../watch/until-answered.ts';
import { type RedisServer, redisServers, sentinelServers } from '../../watch/world.ts';
import { formsItself, workloadsOf } from '../servers/wanted-pods.ts';
import { throwClusterTrouble } from './cluster-trouble.ts';
import { recordLogs, throwSentinelTrouble, watchStarts } from './ready.ts';
import { endedServer } from './start-trouble.ts';
import { watchRefusals, whyUnseen } from './unseen.ts';

/**
 * Nodes that know only themselves for this long will not form a cluster on their own
 * (docs/design/contract.md).
 */
const aloneMs = 15_000;
/** How long a running server may take to answer. After that, whatever prevents it will last. */
const answerMs = 30_000;
/** How long a Service may take to lead to a pod that runs already. */
const routedMs = 10_000;

type FormedBy = 'tool' | 'self' | 'already';

/**
 * Makes sure that the set-up is formed: it already is, the manifests do it, or we do, as `--form`
 * says. Pods that an operator owns are left to it, unless `--form tool` says otherwise.
 * @returns who did it
 * @throws SetupBroken when it has not formed by its deadline
 */
export async function form(stage: ObservedStage): Promise<FormedBy> {
  const former = formerOf(stage.topology);
  const by = await whoForms(stage, former);
  stage.progress.status(by === 'tool' ? 'forming' : `formed by ${by}`);
  const result =
    by === 'tool' && former !== null
      ? await formOurselves(stage, former)
      : { ok: true, detail: `formed by ${by}` };
  if (result.ok) {
    await hasFormed(stage).catch(async (error: unknown) => {
      if (!(error instanceof DeadlineError)) throw error;
      await throwClusterTrouble(stage);
      await throwSentinelTrouble(stage);
      const { world } = stage.recorder;
      const owner = by === 'self' && former?.met(world) === false ? operatorResource(stage) : null;
      const left = owner === null ? {} : { owner };
      stage.recorder.record({ kind: 'formed', ok: false, by, detail: error.message, ...left });
      const wrong = stage.topology.violations(world, stage.topology.expect(world));
      const ofServers = wrong.filter(isOfServers).map((violation) => violation.wrong);
      throw new SetupBroken(error.message, { cause: error, wrong: ofServers });
    });
  }
  stage.recorder.record({ kind: 'formed', ok: result.ok, by, detail: result.detail });
  if (!result.ok) throw new SetupBroken(result.detail);
  return by;
}

async function whoForms(stage: ObservedStage, former: Former | null): Promise<FormedBy> {
  const { form: wish } = stage.plan.setup;
  if (stage.topology.formed(stage.recorder.world).done) return 'already';
  if (former === null || wish === 'self' || (wish === 'auto' && formsItself(stage.setup)))
    return 'self';
  if (wish === 'tool' || stage.setup.shipped) return 'tool';
  if (operatorResource(stage) !== null) return 'self';
  return (await staysAlone(stage, former)) ? 'tool' : 'self';
}

/** The custom resource that owns Redis pods, as `KIND/NAME`; null when there is none. */
function operatorResource({ setup, recorder }: SeenStage): string | null {
  const pods = livePods(recorder.world);
  return pods.flatMap((pod) => owningResource(setup.objects, pod) ?? [])[0] ?? null;
}

async function formOurselves(stage: ObservedStage, former: Former) {
  const members = [...redisServers(stage)].sort((a, b) =>
    a.pod.localeCompare(b.pod, 'en', { numeric: true }),
  );
  const met = await meetingPlaceOf(stage, former, members[0]);
  const formed = former.form({
    provider: stage.provider,
    members: members.map(({ pod, container, ip, port }, index) =>
      index === 0 && met !== null
        ? { pod, container, ip: met.host, port: met.port }
        : { pod, container, ip, port },
    ),
    tls: await tlsArguments(stage, members[0]),
    password: stage.setup.password,
    user: stage.setup.user,
    timeoutMs: formedWithinMs(stage.plan.assert, { podMs: 0 }),
    signal: stage.signal,
  });
  return formed.catch(async (error: unknown) => {
    if (error instanceof InfrastructureError) await blameServers(stage, error);
    throw error;
  });
}

/** Where the others are told to meet the first server; null when nothing is known of it. */
async function meetingPlaceOf(
  { clock, signal, observer, recorder }: ObservedStage,
  former: Former,
  first: RedisServer | undefined,
): Promise<Address | null> {
  const server = first && recorder.world.views.get(first.uid)?.server;
  if (!first || !server) return null;
  const untilUs = clock.nowUs() + routedMs * 1000;
  return former.meetingPlace({ host: first.ip, port: first.port }, server, async (at, argv) => {
    const { reply } = await untilAnswered({ clock, signal, untilUs }, async () => {
      const answer = await observer.ask(authorityOf(at), argv);
      return answer.ok
        ? { reply: answer.reply, error: null }
        : { reply: null, error: answer.error };
    });
    return reply;
  });
}

/** The TLS options for redis-cli in the pod from which the cluster is formed; empty without TLS. */
async function tlsArguments(
  { observer, setup }: ObservedStage,
  server: RedisServer | undefined,
): Promise<readonly string[]> {
  if (!setup.tls || server === undefined) return [];
  const answer = await observer.ask(server.address, tlsFilesQuestion);
  return cliTlsArguments(answer.ok ? answer.reply : null);
}

/**
 * @throws SetupBroken when a server has ended meanwhile, because that explains why no command could
 * run in its pod
 */
async function blameServers(stage: SeenStage, cause: Error): Promise<void> {
  for (const pod of livePods(stage.recorder.world)) {
    const ended = endedServer(pod);
    if (ended === null) continue;
    await recordLogs(stage, pod);
    throw new SetupBroken(`pod ${pod.name}: ${ended}`, { cause });
  }
}

/** Waits until the observer has looked at every Redis pod once. */
export async function everyServerSeen(stage: SeenStage): Promise<void> {
  const { recorder } = stage;
  const starting = watchStarts(stage, 'redis');
  const throwRefused = watchRefusals(stage);
  const elsewhere = askElsewhere(stage);
  await waitPatiently(
    stage,
    {
      what: 'the observer to reach every Redis pod',
      timeoutMs: answerMs + podMs(stage),
      everyMs: 20,
    },
    async () => {
      await starting.throwTrouble();
      await elsewhere();
      const refused = throwRefused();
      const pods = livePods(recorder.world);
      const unseen = pods.filter(
        (pod) =>
          recorder.world.views.get(pod.uid)?.server === undefined ||
          recorder.world.views.get(pod.uid)?.server === null,
      );
      const waiting = [
        ...unseen.map(
          ({ name, uid }) => `${name}: ${recorder.world.views.get(uid)?.error ?? 'no answer yet'}`,
        ),
        // Sentinels need not answer here: that they exist is enough to tell what the set-up is.
        ...sentinelServers(stage)
          .filter(({ uid }) => !recorder.world.sentinels.has(uid))
          .map(({ pod, container }) => `${pod}/${container}: not looked at yet`),
        ...(refused === null ? [] : [refused.message]),
      ];
      return waiting.length === 0
        ? { done: true, value: undefined }
        : { done: false, seen: waiting.join('; ') };
    },
  ).catch(async (error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    const why = await whyUnseen(stage, error);
    if (why instanceof SetupBroken) {
      for (const pod of livePods(recorder.world)) {
        if (recorder.world.views.get(pod.uid)?.status !== 'ok') await recordLogs(stage, pod);
      }
    }
    throw why;
  });
}

async function hasFormed(stage: ObservedStage): Promise<void> {
  const { recorder, topology } = stage;
  const wait = {
    what: `the ${topology.called} to be formed`,
    timeoutMs: formedWithinMs(stage.plan.assert, { podMs: podMs(stage) }),
    everyMs: 20,
  };
  const throwRefused = watchRefusals(stage);
  await waitPatiently(stage, wait, () => {
    throwRefused();
    const { done, seen } = topology.formed(recorder.world);
    return done ? { done: true, value: undefined } : { done: false, seen };
  });
}

/**
 * Whether all nodes still know only themselves some time after all pods are ready, or after they
 * should be according to their manifests; then they may be waiting for us to form the cluster.
 * False as soon as one node has met another.
 */
async function staysAlone(stage: ObservedStage, former: Former): Promise<boolean> {
  const { clock, recorder } = stage;
  const startUs = clock.nowUs();
  const readyMs = podMs(stage);
  let sinceUs: number | null = null;
  const timeoutMs = readyMs + aloneMs + 5000;
  return waitPatiently(
    stage,
    { what: 'the nodes to meet or to stay alone', timeoutMs, everyMs: 100 },
    () => {
      const pods = livePods(recorder.world);
      if (former.met(recorder.world)) return { done: true, value: false };
      const nowUs = clock.nowUs();
      const due = pods.every(({ ready }) => ready) || nowUs - startUs >= readyMs * 1000;
      if (due) sinceUs ??= nowUs;
      if (sinceUs !== null && nowUs - sinceUs >= aloneMs * 1000) return { done: true, value: true };
      return { done: false, seen: 'every node knows only itself' };
    },
  );
}

/** How long one Redis pod may take to be ready, by its probes. */
function podMs({ setup }: SeenStage): number {
  return startAllowance(workloadsOf(setup)).podMs;
}
