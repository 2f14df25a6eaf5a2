import { formatMs } from '../../model/duration.ts';
import type { CheckId } from '../../model/verdict/finding.ts';
import type { CheckViolation } from '../../topology/state.ts';
import { noProofOfPolls } from '../guards/gaps.ts';
import { stalledDuring, stalledMs } from '../guards/host-stalls.ts';
import type { RunIndex } from '../run-index.ts';
import {
  type Deadlines,
  definiteViolations,
  hidesState,
  inconclusive,
  inconclusiveFor,
  type Judgement,
  judgeViolations,
} from './judgement.ts';
import { judgeAfterStable } from './relapse.ts';
import { stallEffectOn } from './stall-rules.ts';
import { runsOf, type ViolationSpan, violationsOfCheck } from './violation-spans.ts';

/** A second master, a stale Sentinel entry or a stale Service must not outlast the recovery. */
const leftoverKinds: ReadonlySet<CheckViolation['violation']['kind']> = new Set([
  'too-many-masters',
  'sentinel-count',
  'service-astray',
]);

/**
 * Judges one structural check over the time after a fault. Healthy means no violation while every
 * pod existed and answered. While a pod does not answer, the state is unknown.
 */
export function judgeStructure(
  id: CheckId,
  spans: readonly ViolationSpan[],
  deadlines: Deadlines,
): Judgement {
  const judgement = judge(id, spans, deadlines);
  if (judgement.verdict === 'inconclusive') return flapping(id, spans, deadlines) ?? judgement;
  return judgement.verdict === 'fail' && endsInSplitBrain(id, spans, deadlines)
    ? { ...judgement, contradiction: 'sure' }
    : judgement;
}

/** A Service that loses the master this often, each time for at least so long, is not settling. */
const flaps = { count: 3, leastUs: 500_000 };

/**
 * The failure of a Service that keeps losing a healthy master; null otherwise. Only relapses on a calm
 * host count, so a stall at another time does not excuse them.
 */
function flapping(
  id: CheckId,
  spans: readonly ViolationSpan[],
  deadlines: Deadlines,
): Judgement | null {
  if (id !== 'endpoint-follows-master') return null;
  const runs = runsOf(spans, ({ violations }) => {
    if (violations.length === 0) return 'healthy';
    return violations.every(({ violation }) => violation.kind === 'service-astray') && 'astray';
  });
  const stable = runs.findLastIndex(
    ({ value, fromUs, toUs }) => value === 'healthy' && toUs - fromUs >= deadlines.neededUs,
  );
  const relapses = runs.filter(
    ({ value, fromUs, toUs }, at) =>
      at > stable &&
      value === 'astray' &&
      runs[at - 1]?.value === 'healthy' &&
      toUs - fromUs >= flaps.leastUs &&
      stalledMs(deadlines, fromUs - deadlines.relapseUs, toUs) * 1000 < flaps.leastUs &&
      !stalledDuring(deadlines, fromUs, toUs),
  );
  const last = relapses.at(-1);
  if (!last || relapses.length < flaps.count) return null;
  const text = `keeps losing the master, ${relapses.length} times while the servers were healthy and the host was not stalled`;
  return judgeViolations(
    id,
    spans.filter(({ toUs }) => toUs <= last.toUs),
    text,
  );
}

/**
 * There were two owners to the end, for longer than a failover or views of different moments can
 * explain.
 */
function endsInSplitBrain(
  id: CheckId,
  spans: readonly ViolationSpan[],
  { relapseUs }: Deadlines,
): boolean {
  const last = spans.findLastIndex(
    (span) => !violationsOfCheck(span, id).some((v) => v.contradiction),
  );
  const tail = spans.slice(last + 1);
  return (tail.at(-1)?.toUs ?? 0) - (tail[0]?.fromUs ?? 0) >= relapseUs;
}

