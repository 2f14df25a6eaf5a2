/** What a second run of the same plan may settle. Like a repeated fault, it settles only timing. */
import { firstAttemptOf } from '../../model/fault-step.ts';
import { providerTraits } from '../../model/provider-traits.ts';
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
    report.verdict === 'inconclusive' && !report.outsideMasters && undecided(report).some(isStalled)
  );
}

function isStalled({ doubt, starved }: Check): boolean {
  return doubt === 'stall' || starved === true;
}

/** Whether only stalls stand in the way of a pass, and the plan allows another deployment. */
export function isWorthSecondRun(report: Report): boolean {
  const { plan, environment, leftovers = [] } = report;
  const isKept = plan.keep !== 'never' && providerTraits[environment.provider].outlivesTool;
  const isStillThere = plan.setup.existing || isKept || leftovers.length > 0;
  return (
    isUndecidedByStall(report) &&
    undecided(report).every(isStalled) &&
    laterRunSettles(report, { verdict: 'pass' }) &&
    !isStillThere &&
    // The user has said how long the run may take.
    plan.faults.minutes == null &&
    attemptsLeft(report) > 0
  );
}

/** What `--attempts` leaves to a second run. The first run counts as one even without a fault. */
export function attemptsLeft({ plan, faults }: Report): number {
  const series = Map.groupBy(new Set(faults.map(({ id }) => id)), firstAttemptOf);
  const used = Math.max(1, ...[...series.values()].map(({ length }) => length));
  return (plan.faults.attempts ?? 1) - used;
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
