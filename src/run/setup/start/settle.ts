import { coverageOf, spansWithin } from '../../../checker/guards/coverage.ts';
import { formatMs } from '../../../model/duration.ts';
import { DeadlineError } from '../../../model/errors.ts';
import type { Violation } from '../../../model/violation.ts';
import { formedWithinMs } from '../../../rules/green-within.ts';
import { steadyMs } from '../../../rules/observation-windows.ts';
import { readySinceUs } from '../../../rules/ready-since.ts';
import { startAllowance } from '../../../rules/start-allowance.ts';
import { type CheckViolation, isOfServers, livePods } from '../../../topology/state.ts';
import type { Expectation } from '../../../topology/topology.ts';
import { violationText } from '../../../topology/violation-text/violation-text.ts';
import { SetupBroken, type TopologyContext } from '../../context.ts';
import { refuseCrowdedPods } from '../../find/crowded-pods.ts';
import { stallExtension, waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { podsOf } from '../../watch/world.ts';
import { workloadsOf } from '../servers/wanted-pods.ts';
import { throwIfInfrastructureFailed } from './infrastructure-failure.ts';
import { recordLogs, throwSentinelTrouble, watchStarts } from './ready.ts';

/** If the nodes of a formed cluster name no replica for this long, the cluster has none, ms. */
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
  let lastWrong: readonly Violation[] = [];
  let noReplicaSince: { readonly us: number; readonly stillMs: () => number } | null = null;
  try {
    return await waitExcludingStalls(
      context,
      {
        what: 'every replica in sync, every view right and every pod ready',
        timeoutMs: formedWithinMs(plan.assert, allowance),
        everyMs: 20,
      },
      async () => {
        await starting.throwTrouble();
        const expectation = topology.expect(recorder.world);
        const wrong = topology.violations(recorder.world, expectation).filter(isOfServers);
        const lacking = topology.unmetPreconditions(recorder.world);
        if (wrong.length === 0 && lacking.length === 0) {
          return { done: true, value: expectation };
        }
        await refuseCrowded();
        lastWrong = wrong.length > 0 ? wrong.map((violation) => violation.wrong) : lacking;
        const seen = wrong.length > 0 ? summarise(wrong) : lacking.map(violationText).join('; ');
        context.progress.status(seen);
        const us = clock.nowUs();
        noReplicaSince =
          topology.hasReplicas(recorder.world) || lacking.length === 0
            ? null
            : (noReplicaSince ?? { us, stillMs: stallExtension(context, noReplicaMs) });
        if (
          noReplicaSince &&
          (us - noReplicaSince.us) / 1000 > noReplicaMs + noReplicaSince.stillMs()
        ) {
          throw new SetupBroken(
            `the ${topology.displayName} has no replicas, so nothing can be promoted`,
          );
        }
        return { done: false, seen };
      },
    );
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
    await throwIfInfrastructureFailed(context);
    await throwSentinelTrouble(context);
    for (const pod of podsOf(recorder.world, 'redis')) {
      if (!pod.ready) await recordLogs(context, pod);
    }
    throw new SetupBroken(error.message, { cause: error, violations: lastWrong });
  }
}

/**
 * Waits until all Redis pods have been ready for 10 s without a restart.
 * @throws SetupBroken when that does not happen in time
 */
export async function awaitSteadyPods(context: TopologyContext, timeoutMs = 60_000): Promise<void> {
  const { recorder } = context;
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
    throw new SetupBroken(error.message, { cause: error });
  });
}

/**
 * Waits until everything is green and then stays so for `forMs`, with proof that somebody looked
 * all the time. While the API server is away, for example, nobody knows about the pods.
 * @returns false when the deadline passed first; what was wrong is in the events
 */
export async function awaitHealthy(
  context: TopologyContext,
  expectation: Expectation,
  forMs: number,
  timeoutMs: number,
): Promise<boolean> {
  const { recorder } = context;
  const startUs = recorder.nowUs();
  const stillMs = stallExtension(context, timeoutMs);
  using judge = judgeEveryEvent(context, expectation);
  let provenUs = startUs;
  return await waitExcludingStalls(
    context,
    { what: 'all green', timeoutMs: timeoutMs + forMs + 1000, everyMs: 20 },
    () => {
      const { wrong, greenSinceUs } = judge;
      const nowUs = recorder.nowUs();
      let greenForMs =
        greenSinceUs === null ? 0 : (nowUs - Math.max(greenSinceUs, provenUs)) / 1000;
      if (greenSinceUs !== null && forMs > 0 && greenForMs >= forMs) {
        const holeUs = lastHoleUs(recorder, Math.max(greenSinceUs, provenUs), nowUs);
        if (holeUs !== null && (holeUs - startUs) / 1000 < timeoutMs) {
          provenUs = holeUs;
          greenForMs = (nowUs - holeUs) / 1000;
        }
      }
      context.progress.status(
        wrong.length > 0 ? summarise(wrong) : `green for ${formatMs(greenForMs)}`,
      );
      if (greenSinceUs !== null && greenForMs >= forMs) return { done: true, value: true };
      // If everything was green before the deadline, it may be watched to the end.
      const waitedMs = (nowUs - startUs) / 1000;
      if (greenSinceUs === null && waitedMs >= timeoutMs && waitedMs >= timeoutMs + stillMs()) {
        return { done: true, value: false };
      }
      return { done: false, seen: summarise(wrong) };
    },
  );
}

/**
 * The end of the last period for which nothing proves that anybody looked, judged as the checker
 * does; null when there was none.
 */
function lastHoleUs(
  { events, world }: TopologyContext['recorder'],
  fromUs: number,
  nowUs: number,
): number | null {
  const proof = coverageOf(
    [...events].sort((a, b) => a.atUs - b.atUs),
    nowUs,
  );
  if (proof === null) return null;
  const servers = livePods(world).flatMap(({ uid }) => proof.servers.get(uid) ?? []);
  const ends = spansWithin([...proof.pods, ...servers], fromUs, nowUs).map(({ toUs }) => toUs);
  return ends.length === 0 ? null : Math.min(nowUs, Math.max(...ends));
}

/** What is wrong now, and since when nothing has been. */
interface Judge extends Disposable {
  readonly wrong: readonly CheckViolation[];
  readonly greenSinceUs: number | null;
}

/**
 * Judges the state after every event, as the checker will, because an occasional look would miss a
 * short disturbance.
 */
function judgeEveryEvent(
  { recorder, topology }: Pick<TopologyContext, 'recorder' | 'topology'>,
  expectation: Expectation,
): Judge {
  let judged = recorder.world;
  let wrong: readonly CheckViolation[] = topology.violations(judged, expectation);
  let greenSinceUs = wrong.length > 0 ? null : recorder.nowUs();
  const unsubscribe = recorder.subscribe(() => {
    if (recorder.world === judged) return;
    judged = recorder.world;
    wrong = topology.violations(judged, expectation);
    greenSinceUs = wrong.length > 0 ? null : (greenSinceUs ?? recorder.nowUs());
  });
  return {
    get wrong() {
      return wrong;
    },
    get greenSinceUs() {
      return greenSinceUs;
    },
    [Symbol.dispose]: unsubscribe,
  };
}

function summarise(wrong: readonly CheckViolation[]): string {
  const [first] = wrong;
  if (!first) return 'all green';
  return `${violationText(first.wrong)}${wrong.length > 1 ? ` (and ${wrong.length - 1} more)` : ''}`;
}
