/** What a second run of the same plan may settle. Like a repeated fault, it settles only timing. */
import type { Report } from '../../model/report.ts';
import { checkTraits } from '../../model/verdict/checks.ts';

type Judged = Pick<Report, 'verdict' | 'checks' | 'faults' | 'outsideMasters'>;
type Check = Report['checks'][number];

function undecided({ checks }: Judged): readonly Check[] {
  return checks.filter(({ verdict, expectedRed }) => verdict === 'inconclusive' && !expectedRed);
}

/** An inconclusive run has no failure that counts, so a second run hides none. */
export function isUndecidedByStall(report: Judged): boolean {
  return (
    report.verdict === 'inconclusive' &&
    !report.outsideMasters &&
    undecided(report).some(({ doubt, starved }) => doubt === 'stall' || starved)
  );
}

/** A failure always counts. Any other result replaces the first only if that saw nothing but delays. */
export function laterRunSettles(first: Judged, second: Pick<Report, 'verdict'>): boolean {
  return second.verdict === 'fail' || (second.verdict !== 'error' && isOnlyTiming(first));
}

function isOnlyTiming(report: Judged): boolean {
  const mayShowHarm = ({ id, doubt, contradiction, dataLoss }: Check): boolean =>
    checkTraits[id].breaks === 'data' ||
    doubt === 'ambiguous' ||
    contradiction !== undefined ||
    dataLoss !== undefined;
  return (
    !undecided(report).some(mayShowHarm) &&
    report.faults.every(({ mode }) => mode !== 'unrecovered')
  );
}
