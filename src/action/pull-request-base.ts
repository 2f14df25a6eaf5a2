/** The base of a pull request. The event's `base.sha` can be older than the commit that GitHub merged into. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type GitBase, openJobBase } from '../change/base/git-base.ts';
import { submodulesOf } from '../init/repository-files.ts';
import { UsageError } from '../model/errors.ts';
import { readTextOrNull } from '../platform/files.ts';
import { runProcess } from '../platform/process.ts';

/** The value of the input `base` that names no folder. */
export const firstParent = 'HEAD^1';

const timeoutMs = 600_000;
/** Git must not find a repository above the working folder. */
const ownGitDir = '--git-dir=.git';

/**
 * The first parent of HEAD.
 * @throws UsageError unless HEAD merges the head of the event's pull request
 */
export async function baseCommit(label: string, signal: AbortSignal): Promise<string> {
  const event = await readTextOrNull(process.env.GITHUB_EVENT_PATH ?? '');
  const expected: unknown = JSON.parse(event ?? '{}').pull_request?.head?.sha;
  if (typeof expected !== 'string') {
    throw new UsageError(
      `${label}: this event has no pull request, so its base is unknown; check the base out, and give that folder as base. For act, give --eventpath a file with pull_request.head.sha`,
    );
  }
  const git = await runProcess('git', [ownGitDir, 'rev-parse', 'HEAD^@'], { timeoutMs, signal });
  const [base, ...merged] = git.stdout.toString().trim().split('\n');
  if (base && merged.join() === expected) return base;
  throw new UsageError(
    `${label}: HEAD is not the merge of the pull request's commit ${expected.slice(0, 12)} into its base; run on pull_request, after actions/checkout with fetch-depth: 2 and without ref or path\n${git.stderr}`.trim(),
  );
}

/** In a merge queue, the commit with the pull requests ahead; null elsewhere, or if the clone lacks it. */
export async function openQueueBase(signal: AbortSignal): Promise<GitBase | null> {
  const event = await readTextOrNull(process.env.GITHUB_EVENT_PATH ?? '');
  const commit: unknown = JSON.parse(event ?? '{}').merge_group?.base_sha;
  if (typeof commit !== 'string' || !/^[\da-f]{40,}$/.test(commit)) return null;
  const hasSubmodule = (await submodulesOf('.')).some((path) => existsSync(join(path, '.git')));
  return hasSubmodule ? null : openJobBase(commit, signal).catch(() => null);
}

/** Does `work` with the folder that the input `base` names, or with a temporary one. */
export async function withBaseFolder<Result>(
  base: string,
  signal: AbortSignal,
  work: (folder: string) => Promise<Result>,
): Promise<Result> {
  if (base !== firstParent) return work(base);
  const commit = await baseCommit('input base', signal);
  const submodule = (await submodulesOf('.')).find((path) => existsSync(join(path, '.git')));
  if (submodule !== undefined) {
    throw new UsageError(
      `input base: ${firstParent} would lack the submodule ${submodule}; get the commit from a step with find-base, check it out with its submodules, and give that folder as base`,
    );
  }
  await using checkout = await openJobBase(commit, signal);
  return await work(checkout.folder);
}
