/**
 * Lets `fix` take over a failed run. The record's digest covers secrets, which could be guessed from
 * it, so the record stays out of the report folder.
 */
import * as fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isProgramPath } from '../kube/image-name.ts';
import { canonicalJson } from '../model/json-value.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { ReportedSettings } from '../model/setting-rules.ts';
import { sha256OfFile } from '../platform/files.ts';
import { moveOwnFiles } from '../platform/own-files.ts';
import { toolVersion } from '../platform/tool-version.ts';
import { serverWorkloads } from '../source/parts/workloads.ts';
import { allObjects } from '../source/select/left-out.ts';
import type { Source } from '../source/source.ts';
import { chooseProvider } from '../source/target/choose-provider.ts';
import { changedEvidence, sha256OfValue } from './evidence-files.ts';
import { claimFolder } from './folder-claim.ts';
import {
  checkReportFolder,
  movableFiles,
  openReportFolder,
  type ReportFolder,
} from './report-folder.ts';
import { readStoredReport } from './stored-reports.ts';

/** The name and folder of the run of the unpatched files. */
export const baseRun = 'before';

export interface FailedRun {
  readonly report: Report;
  /** What lint's rules were applied to. */
  readonly reported: readonly ReportedSettings[];
}

interface RunRecord extends Pick<FailedRun, 'reported'> {
  readonly inputs: string;
  /** The digest of report.json, which has the digests of the evidence. */
  readonly report: string;
}

const recordFile = (stateDir: string, reportDir: string) =>
  join(stateDir, 'failed-runs', sha256OfValue(resolve(reportDir)));

/** The digest of all that a run reads, apart from its seed; null if no digest can cover that. */
export function inputsOf(plan: Plan, source: Source, runId = 'r0'): string | null {
  // The objects stand for a rendering, in whichever checkout its command ran.
  const { runHelmfile: _, runRender: _allowed, render: _render, ...setup } = plan.setup;
  const { podPatch, kubeconfig, ...provider } = plan.provider;
  const { images, steps, auth, sentinelAuth, tls, tlsClient } = setup;
  const hasLocalImage =
    provider.loadImages.length > 0 || images.some(({ to }) => isProgramPath(to));
  if (hasLocalImage || steps?.some(({ command }) => command !== undefined)) return null;
  const files = [
    podPatch,
    tls?.kind === 'file' && tls.path,
    ...(tlsClient?.kind === 'file' ? [tlsClient.certificate, tlsClient.key] : []),
  ];
  return sha256OfValue([
    toolVersion,
    { ...plan, setup, provider, seed: null, reportDir: null, keep: null },
    // The objects of set-up steps are labelled with the run's id, which must not change the digest.
    allObjects(source)
      .map((object) => canonicalJson(object).replaceAll(runId, 'r0'))
      .sort(),
    files.map((file) => file && fs.existsSync(file) && sha256OfFile(file)),
    [auth, sentinelAuth].map((one) => one?.kind === 'env' && process.env[one.variable]),
    [kubeconfig && resolve(kubeconfig), process.env.KIND_NODE_IMAGE],
  ]);
}

/** Never throws, because a run without a record is only made again. */
export function saveFailedRun(
  stateDir: string,
  reportDir: string,
  run: Omit<RunRecord, 'report'>,
): void {
  const file = recordFile(stateDir, reportDir);
  try {
    const record: RunRecord = { ...run, report: sha256OfFile(join(reportDir, 'report.json')) };
    fs.mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    fs.writeFileSync(file, JSON.stringify(record), { mode: 0o600 });
  } catch {}
}

/** Null unless the folder still has the report that was saved. */
function recordOf(stateDir: string, reportDir: string): RunRecord | null {
  try {
    const record: RunRecord = JSON.parse(fs.readFileSync(recordFile(stateDir, reportDir), 'utf8'));
    return record.report === sha256OfFile(join(reportDir, 'report.json')) ? record : null;
  } catch {
    return null;
  }
}

/** Opens a report folder, whose failed run moves to `before` or stays there. */
export function openKeepingFailedRun(stateDir: string, reportDir: string): ReportFolder {
  const record = recordOf(stateDir, reportDir);
  if (record) {
    checkReportFolder(reportDir);
    claimFolder(resolve(reportDir));
    const before = join(reportDir, baseRun);
    openReportFolder(before).useReserve();
    moveOwnFiles(reportDir, before, movableFiles(reportDir, baseRun));
    saveFailedRun(stateDir, before, record);
  }
  return openReportFolder(reportDir, undefined, [baseRun]);
}

/**
 * The failed run in the plan's report folder, if a new run of the plan would only repeat that run.
 * @param seed the seed that the user asked for, if any
 */
export async function failedRunOf(
  plan: Plan,
  source: Source,
  seed: number | undefined,
  { stateDir, signal }: { readonly stateDir: string; readonly signal: AbortSignal },
): Promise<FailedRun | null> {
  const record = recordOf(stateDir, plan.reportDir);
  if (!record || record.inputs !== inputsOf(plan, source)) return null;
  const report = readStoredReport(plan.reportDir);
  const { objects } = source;
  const { redisPorts } = serverWorkloads(objects, plan.setup.selector);
  const provider = await chooseProvider(plan, signal, { objects, redisPorts }).catch(() => null);
  const isSame =
    provider === report.environment.provider && (seed ?? report.run.seed) === report.run.seed;
  return isSame && changedEvidence(plan.reportDir, report, sha256OfFile).length === 0
    ? { report, reported: record.reported }
    : null;
}
