import type { CheckId, Finding } from '../model/finding.ts';
import type { Report } from '../model/report.ts';
import { lostWrites } from './compare/figures.ts';
import { lostTally, type Tally } from './tally.ts';

/** The check if it found data missing, whatever its verdict made of that. */
export function findingOfLoss(checks: Report['checks'], id: CheckId): Finding | undefined {
  return checks.find(
    (check) => check.id === id && (check.verdict === 'fail' || check.dataLoss !== undefined),
  );
}

/** `84 writes lost`, `at least 1 write lost`, or `writes lost` when they cannot be counted. */
export function lostWritesText({ count, exact }: Tally): string {
  if (count === 0) return 'writes lost';
  const writes = `${count.toLocaleString('en')} ${count === 1 ? 'write' : 'writes'}`;
  return `${exact ? '' : 'at least '}${writes} lost`;
}

/** What a run lost although it passed, for its headline; null for a clean pass and any other verdict. */
export function lossOfPass(report: Report): string | null {
  if (report.verdict !== 'pass') return null;
  if (lostWrites(report)) return lostWritesText(lostTally(report));
  return findingOfLoss(report.checks, 'data-kept') ? 'keys lost' : null;
}

/** `PASS`, `FAIL` or `PASS, 84 writes lost`. */
export function verdictText(verdict: string, loss: string | null): string {
  return loss === null ? verdict : `${verdict}, ${loss}`;
}
