import { existsSync } from 'node:fs';
import { lstat, readdir, readFile, realpath } from 'node:fs/promises';
import { dirname, join, posix, resolve } from 'node:path';
import { UsageError } from '../model/errors.ts';
import { mebibytes } from '../model/input-limits.ts';
import { confinedPath } from '../platform/confined-path.ts';
import { findOnPath } from '../platform/find-on-path.ts';
import { runProcess } from '../platform/process.ts';
import { archiveFile, foldersAbove, pathFrom } from './search/repository.ts';

const skippedFolders = ['.git', 'node_modules'];
/** Marks a report folder, which holds copies of manifests. */
const reportMarker = '.redis-k8s-chaos';
/** The API server accepts no larger request, so a larger file is data. */
const maxFileBytes = 3 * 1024 * 1024;
/** What a plan can name. */
export const sourceFile = /\.(ya?ml|json|tpl|gotmpl)$|(^|\/)Kustomization$/i;
/** Manifests in which a script replaces a few words, such as an image's tag, before it applies them. */
export const templateFile = /\.(tmpl|template)$/i;
/** Scripts and generators, which the search can only point to. */
const generatorFile =
  /\.(sh|bash|mk|tf|jsonnet|libsonnet|cue|dhall|pkl|j2)$|(^|\/)(Make|just)file$/i;
/** Marks a folder whose programs generate manifests. */
const projectMarker = /(^|\/)(Pulumi|cdk8s)\.ya?ml$/;

/** @throws UsageError below the top of a git repository, where GitHub reads no workflow */
export function requireRepositoryRoot(root: string): void {
  const start = resolve(root);
  for (let folder = start; ; folder = dirname(folder)) {
    if (existsSync(join(folder, '.git'))) {
      if (folder === start) return;
      throw new UsageError(`init: run it in the root of the repository, ${folder}`);
    }
    if (folder === dirname(folder)) return;
  }
}

/**
 * The YAML and JSON files, templates, scripts and archives of a checkout and its submodules, sorted, by their
 * paths from `root`. Links, ignored files and report folders are left out.
 * @param onTooLarge is told of each YAML file that is left out for its size
 */
export async function repositoryFiles(
  root: string,
  signal: AbortSignal,
  onTooLarge?: (file: string, message: string) => void,
): Promise<string[]> {
  const all = (await gitFiles(root, signal)) ?? (await filesBelow(root, '.', signal));
  const reports = all
    .filter((file) => posix.basename(file) === reportMarker)
    .map((file) => `${posix.dirname(file)}/`);
  const projects = new Set(all.filter((file) => projectMarker.test(file)).map(posix.dirname));
  const isProgram = (file: string) =>
    /\.(ts|js|py|go)$/.test(file) && foldersAbove(file).some((folder) => projects.has(folder));
  const wanted = [...new Set(all)].filter(
    (file) =>
      ([sourceFile, templateFile, generatorFile, archiveFile].some((name) => name.test(file)) ||
        isProgram(file)) &&
      !file.split('/').some((part) => skippedFolders.includes(part)) &&
      !reports.some((folder) => file.startsWith(folder)),
  );
  // Git lists what its index says, also below a folder that has become a link.
  const inside = [...Map.groupBy(wanted, (file) => posix.dirname(file))].flatMap(([folder, own]) =>
    confinedPath(root, folder) === null ? [] : own,
  );
  const files: string[] = [];
  for (const file of inside) {
    const found = await lstat(join(root, file)).catch(() => null); // git lists deleted files too
    if (!found?.isFile()) continue;
    if (found.size <= maxFileBytes) files.push(file);
    else if (/\.ya?ml$/i.test(file)) {
      onTooLarge?.(
        file,
        `${file}: it is larger than the search's limit of ${mebibytes(maxFileBytes)}`,
      );
    }
  }
  return files.sort();
}

async function gitFiles(root: string, signal: AbortSignal): Promise<string[] | null> {
  const git = existsSync(join(root, '.git')) ? await findOnPath('git', process.env) : null;
  if (git === null) return null;
  // A checkout's own configuration may name programs: one that watches its files, and one that
  // fetches what a partial clone lacks, such as a .gitignore.
  const command = ['-C', root, '-c', 'core.fsmonitor=', 'ls-files'];
  const env = { ...process.env, GIT_ALLOW_PROTOCOL: 'none', GIT_NO_LAZY_FETCH: '1' };
  const args = [...command, '-z', '--cached', '--others', '--exclude-standard'];
  const { exitCode, stdout } = await runProcess(git, args, { timeoutMs: 60_000, signal, env });
  if (exitCode !== 0) return null;
  const files = [stdout.toString('utf8').split('\0')];
  // Git's --recurse-submodules cannot be combined with --others.
  for (const folder of await submodulesOf(root)) {
    // Only a real folder is entered, because a link could lead back here.
    const path = join(await realpath(root), folder);
    const isReal = (await realpath(path).catch(() => null)) === path;
    const inner = isReal ? await gitFiles(path, signal) : null;
    files.push((inner ?? []).map((file) => posix.join(folder, file)));
  }
  return files.flat();
}

/** The folders below `root` that its .gitmodules names, whether or not they are checked out. */
export async function submodulesOf(root: string): Promise<string[]> {
  const file = join(root, '.gitmodules');
  const found = await lstat(file).catch(() => null);
  if (!found?.isFile() || found.size > maxFileBytes) return [];
  const paths = (await readFile(file, 'utf8')).matchAll(/^[ \t]*path[ \t]*=[ \t]*"?([^"\r\n]+)/gm);
  const folders = [...paths].flatMap(([, path = '']) => pathFrom('.', path.trim()) ?? []);
  return [...new Set(folders)].filter((folder) => folder !== '.');
}

async function filesBelow(root: string, folder: string, signal: AbortSignal): Promise<string[]> {
  signal.throwIfAborted();
  const entries = await readdir(join(root, folder), { withFileTypes: true }).catch(() => []);
  const files: string[][] = [];
  for (const entry of entries.filter(({ name }) => !skippedFolders.includes(name))) {
    const path = posix.join(folder, entry.name);
    files.push(entry.isDirectory() ? await filesBelow(root, path, signal) : [path]);
  }
  return files.flat();
}
