import { getExecOutput } from '@actions/exec';
import { hasChart, type Plan } from '../model/plan.ts';
import { findOnPath } from '../platform/find-on-path.ts';
import { logText } from './step-log.ts';

/** These commands contact no daemon and no cluster. */
const versionArguments = {
  docker: ['--version'],
  podman: ['--version'],
  kind: ['version'],
  helm: ['version', '--short'],
} as const;
type Program = keyof typeof versionArguments;

const versionTimeoutMs = 5000;

/**
 * Logs the versions of the runner's programs that this plan may use. They change with the runner's
 * image, which explains a result that changed without a commit.
 */
export async function logRunnerPrograms(plan: Plan, signal: AbortSignal): Promise<void> {
  const { provider, setup } = plan;
  const programs: Program[] = [
    ...(provider.name === 'kind' ? (['docker', 'podman', 'kind'] as const) : []),
    ...(hasChart(setup) ? (['helm'] as const) : []),
  ];
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(versionTimeoutMs)]);
  const lines = await Promise.all(programs.map((program) => versionLine(program, deadline)));
  for (const line of lines) if (line !== null) logText(line);
}

/** Null when the runner does not have the program. */
async function versionLine(program: Program, deadline: AbortSignal): Promise<string | null> {
  if ((await findOnPath(program, process.env)) === null || deadline.aborted) return null;
  // @actions/exec cannot stop a program, so the run's own go through platform/process.ts. One that
  // hangs here is only abandoned; the runner ends it with the job.
  const abandoned = new Promise<null>((resolve) => {
    deadline.addEventListener('abort', () => resolve(null), { once: true });
  });
  const asked = getExecOutput(program, [...versionArguments[program]], { silent: true });
  const output = await Promise.race([asked.catch(() => null), abandoned]);
  return `runner's ${program}: ${output?.stdout.trim().split('\n')[0] || 'version unknown'}`;
}
