/** Waits until the set-up is healthy, and until it has stayed so. */
import { gapsOf, spansWithin } from '../../../checker/guards/gaps.ts';
import { isWrongIdentity } from '../../../checker/structure/stall-rules.ts';
import { formedWithinMs } from '../../../expectations/green-within.ts';
import { steadyMs } from '../../../expectations/observation-windows.ts';
import { readySinceUs } from '../../../expectations/ready-since.ts';
import { startAllowance } from '../../../expectations/start-allowance.ts';
import { crashSymptom, unsettledSymptoms } from '../../../expectations/start-symptoms.ts';
import { formatMs } from '../../../model/duration.ts';
import { DeadlineError } from '../../../model/errors.ts';
import type { Violation } from '../../../model/verdict/violation.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { type CheckViolation, isOfServers, livePods } from '../../../topology/state.ts';
import type { Expectation } from '../../../topology/topology.ts';
import { violationText } from '../../../topology/violation-text/violation-text.ts';
import { SetupBroken, type TopologyContext } from '../../context.ts';
import { refuseCrowdedPods } from '../../find/crowded-pods.ts';
import { showWait } from '../../watch/shown-wait.ts';
import {
  stallExtension,
  transferExtension,
  waitExcludingStalls,
} from '../../watch/stall-aware-wait.ts';
import { podsOf } from '../../watch/world.ts';
import { watchForGivingUp } from './give-up.ts';
import { throwIfInfrastructureFailed } from './infrastructure-failure.ts';
import { recordLogs, throwIfFormingPodFailed, watchStarts } from './ready.ts';

/** A formed cluster that lists no replica for this long has none. */
const noReplicaMs = 10_000;

/**
 * Waits until every invariant holds and every master has a replica in sync. Returns that state,
 * with which the rest of the run is compared.
 * @throws SetupBroken when that does not happen; the checker says which invariant failed
 */
export async function awaitSettled(context: TopologyContext): Promise<Expectation> {
  const { recorder, clock, plan, setup, topology } = context;
  const starting = watchStarts(context, 'redis');
  const refuseCrowded = refuseCrowdedPods(context);
  const allowance = startAllowance(workloadsOf(setup));
  let lastViolations: readonly Violation[] = [];
  let noReplicaSince: { readonly us: number; readonly stillMs: () => number } | null = null;
  try {
    return await waitExcludingStalls(
      context,
      {
        what: 'every replica in sync, the topology consistent and every pod ready',
        timeoutMs: formedWithinMs(plan.assert, allowance),
        everyMs: 20,
      },
      async () => {
        await starting.throwIfFailed();
        const expectation = topology.expect(recorder.world);
        const violations = topology.violations(recorder.world, expectation).filter(isOfServers);
        const unmet = topology.unmetPreconditions(recorder.world);
        if (violations.length === 0 && unmet.length === 0) {
          return { done: true, value: expectation };
        }
        await refuseCrowded();
        lastViolations =
          violations.length > 0 ? violations.map((violation) => violation.violation) : unmet;
        const seen =
          violations.length > 0 ? summarise(violations) : unmet.map(violationText).join('; ');
        context.progress.status(seen);
        const us = clock.nowUs();
        noReplicaSince =
          topology.hasReplicas(recorder.world) || unmet.length === 0
            ? null
            : (noReplicaSince ?? { us, stillMs: stallExtension(context, noReplicaMs) });
        if (
          noReplicaSince &&
          (us - noReplicaSince.us) / 1000 > noReplicaMs + noReplicaSince.stillMs()
        ) {
          throw new SetupBroken(
            `the ${topology.displayName} has no replicas, so nothing can be promoted`,
            { symptoms: [{ kind: 'no-replicas' }] },
          );
        }
        return { done: false, seen };
      },
    );
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
    await throwIfInfrastructureFailed(context);
    await throwIfFormingPodFailed(context);
    for (const pod of podsOf(recorder.world, 'redis')) {
      if (!pod.ready) await recordLogs(context, pod);
    }
    const symptoms = unsettledSymptoms(lastViolations);
    throw new SetupBroken(error.message, { cause: error, violations: lastViolations, symptoms });
  }
}

