/** Writes the files of a Git revision into a private folder. The user's repository is only read. */
import { existsSync } from 'node:fs';
import { copyFile, mkdir, realpath, symlink, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { confinedPath } from '../../platform/confined-path.ts';
import { pathKind } from '../../platform/files.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { type ProcessResult, runOrThrow, runProcess } from '../../platform/process.ts';
import { fillLfsFiles } from './lfs-files.ts';

export interface GitBase extends AsyncDisposable {
  /** The counterpart of the working folder. */
  readonly folder: string;
  readonly commit: string;
}

/** The user's repository, or one of its submodules. */
interface Checkout {
  readonly root: string;
  /** Only for a submodule that is no longer at `root`. */
  readonly gitFolder?: string;
  /** The Action's checkout, which another user may own. Its submodules stay empty. */
  readonly isOfJob?: true;
  readonly signal: AbortSignal;
}

const timeoutMs = 600_000;
const orFolder = "or give --base a folder with the base's files";

/**
 * The files of the merge base of `ref` and HEAD, with its submodules.
 * @throws UsageError when the clone lacks any of that, with the command that fetches it
 */
export async function openGitBase(ref: string, signal: AbortSignal): Promise<GitBase> {
  const checkout = { root: await repositoryRoot(ref, signal), signal };
  return openCommit(checkout, await mergeBase(checkout, ref), ref);
}

/** The same for a commit of the checkout that a job has made in the working folder. */
export function openJobBase(commit: string, signal: AbortSignal): Promise<GitBase> {
  return openCommit({ root: process.cwd(), isOfJob: true, signal }, commit, commit);
}

async function openCommit(checkout: Checkout, commit: string, ref: string): Promise<GitBase> {
  const temporary = privateFolder();
  try {
    // The name stays, because a chart at the root can be found by it.
    const root = join(await realpath(temporary.path), basename(checkout.root));
    await writeTree(checkout, commit, root);
    const below = relative(checkout.root, '.');
    const folder = join(root, below);
    const isInside = confinedPath(root, below) !== null;
    if (isInside) await mkdir(folder, { recursive: true }).catch(() => {}); // a file may be in the way
    if (!isInside || (await pathKind(folder)) !== 'folder') {
      throw new UsageError(
        `--base ${ref}: ${below} is no folder in the base; run the command in ${checkout.root}`,
      );
    }
    return { folder, commit, [Symbol.asyncDispose]: temporary[Symbol.asyncDispose] };
  } catch (error) {
    await temporary[Symbol.asyncDispose]();
    throw error;
  }
}

/** False also without Git or a repository. */
export async function isRevision(ref: string, signal: AbortSignal): Promise<boolean> {
  if ((await findOnPath('git', process.env)) === null) return false;
  return (await commitNamed({ root: '.', signal }, ref)) !== '';
}

async function repositoryRoot(ref: string, signal: AbortSignal): Promise<string> {
  const problem = `--base ${ref} is no folder, and`;
  if ((await findOnPath('git', process.env)) === null) {
    throw new UsageError(`${problem} git is not on PATH; install it, ${orFolder}`);
  }
  const { exitCode, stdout, stderr } = await runGit({ root: '.', signal }, [
    'rev-parse',
    '--show-toplevel',
  ]);
  if (exitCode === 0) return stdout.toString().replace(/\n$/, '');
  throw new UsageError(
    `${problem} Git can read no repository here; run the command in a clone, ${orFolder}\n${stderr.toString().trim()}`,
  );
}

async function mergeBase(checkout: Checkout, ref: string): Promise<string> {
  const head = await commitNamed(checkout, 'HEAD');
  if (head === '') throw new UsageError(`--base ${ref}: HEAD has no commit; make one, ${orFolder}`);
  const isShallow = (await ask(checkout, 'rev-parse', '--is-shallow-repository')) === 'true';
  const tip = await commitNamed(checkout, ref);
  if (tip === '') {
    throw new UsageError(
      `--base ${ref} is no folder, and no revision of this clone; ${await fetchAdvice(checkout, ref, isShallow)}`,
    );
  }
  const base = await ask(checkout, 'merge-base', head, tip);
  if (base === head || base === tip) return base;
  // Where the history is cut off above the ancestor that was found, a nearer one may be hidden.
  if (
    isShallow &&
    (base === '' || (await ask(checkout, 'rev-list', '--max-parents=0', head, tip, `^${base}`)))
  ) {
    throw new UsageError(
      `--base ${ref}: this clone is too shallow to find the merge base with HEAD; ${await fetchAdvice(checkout, ref, true)}`,
    );
  }
  if (base !== '') return base;
  throw new UsageError(
    `--base ${ref} shares no history with HEAD; name the branch to merge into, ${orFolder}`,
  );
}

async function fetchAdvice(checkout: Checkout, ref: string, isShallow: boolean): Promise<string> {
  const remotes = (await ask(checkout, 'remote')).split('\n');
  const name = ref.replace(/^refs\/remotes\/|[~^].*/g, '');
  const named = remotes.find((one) => name.startsWith(`${one}/`));
  const remote = named ?? (remotes.includes('origin') ? 'origin' : remotes[0]);
  const isKnown = (await commitNamed(checkout, name)) !== '';
  if (!remote || !/^[^-\s:*][^\s:*]*$/.test(name) || (isKnown && !isShallow))
    return 'check its name';
  const fetch = (...what: string[]): string =>
    `run ${command(checkout, 'fetch', ...(isShallow ? ['--unshallow'] : []), remote, ...what)}`;
  // The refspec of a single-branch clone would store no other branch.
  const refspec = (branch: string): string => `+${branch}:refs/remotes/${remote}/${branch}`;
  if (isKnown) return fetch();
  if (named) return fetch(refspec(name.slice(named.length + 1)));
  if (/^[\da-f]{40,}$/.test(name)) return fetch(name);
  if (/^[\da-f]{7,}$/.test(name)) return fetch(`+refs/heads/*:refs/remotes/${remote}/*`);
  const instead = `give --base ${remote}/${ref}`;
  return (await commitNamed(checkout, `${remote}/${name}`))
    ? instead
    : `${fetch(refspec(name))} and ${instead}`;
}

/**
 * Checks out through an empty repository that borrows the objects. It has none of the user's
 * configuration, so it knows no hook, filter, remote or sparse pattern.
 */
async function writeTree(checkout: Checkout, commit: string, target: string): Promise<void> {
  await using scratch = privateFolder();
  const { signal } = checkout;
  const bare = {
    PATH: process.env.PATH,
    GIT_CONFIG_NOSYSTEM: '1',
    GIT_DIR: scratch.path,
    GIT_WORK_TREE: target,
    GIT_DEFAULT_HASH: commit.length === 40 ? 'sha1' : 'sha256',
  };
  await mkdir(target, { recursive: true });
  await runOrThrow('git', ['init', '--template='], { timeoutMs, signal, env: bare });
  await mkdir(join(scratch.path, 'info'));
  await symlink(await gitPath(checkout, 'info/attributes'), join(scratch.path, 'info/attributes'));
  const env = { ...bare, GIT_OBJECT_DIRECTORY: await gitPath(checkout, 'objects') };
  const options = { timeoutMs, signal, env };

  const walk = await runProcess(
    'git',
    ['rev-list', '--objects', '--quiet', `${commit}^{tree}`],
    options,
  );
  if (walk.exitCode !== 0) await requireFiles(checkout, commit);
  await runOrThrow(
    'git',
    [...(await fileSettings(checkout)), 'read-tree', '--reset', '-u', commit],
    options,
  );
  const lfsStore = resolve(await gitPath(checkout, 'objects'), '../lfs/objects');
  if (existsSync(lfsStore)) {
    const listed = await runOrThrow('git', ['ls-files', '-z', ':(top,attr:filter=lfs)'], options);
    const paths = listed.stdout.toString().split('\0').filter(Boolean);
    await fillLfsFiles(paths, { base: target, head: checkout.root, store: lfsStore });
  }
  // Readers find the root by `.git`, and the remotes in it. Those may hold a token, so they are not copied.
  for (const name of ['objects/info', 'refs'])
    await mkdir(join(target, '.git', name), { recursive: true });
  // A render script may ask Git for its root, its commit or its files.
  await writeFile(join(target, '.git/HEAD'), `${commit}\n`);
  await writeFile(join(target, '.git/objects/info/alternates'), `${env.GIT_OBJECT_DIRECTORY}\n`);
  await writeFile(join(target, '.git/shallow'), `${commit}\n`);
  await copyFile(join(scratch.path, 'index'), join(target, '.git/index'));
  await symlink(await gitPath(checkout, 'config'), join(target, '.git/config'));

  if (checkout.isOfJob) return;
  const folders = await runOrThrow('git', ['ls-tree', '-rdz', '--full-tree', commit], options);
  for (const entry of folders.stdout.toString().split('\0')) {
    const [, pinned, path] = /^160000 commit (\w+)\t(.+)/s.exec(entry) ?? [];
    if (!pinned || !path || confinedPath(target, path) === null) continue;
    const submodule = await submoduleWith(checkout, commit, path, pinned);
    if (submodule !== null) await writeTree(submodule, pinned, join(target, path));
  }
}

/** Only a job's clone is completed, because the user's repository is only read. */
async function requireFiles(checkout: Checkout, commit: string): Promise<void> {
  // A diff with the empty tree downloads this commit's files at once, and no others.
  const empty = await ask(checkout, 'hash-object', '-t', 'tree', '--stdin');
  const diff = ['diff', '--shortstat', empty, commit];
  if (!checkout.isOfJob) {
    throw new UsageError(
      `--base: this clone lacks files of the base; if it is a partial clone, ${command(checkout, ...diff)} fetches them`,
    );
  }
  const env = { ...process.env, GIT_TERMINAL_PROMPT: '0' };
  const options = { timeoutMs, signal: checkout.signal, env };
  if ((await runProcess('git', [...locationOf(checkout), ...diff], options)).exitCode === 0) return;
  throw new UsageError(
    "input base: this is a partial clone, as sparse-checkout or filter makes it, and Git cannot fetch the base's files; get the commit from a step with find-base, check it out, and give that folder as base",
  );
}

/** The settings that decide a file's line ends and kind, so that it is written as in the work tree. */
async function fileSettings(checkout: Checkout): Promise<string[]> {
  const keys = '^core.(autocrlf|eol|symlinks|attributesfile)$';
  const lines = await ask(checkout, 'config', '--type=path', '--get-regexp', keys);
  const home = process.env.XDG_CONFIG_HOME || join(homedir(), '.config');
  return [`core.attributesfile ${home}/git/attributes`, ...(lines.match(/.+/g) ?? [])].flatMap(
    (line) => ['-c', line.replace(' ', '=')],
  );
}

/** The local repository that has the commit `pinned`; null if the submodule is to stay empty. */
async function submoduleWith(
  parent: Checkout,
  commit: string,
  path: string,
  pinned: string,
): Promise<Checkout | null> {
  let submodule: Checkout = { root: join(parent.root, path), signal: parent.signal };
  const problem = `--base: the submodule ${relative('.', submodule.root)}`;
  if (!existsSync(join(submodule.root, '.git'))) {
    const staged = parent.gitFolder ? '' : await ask(parent, 'rev-parse', '--verify', `:0:${path}`);
    if (staged === pinned) return null;
    if (staged !== '') {
      throw new UsageError(
        `${problem} changes, but is not checked out; run ${command(parent, 'submodule', 'update', '--init', '--recursive', '--', path)}`,
      );
    }
    // Git keeps the objects of a submodule that was moved or removed, under its name.
    const paths = await ask(parent, 'config', '-z', `--blob=${commit}:.gitmodules`, '--list');
    const suffix = `.path\n${path}`;
    const name = paths
      .split('\0')
      .find((one) => one.endsWith(suffix))
      ?.slice('submodule.'.length, -suffix.length);
    if (name === undefined || name.split('/').includes('..')) return null; // Git would not fill it either
    const gitFolder = await gitPath(parent, `modules/${name}`);
    if (!existsSync(gitFolder)) {
      throw new UsageError(
        `${problem} is only in the base, and this clone lacks it; check the base out with its submodules (git worktree add, then git submodule update --init --recursive there), and give --base that folder`,
      );
    }
    submodule = { ...submodule, gitFolder };
  }
  if (await commitNamed(submodule, pinned)) return submodule;
  throw new UsageError(
    `${problem} lacks the base's commit; run ${command(submodule, 'fetch', 'origin', pinned)}`,
  );
}

function commitNamed(checkout: Checkout, ref: string): Promise<string> {
  // Git would read these as an option and as an exclusion.
  return /^[-^]/.test(ref)
    ? Promise.resolve('')
    : ask(checkout, 'rev-parse', '--verify', `${ref}^{commit}`);
}

async function gitPath(checkout: Checkout, path: string): Promise<string> {
  return resolve(
    checkout.gitFolder ?? checkout.root,
    await ask(checkout, 'rev-parse', '--git-path', path),
  );
}

/** Git's answer; empty when it has none. */
async function ask(checkout: Checkout, ...args: string[]): Promise<string> {
  const { exitCode, stdout } = await runGit(checkout, args);
  return exitCode === 0 ? stdout.toString().trimEnd() : '';
}

function runGit(checkout: Checkout, args: readonly string[]): Promise<ProcessResult> {
  // A hook's GIT_DIR and its like would be wrong in a subfolder or a submodule.
  const kept = Object.entries(process.env).filter(([name]) => !/^GIT_(?!CONFIG_)/.test(name));
  const env = { ...Object.fromEntries(kept), GIT_ALLOW_PROTOCOL: 'none', GIT_NO_LAZY_FETCH: '1' };
  return runProcess('git', [...locationOf(checkout), '-c', 'core.fsmonitor=', ...args], {
    timeoutMs,
    signal: checkout.signal,
    env,
  });
}

/** A command for the user to run in the working folder. */
function command(checkout: Checkout, ...args: string[]): string {
  return `\`${['git', ...locationOf(checkout), ...args].map(shellWord).join(' ')}\``;
}

function locationOf({ root, gitFolder, isOfJob }: Checkout): string[] {
  if (isOfJob) return ['--git-dir=.git'];
  const folder = relative('.', gitFolder ?? root);
  // The work tree in a removed submodule's configuration is gone, so Git needs another.
  return [
    ...(folder ? ['-C', folder] : []),
    ...(gitFolder ? ['--git-dir=.', '--work-tree=.'] : []),
  ];
}
