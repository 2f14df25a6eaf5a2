/** Carries a finished run from one job of a pipeline to another, as its report folder with a record. */
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ImageGoneError, UsageError } from '../model/errors.ts';
import { canonicalJson } from '../model/json-value.ts';
import { confinedPath } from '../platform/confined-path.ts';
import { sha256OfFile } from '../platform/files.ts';
import { marker, ownFiles, writeOwnFile } from '../platform/own-files.ts';
import { sha256OfValue } from '../stored/evidence-files.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import { readStoredReport } from '../stored/stored-reports.ts';
import { receivedError, type SentError, sentError } from './jobs/messages.ts';
import type { Task, TaskResult } from './jobs/runner.ts';
import type { Trial } from './trial.ts';

const recordFile = 'part.json';

interface RunRecord {
  /** What was deployed, in a form that is equal in every job and has no secret. */
  readonly deployment: unknown;
  /** The attempt of the pipeline. */
  readonly attempt: number;
  readonly isDecided: boolean;
  readonly comparedWith: string | null;
  /** What ended the run early, or kept it from beginning. */
  readonly error: SentError | null;
  /** The digest of each file, by its path. A run that never began has none. */
  readonly files: Readonly<Record<string, string>>;
}

type Unmade = { readonly error: unknown };

export interface StoredRuns {
  /** How many runs were found, also of other checks. */
  readonly count: number;
  has(task: Task): boolean;
  /** Copies the run into the task's folder. */
  restore(task: Task): { outcome: TaskResult | Unmade; comparedWith: string | null };
  /**
   * An error of this runner gets no record, so a later job makes that run again.
   * @throws such an error, if it left no report
   */
  record(task: Task, ended: Trial | Unmade): void;
}

export interface Store {
  /** Has the folders of earlier jobs, at any depth. It may be missing. */
  readonly folder: string | null;
  /** A later attempt takes only the runs that decided everything. */
  readonly attempt: number;
  identify(task: Task): unknown;
}

/** Tells apart the fresh installs with which an upgrade may be compared. */
export function installDigest({ freshInstall }: Task): string | null {
  return freshInstall ? sha256OfValue(freshInstall) : null;
}

export function openStoredRuns({ folder, attempt, identify }: Store): StoredRuns {
  const paths = folder === null ? [] : globSync(`**/${recordFile}`, { cwd: folder }).sort();
  const usable = paths
    .flatMap((path) => wholeRun(join(folder ?? '', dirname(path))) ?? [])
    .filter((run) => run.isDecided || run.attempt === attempt);
  const byKey = Map.groupBy(usable, ({ deployment }) => canonicalJson(deployment));
  const find = (task: Task) => byKey.get(canonicalJson(identify(task)))?.[0];
  return {
    count: paths.length,
    has: (task) => find(task) !== undefined,
    restore(task) {
      const run = find(task);
      if (!run) throw new Error(`${task.name} is not stored`);
      const { from, files, comparedWith } = run;
      const failure = run.error && receivedError(run.error);
      if (!('report.json' in files)) return { outcome: { error: failure }, comparedWith };
      const to = openReportFolder(task.plan.reportDir);
      to.useReserve();
      for (const name of Object.keys(files)) to.write(name, readFileSync(join(from, name)));
      const report = readStoredReport(to.path);
      const outcome = { report, failure, reported: [], oneOffMs: 0, wasBesideOthers: false };
      return { outcome, comparedWith };
    },
    record(task, ended) {
      const { reportDir } = task.plan;
      const [error, report] = 'error' in ended ? [ended.error] : [ended.failure, ended.report];
      const isOfSetup = error instanceof UsageError || error instanceof ImageGoneError;
      if (!isOfSetup && !report) throw error;
      if (!isOfSetup && (error !== null || report?.verdict === 'error')) return;
      if (!report) openReportFolder(reportDir).useReserve();
      const names = ownFiles(reportDir).filter((name) => basename(name) !== marker);
      const isOpen = report?.checks.some(
        (one) => one.verdict === 'inconclusive' && !one.expectedRed,
      );
      const record: RunRecord = {
        deployment: identify(task),
        attempt,
        isDecided: error === null && report?.verdict !== 'inconclusive' && !isOpen,
        comparedWith: installDigest(task),
        error: error === null ? null : sentError(error),
        files: Object.fromEntries(names.map((name) => [name, sha256OfFile(join(reportDir, name))])),
      };
      writeOwnFile(join(reportDir, recordFile), `${JSON.stringify(record, null, 2)}\n`);
    },
  };
}

/** Null for a folder that has not arrived whole. */
function wholeRun(from: string): (RunRecord & { readonly from: string }) | null {
  try {
    const record: RunRecord = JSON.parse(readFileSync(join(from, recordFile), 'utf8'));
    const isWhole = Object.entries(record.files).every(
      ([name, digest]) => confinedPath(from, name) && sha256OfFile(join(from, name)) === digest,
    );
    return isWhole ? { ...record, from } : null;
  } catch {
    return null;
  }
}
