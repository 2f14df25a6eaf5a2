/**
 * `npm run bench -- tests [--only-quick]`: the wall time of `npm test` at HEAD, and that of
 * `npm test -- --changed` after a typical commit, relative to `npm test` of 1.4.0. `--only-quick`
 * leaves out `--changed`. Needs an otherwise idle machine.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, existsSync, mkdtempDisposableSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from '../test/support/performance/figure.ts';
import { root } from '../test/support/tool-program.ts';
import { lastRelease } from './beside-release.ts';
import { release130, release140 } from './release.ts';
import { reportTarget } from './target.ts';

const [maxRatio, maxChangedRatio] = [0.4, 0.5];
const sampledCommits = 7;
const { values } = parseArgs({ options: { 'only-quick': { type: 'boolean' } } });

using folder = mkdtempDisposableSync(join(tmpdir(), 'rkc-bench-tests-'));
chmodSync(folder.path, 0o755); // some tests run programs as a plain user

function git(cwd: string, ...args: string[]): readonly string[] {
  return execFileSync('git', args, { cwd, encoding: 'utf8' }).split('\n').filter(Boolean);
}

/** A fresh clone with its packages, so that neither side has the caches of earlier tests. */
function cloneAt(revision: string): string {
  const clone = join(folder.path, revision);
  const [commit = revision] = git(root, 'rev-parse', revision);
  git(root, 'clone', '--quiet', '--shared', '--no-checkout', '.', clone);
  git(clone, 'checkout', '--quiet', '--detach', commit);
  // `npm start` installs the packages first, at every revision.
  execFileSync('npm', ['start', '--', '--help'], { cwd: clone });
  return clone;
}

/** @throws Error when a test fails or a part is skipped, since either may be quick too */
function testSeconds(title: string, clone: string, ...args: string[]): number {
  const startMs = performance.now();
  const options = { cwd: clone, encoding: 'utf8', maxBuffer: 2 ** 28 } as const;
  const { status, stdout, stderr } = spawnSync('npm', ['test', '--', ...args], options);
  const seconds = (performance.now() - startMs) / 1000;
  if (status !== 0 || /^skipped /m.test(stdout)) throw new Error(`${title}:\n${stdout}${stderr}`);
  console.log(`${title}: ${seconds.toFixed(0)} s, ${stdout.trimEnd().split('\n').at(-1)}`);
  return seconds;
}

function filesOf(commit: string): readonly string[] {
  return git(root, 'show', '--name-only', '--format=', commit);
}

/** The source commits of 1.3.0 that are nearest to the median in their number of files. */
function typicalCommits(): readonly string[] {
  const range = `${lastRelease}..${release130}`;
  const all = git(root, 'log', '--no-merges', '--format=%h', range, '--', 'src');
  const bySize = all
    .map((commit) => ({ commit, size: filesOf(commit).length }))
    .toSorted((a, b) => a.size - b.size);
  const first = Math.floor((all.length - sampledCommits) / 2);
  return bySize.slice(first, first + sampledCommits).map(({ commit }) => commit);
}

/** Changes the files of a commit, under their present names, and leaves what they do as it is. */
function editFilesOf(commit: string, clone: string): void {
  const renames = git(clone, 'diff', '--name-status', '-l0', '--diff-filter=R', commit, 'HEAD');
  const renamed = new Map(renames.map((line) => line.split('\t').slice(1) as [string, string]));
  for (const name of filesOf(commit)) {
    const file = join(clone, renamed.get(name) ?? name);
    if (!existsSync(file)) continue;
    if (file.endsWith('.ts')) appendFileSync(file, `// edited as in ${commit}\n`);
    else chmodSync(file, statSync(file).mode ^ 0o100);
  }
}

const releasedSeconds = testSeconds(release140, cloneAt(release140));
function reportRatio(what: string, seconds: number, max: number): void {
  const ratio = seconds / releasedSeconds;
  const measured = `${what} / npm test of ${release140}: ${ratio.toFixed(2)}`;
  reportTarget(measured, `at most ${max}`, ratio <= max);
}

const own = cloneAt('HEAD');
reportRatio('npm test', testSeconds('HEAD', own), maxRatio);
if (!values['only-quick']) {
  const changedSeconds = typicalCommits().map((commit) => {
    git(own, 'reset', '--quiet', '--hard');
    editFilesOf(commit, own);
    return testSeconds(`--changed, the files of ${commit}`, own, '--changed');
  });
  reportRatio('median of --changed', median(changedSeconds), maxChangedRatio);
}
