import { traitsOf } from '../../../fault/catalogue.ts';
import { formatMs, momentText } from '../../../model/duration.ts';
import type { LockCounts } from '../../../model/schema/event-line-results.ts';
import { quantity, wasOrWere } from '../../../model/text/quantity.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { stallWindows } from '../../data/loss-window.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { blamedFault } from './blamed-fault.ts';
import { eachOverlap, type Holds } from './holds.ts';
import { spanAround } from './jobs.ts';
import type { LineEvidence } from './line-evidence.ts';
import {
  errorBetween,
  flawsHiding,
  isFlawDuring,
  type LineIndex,
  notReadToTheEnd,
  sourceText,
} from './line-index.ts';
import { printersOf, workerSubjects } from './subjects.ts';

const maxShown = 10;

interface Overlap {
  readonly earlier: number;
  readonly later: number;
}

/** Why an overlap decides nothing. */
interface OverlapDoubt {
  readonly doubt: 'stall' | 'unobserved';
  readonly text: string;
}

/** `locks-exclusive`: no two sources hold one lock at once. Null when no lock was acquired. */
export function locksExclusive({
  run,
  index,
  holds,
  firstBackUs,
}: LineEvidence): { readonly finding: Finding; readonly counts: LockCounts } | null {
  if (holds.size === 0) return null;
  const { lines } = index;
  const sourceOf = (hold: number): number => lines.source[holds.line[hold] ?? 0] ?? 0;
  const flaws = flawsHiding(index, 'acquired', 'released');
  const stalls = stallWindows(run);
  const doubtAbout = ({ earlier, later }: Overlap): OverlapDoubt | undefined => {
    const pair = [sourceOf(earlier), sourceOf(later)] as const;
    const errorUs = errorBetween(lines, ...pair);
    if (errorUs === null) return { doubt: 'unobserved', text: unmeasured };
    const grantUs = holds.fromUs[later] ?? 0;
    // A missing release makes a hold look longer than it was.
    const span = { fromUs: holds.fromUs[earlier] ?? 0, toUs: grantUs + errorUs };
    const names = pair.map((source) => lines.sources[source]?.workload);
    const flaw = flaws.find(
      (one) => (one.workload === null || names.includes(one.workload)) && isFlawDuring(one, span),
    );
    if (flaw) return { doubt: 'unobserved', text: flaw.message };
    const stall = spanAround(stalls, grantUs, errorUs)?.doubt;
    return stall && { doubt: 'stall', text: stall.text };
  };
  const shown: Overlap[] = [];
  const doubted: (Overlap & OverlapDoubt)[] = [];
  const overlapping = new Set<string | undefined>();
  let overlaps = 0;
  let isContradiction = false;
  const suspectIds = new Set<string | undefined>();
  eachOverlap(index, holds, (earlier, later) => {
    for (const hold of [earlier, later]) overlapping.add(lines.sources[sourceOf(hold)]?.workload);
    const doubt = doubtAbout({ earlier, later });
    if (doubt !== undefined) {
      if (doubted.length === 0) doubted.push({ earlier, later, ...doubt });
      return false;
    }
    if (overlaps++ < maxShown) shown.push({ earlier, later });
    const fault = faultAt(run, holds.fromUs[later] ?? 0);
    isContradiction ||= !takesEveryCopy(fault);
    suspectIds.add(fault?.id);
    return true;
  });

  const result = (verdict: Finding['verdict'], observed: string, more: Partial<Finding> = {}) => ({
    counts: { grants: holds.size, overlaps },
    finding: {
      id: 'locks-exclusive' as const,
      verdict,
      expected: 'no two holders of a lock overlap by more than the clock error',
      observed,
      evidence: [],
      subjects: workerSubjects(overlapping.size > 0 ? overlapping : printersOf(index, 'acquired')),
      ...(verdict === 'inconclusive' && { doubt: 'unobserved' as const }),
      ...more,
    },
  });
  const [first] = shown;
  if (first) {
    const texts = shown.map((overlap) => overlapText(index, holds, overlap));
    const observed = `${overlaps} of ${quantity(holds.size, 'grant')} came while another holder had the lock: ${texts[0]}`;
    return result('fail', observed, {
      headline: `A lock had two holders at once${overlaps > 1 ? `, ${overlaps} times` : ''}`,
      evidence: [...texts, ...(overlaps > maxShown ? [`and ${overlaps - maxShown} more`] : [])],
      symptoms: [
        {
          kind: 'lock-held-twice',
          workload: lines.sources[sourceOf(first.later)]?.workload ?? '',
          inFault: faultAt(run, holds.fromUs[first.later] ?? 0) !== undefined,
        },
      ],
      ...(isContradiction
        ? { contradiction: 'sure' }
        : blamedFault(run.faults, run.plan.faults.claims, suspectIds)),
    });
  }
  const { isShared, isComparable } = contention(index, holds);
  const missing = [
    ...flaws.map(({ message }) => message),
    ...(lines.end === null ? [notReadToTheEnd] : []),
    ...(isComparable ? [] : [unmeasured]),
  ];
  if (doubted[0]) {
    return result('inconclusive', `two holders seem to overlap, but ${doubted[0].text}`, {
      evidence: [overlapText(index, holds, doubted[0])],
      doubt: missing.length > 0 ? 'unobserved' : doubted[0].doubt,
    });
  }
  if (missing[0] !== undefined) {
    return result('inconclusive', `no overlap was seen, but ${missing[0]}`, {
      evidence: shortened(missing),
    });
  }
  const subjects = workerSubjects(printersOf(index, 'acquired', firstBackUs));
  if (subjects.length === 0) {
    const untested =
      'no lock was acquired or renewed after a fault; it must be used throughout the run';
    return result('inconclusive', untested, { unanswered: true });
  }
  const observed = `${quantity(holds.size, 'grant')} ${wasOrWere(holds.size)} seen, and no two holders overlapped`;
  const note = 'no lock was ever granted to a second source, so none could overlap';
  return result('pass', observed, { subjects, ...(!isShared && { note }) });
}

