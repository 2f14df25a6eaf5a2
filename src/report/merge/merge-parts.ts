import { UsageError } from '../../model/errors.ts';
import type { Report } from '../../model/report.ts';
import type { SuiteReport } from '../../model/suite.ts';
import {
  type AssignedRow,
  partText,
  type StoredPart,
  type SuiteHead,
} from '../../model/suite-part.ts';
import { buildSuite, emptyRow, type RowResult } from '../suite/suite.ts';

/** One part of a suite, as it was read from its folder. */
export interface PartResult {
  readonly folder: string;
  readonly part: StoredPart;
  readonly report: SuiteReport;
  /** The reports of its runs, by row. */
  readonly runs: ReadonlyMap<string, Report>;
}

/**
 * Joins parts, in any order, into the suite that one runner would have given. The rows of a part
 * that is missing or was cut short keep it from passing, even if they are not claimed.
 * @throws UsageError for parts of different suites, and for a part that is given twice
 */
export function mergeParts(given: readonly [PartResult, ...PartResult[]]): SuiteReport {
  refuseMismatches(given);
  const parts = given.toSorted((one, other) => one.part.index - other.part.index);
  const [first = given[0]] = parts;
  const { count, rows } = first.part;
  const heads = parts.map(({ report }) => report.suite);
  const { id, seed, budgetMs, startedAt } = first.report.suite;
  const suite: SuiteHead = {
    id,
    seed,
    startedAt: heads.map((head) => head.startedAt).sort()[0] ?? startedAt,
    wallMs: Math.max(...heads.map(({ wallMs }) => wallMs)),
    budgetMs,
    interrupted: heads.some(({ interrupted }) => interrupted),
    merged: {
      count,
      parts: parts.map(({ part, report }) => ({ index: part.index, seed: report.suite.seed })),
    },
  };
  const results = rows.map((head): RowResult => {
    const index = head.part ?? first.part.index;
    const owner = parts.find(({ part }) => part.index === index);
    if (owner) return resultIn(owner, head);
    const row = emptyRow(head, 'not-run', `${partText({ index, count })} is missing`);
    return { row: { ...row, decides: true }, report: null };
  });
  return buildSuite({ tool: first.report.tool, suite, results, errors: parts.flatMap(ownErrors) });
}

function resultIn({ folder, report, runs }: PartResult, { id }: AssignedRow): RowResult {
  const row = report.rows.find((one) => one.id === id);
  if (!row) throw new UsageError(`${folder}/suite.json lacks its row ${id}; run that part again`);
  const isCutShort = report.suite.interrupted && row.outcome === 'not-run';
  return { row: isCutShort ? { ...row, decides: true } : row, report: runs.get(id) ?? null };
}

/** What went wrong outside any row, such as a clean-up that failed. */
function ownErrors({ part, report: { errors = [] } }: PartResult): readonly string[] {
  return errors.map((error) => `${partText(part)}: ${error}`);
}

const common: Readonly<Record<string, (result: PartResult) => unknown>> = {
  'the version of redis-k8s-chaos': ({ report }) => report.tool.version,
  'the number of parts': ({ part }) => part.count,
  'the settings': ({ part, report }) => [part.settingsSha256, report.suite.budgetMs],
  'the manifests': ({ part }) => part.setupSha256,
  'the rows': ({ part }) => part.rows,
};

function refuseMismatches(parts: readonly [PartResult, ...PartResult[]]): void {
  const [first] = parts;
  const folders = new Map<number, string>();
  for (const other of parts) {
    const differences = Object.entries(common).flatMap(([name, of]) =>
      JSON.stringify(of(first)) === JSON.stringify(of(other)) ? [] : name,
    );
    if (differences.length > 0) {
      throw new UsageError(
        `${first.folder} and ${other.folder} are parts of different suites: they differ in ${differences.join(' and in ')}; merge each suite on its own`,
      );
    }
    const earlier = folders.get(other.part.index);
    if (earlier !== undefined) {
      throw new UsageError(
        `${partText(other.part)} is given twice, in ${earlier} and in ${other.folder}; leave one out`,
      );
    }
    folders.set(other.part.index, other.folder);
  }
}
