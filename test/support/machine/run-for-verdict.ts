import type { ChildProcess } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../../src/model/event.ts';
import { isShipped } from '../../../src/model/plan.ts';
import {
  readReport,
  runTool,
  type StoredReport,
  type ToolResult,
  type Workspace,
} from '../run-tool.ts';

/**
 * Runs the product where a test needs a verdict. What it promises on any machine is that starvation
 * makes no verdict: a run that a busy machine left undecided (exit 2, with the starvation in its own
 * record) is done again with more room, beside one a processor at most, and says so. Any other end stands: a red
 * is never run again, nor what was undecided on a machine that had time.
 */
export async function runForVerdict(
  workspace: Workspace,
  given: readonly string[],
  onStart: (child: ChildProcess) => void = () => {},
): Promise<ToolResult> {
  // The tests count the faults of their plans, so the run itself must repeat none.
  const args = given[0] === 'run' ? ['run', '--attempts', '1', ...given.slice(1)] : given;
  const first = await runTool(workspace, args, 'many', onStart);
  const undecided = undecidedRun(first, workspace.reportDir);
  if (undecided === null) return first;
  const { report, events } = undecided;
  const starved = starvation(events);
  if (starved === null) return first;
  const roomy = withMoreRoom(args, isShipped(report.plan.setup));
  console.log(
    `undecided on a busy machine (${starved}): ${report.reasons.join('; ')}\n` +
      `again, with more room: redis-k8s-chaos ${roomy.join(' ')}`,
  );
  rmSync(workspace.reportDir, { recursive: true, force: true });
  return runTool(workspace, roomy, 'few', onStart);
}

/** The run if it is inconclusive, or else its run for `--verify-fix`, which has no exit code of its own. */
function undecidedRun({ exitCode }: ToolResult, reportDir: string): StoredReport | null {
  if (exitCode === 2) return readReport(reportDir);
  const patchedDir = join(reportDir, 'verify-fix');
  if (!existsSync(join(patchedDir, 'history.ndjson'))) return null;
  const patched = readReport(patchedDir);
  return patched.report.verdict === 'inconclusive' ? patched : null;
}

const busyPressure = 0.4;
const lateMs = 100;

/** What the run's own record says of a machine that had too little time for it; null when it had enough. */
export function starvation(events: readonly RunEvent[]): string | null {
  const pressures = events.flatMap((event) =>
    event.kind === 'host' ? [event.cpuPressure ?? 0] : [],
  );
  const mean = pressures.reduce((sum, share) => sum + share, 0) / Math.max(1, pressures.length);
  const worstMs = worstLagMs(events);
  if (mean <= busyPressure && worstMs <= lateMs) return null;
  return `some task waited ${Math.round(mean * 100)} % of the time, the worst lag was ${Math.round(worstMs)} ms`;
}

/** The longest that the generator or the tool itself was late, ms: nobody saw anything more exactly. */
export function worstLagMs(events: readonly RunEvent[]): number {
  return events.reduce((worst, event) => {
    if (event.kind === 'generator') return Math.max(worst, event.maxLagUs / 1000);
    return event.kind === 'host' ? Math.max(worst, event.loopLagMs) : worst;
  }, 0);
}

/** Half the load; where the set-up is ours, a node timeout that a busy machine does not reach either. */
export function withMoreRoom(
  args: readonly string[],
  ours = !args.includes('--manifests'),
): readonly string[] {
  const given = (flag: string) => {
    const at = args.indexOf(flag);
    return at < 0 ? null : (args[at + 1] ?? null);
  };
  const kept = args.filter((arg, at) => {
    const flag = arg.startsWith('--') ? arg : args[at - 1];
    return flag !== '--rate' && !(ours && flag === '--node-timeout');
  });
  const firstRate = Number(given('--rate') ?? 200);
  const rate = Math.min(firstRate, Math.max(40, Math.round(firstRate / 2)));
  const timeoutS = Number.parseFloat(given('--node-timeout') ?? '5') * 2;
  return [...kept, '--rate', String(rate), ...(ours ? ['--node-timeout', `${timeoutS}s`] : [])];
}
