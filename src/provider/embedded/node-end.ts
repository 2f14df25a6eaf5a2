import { readdirSync, readFileSync } from 'node:fs';
import { identify, isAlive, type ProcessIdentity } from '../../platform/process-identity.ts';
import { waitFor } from '../../platform/wait.ts';

const endTimeoutMs = 5000;

/** The children of a process. Read from `status`, because not every kernel has `children`. */
export function childrenOf(pid: number): readonly ProcessIdentity[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && parentOf(name) === pid)
    .map((name) => identify(Number(name)));
}

function parentOf(pid: string): number | null {
  try {
    const [, parent] = /^PPid:\s+(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    return parent === undefined ? null : Number(parent);
  } catch {
    return null; // it ended meanwhile
  }
}

/**
 * Kills a node and resolves when nothing in it runs any more. `target` is the node's PID 1, or
 * the `unshare` that started it. The end of `unshare` proves nothing, because the kernel kills the
 * node only afterwards. PID 1 ends after every other process of its namespace (pid_namespaces(7)).
 * A newer process with the same pid is left alone.
 * @throws DeadlineError when a process of the node does not end
 */
export async function killNode(target: ProcessIdentity, signal: AbortSignal): Promise<void> {
  if (!isAlive(target)) return;
  const all = [target, ...childrenOf(target.pid)];
  try {
    process.kill(target.pid, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
  const what = `process ${target.pid} of an embedded node to end`;
  await waitFor({ what, timeoutMs: endTimeoutMs, everyMs: 20, signal }, () => {
    const left = all.filter(isAlive).map(({ pid }) => pid);
    return left.length === 0
      ? { done: true, value: undefined }
      : { done: false, seen: `still running: ${left.join(', ')}` };
  });
}
