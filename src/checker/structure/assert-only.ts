import { formatMs } from '../../model/duration.ts';
import type { Finding } from '../../model/finding.ts';
import { assertOnlyWindowMs } from '../../rules/observation-windows.ts';
import { shortened } from '../evidence.ts';
import { phaseUs } from '../phases.ts';
import { isExisting, type RunIndex, worldAt } from '../run-index.ts';
import type { Judgement } from './judgement.ts';
import { judgeStructure, withCoverage } from './structure.ts';
import { ofCheck, violationSpans } from './violation-spans.ts';

/** The findings about a set-up that is only looked at, without any fault. */
export function assertOnlyFindings(run: RunIndex): readonly Finding[] {
  const fromUs =
    phaseUs(run.events, 'window', 'begin') ?? phaseUs(run.events, 'settle', 'end') ?? 0;
  const toUs = run.endUs;
  const world = worldAt(run.events, fromUs);
  const expectation = run.topology.expect(world);
  const parts = violationSpans(run, { fromUs, toUs }, world, expectation);
  const { stableMs } = run.timing;
  const neededUs = 1000 * (isExisting(run) ? Math.min(assertOnlyWindowMs, stableMs) : stableMs);
  const after = worldAt(run.events, run.endUs);
  const { checks, assertOnlyChecks: standing } = run.topology;
  return checks.flatMap((check) => {
    const { id } = check;
    const violated = parts.some((part) => ofCheck(part, id).length > 0);
    if (!standing.includes(id) || (check.applies?.(expectation) === false && !violated)) return [];
    const judged = judgeStructure(id, parts, {
      baseUs: fromUs,
      deadlineUs: Math.max(fromUs, run.endUs - neededUs),
      neededUs,
      relapseUs: run.timing.silenceMs * 1000,
      stalls: run.stalls,
      contentUs: Math.max(fromUs, run.endUs - neededUs),
    });
    const judgement = withCoverage(run, judged);
    const evidence =
      judgement.verdict === 'pass'
        ? shortened(check.evidence({ after, expectation }))
        : judgement.evidence;
    const observed = isExisting(run)
      ? toldExisting(judgement, violated ? null : (toUs - fromUs) / 1000)
      : judgement.observed;
    return [
      { id, expected: 'holds for as long as it is watched', ...judgement, observed, evidence },
    ];
  });
}

/**
 * Nothing was done to an existing set-up, so the text must not speak of a time "after the fault".
 */
function toldExisting({ verdict, observed, evidence }: Judgement, rightMs: number | null): string {
  if (verdict === 'fail') return evidence[0] ?? observed;
  return verdict === 'pass' && rightMs !== null
    ? `right for all of ${formatMs(rightMs)}`
    : observed;
}
