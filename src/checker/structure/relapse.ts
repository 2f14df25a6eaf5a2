import { formatMs, momentText } from '../../model/duration.ts';
import type { CheckId } from '../../model/verdict/finding.ts';
import type { CheckViolation } from '../../topology/state.ts';
import { stalledDuring, stalledMs } from '../guards/host-stalls.ts';
import {
  type Deadlines,
  definiteViolations,
  failed,
  hidesState,
  inconclusiveFor,
  type Judgement,
  judgeViolations,
} from './judgement.ts';
import { allowingRediscovery } from './rediscovery.ts';
import { withoutRestart } from './returned-restart.ts';
import { stallEffectOn } from './stall-rules.ts';
import type { ViolationSpan } from './violation-spans.ts';

/** After a stable period, violations up to this total may be skew between the pods' views, µs. */
const transientUs = 1_000_000;
/** After a stable period, this much time without a view may be one poll that timed out, µs. */
const maxUnobservedUs = 2_000_000;

/**
 * Judges the time after a stable period; the check must hold until the evidence ends. A relapse as
 * long as the node timeout fails even if it heals; a shorter one is inconclusive. It passes with a
 * note only if polling may explain it and another stable period followed: up to 1 s of violations
 * (pods are polled at different moments), or up to 2 s without a view (as `load-sufficient`
 * allows). One restart of the returned server passes with a note.
 */
export function judgeAfterStable(
  id: CheckId,
  spans: readonly ViolationSpan[],
  fromUs: number,
  deadlines: Deadlines,
  healthyAfter: string,
): Judgement {
  const rest = withoutFirstLoad(spans).filter((span) => span.toUs > fromUs);
  const judge = (selected: readonly ViolationSpan[]): Judgement =>
    allowingRediscovery(id, selected, deadlines, (judged) =>
      judgeRelapse(id, judged, fromUs, deadlines, healthyAfter),
    );
  const judgement = judge(rest);
  const restart = judgement.verdict === 'pass' ? null : withoutRestart(rest, deadlines);
  const excused = restart && judge(restart.spans);
  return restart && excused?.verdict === 'pass' ? { ...excused, note: restart.note } : judgement;
}

/**
 * A returned replica answers while it receives a large full sync and then says `LOADING`, so a check
 * may be stable before the load begins. That is no relapse: the set-up has not yet been whole, and a
 * loading server takes no writes. The checks of replication set the deadline for it.
 */
function withoutFirstLoad(spans: readonly ViolationSpan[]): readonly ViolationSpan[] {
  const firstWhole = spans.findIndex(({ violations }) => violations.length === 0);
  const result = [...spans];
  let loading: readonly (string | null)[] = [];
  for (const [index, span] of [...spans.entries()].slice(0, Math.max(0, firstWhole)).reverse()) {
    // Right before the load, the server blocks while it syncs the file and frees its old data.
    loading = span.violations
      .filter(({ violation, pod }) =>
        violation.kind === 'unreachable'
          ? violation.error === 'timeout' && loading.includes(pod)
          : violation.kind === 'no-answer' && violation.status === 'loading',
      )
      .map(({ pod }) => pod);
    const violations = span.violations.filter(
      (one) => !(hidesState(one) && loading.includes(one.pod)),
    );
    result[index] = { ...span, violations };
  }
  return result;
}

