import { momentText, type Span } from '../../model/duration.ts';
import type { CheckId } from '../../model/verdict/finding.ts';
import type { NodeView } from '../../model/view.ts';
import { advance, type CheckViolation, livePods, type WorldState } from '../../topology/state.ts';
import type { Expectation } from '../../topology/topology.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import { type Gaps, maxPollGapUs, spanAt } from '../guards/gaps.ts';
import { silencesAfterWindows } from '../guards/silence.ts';
import { during, type RunIndex } from '../run-index.ts';

/** A period with a constant set of violations; times are µs since run start. */
export interface ViolationSpan {
  readonly fromUs: number;
  readonly toUs: number;
  readonly violations: readonly CheckViolation[];
  /** The observer had no answer from any pod, although Kubernetes called every one ready. */
  readonly blind: boolean;
  /**
   * The span lies in a silence of the observer after a fault's window, when no poll was required.
   */
  readonly isUnwatched?: true;
}

/**
 * The violations over [fromUs, toUs] without gaps, starting from the state right before `fromUs`. A
 * server counts as unobserved while no poll of it is on record, whatever its last view says.
 */
export function violationSpans(
  run: RunIndex,
  span: Span,
  start: WorldState,
  expectation: Expectation,
): readonly ViolationSpan[] {
  const result: ViolationSpan[] = [];
  let world = start;
  let { violations: current, blind } = violationsAt(run, world, expectation, span.fromUs);
  let fromUs = span.fromUs;
  const sample = (atUs: number) => {
    const now = violationsAt(run, world, expectation, atUs);
    if (sameViolations(now.violations, current)) return;
    if (atUs > fromUs) result.push({ fromUs, toUs: atUs, violations: current, blind });
    fromUs = atUs;
    ({ violations: current, blind } = now);
  };
  const edges = gapEdges(run, span);
  for (const event of during(run.events, { beginUs: span.fromUs, endUs: span.toUs })) {
    for (let us = edges[0]; us !== undefined && us <= event.atUs; us = edges[0]) {
      edges.shift();
      sample(us);
    }
    const next = advance(world, event);
    if (next === world) continue;
    world = next;
    if (event.kind === 'probe') continue;
    sample(event.atUs);
  }
  for (const us of edges) sample(us);
  result.push({ fromUs, toUs: Math.max(fromUs, span.toUs), violations: current, blind });
  const unwatched = silencesAfterWindows(run);
  return result.map((part) =>
    unwatched.some((gap) => isWithin(part, gap)) ? { ...part, isUnwatched: true } : part,
  );
}

/** Each server's last poll comes a little before a silence, and its next a little after it. */
function isWithin({ fromUs, toUs }: Span, silence: Span): boolean {
  return fromUs >= silence.fromUs - maxPollGapUs && toUs <= silence.toUs + maxPollGapUs;
}

/** The moments within a period at which poll coverage begins or ends. */
function gapEdges({ gaps }: RunIndex, span: { fromUs: number; toUs: number }): number[] {
  if (gaps === null) return [];
  return [...gaps.servers.values(), gaps.pods]
    .flatMap((spans) => spans.flatMap(({ fromUs, toUs }) => [fromUs, toUs]))
    .filter((us) => us > span.fromUs && us <= span.toUs)
    .sort((a, b) => a - b);
}

function violationsAt(
  run: RunIndex,
  world: WorldState,
  expectation: Expectation,
  atUs: number,
): Pick<ViolationSpan, 'violations' | 'blind'> {
  const span = run.gaps ? spanAt(run.gaps.pods, atUs) : null;
  if (span) {
    const violation = { kind: 'pods-unlisted', fromUs: span.fromUs, toUs: span.toUs } as const;
    // Without the pod list, views and addresses cannot be attributed.
    const unlisted = {
      check: 'topology-converged',
      code: 'unobserved',
      pod: null,
      violation,
    } as const;
    return { violations: [unlisted], blind: false };
  }
  const seen = provenWorld(run, world, atUs);
  return { violations: run.topology.violations(seen, expectation), blind: isBlind(seen) };
}

/** The state without the views of servers without poll coverage. */
function provenWorld({ gaps }: RunIndex, world: WorldState, atUs: number): WorldState {
  if (gaps === null) return world;
  const proven = (views: ReadonlyMap<string, NodeView>) =>
    new Map([...views].map(([id, view]) => [id, provenView(gaps, view, atUs)]));
  return { ...world, views: proven(world.views), sentinels: proven(world.sentinels) };
}

function provenView(gaps: Gaps, view: NodeView, atUs: number): NodeView {
  const span = view.status === 'ok' ? spanAt(gaps.servers.get(view.uid) ?? [], atUs) : null;
  if (span === null) return view;
  const error = `no poll on record from ${momentText(span.fromUs)} to ${momentText(span.toUs)}`;
  const { sentinel: _, ...rest } = view;
  return { ...rest, status: 'unproven', error, server: null };
}

/** Joins neighbouring periods for which `judge` gives the same result. */
export function runsOf<T>(
  parts: readonly ViolationSpan[],
  judge: (part: ViolationSpan) => T,
): readonly { readonly fromUs: number; readonly toUs: number; readonly value: T }[] {
  const runs: { fromUs: number; toUs: number; value: T }[] = [];
  for (const part of parts) {
    const value = judge(part);
    const last = runs.at(-1);
    if (last && last.value === value) last.toUs = part.toUs;
    else runs.push({ fromUs: part.fromUs, toUs: part.toUs, value });
  }
  return runs;
}

export function violationsOfCheck(part: ViolationSpan, check: CheckId): readonly CheckViolation[] {
  return part.violations.filter((violation) => violation.check === check);
}

function isBlind(world: WorldState): boolean {
  const live = livePods(world);
  return (
    live.length > 0 &&
    live.every(({ ready, uid }) => ready && world.views.get(uid)?.status !== 'ok')
  );
}

/** Whether users would read the same text; other details of the data do not matter. */
function sameViolations(a: readonly CheckViolation[], b: readonly CheckViolation[]): boolean {
  const text = (violation: CheckViolation | undefined) =>
    violation && violationText(violation.violation);
  return a.length === b.length && a.every((violation, at) => text(violation) === text(b[at]));
}
