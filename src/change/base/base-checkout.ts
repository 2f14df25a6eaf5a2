import { readdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { pathKind } from '../../platform/files.ts';
import { runProcess } from '../../platform/process.ts';

/** @throws UsageError for a folder that cannot be a checkout of the base branch */
export async function requireBase(label: string, base: string): Promise<void> {
  const advice =
    'check the base branch out into a folder of its own first (git worktree add, or actions/checkout with path)';
  if ((await pathKind(base)) !== 'folder' || (await readdir(base)).length === 0) {
    throw new UsageError(`${label}: ${base} is missing, empty or no folder; ${advice}`);
  }
  if ((await realpath(base)) === (await realpath('.'))) {
    throw new UsageError(`${label}: ${base} is the working folder; ${advice}`);
  }
}

/**
 * Does `work` with the base as the working folder, so that no relative path can lead to a file of
 * the pull request. Nothing else may run meanwhile.
 */
export async function inBase<T>(base: string, work: () => Promise<T>): Promise<T> {
  const before = process.cwd();
  process.chdir(base);
  try {
    return await work();
  } finally {
    process.chdir(before);
  }
}

/** Null for a folder that is no Git checkout of its own. It needs no history. */
export async function commitOf(folder: string, signal: AbortSignal): Promise<string | null> {
  const args = ['--git-dir', join(folder, '.git'), 'rev-parse', '--verify', 'HEAD'];
  const result = await runProcess('git', args, { timeoutMs: 30_000, signal }).catch(() => null);
  signal.throwIfAborted();
  return result?.exitCode === 0 ? result.stdout.toString().trim() : null;
}