function judgeRelapse(
  id: CheckId,
  rest: readonly ViolationSpan[],
  fromUs: number,
  deadlines: Deadlines,
  healthyAfter: string,
): Judgement {
  const { neededUs, relapseUs } = deadlines;
  const lasting = unreadyToTheEnd(id, rest, deadlines, healthyAfter);
  if (lasting) return lasting;
  const unhealthy = rest.filter((span) => !staysHealthy(span, id));
  // A silence after the window voids nothing if the check held before it and after it.
  if (unhealthy.every((span) => isOnlyUnwatched(span) && span !== rest.at(-1)))
    return { verdict: 'pass', observed: `healthy after ${healthyAfter}`, evidence: [] };
  const lengthUs = (selected: readonly ViolationSpan[]) =>
    selected.reduce((sum, span) => sum + span.toUs - span.fromUs, 0);
  const violated = unhealthy.filter((span) =>
    definiteViolations(span, id).some(({ code }) => code !== 'not-ready'),
  );
  const starved = stalledDuring(deadlines, unhealthy[0]?.fromUs ?? 0, unhealthy.at(-1)?.toUs ?? 0);
  const unexplainedUs = (selected: readonly ViolationSpan[]) =>
    selected.reduce(
      (sum, span) =>
        sum +
        (starved && mayBeSlow(span, id, deadlines)
          ? 0
          : notExplainedByStallsUs(span, id, deadlines)),
      0,
    );
  const endUs = rest.at(-1)?.toUs ?? fromUs;
  const recoveredUs = unhealthy.at(-1)?.toUs ?? fromUs;
  // A server that is gone or gives no answer is a fact, whereas a missing poll is none.
  const isUnobserved = unhealthy.every(({ violations }) =>
    violations.every((one) => one.code === 'unobserved' || !endsHealth(one, id)),
  );
  const again =
    recoveredUs < endUs
      ? `healthy again for the last ${formatMs((endUs - recoveredUs) / 1000)}`
      : `not ${isUnobserved ? 'observed' : 'healthy'} at the end`;
  const text = `healthy after ${healthyAfter}, then ${isUnobserved ? 'not observed' : 'unhealthy'} for ${formatMs(lengthUs(unhealthy) / 1000)} from ${momentText(unhealthy[0]?.fromUs ?? 0)} on, ${again}`;
  if (unexplainedUs(violated) >= relapseUs) return judgeViolations(id, violated, text);
  const tail = rest.slice(rest.findLastIndex((span) => staysHealthy(span, id)) + 1);
  if (unexplainedUs(tail) >= relapseUs) return judgeViolations(id, tail, text);
  const brief = lengthUs(violated) <= transientUs && lengthUs(unhealthy) <= maxUnobservedUs;
  if (!brief || endUs - recoveredUs < neededUs) {
    const beginUs = unhealthy[0]?.fromUs ?? 0;
    const judgement = inconclusiveFor(
      text,
      unhealthy.flatMap(({ violations }) => violations),
      stalledMs(deadlines, beginUs, recoveredUs),
    );
    // Servers suspect each other for a moment after a stall has ended.
    const followsStall = stalledDuring(deadlines, beginUs - relapseUs, beginUs);
    return followsStall ? { ...judgement, doubt: 'stall' } : judgement;
  }
  // A note stands beside the verdict, where mere skew between views would only distract.
  const isNotable = lengthUs(unhealthy) >= transientUs;
  return { verdict: 'pass', observed: text, evidence: [], ...(isNotable && { note: text }) };
}

function isOnlyUnwatched({ isUnwatched, violations }: ViolationSpan): boolean {
  return isUnwatched === true && violations.every(({ code }) => code === 'unobserved');
}

/**
 * A single probe that timed out is no relapse. But a pod that Kubernetes does not call ready for a
 * whole node timeout and to the end has not recovered. Null when every pod became ready again.
 */
function unreadyToTheEnd(
  id: CheckId,
  rest: readonly ViolationSpan[],
  deadlines: Deadlines,
  healthyAfter: string,
): Judgement | null {
  if (id !== 'topology-converged') return null;
  const unready = ({ violations }: ViolationSpan) =>
    violations.filter(({ code }) => code === 'not-ready');
  const tail = rest.slice(rest.findLastIndex((span) => unready(span).length === 0) + 1);
  const lengthUs = tail.reduce((sum, { fromUs, toUs }) => sum + toUs - fromUs, 0);
  if (lengthUs < deadlines.relapseUs) return null;
  const text = `healthy after ${healthyAfter}, then not ready for the last ${formatMs(lengthUs / 1000)}`;
  const stallUs = tail.reduce(
    (sum, { fromUs, toUs }) => sum + stalledMs(deadlines, fromUs, toUs) * 1000,
    0,
  );
  const violations = tail.flatMap(unready);
  const starved = stalledDuring(deadlines, tail[0]?.fromUs ?? 0, tail.at(-1)?.toUs ?? 0);
  return !starved && lengthUs - stallUs >= deadlines.relapseUs
    ? failed(text, violations)
    : inconclusiveFor(text, violations, stallUs / 1000);
}

/**
 * Whether a severe host stall may explain all violations: false failure detection, TILT, and the
 * recovery from them. It never explains a split brain.
 */
function mayBeSlow(span: ViolationSpan, id: CheckId, deadlines: Deadlines): boolean {
  return (
    stallMayCause(span, id, deadlines) &&
    definiteViolations(span, id).every((one) => !one.contradiction)
  );
}

function stallMayCause(span: ViolationSpan, id: CheckId, { repairers }: Deadlines): boolean {
  return definiteViolations(span, id).every(
    (one) => stallEffectOn(one, span.violations, repairers).mayCause,
  );
}

/** The part of a span that no host stall explains, µs. */
function notExplainedByStallsUs(span: ViolationSpan, id: CheckId, deadlines: Deadlines): number {
  const { fromUs, toUs } = span;
  if (!stallMayCause(span, id, deadlines)) return toUs - fromUs;
  return toUs - fromUs - stalledMs(deadlines, fromUs, toUs) * 1000;
}

/**
 * After a stable period, a pod that answers and agrees with all others has not relapsed only
 * because a kubelet probe timed out, which happens first on a busy host.
 */
function staysHealthy(span: ViolationSpan, id: CheckId): boolean {
  return !span.violations.some((violation) => endsHealth(violation, id));
}

function endsHealth(violation: CheckViolation, id: CheckId): boolean {
  return violation.code !== 'not-ready' && (violation.check === id || hidesState(violation));
}