const unmeasured = "a holder's clock could not be compared with the others";

function faultAt({ faults }: RunIndex, atUs: number): IndexedFault | undefined {
  return faults.findLast(({ beginUs }) => beginUs <= atUs);
}

/** A lock may go with the last copy of its key, which is for the plan's claims to judge. */
function takesEveryCopy(fault: IndexedFault | undefined): boolean {
  return fault !== undefined && ['shard', 'all'].includes(traitsOf(fault.name).class);
}

/** Whether any lock had two holders in turn, and whether the times of all of those can be compared. */
function contention({ lines }: LineIndex, holds: Holds) {
  const firstHolder = new Int32Array(lines.idCount).fill(-1);
  let isShared = false;
  for (const line of holds.line) {
    const [lock = 0, source = 0] = [lines.id[line], lines.source[line]];
    const first = firstHolder[lock] ?? -1;
    if (first === -1) firstHolder[lock] = source;
    else if (first !== source) {
      isShared = true;
      if (errorBetween(lines, first, source) === null) return { isShared, isComparable: false };
    }
  }
  return { isShared, isComparable: true };
}

function overlapText({ lines }: LineIndex, holds: Holds, { earlier, later }: Overlap): string {
  const holder = (hold: number) =>
    sourceText(lines.sources[lines.source[holds.line[hold] ?? 0] ?? 0]);
  const [grantUs = 0, untilUs = 0] = [holds.fromUs[later], holds.toUs[earlier]];
  const until = !Number.isFinite(untilUs)
    ? 'without a lease or a release'
    : `until ${untilUs === holds.leaseEndUs[earlier] ? 'its lease ended' : 'its release'} ${formatMs((untilUs - grantUs) / 1000)} later`;
  const lock = lines.idText(lines.id[holds.line[later] ?? 0] ?? 0);
  return `${momentText(grantUs)} ${holder(later)} acquired ${lock}, which ${holder(earlier)} held from ${momentText(holds.fromUs[earlier] ?? 0)} ${until}`;
}
