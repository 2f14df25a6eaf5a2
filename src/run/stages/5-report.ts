/** The last stage: finds the place of each fix, and builds the report. */
import { describeError, UsageError } from '../../model/errors.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { type Patch, patchFor } from '../../patch/patch.ts';
import { hideInError } from '../../platform/outlet.ts';
import type { ProviderEnvironment } from '../../provider/provider.ts';
import { hideChartSecrets } from '../../redact/chart-secrets.ts';
import { compareWithPrevious } from '../../report/compare/previous-run.ts';
import type { Records } from '../evidence/records.ts';
import { reportedSettings } from '../profile/lint-settings.ts';
import type { RunOptions, RunResult } from '../run-options.ts';
import type { Execution } from './2-execute.ts';
import type { Judgement } from './3-judge.ts';
import { finishFixes } from './finish-fixes.ts';
import { publish, writeReport } from './publish.ts';

/** What the earlier stages left for the report. */
export interface EndedRun extends Execution {
  /** Read before the clean-up; null when no provider came up. */
  readonly environment: ProviderEnvironment | null;
  readonly judgement: Judgement;
  readonly leftovers: readonly string[];
}

/** Writes the report and the patch, and verifies the patch where that was asked for. */
export async function reportRun(
  options: RunOptions,
  { plan, setup, chosen, failure: ended, environment, judgement, leftovers }: EndedRun,
  records: Records,
  signal: AbortSignal,
): Promise<RunResult> {
  const { recorder, progress, folder, eventsFile, earlier, startedAt, wallMs } = records;
  const failure = signal.aborted ? signal.reason : ended;
  hideInError(failure, records.redact);
  if (failure instanceof UsageError) {
    for (const message of leftovers) progress.say(message); // no report will say it
    folder.useReserve();
    await eventsFile.close();
    throw failure;
  }
  const final = judgement.now();
  // A patch is against the files, so a run on a patched copy has none.
  const isPatchable = final.verdict === 'fail' && !failure && options.where.read === undefined;
  const patch = isPatchable ? await patchOrNone(options, setup, final.findings, records) : null;
  using _ = { [Symbol.dispose]: () => patch?.draft.remove() };
  const fixed = await finishFixes({
    options,
    setup,
    judgement,
    patch,
    redact: records.redact,
  }).catch((error: unknown) => {
    progress.say(`the snippets are only examples: ${describeError(error)}`);
    return final;
  });
  const input = {
    plan: hideChartSecrets(plan, records.redact),
    runId: options.runId,
    secondRun: options.secondRun,
    setup,
    folder,
    recorder,
    eventsFile,
    earlier,
    environment,
    chosen,
    startedAt,
    wallMs,
    judgement,
    fixed,
    patchLint: options.patchLint,
    invocation: options.invocation,
    redact: records.redact,
    ...(patch && { patch }),
  };
  let report = await publish(input);
  if (options.verifyPatch && patch && report.verdict === 'fail') {
    progress.say('verify-fix: running again on a patched copy');
    const found = await options.verifyPatch(patch, report);
    const verification = { ...found, reasons: found.reasons.map(records.redact) };
    report = await writeReport(input, { ...report, patch: { ...patch.report, verification } });
  } else if (options.verifyPatch) progress.say('verify-fix: there is no patch to verify');
  return {
    report,
    reportDir: folder.path,
    lastTime: compareWithPrevious(earlier, report),
    failure: failure ?? records.disk.reason ?? (patch && options.signal.reason) ?? null,
  };
}

/** The report does not depend on the patch, and must be written whatever the user's files are. */
async function patchOrNone(
  { plan, where, patchLint, signal, verifyPatch }: RunOptions,
  setup: Execution['setup'],
  checks: readonly Finding[],
  { redact, progress, startedAt, recorder }: Records,
): Promise<Patch | null> {
  try {
    const reported = reportedSettings(recorder.events, setup);
    const startedAtMs = new Date(startedAt).getTime();
    const willBeTested = verifyPatch !== undefined;
    const run = { plan, setup, where, checks, reported, redact, startedAtMs, willBeTested };
    return patchLint ? await patchFor(run, patchLint, signal) : null;
  } catch (error) {
    progress.say(`cannot make fix.patch: ${describeError(error)}`);
    return null;
  }
}
