import { neverStartsText } from '../../expectations/never-starts.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import type { Deadlines, Judgement } from './judgement.ts';
import { judgeStructure } from './structure.ts';
import type { ViolationSpan } from './violation-spans.ts';

/** Where the run gave up on this fault's recovery; undefined when it waited for the deadline. */
export function gaveUpOn(
  { events }: Pick<RunIndex, 'events'>,
  { beginUs, endUs }: Pick<IndexedFault, 'beginUs' | 'endUs'>,
) {
  return ofKind(events, 'gave-up').find(({ atUs }) => atUs >= beginUs && atUs <= endUs);
}

/**
 * `judgeStructure` for one fault. Where the run gave up on a server that can never start, the end of
 * the observation is the deadline, provided that the server did stay down.
 */
export function judgeUntilGivenUp(
  run: Pick<RunIndex, 'events'>,
  fault: Pick<IndexedFault, 'beginUs' | 'endUs'>,
  id: Parameters<typeof judgeStructure>[0],
  spans: readonly ViolationSpan[],
  deadlines: Deadlines,
): Judgement {
  const gaveUp = gaveUpOn(run, fault);
  const last = spans.at(-1);
  const stayedDown = last?.violations.some(({ pod }) => pod === gaveUp?.pod);
  if (!gaveUp || !last || !stayedDown || last.toUs >= deadlines.deadlineUs)
    return judgeStructure(id, spans, deadlines);
  const judgement = judgeStructure(id, spans, { ...deadlines, deadlineUs: last.toUs });
  if (judgement.verdict === 'pass') return judgement;
  const why = `the wait ended before its deadline, because ${neverStartsText(gaveUp)}`;
  return { ...judgement, evidence: [...judgement.evidence, why] };
}
