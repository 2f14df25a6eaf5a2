import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { formatMs } from '../model/duration.ts';
import { InfrastructureError } from '../model/errors.ts';
import { waitFor } from '../platform/wait.ts';
import type { DisturbanceProof } from './disturbance.ts';

export interface StalledDisk {
  /** Whether a write to the disk has been waiting for this long, and still is. */
  proof(leastMs: number, signal: AbortSignal): Promise<DisturbanceProof>;
  /** Idempotent. */
  thaw(signal: AbortSignal): Promise<void>;
}

/** A freeze first writes everything that is not synced. */
const answerTimeoutMs = 60_000;

/**
 * Runs the `freeze` action of disk.ts, and resolves once the disk is frozen. Even SIGKILL waits for a
 * frozen disk, so the action must outlive this process: it thaws when its input closes.
 * @param ensureThawed runs after the action has ended, which may have been by a kill
 */
export async function startStall(
  [command, ...args]: readonly [string, ...string[]],
  env: NodeJS.ProcessEnv,
  ensureThawed: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<StalledDisk> {
  const child = spawn(command, args, { detached: true, cwd: '/', env });
  const lines: string[] = [];
  const errors: string[] = [];
  let hasEnded = false;
  createInterface(child.stdout).on('line', (line) => lines.push(line));
  createInterface(child.stderr).on('line', (line) => errors.push(line));
  child.stdin.on('error', () => {}); // it has ended, and its stderr says why
  child.on('error', ({ message }) => errors.push(message));
  child.on('close', () => {
    hasEnded = true;
  });
  const until = (what: string, isDone: () => boolean, during: AbortSignal) =>
    waitFor({ what, timeoutMs: answerTimeoutMs, everyMs: 10, signal: during }, () =>
      isDone() ? { done: true, value: undefined } : { done: false, seen: errors.join('; ') },
    );
  const state = async (during: AbortSignal): Promise<string | undefined> => {
    const next = lines.length;
    child.stdin.write('\n');
    await until('the state of the stalled disk', () => hasEnded || lines.length > next, during);
    return lines[next];
  };
  const thaw = async (during: AbortSignal): Promise<void> => {
    child.stdin.end();
    await until('the disk to thaw', () => hasEnded, during);
    await ensureThawed(during);
  };
  try {
    if ((await state(signal)) === undefined) {
      throw new InfrastructureError(`cannot freeze the disk: ${errors.join('; ')}`);
    }
  } catch (error) {
    await thaw(AbortSignal.timeout(answerTimeoutMs)).catch(() => {}); // else it stays in the journal
    throw error;
  }
  return { proof: async (leastMs, during) => stallProof(await state(during), leastMs), thaw };
}

/** @param printed undefined when the action has ended */
function stallProof(printed: string | undefined, leastMs: number): DisturbanceProof {
  const waited = /^waiting (\d+)$/.exec(printed ?? '')?.[1];
  if (waited === undefined) return { hit: false, detail: 'no write to its disk is known to wait' };
  const waitedMs = Number(waited);
  return {
    hit: waitedMs >= leastMs,
    detail: `a write to its disk has waited for ${formatMs(waitedMs)}`,
  };
}
