import { UsageError } from '../model/errors.ts';
import type { Report } from '../model/report.ts';
import { type Comparison, compareReports } from '../report/compare/compare.ts';
import { incomparable } from '../report/compare/differences.ts';
import {
  areOtherProducts,
  otherFaults,
  type SideBySide,
  setupName,
  sideBySide,
} from '../report/compare/side-by-side.ts';
import { readWholeReport, reportsBelow } from './stored-reports.ts';

export interface Folders {
  readonly base: string;
  readonly head: string;
  readonly thresholdPercent: number;
  readonly sideBySide?: boolean;
}

export interface Compared {
  readonly comparison: Comparison | null;
  readonly sides: SideBySide | null;
}

/**
 * Compares the report in `head` with the one in `base`, or with all reports in that folder.
 * @throws UsageError for a folder without a report, or for two runs that did not ask the same
 * question
 */
export function compareFolders(folders: Folders): Comparison {
  return regression(folders, reportsBelow(folders.base), readWholeReport(folders.head));
}

/**
 * As `compareFolders`, and side by side where the charts or operators differ. There is no regression
 * verdict with `sideBySide`, or where such set-ups did not ask the same question.
 * @throws UsageError also for set-ups under different faults, and for a base of several set-ups
 */
export function compareSetups(folders: Folders): Compared {
  return compareRuns(folders, reportsBelow(folders.base), readWholeReport(folders.head));
}

/** As `compareSetups`, for reports that were read already. */
export function compareRuns(
  folders: Folders,
  bases: readonly [Report, ...Report[]],
  report: Report,
): Compared {
  const { base, head } = folders;
  const names = [...new Set(bases.map(setupName))];
  if (!folders.sideBySide) {
    const areOthers = names.length === 1 && areOtherProducts(bases[0], report);
    if (!areOthers || bases.every((other) => incomparable(other, report) === null)) {
      const comparison = regression(folders, bases, report);
      return { comparison, sides: areOthers ? sideBySide(bases, report) : null };
    }
  }
  if (names.length > 1) {
    throw new UsageError(
      `${base} holds runs of several set-ups (${names.join('; ')}); name the folder of one`,
    );
  }
  for (const other of bases) {
    const why = otherFaults(other, report);
    if (why === null) continue;
    throw new UsageError(
      `${base} and ${head} tested different things: ${why} (run ${other.run.id}); run both set-ups under the same faults`,
    );
  }
  return { comparison: null, sides: sideBySide(bases, report) };
}

function regression(
  { base, head, thresholdPercent }: Folders,
  bases: readonly [Report, ...Report[]],
  report: Report,
): Comparison {
  for (const other of bases) {
    const why = incomparable(other, report);
    if (why === null) continue;
    const or = otherFaults(other, report) === null ? ', or add --side-by-side' : '';
    throw new UsageError(
      `${base} and ${head} tested different things: ${why} (run ${other.run.id}); compare runs of the same plan${or}`,
    );
  }
  return compareReports(bases, report, thresholdPercent);
}