/**
 * Waits until all Redis pods have been ready for 10 s without a restart.
 * @throws SetupBroken when that does not happen in time
 */
export async function awaitSteadyPods(context: TopologyContext, timeoutMs = 60_000): Promise<void> {
  const { recorder } = context;
  const containers = () =>
    podsOf(recorder.world, 'redis').flatMap(({ uid, containers }) =>
      containers.map((one) => [`${uid}/${one.name}`, one] as const),
    );
  const before = new Map(containers());
  await waitExcludingStalls(
    context,
    { what: 'all Redis pods ready for 10 s without a restart', timeoutMs, everyMs: 50 },
    () => {
      const ready = podsOf(recorder.world, 'redis').every((pod) => pod.ready);
      const forMs = ready ? (recorder.nowUs() - readySinceUs(recorder.events)) / 1000 : 0;
      return forMs >= steadyMs
        ? { done: true, value: undefined }
        : { done: false, seen: `ready for ${formatMs(forMs)}` };
    },
  ).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    // The deadline may fall between two restarts, when no pod shows a symptom.
    const [, looping] =
      containers().find(([key, { restarts }]) => restarts > (before.get(key)?.restarts ?? 0)) ?? [];
    const symptoms = looping?.lastExit ? [crashSymptom({ ...looping, reason: null })] : [];
    throw new SetupBroken(error.message, { cause: error, symptoms });
  });
}

/** A deadline that began before a wait, and so may end it before its own. */
export interface SharedDeadline {
  leftMs(): number;
  /** The wait calls this at every poll. */
  isMissed(violations: readonly CheckViolation[]): Promise<boolean>;
}

/** A server's view and its pod's state arrive apart, so they may disagree for a moment. */
const skewUs = 2_000_000;

/**
 * Waits until all invariants hold, and keep holding for `forMs` without a coverage gap (such as an
 * API server outage, during which the pods' state is unknown).
 * @returns false when the deadline passed first or a server can never start; the violations are in
 * the events
 */
export async function awaitHealthy(
  context: TopologyContext,
  expectation: Expectation,
  forMs: number,
  timeoutMs: number,
  shared?: SharedDeadline,
): Promise<boolean> {
  const { recorder, clock, signal } = context;
  const startUs = recorder.nowUs();
  const stillMs = stallExtension(context, timeoutMs);
  // A deadline that the plan sets is the user's own objective, so it does not move.
  const transfers = transferExtension(context);
  const syncingMs = () => (context.plan.assert.greenWithinMs == null ? transfers() : 0);
  using health = trackHealth(context, expectation);
  const givesUp = watchForGivingUp(context);
  let coveredFromUs = startUs;
  const toBeHealthy = 'the set-up to be healthy';
  const what = forMs > 0 ? `the set-up to stay healthy for ${formatMs(forMs)}` : toBeHealthy;
  const announce = checkAnnouncer(context);
  let wrongSinceUs: number | null = null;
  using shown = showWait(context);
  const ownLeftMs = () => timeoutMs + stillMs() + syncingMs() - (recorder.nowUs() - startUs) / 1000;
  const leftMs = () => {
    const sharedMs = shared?.leftMs() ?? 0;
    return sharedMs > 0 ? Math.min(sharedMs, ownLeftMs()) : ownLeftMs();
  };
  // This wait's own limit is only a backstop, so it is not the one that is shown.
  return await waitExcludingStalls(
    { recorder, clock, signal },
    { what, timeoutMs: timeoutMs + forMs + 1000, everyMs: 100 },
    async () => {
      const { violations, healthySinceUs } = health;
      const nowUs = recorder.nowUs();
      let healthyForMs =
        healthySinceUs === null ? 0 : (nowUs - Math.max(healthySinceUs, coveredFromUs)) / 1000;
      if (healthySinceUs !== null && forMs > 0 && healthyForMs >= forMs) {
        const gapEndUs = lastGapEndUs(recorder, Math.max(healthySinceUs, coveredFromUs), nowUs);
        if (gapEndUs !== null && (gapEndUs - startUs) / 1000 < timeoutMs) {
          coveredFromUs = gapEndUs;
          healthyForMs = (nowUs - gapEndUs) / 1000;
        }
      }
      context.progress.status(
        violations.length > 0 ? summarise(violations) : `healthy for ${formatMs(healthyForMs)}`,
      );
      // A relapse after recovery fails its check only if it lasts.
      if (forMs > 0) announce('is at risk', violations);
      // A wrong address or id is no step of a recovery, so it is named at once.
      const wrong = violations.filter(isWrongIdentity);
      wrongSinceUs = wrong.length > 0 ? (wrongSinceUs ?? nowUs) : null;
      if (nowUs - (wrongSinceUs ?? nowUs) >= skewUs) announce('is at risk', wrong);
      if (healthySinceUs !== null && healthyForMs >= forMs) return { done: true, value: true };
      // A set-up that became healthy before the deadline is watched for the whole window.
      const waitedMs = (nowUs - startUs) / 1000;
      const isLate = waitedMs >= timeoutMs && ownLeftMs() <= 0;
      const isMissed = await shared?.isMissed(violations);
      if (healthySinceUs === null && (isLate || isMissed || givesUp(violations))) {
        announce('is failing', violations);
        return { done: true, value: false };
      }
      const seen = summarise(violations);
      shown.update(
        healthySinceUs === null
          ? { what: toBeHealthy, seen: wrong.length > 0 ? '' : seen, leftMs }
          : { what, leftMs: () => forMs - healthyForMs },
      );
      return { done: false, seen };
    },
  );
}

