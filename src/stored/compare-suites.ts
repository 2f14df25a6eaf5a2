import { join } from 'node:path';
import { UsageError } from '../model/errors.ts';
import type { Report } from '../model/report.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import { otherFaults } from '../report/compare/side-by-side.ts';
import { outcomeText } from '../report/suite/suite-table.ts';
import { type Compared, compareRuns, type Folders } from './compare-folders.ts';
import { hasResult, isSuiteFolder, readStoredSuite } from './judge-suite.ts';
import { foldersBelow, readWholeReport } from './stored-reports.ts';

export interface SuiteComparison {
  readonly rows: readonly (Compared & { readonly id: string })[];
  /** The faults that only one side tested. `verdict` is what that means for the whole. */
  readonly notCompared: readonly {
    readonly id: string;
    readonly why: string;
    readonly verdict: Verdict;
  }[];
}

interface Run {
  /** Null for a run that is no row of a suite. */
  readonly row: string | null;
  readonly report: Report;
}

const reportOrSuite = ['report.json', 'suite.json'];

/** Whether either side is a suite, or the base holds one. */
export function involvesSuite({ base, head }: Folders): boolean {
  return isSuiteFolder(head) || foldersBelow(base, reportOrSuite).some(isSuiteFolder);
}

/**
 * Compares each run of `head` with the runs of `base` that are the same row, or else injected the
 * same fault. A row that the base tested and the head suite did not leaves the whole inconclusive.
 * @throws UsageError when the two have no fault in common, and as `compareSetups` does
 */
export function compareSuites(folders: Folders): SuiteComparison {
  const { base, head } = folders;
  const bases = foldersBelow(base, reportOrSuite).flatMap(runsIn);
  const heads = runsIn(head);
  const pairs = heads.map((run) => ({
    run,
    id: run.row ?? run.report.plan.faults.name,
    others: bases.filter((other) => isCounterpart(other, run)).map(({ report }) => report),
  }));
  const rows = pairs.flatMap(({ run, id, others: [first, ...rest] }) =>
    first ? { id, ...compareRuns(folders, [first, ...rest], run.report) } : [],
  );
  if (rows.length === 0) {
    throw new UsageError(
      `${base} and ${head} have no fault in common; compare suites with the same rows`,
    );
  }
  const added = pairs
    .filter(({ others }) => others.length === 0)
    .map(({ id, run }) => ({
      id,
      why: `the base has no result for it; here its verdict is ${run.report.verdict}`,
      verdict: run.report.verdict,
    }));
  return { rows, notCompared: [...added, ...droppedRows(head, bases)] };
}

function isCounterpart(a: Run, b: Run): boolean {
  if (a.row !== null && b.row !== null) return a.row === b.row;
  return otherFaults(a.report, b.report) === null;
}

function runsIn(folder: string): readonly Run[] {
  if (!isSuiteFolder(folder)) return [{ row: null, report: readWholeReport(folder) }];
  return readStoredSuite(folder)
    .rows.filter(hasResult)
    .map(({ id, report }) => ({ row: id, report: readWholeReport(join(folder, report)) }));
}

/** A row that `--only` left out was not asked for, so it decides nothing. */
function droppedRows(head: string, bases: readonly Run[]): SuiteComparison['notCompared'] {
  if (!isSuiteFolder(head)) return [];
  const { rows } = readStoredSuite(head);
  return [...new Set(bases.flatMap(({ row }) => row ?? []))].flatMap((id) => {
    const row = rows.find((one) => one.id === id);
    if (row && hasResult(row)) return [];
    const why = row ? `${outcomeText(row)} here: ${row.detail}` : 'only the base has this row';
    return { id, why, verdict: !row ? 'pass' : row.outcome === 'error' ? 'error' : 'inconclusive' };
  });
}
