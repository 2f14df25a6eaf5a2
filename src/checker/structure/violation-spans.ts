import { momentText, type Span } from '../../model/duration.ts';
import type { CheckId } from '../../model/finding.ts';
import type { NodeView } from '../../model/view.ts';
import { advance, type CheckViolation, livePods, type WorldState } from '../../topology/state.ts';
import type { Expectation } from '../../topology/topology.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import { type Coverage, spanAt } from '../guards/coverage.ts';
import { during, type RunIndex } from '../run-index.ts';

/** A period in which the same things were wrong; times are µs since run start. */
export interface ViolationSpan {
  readonly fromUs: number;
  readonly toUs: number;
  readonly violations: readonly CheckViolation[];
  /** The observer had no answer from any pod, although Kubernetes called every one ready. */
  readonly blind: boolean;
}

/**
 * The violations over [fromUs, toUs] without gaps, starting from the state right before `fromUs`. A
 * server counts as unseen while nothing proves that anybody looked at it, whatever its last view
 * says.
 */
export function violationSpans(
  run: RunIndex,
  span: Span,
  start: WorldState,
  expectation: Expectation,
): readonly ViolationSpan[] {
  const result: ViolationSpan[] = [];
  let world = start;
  let { violations: current, blind } = judged(run, world, expectation, span.fromUs);
  let fromUs = span.fromUs;
  const look = (atUs: number) => {
    const now = judged(run, world, expectation, atUs);
    if (same(now.violations, current)) return;
    if (atUs > fromUs) result.push({ fromUs, toUs: atUs, violations: current, blind });
    fromUs = atUs;
    ({ violations: current, blind } = now);
  };
  const turns = proofTurns(run, span);
  for (const event of during(run.events, { beginUs: span.fromUs, endUs: span.toUs })) {
    for (let us = turns[0]; us !== undefined && us <= event.atUs; us = turns[0]) {
      turns.shift();
      look(us);
    }
    const next = advance(world, event);
    if (next === world) continue;
    world = next;
    if (event.kind === 'probe') continue;
    look(event.atUs);
  }
  for (const us of turns) look(us);
  result.push({ fromUs, toUs: Math.max(fromUs, span.toUs), violations: current, blind });
  return result;
}

/** The moments within a period at which the proof of looking begins or ends. */
function proofTurns(
  { coverage: proof }: RunIndex,
  span: { fromUs: number; toUs: number },
): number[] {
  if (proof === null) return [];
  return [...proof.servers.values(), proof.pods]
    .flatMap((spans) => spans.flatMap(({ fromUs, toUs }) => [fromUs, toUs]))
    .filter((us) => us > span.fromUs && us <= span.toUs)
    .sort((a, b) => a - b);
}

function judged(
  run: RunIndex,
  world: WorldState,
  expectation: Expectation,
  atUs: number,
): Pick<ViolationSpan, 'violations' | 'blind'> {
  const span = run.coverage ? spanAt(run.coverage.pods, atUs) : null;
  if (span) {
    const wrong = { kind: 'pods-unlisted', fromUs: span.fromUs, toUs: span.toUs } as const;
    // Without the pods, nobody knows to whom the views and addresses belong.
    const unlisted = { check: 'topology-converged', code: 'UNKNOWN', pod: null, wrong } as const;
    return { violations: [unlisted], blind: false };
  }
  const seen = provenWorld(run, world, atUs);
  return { violations: run.topology.violations(seen, expectation), blind: isBlind(seen) };
}

/** The state without the views of servers for which nothing proves that anybody looked. */
function provenWorld({ coverage: proof }: RunIndex, world: WorldState, atUs: number): WorldState {
  if (proof === null) return world;
  const proven = (views: ReadonlyMap<string, NodeView>) =>
    new Map([...views].map(([id, view]) => [id, provenView(proof, view, atUs)]));
  return { ...world, views: proven(world.views), sentinels: proven(world.sentinels) };
}

function provenView(proof: Coverage, view: NodeView, atUs: number): NodeView {
  const span = view.status === 'ok' ? spanAt(proof.servers.get(view.uid) ?? [], atUs) : null;
  if (span === null) return view;
  const error = `no proof of a look from ${momentText(span.fromUs)} to ${momentText(span.toUs)}`;
  const { sentinel: _, ...rest } = view;
  return { ...rest, status: 'unproven', error, server: null };
}

/** Joins neighbouring periods for which `judge` gives the same result. */
export function runsOf<T>(
  parts: readonly ViolationSpan[],
  judge: (stretch: ViolationSpan) => T,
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

export function ofCheck(stretch: ViolationSpan, check: CheckId): readonly CheckViolation[] {
  return stretch.violations.filter((violation) => violation.check === check);
}

function isBlind(world: WorldState): boolean {
  const live = livePods(world);
  return (
    live.length > 0 &&
    live.every(({ ready, uid }) => ready && world.views.get(uid)?.status !== 'ok')
  );
}

/** Whether people would read the same text; other details of the data do not matter. */
function same(a: readonly CheckViolation[], b: readonly CheckViolation[]): boolean {
  const text = (violation: CheckViolation | undefined) =>
    violation && violationText(violation.wrong);
  return a.length === b.length && a.every((violation, at) => text(violation) === text(b[at]));
}
