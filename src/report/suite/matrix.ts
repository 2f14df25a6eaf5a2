/** Several set-ups under the rows of the suite, with the repeats of a row in one cell. */

import { UsageError } from '../../model/errors.ts';
import type { FaultRecord } from '../../model/fault.ts';
import { firstAttemptOf } from '../../model/fault-step.ts';
import { type Report, standInsOf } from '../../model/report.ts';
import { batteryIds, type SuiteRow } from '../../model/suite.ts';
import { isGuess } from '../../model/verdict/finding.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { type Rto, rtoOf } from '../answers/rto.ts';
import { isStarved } from '../compare/figures.ts';
import { plainServiceOf } from '../compare/load-path.ts';
import { setupName } from '../compare/side-by-side.ts';
import { serversText } from '../text/environment-text.ts';
import { type Facts, factsOf } from '../trend/trend-run.ts';
import type { RowResult } from './suite.ts';
import { isExcused } from './suite-table.ts';

/** One row of one suite. */
export interface FolderResult extends RowResult {
  /** The run's folder, or the suite's if the run left no report. */
  readonly folder: string;
}

export interface Outage {
  /** The plain Service that the client dialled; null for a client that asks for the master. */
  readonly service: string | null;
  readonly ms: number;
  readonly exact: boolean;
  /** Whether the run itself kept the fault in force for a part of the time. */
  readonly held: boolean;
  readonly mark?: Rto['mark'];
}

export interface MatrixRun extends Pick<SuiteRow, 'figures'> {
  readonly folder: string;
  readonly outcome: Verdict;
  /** False when the set-up does not claim to survive the fault, and that excuses the outcome. */
  readonly claimed: boolean;
  /** The cause of each failed check, or the check's own id if no cause is known. */
  readonly failures: readonly string[];
  /** Those of the causes that are guesses; left out without any. */
  readonly guesses?: readonly string[];
  /** Whether the run failed before the row's own fault, as in the failover that precedes a rollout. */
  readonly failedEarly: boolean;
  /** Whether the run repeated a fault, so that its figures count several attempts. */
  readonly hasRepeats?: boolean;
  /** The setting that ends an isolated master's writes, where the fault isolates one. */
  readonly writeFence?: FaultRecord['writeFence'];
  /** Empty unless the run was judged. */
  readonly outages: readonly Outage[];
}

/** The texts of a matrix are not escaped. */
export interface Matrix {
  /** The rows of the suite that any set-up ran, in the suite's order. */
  readonly columns: readonly string[];
  readonly setups: readonly {
    readonly name: string;
    /** What was tested, and on what. */
    readonly tested: string;
    /** The runs of each column; none where the row did not run. */
    readonly cells: readonly (readonly MatrixRun[])[];
    /** Whether one of its suites ended before all its rows had run. */
    readonly isUnfinished: boolean;
    /** What limits the figures, such as repeats that were not alike. */
    readonly caveats: readonly string[];
  }[];
}

interface Setup {
  readonly name: string;
  /** The rows of all its suites that have a verdict as their outcome. */
  readonly results: readonly FolderResult[];
  /** The rows that an interruption or a failed start kept from running. */
  readonly notRun?: readonly string[];
}

/** @throws UsageError when the results under one name are of different set-ups */
export function buildMatrix(setups: readonly Setup[]): Matrix {
  const ids = new Set(setups.flatMap(({ results }) => results.map(({ row }) => row.id)));
  const columns = [...new Set([...batteryIds, ...ids])].filter((id) => ids.has(id));
  return {
    columns,
    setups: setups.map(({ name, results, notRun = [] }) => {
      refuseMixture(name, results);
      const cells = columns.map((id) => results.filter(({ row }) => row.id === id));
      return {
        name,
        tested: testedText(results),
        cells: cells.map((cell) => cell.map(runOf)),
        isUnfinished: notRun.length > 0,
        caveats: [
          ...(notRun.length > 0 ? [`a suite ended before ${distinct(notRun).join(', ')}`] : []),
          ...caveatsOf(cells),
        ],
      };
    }),
  };
}

export const distinct = <T>(values: readonly T[]): T[] => [...new Set(values)];

const reportsOf = (results: readonly FolderResult[]) =>
  results.flatMap(({ report }) => report ?? []);

