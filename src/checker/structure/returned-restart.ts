/** A sidecar may restart a returned server once, for example to make it a replica. */
import { formatMs } from '../../model/duration.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { type Deadlines, hidesState } from './judgement.ts';
import type { ViolationSpan } from './violation-spans.ts';

/** Null unless the fault's only victim came back and then restarted exactly once. */
export function restartAfterReturn(
  { events }: Pick<RunIndex, 'events'>,
  fault: IndexedFault,
): NonNullable<Deadlines['restart']> | null {
  const [target, another] = fault.targets;
  if (!target || another) return null;
  const oldRunId = fault.before.views.get(target.uid)?.server?.runId;
  const views = during(ofKind(events, 'view'), fault).filter(
    ({ view }) => view.pod === target.pod && view.kind !== 'sentinel',
  );
  const answers = views.filter(({ view }) => view.server && view.server.runId !== oldRunId);
  const [first, second, third] = Map.groupBy(answers, ({ view }) => view.server?.runId).values();
  const [last, next] = [first?.at(-1), second?.[0]];
  if (!last || !next || third) return null;
  const silent = views.find(({ atUs }) => atUs > last.atUs) ?? next;
  return { pod: target.pod, fromUs: silent.atUs, toUs: next.atUs };
}

/** Each server is polled by itself, so the others may show a restart this much earlier, µs. */
const skewUs = 500_000;

/**
 * Takes the restart out of the spans, from the server's exit until the set-up was whole again. How
 * long the polls saw it is chance. Contradictions and the silence of other pods stay.
 * @returns null without such a restart, or unless the set-up then stayed whole for a stability window
 */
export function withoutRestart(
  spans: readonly ViolationSpan[],
  { restart, neededUs }: Pick<Deadlines, 'restart' | 'neededUs'>,
): { readonly spans: readonly ViolationSpan[]; readonly note: string } | null {
  if (!restart) return null;
  const whole = spans.find(
    ({ toUs, violations }) => toUs > restart.toUs && violations.length === 0,
  );
  if (!whole || (spans.at(-1)?.toUs ?? 0) - whole.fromUs < neededUs) return null;
  const isOfRestart = ({ fromUs }: ViolationSpan): boolean =>
    fromUs >= restart.fromUs - skewUs && fromUs < whole.fromUs;
  if (!spans.some(isOfRestart)) return null;
  const cleared = (span: ViolationSpan): ViolationSpan => ({
    ...span,
    violations: span.violations.filter(
      (one) => one.contradiction || (hidesState(one) && one.pod !== restart.pod),
    ),
  });
  return {
    spans: spans.map((span) => (isOfRestart(span) ? cleared(span) : span)),
    note: `${restart.pod} restarted once after its return, and was away for ${formatMs((restart.toUs - restart.fromUs) / 1000)}`,
  };
}
