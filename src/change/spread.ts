/** What lets the jobs of one check agree: their seed, and which stored runs are this check's. */
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Plan } from '../model/plan.ts';
import { whyOneRunner } from '../model/provider-traits.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { shownForeign } from '../platform/outlet.ts';
import { runProcess } from '../platform/process.ts';
import { toolVersion } from '../platform/tool-version.ts';
import { hideChartSecrets, undeployedSecrets } from '../redact/chart-secrets.ts';
import { refuseInputs } from '../stored/stored-reports.ts';
import { openStoredRuns, type StoredRuns } from '../trials/stored-runs.ts';
import { objectsDigest, renderingsOf } from '../trials/suite/digests.ts';
import { commitOf, inBase } from './base/base-checkout.ts';
import type { Side } from './change.ts';
import { planFile, settingsOf } from './compare/read-change.ts';
import type { ChangeRequest } from './context.ts';
import type { ChangeToTest } from './steps/run-steps.ts';

/**
 * The plan with a seed that every job arrives at, unless the user has named one.
 * @throws UsageError if the earlier jobs' runs are in the report folder, which this job empties
 */
export async function planOfJob(
  request: ChangeRequest,
  plan: Plan,
  signal: AbortSignal,
): Promise<Plan> {
  const { spread, planPath } = request;
  if (!spread) return plan;
  if (spread.folder !== null) refuseInputs([spread.folder], plan.reportDir, 'an input');
  if (settingsOf(await planFile(planPath, signal), request).values.seed !== undefined) return plan;
  const commit = (await commitOf('.', signal)) ?? '0';
  const number = Number(process.env.GITHUB_RUN_ID) || Number.parseInt(commit.slice(0, 8), 16);
  return { ...plan, seed: number % 2 ** 32 };
}

/** @returns why this job makes all runs itself, instead */
export async function storedRunsOf(context: ChangeToTest): Promise<StoredRuns | string> {
  const { plan, base, change, planPath, spread, workflowInputs, signal } = context;
  const commits = { change: await commitOf('.', signal), base: await commitOf(base, signal) };
  const why =
    whyOneRunner(plan) ??
    (commits.change && commits.base ? null : 'a side is not the root of a Git checkout') ??
    // In a workflow, every job takes the same steps before the Action.
    (!workflowInputs && (await hasEdits(signal)) ? 'files are not committed' : null);
  if (why !== null) return why;
  const head = 'source' in change.head ? change.head : null;
  const { objects = [], leftOut = [] } = head?.source ?? {};
  // A commit does not stand for generated files, or for a chart that is downloaded.
  const digestOf = async (side: Side | null) =>
    side && objectsDigest(await renderingsOf(side.plan, signal), shownForeign);
  const digests = {
    change: await digestOf(head),
    base: await inBase(base, () => digestOf(change.base)),
  };
  // Each job has its checkouts in other folders. The base may be inside the working folder.
  const folders = [
    [realpathSync(base), '<base>'],
    [resolve(base), '<base>'],
    [process.cwd(), '.'],
  ] as const;
  const portable = (_: string, value: unknown): unknown =>
    typeof value === 'string'
      ? folders.reduce((text, [folder, name]) => text.replaceAll(folder, name), value)
      : value;
  return openStoredRuns({
    folder: spread?.folder ?? null,
    attempt: Number(process.env.GITHUB_RUN_ATTEMPT) || 1,
    identify({ name, plan: own }) {
      const secrets = undeployedSecrets(own, objects, leftOut);
      const hide = (text: string) => (secrets.includes(text) ? redactionMark : shownForeign(text));
      const { reportDir: _, probes, ...shown } = hideChartSecrets(own, hide);
      // The name of a probe may be made of a secret path.
      const safe = { ...shown, probes: probes?.map(({ name: _, ...probe }) => probe) };
      const deployed: unknown = JSON.parse(JSON.stringify(safe, portable));
      return { toolVersion, commits, digests, planPath, name, plan: deployed };
    },
  });
}

/** A commit does not stand for files that have changed since. */
async function hasEdits(signal: AbortSignal): Promise<boolean> {
  const args = ['-c', 'core.fsmonitor=', '--no-optional-locks', 'diff', '--quiet', 'HEAD'];
  return (await runProcess('git', args, { timeoutMs: 60_000, signal })).exitCode !== 0;
}
