/** Joins new servers into a Redis Cluster, unless the set-up does that itself. */
import { formedWithinMs } from '../../../expectations/green-within.ts';
import { startAllowance } from '../../../expectations/start-allowance.ts';
import { unsettledSymptoms } from '../../../expectations/start-symptoms.ts';
import { formatMs } from '../../../model/duration.ts';
import { DeadlineError, UsageError } from '../../../model/errors.ts';
import type { StartSymptom } from '../../../model/verdict/symptom.ts';
import type { Violation } from '../../../model/verdict/violation.ts';
import { cannotFormItself, formsItself, workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { owningResource } from '../../../source/parts/workloads.ts';
import { type Former, type FormResult, formerOf } from '../../../topology/form.ts';
import { isOfServers, livePods } from '../../../topology/state.ts';
import { type ObservedContext, SetupBroken, type TopologyContext } from '../../context.ts';
import { probeOtherPorts } from '../../find/ask-servers.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { sentinelServers } from '../../watch/world.ts';
import { operatorErrorText } from '../steps/operator-logs.ts';
import { createCluster } from './create-cluster.ts';
import { throwIfInfrastructureFailed } from './infrastructure-failure.ts';
import { withoutPresumedServers } from './presumed-servers.ts';
import { recordLogs, throwIfFormingPodFailed, throwIfNeverStarts, watchStarts } from './ready.ts';
import { watchRefusals, whyUnobservable } from './unobservable.ts';

/** Nodes that know only themselves for this long will not form a cluster on their own. */
const selfFormTimeoutMs = 15_000;
/** How long a running server may take to answer before the problem counts as permanent. */
const answerTimeoutMs = 30_000;

type FormedBy = 'tool' | 'self' | 'already';

/**
 * Ensures that the set-up is formed, by its manifests or by this tool, as `--form` says. Pods that
 * an operator owns are left to it, except with `--form tool`.
 * @returns who did it
 * @throws SetupBroken when it has not formed by its deadline
 */
export async function form(context: TopologyContext): Promise<FormedBy> {
  const former = formerOf(context.topology);
  const by = await chooseFormer(context, former);
  if (by !== 'tool' && context.plan.setup.clusterReplicas !== undefined)
    throw unformedReplicasError(former);
  context.progress.status(
    by === 'tool'
      ? 'creating the cluster'
      : by === 'self'
        ? 'waiting for the set-up to form itself'
        : 'already formed',
  );
  const result: FormResult =
    by === 'tool' && former !== null
      ? await createCluster(context, former)
      : { ok: true, detail: `formed by ${by}` };
  if (result.ok) {
    await awaitFormed(context).catch(async (error: unknown) => {
      if (!(error instanceof DeadlineError)) throw error;
      await throwIfInfrastructureFailed(context);
      await throwIfFormingPodFailed(context);
      const { world } = context.recorder;
      const owner =
        by === 'self' && former?.met(world) === false ? operatorResource(context) : null;
      const ownerField = owner === null ? {} : { owner };
      const violations = context.topology.violations(world, context.topology.expect(world));
      const ofServers = violations.filter(isOfServers).map((violation) => violation.violation);
      const symptoms = [unformedSymptom(context, former, ofServers)];
      const failure = { kind: 'deadline', symptoms } as const;
      context.recorder.record({
        kind: 'formed',
        ok: false,
        by,
        detail: error.message + (owner === null ? '' : await operatorErrorText(context)),
        failure,
        ...ownerField,
      });
      throw new SetupBroken(error.message, { ...failure, cause: error, violations: ofServers });
    });
  }
  context.recorder.record({ kind: 'formed', by, ...result });
  if (!result.ok) throw new SetupBroken(result.detail, result.failure);
  return by;
}

export function unformedReplicasError(former: Former | null): UsageError {
  const why = former === null ? 'is no Redis Cluster' : 'forms itself';
  return new UsageError(
    `--cluster-replicas is for a cluster that the tool forms, and this set-up ${why}; leave it out`,
  );
}

function unformedSymptom(
  { topology, recorder: { world } }: TopologyContext,
  former: Former | null,
  violations: readonly Violation[],
): StartSymptom {
  if (world.sentinels.size > 0)
    return unsettledSymptoms(violations)[0] ?? { kind: 'sentinels-unformed' };
  const lacksSlots = topology
    .unmetPreconditions(world)
    .some(({ kind }) => kind === 'no-slots-owned');
  return { kind: lacksSlots && former?.met(world) ? 'no-slots-assigned' : 'unformed' };
}

async function chooseFormer(context: TopologyContext, former: Former | null): Promise<FormedBy> {
  const { form: mode } = context.plan.setup;
  if (context.topology.formed(context.recorder.world).done) return 'already';
  if (former === null || mode === 'self' || (mode === 'auto' && formsItself(context.setup)))
    return 'self';
  if (mode === 'tool' || context.setup.shipped) return 'tool';
  if (operatorResource(context) !== null) return 'self';
  if (cannotFormItself(context.setup) && !former.met(context.recorder.world)) return 'tool';
  return (await staysUnjoined(context, former)) ? 'tool' : 'self';
}

/** The custom resource that owns Redis pods, as `KIND/NAME`; null when there is none. */
function operatorResource({ setup, recorder }: ObservedContext): string | null {
  const pods = livePods(recorder.world);
  return pods.flatMap((pod) => owningResource(setup.objects, pod) ?? [])[0] ?? null;
}

/**
 * Waits until the observer has polled every Redis pod once.
 * @returns the context without the presumed servers that turned out to be none
 */
export async function awaitFirstPolls(context: ObservedContext): Promise<ObservedContext> {
  const { recorder } = context;
  const starting = watchStarts(context, 'redis');
  const throwRefused = watchRefusals(context);
  const tryOtherPorts = probeOtherPorts(context);
  return waitExcludingStalls<ObservedContext>(
    context,
    {
      what: 'the observer to reach every Redis pod',
      timeoutMs: answerTimeoutMs + podMs(context),
      everyMs: 20,
    },
    async () => {
      await starting.throwIfFailed();
      await tryOtherPorts();
      const refused = throwRefused();
      const pods = livePods(recorder.world);
      const unanswered = pods.filter(
        (pod) =>
          recorder.world.views.get(pod.uid)?.server === undefined ||
          recorder.world.views.get(pod.uid)?.server === null,
      );
      const waiting = [
        ...unanswered.map(
          // Protected mode answers with a whole page.
          ({ name, uid }) =>
            `${name}: ${recorder.world.views.get(uid)?.error?.split('. ')[0] ?? 'no answer yet'}`,
        ),
        // Sentinels need not answer yet: their presence is enough to detect the topology.
        ...sentinelServers(context)
          .filter(({ uid }) => !recorder.world.sentinels.has(uid))
          .map(({ pod, container }) => `${pod}/${container}: not polled yet`),
        ...(refused === null ? [] : [refused.message]),
      ];
      return waiting.length === 0
        ? { done: true, value: context }
        : { done: false, seen: waiting.join('; ') };
    },
  ).catch(async (error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    const rest = await withoutPresumedServers(context);
    if (rest !== null) return awaitFirstPolls(rest);
    const why = await whyUnobservable(context, error);
    if (why instanceof SetupBroken) {
      for (const pod of livePods(recorder.world)) {
        if (recorder.world.views.get(pod.uid)?.status !== 'ok') await recordLogs(context, pod);
      }
    }
    throw why;
  });
}

async function awaitFormed(context: TopologyContext): Promise<void> {
  const { recorder, topology } = context;
  const wait = {
    what: `the ${topology.displayName} to be formed`,
    timeoutMs: formedWithinMs(context.plan.assert, { podMs: podMs(context) }),
    everyMs: 20,
  };
  const throwRefused = watchRefusals(context);
  await waitExcludingStalls(context, wait, async () => {
    await throwIfNeverStarts(context);
    throwRefused();
    const { done, seen } = topology.formed(recorder.world);
    return done ? { done: true, value: undefined } : { done: false, seen };
  });
}

/**
 * Whether no node has met another some time after all pods are ready (or are due to be, by their
 * probes). Such nodes are waiting for this tool to create the cluster.
 */
async function staysUnjoined(context: TopologyContext, former: Former): Promise<boolean> {
  const { clock, recorder } = context;
  const startUs = clock.nowUs();
  const readyMs = podMs(context);
  let sinceUs: number | null = null;
  context.progress.say(
    `waiting ${formatMs(selfFormTimeoutMs)} for the cluster to form itself; --form tool forms it at once`,
  );
  const timeoutMs = readyMs + selfFormTimeoutMs + 5000;
  return waitExcludingStalls(
    context,
    { what: 'the nodes to form a cluster on their own', timeoutMs, everyMs: 100 },
    async () => {
      await throwIfNeverStarts(context);
      const pods = livePods(recorder.world);
      if (former.met(recorder.world)) return { done: true, value: false };
      const nowUs = clock.nowUs();
      const due = pods.every(({ ready }) => ready) || nowUs - startUs >= readyMs * 1000;
      if (due) sinceUs ??= nowUs;
      if (sinceUs !== null && nowUs - sinceUs >= selfFormTimeoutMs * 1000)
        return { done: true, value: true };
      return { done: false, seen: 'every node knows only itself' };
    },
  );
}

/** How long one Redis pod may take to be ready, by its probes. */
function podMs({ setup }: ObservedContext): number {
  return startAllowance(workloadsOf(setup)).podMs;
}