function runOf({ row, report, folder }: FolderResult): MatrixRun {
  const isJudged = row.outcome === 'pass' || row.outcome === 'fail';
  const failed = (row.outcome === 'fail' ? (report?.checks ?? []) : []).filter(
    ({ verdict }) => verdict === 'fail',
  );
  const deciding = failed.filter(({ expectedRed }) => !expectedRed);
  const shown = deciding.length > 0 ? deciding : failed;
  const guesses = distinct(shown.filter(isGuess).flatMap(({ cause }) => cause?.id ?? []));
  const causes = shown.flatMap(({ cause }) => cause?.id ?? []);
  return {
    folder,
    outcome: row.outcome as Verdict,
    claimed: !isExcused(row),
    failures: distinct([...causes, ...shown.flatMap(({ id, cause }) => (cause ? [] : id))]),
    ...(guesses.length > 0 && { guesses }),
    failedEarly:
      row.outcome === 'fail' && report?.faults.every(({ name }) => name !== row.fault) === true,
    ...(report?.faults.some(({ id }) => id !== firstAttemptOf(id)) && { hasRepeats: true }),
    figures: row.figures,
    writeFence: report?.faults.find(({ name }) => name === row.fault)?.writeFence,
    outages: isJudged && report && row.figures?.outageMs != null ? outagesOf(report) : [],
  };
}

function outagesOf(report: Report): readonly Outage[] {
  const rto = rtoOf(report);
  if (rto === null) return [];
  const [service, held] = [plainServiceOf(report), rto.heldMs !== null];
  const routes = (report.routes ?? []).flatMap(({ isPlain, isForWrites, service, outage }) =>
    isPlain && isForWrites && service && outage
      ? { service, ms: outage.ms, exact: outage.ended, held }
      : [],
  );
  return [{ service, ms: rto.ms, exact: rto.atLeast === null, held, mark: rto.mark }, ...routes];
}

function testedText(results: readonly FolderResult[]): string {
  const all = reportsOf(results);
  // A run that ended early knows less about its set-up.
  const whole = all.filter(({ faults }) => faults.length > 0);
  const reports = whole.length > 0 ? whole : all;
  const rateText = ({ plan }: Report) => `${plan.load.rate} requests/s`;
  return [setupName, serversText, rateText]
    .flatMap((text) => distinct(reports.map(text)).join(' or ') || [])
    .join('; ');
}

/** Runs that differ in one of these are of different set-ups. */
const identity = ['set-up', 'topology', 'chart', '--values', '--set', '--selector', 'objects'];

function allFactsOf(report: Report): Facts {
  const { question, variant, conditions } = factsOf(report);
  const objects = report.environment.manifests?.map(({ object }) => object).sort() ?? null;
  return { ...question, ...variant, ...conditions, objects };
}

/** The facts that have several values. A run that does not know a fact contradicts no other. */
function differingFacts(results: readonly FolderResult[]): readonly string[] {
  const all = reportsOf(results).map(allFactsOf);
  return Object.keys(all[0] ?? {}).filter(
    (name) => distinct(all.flatMap((facts) => facts[name]?.join('\n') ?? [])).length > 1,
  );
}

function refuseMixture(name: string, results: readonly FolderResult[]): void {
  const mixed = (some: readonly FolderResult[]) =>
    differingFacts(some).filter((fact) => identity.includes(fact));
  if (mixed(results).length === 0) return;
  const upTo = results.findIndex((_, at) => mixed(results.slice(0, at + 1)).length > 0);
  const facts = mixed(results.slice(0, upTo + 1)).join(', ');
  throw new UsageError(
    `${name} holds suites of several set-ups: ${results[upTo]?.folder} differs from the runs before it in ${facts}; give each set-up as an argument of its own`,
  );
}

function caveatsOf(cells: readonly (readonly FolderResult[])[]): readonly string[] {
  const found = cells.flatMap((cell) => {
    const [reports, unlike] = [reportsOf(cell), differingFacts(cell)];
    return distinct([
      ...(unlike.length > 0 ? [`the repeats differ in ${unlike.join(', ')}`] : []),
      ...(reports.some(isStarved) ? ['the host was starved of CPU, so times may be too long'] : []),
      ...reports
        .flatMap(({ environment }) => standInsOf(environment))
        .map((line) => line.replaceAll(/@sha256:\w+/g, '')),
    ]).map((text) => ({ text, id: cell[0]?.row.id }));
  });
  const ran = cells.filter((cell) => cell.length > 0).length;
  return [...Map.groupBy(found, ({ text }) => text)].map(([text, same]) =>
    same.length === ran ? text : `${text} (${same.map(({ id }) => id).join(', ')})`,
  );
}
