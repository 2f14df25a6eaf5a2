/** Proves that a checkout is no fork's, in a GitHub job that has secrets. */

import { existsSync, lstatSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { UsageError } from '../model/errors.ts';
import { asText, valueAt } from '../model/json-value.ts';
import { pathKind, readTextOrNull, sha256OfFile } from './files.ts';
import { runProcess } from './process.ts';
import { sha256 } from './sha256.ts';
import { cacheDir } from './state-dir.ts';

/** A fork's job gets no secrets on the first three events, and only a writer starts the others. */
const safeEvents = [
  ...['pull_request', 'pull_request_review', 'pull_request_review_comment'],
  ...['push', 'merge_group', 'release', 'schedule', 'workflow_dispatch'],
];
/** Has the proven paths. Our jobs inherit it, and a program that ran may have added files since. */
const provenVariable = 'REDIS_K8S_CHAOS_OWN_PATHS';

/** The files that chose the programs, the folders that this command writes to, and its base. */
export const commandPaths = { plans: new Set<string>(), reports: new Set<string>(), base: '' };

/** Names the folders that may be new. The first reading of a plan can already need the proof. */
export function expectFolders(report = 'report', base?: string | null): void {
  commandPaths.reports.add(resolve(report));
  if (base) commandPaths.base = resolve(base) + sep;
}

/** Whether this is a job that has secrets although a fork may have started it. */
export function hasSecrets(): boolean {
  const event = process.env.GITHUB_EVENT_NAME;
  return !!event && !safeEvents.includes(event);
}

/** Lets a later command's proof pass over a file that we wrote, while it has this content. */
export function recordOutput(path: string): void {
  if (!hasSecrets()) return;
  const receipt = receiptOf(path);
  mkdirSync(dirname(receipt), { recursive: true });
  writeFileSync(receipt, '');
}

/** It is outside the checkout, where a fork's artifact could bring its own. */
function receiptOf(path: string): string {
  return join(cacheDir(process.env), 'outputs', sha256(realpathSync(path) + sha256OfFile(path)));
}

/**
 * @param path the folder in which a program starts, or the file that it evaluates
 * @param why what needs the proof
 * @throws UsageError on a privileged event, unless that path and the plans are the repository's own
 */
export async function requireOwnCheckout(
  path: string,
  signal = new AbortController().signal,
  why = 'the set-up starts a program',
): Promise<void> {
  if (!hasSecrets()) return;
  const proven: string[] = JSON.parse(process.env[provenVariable] ?? '[]');
  const paths = new Set([resolve(path), ...commandPaths.plans]);
  for (const one of paths) {
    const doubt = proven.includes(one) ? null : await doubtAbout(one, signal);
    if (doubt !== null) {
      throw new UsageError(
        `${why}. On ${process.env.GITHUB_EVENT_NAME}, that could give this job's secrets to a fork, so it works only from the repository's own unchanged commit, but ${doubt}. Use \`pull_request\``,
      );
    }
  }
  process.env[provenVariable] = JSON.stringify([...new Set([...proven, ...paths])]);
}

/** Null if the path is tracked in an unchanged checkout of an own commit or of its ancestor. */
async function doubtAbout(path: string, signal: AbortSignal): Promise<string | null> {
  const [cwd, name] =
    (await pathKind(path)) === 'folder' ? [path, '.'] : [dirname(path), basename(path)];
  const git = async (...args: string[]): Promise<string | null> => {
    const all = ['--literal-pathspecs', '-c', 'core.fsmonitor=', ...args];
    const done = await runProcess('git', all, { cwd, timeoutMs: 60_000, signal }).catch(() => null);
    signal.throwIfAborted();
    return done?.exitCode === 0 ? done.stdout.toString() : null;
  };
  const root = (await git('rev-parse', '--show-toplevel'))?.trimEnd();
  if (!root || !(await git('ls-files', '--', name))) return `Git does not track ${path}`;
  const asked = (await ownCommits()).map((one) => git('merge-base', '--is-ancestor', 'HEAD', one));
  if (!(await Promise.all(asked)).includes('')) return `${root} is at another commit`;
  const status = await git('status', '-z', '-uall', '--ignored', '--ignore-submodules=none');
  if (status === null) return `git status fails in ${root}`;
  const changed = status.split('\0').find((line) => line !== '' && !isExpected(line, root));
  return changed === undefined ? null : `${join(root, changed.slice(3))} is changed or added`;
}

/** A file that we wrote, or the base's checkout inside this one, which is checked through its plan. */
function isExpected(statusLine: string, root: string): boolean {
  const path = join(root, statusLine.slice(3));
  return (
    /^(\?\?|!!)/.test(statusLine) &&
    ([...commandPaths.reports].some((folder) => path.startsWith(folder + sep)) ||
      (lstatSync(path, { throwIfNoEntry: false })?.isFile() === true &&
        existsSync(receiptOf(path))) ||
      path === commandPaths.base ||
      (path.endsWith(sep) && [...commandPaths.plans].some((plan) => plan.startsWith(path))))
  );
}

/** The event's commits of the default branch, of a base, and of a head in this repository. */
async function ownCommits(): Promise<readonly string[]> {
  const { GITHUB_EVENT_PATH = '', GITHUB_REF, GITHUB_REPOSITORY, GITHUB_SHA } = process.env;
  const event: unknown = JSON.parse((await readTextOrNull(GITHUB_EVENT_PATH)) ?? '{}');
  const at = (path: string) => asText(valueAt(event, path.split('.')));
  const isOwn = (repository: string) => at(`${repository}.full_name`) === (GITHUB_REPOSITORY ?? '');
  return [
    GITHUB_REF === `refs/heads/${at('repository.default_branch')}` && GITHUB_SHA,
    isOwn('pull_request.base.repo') && at('pull_request.base.sha'),
    isOwn('pull_request.head.repo') && at('pull_request.head.sha'),
    isOwn('workflow_run.head_repository') && at('workflow_run.head_sha'),
  ].flatMap((commit) => commit || []);
}
