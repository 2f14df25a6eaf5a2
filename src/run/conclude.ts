import { UsageError } from '../model/errors.ts';
import { compareWithPrevious } from '../report/compare/previous-run.ts';
import type { Attempt } from './attempt.ts';
import { endProvider } from './end-provider.ts';
import { hideChartSecrets } from './evidence/chart-secrets.ts';
import { publish } from './evidence/publish.ts';
import type { Records } from './evidence/records.ts';
import { redactError } from './evidence/redact.ts';
import { openJudgement } from './judgement.ts';
import type { RunOptions, RunResult } from './run-options.ts';

/** Judges the evidence, cleans up, and writes the report. */
export async function conclude(
  options: RunOptions,
  { plan, setup, journal, provider, chosen, failure: ended }: Attempt,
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
  const leftover = await endProvider(provider, verdict, ending);
  if (leftover !== null) judgement.record({ kind: 'leftover', message: leftover });
  journal?.close();
  const failure = signal.aborted ? signal.reason : ended;
  redactError(failure, records.redact);
  if (failure instanceof UsageError) {
    folder.useReserve();
    await eventsFile.close();
    throw failure;
  }
  const report = await publish({
    plan: hideChartSecrets(plan, records.redact),
    ...{ runId: options.runId, setup, folder, recorder, eventsFile, earlier },
    ...{ environment, chosen, startedAt, wallMs },
    judgement,
  });
  return {
    report,
    reportDir: folder.path,
    lastTime: compareWithPrevious(earlier, report),
    failure: failure ?? records.disk.reason ?? null,
  };
}
