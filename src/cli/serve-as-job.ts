import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import { serveJob } from '../trials/jobs/serve-job.ts';

/** What a command starts for each of its jobs. It is no command for users. */
export async function serveAsJob(signal: AbortSignal): Promise<number> {
  await serveJob({ lintSettings, patchLint }, signal);
  return 0;
}
