/** The base of a pull request. The event's `base.sha` can be older than the commit that GitHub merged into. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { submodulesOf } from '../init/repository-files.ts';
import { UsageError } from '../model/errors.ts';
import { readTextOrNull } from '../platform/files.ts';
import { privateFolder } from '../platform/private-folder.ts';
import { runOrThrow, runProcess } from '../platform/process.ts';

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

/** Does `work` with the folder that the input `base` names, or with a temporary worktree. */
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
  await using temporary = privateFolder();
  // The worktree gets the checkout's folder name, by which a chart at the root can be found.
  const folder = join(realpathSync(temporary.path), basename(process.cwd()));
  // LFS files stay pointers, as actions/checkout leaves them: Git has no token to download them.
  const options = { timeoutMs, env: { ...process.env, GIT_LFS_SKIP_SMUDGE: '1' } };
  const add = [ownGitDir, 'worktree', 'add', '--detach', folder, commit];
  await runOrThrow('git', add, { ...options, signal });
  try {
    return await work(folder);
  } finally {
    const remove = [ownGitDir, 'worktree', 'remove', '--force', folder];
    await runProcess('git', remove, { ...options, signal: new AbortController().signal });
  }
}
