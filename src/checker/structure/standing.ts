import { formatMs } from '../../model/duration.ts';
import type { Finding } from '../../model/finding.ts';
import { standingMs } from '../../rules/look.ts';
import { shortened } from '../evidence.ts';
import { phaseUs } from '../phases.ts';
import { isExisting, type RunStory, worldAt } from '../run-story.ts';
import type { Judgement } from './judgement.ts';
import { ofCheck, stretches } from './stretches.ts';
import { judgeStructure, withProof } from './structure.ts';

/** The findings about a set-up that is only looked at, without any fault. */
export function standingFindings(story: RunStory): readonly Finding[] {
  const fromUs =
    phaseUs(story.events, 'window', 'begin') ?? phaseUs(story.events, 'settle', 'end') ?? 0;
  const toUs = story.endUs;
  const world = worldAt(story.events, fromUs);
  const expectation = story.topology.expect(world);
  const parts = stretches(story, { fromUs, toUs }, world, expectation);
  const { stableMs } = story.timing;
  const neededUs = 1000 * (isExisting(story) ? Math.min(standingMs, stableMs) : stableMs);
  const after = worldAt(story.events, story.endUs);
  const { checks, standing } = story.topology;
  return checks.flatMap((check) => {
    const { id } = check;
    const violated = parts.some((part) => ofCheck(part, id).length > 0);
    if (!standing.includes(id) || (check.applies?.(expectation) === false && !violated)) return [];
    const judged = judgeStructure(id, parts, {
      baseUs: fromUs,
      deadlineUs: Math.max(fromUs, story.endUs - neededUs),
      neededUs,
      relapseUs: story.timing.silenceMs * 1000,
      standstills: story.standstills,
      contentUs: Math.max(fromUs, story.endUs - neededUs),
    });
    const judgement = withProof(story, judged);
    const evidence =
      judgement.verdict === 'pass'
        ? shortened(check.evidence({ after, expectation }))
        : judgement.evidence;
    const observed = isExisting(story)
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
