/** Every deployed client, and all that worked before the first fault, must be shown to work after the last one. */
import { checkTraits } from '../../model/verdict/checks.ts';
import type { CheckId, Finding } from '../../model/verdict/finding.ts';
import {
  type FinalState,
  includesSubject,
  type Subject,
  subjectText,
} from '../../model/verdict/subject.ts';
import type { IndexedFault } from '../run-index.ts';

/** The check that answers for each kind of subject. */
const checkOf: Readonly<Record<Subject['kind'], CheckId>> = {
  page: 'outage-within-budget',
  workload: 'app-survives',
  probe: 'probe-recovers',
  channel: 'app-consumers-resume',
  group: 'app-consumers-resume',
  worker: 'work-resumes',
};

/** A finding without subjects is about all that its check judges. */
function isAbout({ id, subjects }: Finding, subject: Subject): boolean {
  return id === checkOf[subject.kind] && (!subjects || includesSubject(subjects, subject));
}

/**
 * A finding for each subject that is not shown to work at the end, unless one says so already.
 * @param judged the other findings, after claims and repeats
 * @param weigh applies host stalls, which may leave only a doubt of a failure
 */
export function unprovenFindings(
  states: readonly FinalState[],
  judged: readonly Finding[],
  faults: readonly Pick<IndexedFault, 'id'>[],
  weigh = (finding: Finding): Finding => finding,
): readonly Finding[] {
  const placeOf = ({ faultId }: Finding): number => faults.findIndex(({ id }) => id === faultId);
  const isReported = (subject: Subject, { verdict: final }: Finding): boolean => {
    const own = judged.filter((one) => one.decidedBy === undefined && isAbout(one, subject));
    const lastPass = Math.max(-1, ...own.filter(({ verdict }) => verdict === 'pass').map(placeOf));
    return own.some((one) => {
      // An excuse covers a breakdown only until the subject has worked again.
      if (one.expectedRed) return placeOf(one) >= lastPass;
      return one.verdict === 'fail' || (one.verdict === 'inconclusive' && final !== 'fail');
    });
  };
  const last = faults.at(-1);
  if (last === undefined) return [];
  return states
    .filter(
      (one) => one.state !== 'works' && !isReported(one.subject, weigh(findingOf(one, last.id))),
    )
    .map((one) => findingOf(one, last.id));
}

function findingOf({ subject, state, text, ...more }: FinalState, faultId: string): Finding {
  const name = subjectText(subject);
  return {
    id: checkOf[subject.kind],
    ...(state === 'fails'
      ? { verdict: 'fail', headline: `${name} did not work at the end of the run`, ...more }
      : { verdict: 'inconclusive', doubt: 'unobserved' }),
    expected: `${name} works after the last fault`,
    observed: `${name} ${text}`,
    evidence: more.evidence ?? [],
    faultId: more.faultId ?? faultId,
    ...(subject.kind === 'probe' && { probe: subject.name }),
    subjects: [subject],
  };
}

/** Whether the end of the run shows that the trouble of an undecided finding did not last. */
export function hasEnded(states: readonly FinalState[], finding: Finding): boolean {
  // The servers' own recovery is a condition of every repeat.
  if (!checkTraits[finding.id].aboutService) return true;
  const own = states.filter(({ subject }) => isAbout(finding, subject));
  return own.length > 0 && own.every(({ state }) => state === 'works');
}
