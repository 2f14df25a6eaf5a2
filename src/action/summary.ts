import * as core from '@actions/core';
import { readTextOrNull } from '../platform/files.ts';
import { logAnnotation } from './step-log.ts';

/**
 * Puts the report's summary.md under the job, if there is one. The runner drops any summary above 1
 * MiB (actions/runner, FileCommandManager.cs) and `core.summary` does not check this; report/ keeps
 * the file smaller.
 */
export async function publishSummary(summaryFile: string): Promise<void> {
  const text = await readTextOrNull(summaryFile);
  if (text !== null) await addToSummary(text);
}

/** Does nothing where the runner shows no summaries. */
export async function addToSummary(text: string): Promise<void> {
  if (!process.env.GITHUB_STEP_SUMMARY) return;
  try {
    await core.summary.addRaw(text, true).write();
  } catch (error) {
    // The report folder has the summary too, so this does not change the verdict.
    logAnnotation(
      'warning',
      `the job summary could not be written: ${(error as Error).message}`,
      {},
    );
  }
}
