/** Starts the command again on the pinned Node. Its bundle, dist/launcher.cjs, runs on Node 20. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { exitCodes } from '../../model/verdict/verdict.ts';
import { printError } from '../../platform/outlet.ts';
import { type NodePin, nodePin, pinnedNode } from './pinned-node.ts';

const launcherVariable = 'REDIS_K8S_CHAOS_LAUNCHER_PID';
const launcherPollMs = 250;
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

/**
 * Runs `script` with this process's arguments, and takes over its exit code.
 * @param refuse is called when the pinned Node cannot be fetched or started
 */
export async function launch(
  script: string,
  refuse: () => void,
  pin: NodePin = nodePin,
): Promise<void> {
  const abort = new AbortController();
  for (const signal of stopSignals) process.on(signal, () => abort.abort());
  try {
    const program = await pinnedNode(pin, abort.signal);
    abort.signal.throwIfAborted();
    const args = process.argv.slice(2);
    const child = spawn(program, [script, ...args], {
      // In our process group, the child would get each Ctrl-C from the terminal and again from us.
      detached: true,
      stdio: descriptorsFor(args),
      env: { ...process.env, [launcherVariable]: String(process.pid) },
    });
    forwardSignals(child);
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    process.exitCode = code ?? 128 + constants.signals[signal];
  } catch (error) {
    if (abort.signal.aborted) {
      process.exitCode = exitCodes.interrupted;
      return;
    }
    printError(error, `cannot use Node ${pin.version}: `);
    refuse();
  }
}

/** A launcher cannot forward SIGKILL, so the command that it started watches for its end. */
export function whenLauncherDies(stop: () => void): void {
  const pid = process.env[launcherVariable];
  if (pid === undefined) return;
  delete process.env[launcherVariable];
  setInterval(() => {
    if (process.ppid !== Number(pid)) stop();
  }, launcherPollMs).unref();
}

function forwardSignals(child: ChildProcess): void {
  for (const signal of [...stopSignals, 'SIGCONT', 'SIGWINCH'] as const) {
    process.on(signal, () => child.kill(signal));
  }
  // The kernel discards Ctrl-Z's own signal for a process that is alone in its session.
  process.on('SIGTSTP', () => {
    child.kill('SIGSTOP');
    process.kill(process.pid, 'SIGSTOP');
  });
}

/** The standard streams, and the descriptors that a shell's `<(command)` names in the arguments. */
function descriptorsFor(args: readonly string[]): (number | 'ignore')[] {
  const named = args
    .flatMap((arg) => [...arg.matchAll(/\/(?:dev|proc\/self)\/fd\/(\d+)/g)])
    .filter(([path]) => existsSync(path))
    .map(([, fd]) => Number(fd));
  const kept = [0, 1, 2, ...named];
  return Array.from({ length: Math.max(...kept) + 1 }, (_, fd) =>
    kept.includes(fd) ? fd : 'ignore',
  );
}