/** Returns a function that says once of each violated check that it is at risk, or failing. */
function checkAnnouncer({
  progress,
}: TopologyContext): (
  state: 'is failing' | 'is at risk',
  violations: readonly CheckViolation[],
) => void {
  const announced = new Map<string, string>();
  return (state, violations) => {
    // A server that was not observed proves nothing against the set-up.
    const proven = violations.filter(({ code }) => code !== 'no-answer' && code !== 'unobserved');
    for (const [check, ofCheck] of Map.groupBy(proven, ({ check }) => check)) {
      if (announced.get(check) === state) continue;
      const tone = state === 'is failing' ? 'bad' : 'open';
      progress.say(
        `${check} ${state}: ${summarise(ofCheck)}`,
        announced.has(check) ? 'detail' : tone,
      );
      announced.set(check, state);
    }
  };
}

/** The end of the last coverage gap, computed as the checker does; null when there was none. */
export function lastGapEndUs(
  { events, world }: TopologyContext['recorder'],
  fromUs: number,
  nowUs: number,
): number | null {
  const gaps = gapsOf(
    [...events].sort((a, b) => a.atUs - b.atUs),
    nowUs,
  );
  if (gaps === null) return null;
  const servers = livePods(world).flatMap(({ uid }) => gaps.servers.get(uid) ?? []);
  const ends = spansWithin([...gaps.pods, ...servers], fromUs, nowUs).map(({ toUs }) => toUs);
  return ends.length === 0 ? null : Math.min(nowUs, Math.max(...ends));
}

/** The current violations, and since when there have been none. */
interface HealthTracker extends Disposable {
  readonly violations: readonly CheckViolation[];
  readonly healthySinceUs: number | null;
}

/** Evaluates the invariants after every event, as the checker will: polling would miss a blip. */
function trackHealth(
  { recorder, topology }: Pick<TopologyContext, 'recorder' | 'topology'>,
  expectation: Expectation,
): HealthTracker {
  let evaluated = recorder.world;
  let violations: readonly CheckViolation[] = topology.violations(evaluated, expectation);
  let healthySinceUs = violations.length > 0 ? null : recorder.nowUs();
  const unsubscribe = recorder.subscribe(() => {
    if (recorder.world === evaluated) return;
    evaluated = recorder.world;
    violations = topology.violations(evaluated, expectation);
    healthySinceUs = violations.length > 0 ? null : (healthySinceUs ?? recorder.nowUs());
  });
  return {
    get violations() {
      return violations;
    },
    get healthySinceUs() {
      return healthySinceUs;
    },
    [Symbol.dispose]: unsubscribe,
  };
}

export function summarise(violations: readonly CheckViolation[]): string {
  const [first] = violations;
  if (!first) return 'healthy';
  return `${violationText(first.violation)}${violations.length > 1 ? ` (and ${violations.length - 1} more)` : ''}`;
}
