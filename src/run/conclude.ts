import { describeError, UsageError } from '../model/errors.ts';
import type { Finding } from '../model/finding.ts';
import { compareWithPrevious } from '../report/compare/previous-run.ts';
import type { Attempt } from './attempt.ts';
import { endProvider, isKept } from './end-provider.ts';
import { hideChartSecrets } from './evidence/chart-secrets.ts';
import { publish, writeReport } from './evidence/publish.ts';
import type { Records } from './evidence/records.ts';
import { redactError } from './evidence/redact.ts';
import { openJudgement } from './judgement.ts';
import { type Patch, patchFor } from './patch/patch.ts';
import { verifyPatch } from './patch/verify.ts';
import type { RunOptions, RunResult } from './run-options.ts';

/** Judges the evidence, cleans up, and writes the report. */
export async function conclude(
  options: RunOptions,
  { plan, setup, journal, keyCleanup, provider, chosen, failure: ended }: Attempt,
  records: Records,
  signal: AbortSignal,
): Promise<RunResult> {
  const { recorder, progress, folder, eventsFile, earlier, startedAt, wallMs } = records;
  const environment = provider?.environment() ?? null;
  const judgement = openJudgement({ plan, setup, recorder, folder }, records.history, records.disk);
  // A sample that arrives after the verdict would describe the time before it, and `check` would
  // then judge by more than the run did.
  records.stopHostSampling();
  // The verdict counts everything recorded up to here and nothing after it.
  recorder.record({ kind: 'phase', name: 'report', edge: 'begin' });
  const { verdict } = judgement.now();
  const ending = { plan, signal: options.signal, recorder, progress };
  const kept = provider !== null && isKept(provider, verdict, ending);
  const keysLeft = await keyCleanup?.finish({ kept, say: (line) => progress.say(line) });
  const objectsLeft = await endProvider(provider, verdict, ending);
  const leftovers = [keysLeft, objectsLeft].filter((message) => typeof message === 'string');
  for (const message of leftovers) judgement.record({ kind: 'leftover', message });
  journal?.close();
  const failure = signal.aborted ? signal.reason : ended;
  redactError(failure, records.redact);
  if (failure instanceof UsageError) {
    for (const message of leftovers) progress.say(message); // no report will say it
    folder.useReserve();
    await eventsFile.close();
    throw failure;
  }
  const final = judgement.now();
  // A patch is against the files, so a run on a patched copy has none.
  const isPatchable = final.verdict === 'fail' && !failure && options.where.read === undefined;
  const patch = isPatchable ? patchOrNone({ plan, setup }, final.findings, records) : null;
  const input = {
    plan: hideChartSecrets(plan, records.redact),
    runId: options.runId,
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
    redact: records.redact,
    ...(patch && { patch }),
  };
  let report = await publish(input);
  if (options.runPatched && patch && report.verdict === 'fail') {
    progress.say('verify-fix: running again on a patched copy');
    const found = await verifyPatch(options.plan, patch, options.runPatched, options.signal);
    const verification = { ...found, reasons: found.reasons.map(records.redact) };
    report = await writeReport(input, { ...report, patch: { ...patch.report, verification } });
  } else if (options.runPatched) progress.say('verify-fix: there is no patch to verify');
  return {
    report,
    reportDir: folder.path,
    lastTime: compareWithPrevious(earlier, report),
    failure: failure ?? records.disk.reason ?? (patch && options.signal.reason) ?? null,
  };
}

/** The report does not depend on the patch, and must be written whatever the user's files are. */
function patchOrNone(
  tested: Pick<Attempt, 'plan' | 'setup'>,
  findings: readonly Finding[],
  { redact, progress }: Records,
): Patch | null {
  try {
    return patchFor({ ...tested, redact }, findings);
  } catch (error) {
    progress.say(`cannot make fix.patch: ${describeError(error)}`);
    return null;
  }
}
