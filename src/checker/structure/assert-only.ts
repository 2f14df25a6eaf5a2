import { assertOnlyWindowMs } from '../../expectations/observation-windows.ts';
import { formatMs } from '../../model/duration.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { phaseUs } from '../phases.ts';
import { isExisting, type RunIndex, worldAt } from '../run-index.ts';
import type { Judgement } from './judgement.ts';
import { judgeStructure, withProofOfPolls } from './structure.ts';
import { violationSpans, violationsOfCheck } from './violation-spans.ts';

/** The findings in assert-only mode, where no fault is injected. */
export function assertOnlyFindings(run: RunIndex): readonly Finding[] {
  const fromUs =
    phaseUs(run.events, 'window', 'begin') ?? phaseUs(run.events, 'settle', 'end') ?? 0;
  const toUs = run.endUs;
  const world = worldAt(run.events, fromUs);
  const expectation = run.topology.expect(world);
  const spans = violationSpans(run, { fromUs, toUs }, world, expectation);
  const { stableMs } = run.timing;
  const neededUs = 1000 * (isExisting(run) ? Math.min(assertOnlyWindowMs, stableMs) : stableMs);
  const after = worldAt(run.events, run.endUs);
  const { checks, assertOnlyChecks: assertOnlyIds } = run.topology;
  return checks.flatMap((check) => {
    const { id } = check;
    const violated = spans.some((span) => violationsOfCheck(span, id).length > 0);
    if (!assertOnlyIds.includes(id) || (check.applies?.(expectation) === false && !violated))
      return [];
    const judged = judgeStructure(id, spans, {
      baseUs: fromUs,
      deadlineUs: Math.max(fromUs, run.endUs - neededUs),
      neededUs,
      relapseUs: run.timing.silenceMs * 1000,
      stalls: run.stalls,
      contentUs: Math.max(fromUs, run.endUs - neededUs),
    });
    const judgement = withProofOfPolls(run, judged);
    const evidence =
      judgement.verdict === 'pass'
        ? shortened(check.evidence({ after, expectation }))
        : judgement.evidence;
    const observed = isExisting(run)
      ? existingSetupText(judgement, violated ? null : (toUs - fromUs) / 1000)
      : judgement.observed;
    return [
      { id, expected: 'holds for as long as it is watched', ...judgement, observed, evidence },
    ];
  });
}

/** No fault is injected into an existing set-up, so its text must not say "after the fault". */
function existingSetupText(
  { verdict, observed, evidence }: Judgement,
  healthyMs: number | null,
): string {
  if (verdict === 'fail') return evidence[0] ?? observed;
  return verdict === 'pass' && healthyMs !== null
    ? `healthy for all of ${formatMs(healthyMs)}`
    : observed;
}
