import type { Report } from '../../model/report.ts';
import type { CheckId, Finding } from '../../model/verdict/finding.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { lostWrites } from '../compare/figures.ts';
import { plural } from '../text/plural.ts';
import { lostTally, type Tally } from './tally.ts';

/** The check if it found data missing, whatever its verdict made of that. */
export function findingOfLoss(checks: Report['checks'], id: CheckId): Finding | undefined {
  return checks.find(
    (check: Finding) =>
      check.id === id &&
      !check.isRace &&
      (check.verdict === 'fail' || check.dataLoss !== undefined),
  );
}

/** `84 writes lost`, `at least 1 write lost`, or `writes lost` when they cannot be counted. */
export function lostWritesText({ count, exact }: Tally): string {
  if (count === 0) return 'writes lost';
  const writes = `${count.toLocaleString('en')} ${count === 1 ? 'write' : 'writes'}`;
  return `${exact ? '' : 'at least '}${writes} lost`;
}

/** `2 jobs lost`, for the application's jobs that `jobs-done` let go; null without any. */
export function allowedJobLoss({ checks, eventLines }: Report): string | null {
  const count = eventLines?.jobs?.notDone ?? 0;
  const isAllowed = checks.some(({ id, verdict }) => id === 'jobs-done' && verdict === 'pass');
  return isAllowed && count > 0 ? `${plural(count, 'job')} lost` : null;
}

/** What a run lost although it passed, for its headline; null for a clean pass and any other verdict. */
export function lossOfPass(report: Report): string | null {
  if (report.verdict !== 'pass') return null;
  const keys = findingOfLoss(report.checks, 'data-kept') ? 'keys lost' : null;
  const data = lostWrites(report) ? lostWritesText(lostTally(report)) : keys;
  return [data, allowedJobLoss(report)].filter((loss) => loss !== null).join(', ') || null;
}

/** What a headline says beside a pass: `84 writes lost, 2 warnings`. Null if there is nothing to say. */
export function reservationOf(
  { verdict, warnings = [] }: { readonly verdict: Verdict; readonly warnings?: readonly unknown[] },
  loss: string | null,
): string | null {
  if (verdict !== 'pass' || warnings.length === 0) return loss;
  return `${loss === null ? '' : `${loss}, `}${plural(warnings.length, 'warning')}`;
}

/** `PASS`, `FAIL` or `PASS, 84 writes lost`. */
export function verdictText(verdict: string, reservation: string | null): string {
  return reservation === null ? verdict : `${verdict}, ${reservation}`;
}