function judge(id: CheckId, spans: readonly ViolationSpan[], deadlines: Deadlines): Judgement {
  const { baseUs, deadlineUs, neededUs } = deadlines;
  const last = spans.at(-1);
  if (!last) return inconclusive('nothing was observed after the fault');
  const endUs = last.toUs;
  const after = (us: number) => elapsedText(deadlines, us);
  const { withinMs, contentUs } = deadlines;
  // The observation goes on after the deadline, so its length would read as a second one.
  const missed =
    withinMs !== undefined && endUs >= contentUs
      ? `not healthy within ${formatMs(withinMs)}`
      : `not healthy after ${after(endUs)}`;
  const runs = runsOf(spans, (span) => isHealthy(span, id));
  const healthyRuns = runs.filter(({ value }) => value);
  const lasts = (run: { fromUs: number; toUs: number }) => run.toUs - run.fromUs >= neededUs;
  const lasting = healthyRuns.find((run) => run.fromUs <= deadlineUs && lasts(run));

  if (lasting) {
    const text = `${after(lasting.fromUs)}${whyInTime(deadlines, lasting.fromUs)}`;
    return judgeAfterStable(id, spans, lasting.toUs, deadlines, text);
  }
  const latest = healthyRuns.at(-1);
  if (latest && latest.toUs >= endUs && latest.fromUs <= deadlineUs) {
    const watched = formatMs((latest.toUs - latest.fromUs) / 1000);
    return inconclusive(`healthy, but observed for only ${watched} before the run ended`);
  }
  if (endUs < deadlineUs) {
    const wrong = wrongForGood(id, spans, deadlines);
    if (wrong.length > 0) return judgeViolations(id, wrong, missed);
    const lastUs = endUs - deadlines.relapseUs;
    const tail = spans.filter(({ toUs }) => toUs > lastUs);
    const hasLeftover = (span: ViolationSpan) =>
      definiteViolations(span, id).some((one) => leftoverKinds.has(one.violation.kind));
    if (
      deadlines.isWatchedOut &&
      tail.every(hasLeftover) &&
      !stalledDuring(deadlines, baseUs, endUs)
    ) {
      return judgeViolations(
        id,
        tail,
        `not healthy after ${after(endUs)}, when the recovery was over`,
      );
    }
    const text = `the run observed only ${after(endUs)}, and it was not healthy then`;
    return inconclusiveFor(text, last.violations, stalledMs(deadlines, baseUs, endUs));
  }
  const late = healthyRuns.find(lasts);
  const text = late ? `healthy only after ${after(late.fromUs)}` : missed;
  // Violations at the deadline count. Those that came and went long before it were part of the
  // recovery.
  const around = spans.filter(
    (span) => span.toUs > deadlineUs - neededUs && span.fromUs <= deadlineUs,
  );
  return judgeViolations(id, around, text);
}

/**
 * The final periods with a violation that no stall explains; empty if it may yet be corrected. It
 * must last to the end, either from a window before the plain deadline or for a whole deadline.
 */
function wrongForGood(
  id: CheckId,
  spans: readonly ViolationSpan[],
  { baseUs, contentUs, neededUs, repairers }: Deadlines,
): readonly ViolationSpan[] {
  const endUs = spans.at(-1)?.toUs ?? 0;
  const sinceUs = Math.max(contentUs - neededUs, endUs - Math.max(contentUs - baseUs, neededUs));
  const finalSpans = spans.filter(({ toUs }) => toUs > sinceUs);
  const isPermanent = (span: ViolationSpan) =>
    definiteViolations(span, id).some(
      (one) => !stallEffectOn(one, span.violations, repairers).delaysCure,
    );
  // A poll that is missed after the deadline, for less than a window, cannot hide a recovery.
  const isMissedPoll = (span: ViolationSpan) =>
    span.fromUs >= contentUs &&
    span.violations.some(({ code }) => code === 'no-answer' || code === 'unobserved');
  const stays =
    finalSpans.every((span) => isPermanent(span) || isMissedPoll(span)) &&
    runsOf(finalSpans, isPermanent).every((run) => run.value || run.toUs - run.fromUs < neededUs);
  return endUs >= contentUs && stays ? finalSpans.filter(isPermanent) : [];
}

function elapsedText({ baseUs, secondStepUs }: Deadlines, us: number): string {
  const elapsed = formatMs((us - (secondStepUs ?? baseUs)) / 1000);
  return secondStepUs === undefined ? elapsed : `${elapsed} of the second step`;
}

/** Why a recovery that took longer than the stated deadline met it; empty for any other. */
function whyInTime({ baseUs, secondStepUs, withinMs, contentUs }: Deadlines, us: number): string {
  if (withinMs === undefined || us - (secondStepUs ?? baseUs) <= withinMs * 1000) return '';
  return us > contentUs
    ? ' (host stalls moved the deadline)'
    : ' (the deadline began when the last pod was replaced)';
}

/** Whether a check became stable in time, still can, or no longer can. */
export function deadlineState(
  id: CheckId,
  spans: readonly ViolationSpan[],
  { deadlineUs, neededUs }: Deadlines,
): 'met' | 'open' | 'missed' {
  const endUs = spans.at(-1)?.toUs ?? 0;
  const inTime = runsOf(spans, (span) => isHealthy(span, id)).filter(
    ({ value, fromUs }) => value && fromUs <= deadlineUs,
  );
  if (inTime.some(({ fromUs, toUs }) => toUs - fromUs >= neededUs)) return 'met';
  return endUs < deadlineUs || inTime.at(-1)?.toUs === endUs ? 'open' : 'missed';
}

/** A check passes only with proof of continuous polling. */
export function withProofOfPolls(
  { gaps }: Pick<RunIndex, 'gaps'>,
  judgement: Judgement,
): Judgement {
  return gaps === null && judgement.verdict === 'pass' ? inconclusive(noProofOfPolls) : judgement;
}

function isHealthy(span: ViolationSpan, id: CheckId): boolean {
  return span.violations.every((violation) => violation.check !== id && !hidesState(violation));
}
