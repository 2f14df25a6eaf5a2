import type { Violation } from '../../../model/verdict/violation.ts';
import {
  type CheckViolation,
  isOfServers,
  livePods,
  type WorldState,
} from '../../../topology/state.ts';
import { phaseUs } from '../../phases.ts';
import { isExisting, ofKind, type RunIndex, worldAt } from '../../run-index.ts';
import { mayBeRediscovery } from '../rediscovery.ts';
import { violationSpans } from '../violation-spans.ts';

/** A violation this short before the fault is a coincidence and not a broken set-up, ms. */
const transientMs = 2000;

/** The violations right before the fault; null when there were none. */
export function violationsBefore(
  run: RunIndex,
  world: WorldState,
  untilUs: number,
): {
  readonly lasting: boolean;
  readonly found: readonly Violation[];
  /** When the set-up was last healthy. A host stall after that may explain the violation. */
  readonly healthyUntilUs: number | null;
} | null {
  const expected = run.topology.expect(world);
  const expectation = {
    ...expected,
    ids: new Map([...idsSoFar(run, world, untilUs), ...expected.ids]),
  };
  const fromUs = Math.max(0, untilUs - transientMs * 1000);
  const isRelevant = (violation: CheckViolation) =>
    isOfServers(violation) && !(isExisting(run) && hasOwnCheck(run, violation));
  const partsFrom = (beginUs: number) =>
    violationSpans(
      run,
      { fromUs: beginUs, toUs: untilUs - 1 },
      worldAt(run.events, beginUs - 1),
      expectation,
    ).map(({ violations, ...part }) => ({ ...part, violations: violations.filter(isRelevant) }));
  const parts = partsFrom(fromUs);
  const last = parts.at(-1);
  if (!last || last.violations.length === 0) {
    return expectation.shards.length > 0
      ? null
      : {
          lasting: livePods(world).length > 0,
          found: run.topology.unmetPreconditions(world),
          healthyUntilUs: null,
        };
  }
  const definite = last.violations.filter(
    ({ code }) => code !== 'no-answer' && code !== 'unobserved',
  );
  const shown = definite.length > 0 ? definite : last.violations;
  const lasting = definite.length > 0 && parts.every((part) => part.violations.length > 0);
  const loadUs = lasting ? phaseUs(run.events, 'load-before', 'begin') : null;
  const lastHealthy =
    loadUs === null ? undefined : partsFrom(loadUs).findLast((one) => one.violations.length === 0);
  // The run postpones its fault while a Sentinel that was just reset finds the servers again.
  const isPassing = lastHealthy && mayBeRediscovery(last, (untilUs - lastHealthy.toUs) / 1000);
  return {
    lasting: lasting && !isPassing,
    found: shown.map(({ violation }) => violation),
    healthyUntilUs: lastHealthy?.toUs ?? null,
  };
}

/**
 * Whether another check reports this violation in assert-only mode. Missing and unready pods are
 * reported here.
 */
function hasOwnCheck({ topology }: RunIndex, { check, code }: CheckViolation): boolean {
  return topology.assertOnlyChecks.includes(check) && code !== 'pod-down' && code !== 'not-ready';
}

/**
 * The last known identity of each live pod, because a pod that cannot be asked now is still the
 * same node.
 */
function idsSoFar(
  run: RunIndex,
  world: WorldState,
  untilUs: number,
): readonly (readonly [string, string])[] {
  const idOf = new Map<string, string>();
  for (const { atUs, view } of ofKind(run.events, 'view')) {
    const id = run.topology.identityOf(view);
    if (atUs <= untilUs && id !== null) idOf.set(view.uid, id);
  }
  return livePods(world).flatMap(({ name, uid }) => {
    const id = idOf.get(uid);
    return id === undefined ? [] : [[name, id] as const];
  });
}
