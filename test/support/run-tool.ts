import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunEvent } from '../../src/model/event.ts';
import type { FaultRecord } from '../../src/model/fault.ts';
import type { Operation } from '../../src/model/operation.ts';
import type { Report } from '../../src/model/report.ts';
import type { CheckId, Finding } from '../../src/model/verdict/finding.ts';
import type { Concurrency } from './machine/admission.ts';
import { takeRunSlot } from './machine/run-slot.ts';
import { toolProgram } from './tool-program.ts';

/** What still runs when the tests are stopped is told to heal and end. */
const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGTERM');
});

/** A folder of its own for one test: report, state and manifests; removed at the end. */
export interface Workspace extends Disposable {
  readonly dir: string;
  readonly reportDir: string;
  readonly env: NodeJS.ProcessEnv;
  /** What is run: the tool as it was built for the tests, or its source. */
  readonly program: string;
  /** The command that starts Node; left out for this process's own. */
  readonly node?: readonly string[];
  /** Whether a default run keeps its informational client, which most tests need not pay for. */
  readonly withDefaultClient?: boolean;
  /** Leaves out `--verbose`, whose lines most tests read or wait for. */
  readonly withDefaultOutput?: boolean;
}

export function openWorkspace(program = toolProgram()): Workspace {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-'));
  return {
    dir,
    reportDir: join(dir, 'report'),
    env: { ...process.env, XDG_STATE_HOME: join(dir, 'state') },
    program,
    [Symbol.dispose]: () => rmSync(dir, { recursive: true, force: true }),
  };
}

export interface ToolResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Most tests are not about the crash, and need not pay for it. A plan file decides for itself, and
 * so does a test that passes `--crash` or keeps the whole default run.
 */
function leavesCrashOut(
  { program, withDefaultClient }: Pick<Workspace, 'program' | 'withDefaultClient'>,
  [command, ...rest]: readonly string[],
): boolean {
  if (withDefaultClient || (command !== 'run' && command !== 'fix')) return false;
  const decides = rest.some((word) => /^--(crash|fault$|base$)/.test(word));
  const hasPlan = rest.some((word, at) => /\.ya?ml$/.test(word) && !rest[at - 1]?.startsWith('-'));
  return !decides && !hasPlan && rest.includes('--provider') && program === toolProgram();
}

/**
 * In a session of its own: Linux first shares the processors among sessions (sched_autogroup_enabled). Several runs
 * in the session of the tests have one run's share together, and starve while all others have enough.
 */
export function startTool(
  workspace: Pick<
    Workspace,
    'program' | 'node' | 'dir' | 'env' | 'withDefaultClient' | 'withDefaultOutput'
  >,
  args: readonly string[],
): { child: ChildProcess; result: Promise<ToolResult> } {
  const [command, ...rest] = args;
  const isAsGiven = command !== 'run' || workspace.withDefaultClient || rest.includes('--client');
  const own = isAsGiven ? args : [command, '--client', 'none', ...rest];
  const all = leavesCrashOut(workspace, args) ? own.toSpliced(1, 0, '--crash=false') : own;
  // Another program may be an earlier release, which does not know the flag.
  const isVerbose =
    !workspace.withDefaultOutput &&
    workspace.program === toolProgram() &&
    ['run', 'suite', 'check', 'merge'].includes(command ?? '');
  const words = isVerbose ? all.toSpliced(1, 0, '--verbose') : all;
  const [node = process.execPath, ...nodeArgs] = workspace.node ?? [];
  const child = spawn(node, [...nodeArgs, workspace.program, ...words], {
    env: workspace.env,
    cwd: workspace.dir,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  running.add(child);
  child.once('close', () => running.delete(child));
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  const result = new Promise<ToolResult>((resolve) => {
    child.on('close', (code, signal) =>
      resolve({ exitCode: code ?? (signal === 'SIGKILL' ? 137 : 143), stdout, stderr }),
    );
  });
  return { child, result };
}

/** No run of the tests takes longer on a machine that bears it; waiting for one's turn does not count. */
const runLimitMs = 420_000;

/**
 * Runs a command to its end. A `run` waits first until the scheduler admits it.
 * @throws when it takes more than seven minutes, with what it said so far
 */
export async function runTool(
  workspace: Workspace,
  args: readonly string[],
  concurrency: Concurrency = 'many',
  onStart: (child: ChildProcess) => void = () => {},
): Promise<ToolResult> {
  using _slot = args[0] === 'run' ? await takeRunSlot(concurrency) : null;
  const { child, result } = startTool(workspace, args);
  onStart(child);
  let late = false;
  const limit = setTimeout(() => {
    late = true;
    child.kill('SIGTERM'); // it heals and ends
  }, runLimitMs);
  const ended = await result.finally(() => clearTimeout(limit));
  if (late) throw new Error(`not over after ${runLimitMs} ms: ${ended.stderr}${ended.stdout}`);
  return ended;
}

/** The lines that a pipe gets from both streams. */
export function lineCount({ stdout, stderr }: ToolResult): number {
  return (stderr + stdout).split('\n').length - 1;
}

/** Everything a run left in its report folder. */
export interface StoredReport {
  readonly report: Report;
  readonly events: readonly RunEvent[];
  readonly history: readonly Operation[];
  readonly file: (name: string) => string;
}

export function readReport(dir: string): StoredReport {
  const file = (name: string) => readFileSync(join(dir, name), 'utf8');
  const lines = <T>(name: string) =>
    file(name)
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line) as T);
  return {
    report: JSON.parse(file('report.json')) as Report,
    events: lines<RunEvent>('events.ndjson'),
    history: lines<Operation>('history.ndjson'),
    file,
  };
}

export function finding(report: Report, id: CheckId): Finding {
  const found = report.checks.find((check) => check.id === id);
  if (!found)
    throw new Error(
      `no check ${id} in the report; there are ${report.checks.map((c) => c.id).join(', ')}`,
    );
  return found;
}

/**
 * What a plain delete comes to, by the fault's own timeline: usually the pod is back before anybody misses it,
 * but on a slow machine its replica may be sooner, and that is as well.
 */
export function modeOfPlain({ timeline }: FaultRecord): FaultRecord['mode'] {
  return timeline.promotedMs === null ? 'restarted' : 'promoted';
}

export function redChecks(report: Report): string[] {
  return report.checks.filter(({ verdict }) => verdict === 'fail').map(({ id }) => id);
}
