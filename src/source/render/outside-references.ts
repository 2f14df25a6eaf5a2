import { readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { asList, type JsonMap } from '../../model/json-value.ts';
import { confinedPath } from '../../platform/confined-path.ts';
import { listFolder } from '../../platform/files.ts';
import { documentsIn, fieldsOf, referencesOf } from './kustomize-tree.ts';
import { kustomizationNames } from './kustomize-words.ts';

/** `helm dependency build` takes the repositories from the lock file, if there is one. */
const dependencyFile = /^(Chart|requirements)\.(yaml|lock)$/;

/** Local sources, by their paths from the repository's root. */
interface DiscoveredSource {
  /** One path on each line. */
  readonly manifests?: string | null | undefined;
  readonly chart?: string | null | undefined;
}

/**
 * Checks a source that was found in a repository, and not named by the user, before it is read.
 * kustomize follows bases and charts out of the repository, and Helm links and dependencies.
 * @returns a sentence about the first reference that leads outside; null when none does
 */
export async function outsideReference(
  root: string,
  { manifests, chart }: DiscoveredSource,
): Promise<string | null> {
  const real = await realpath(root);
  const seen = new Set<string>();
  const at = (path: string) => resolve(real, relative(root, resolve(root, path)));
  const walks = [
    ...(manifests?.split('\n') ?? []).map((path) => manifestReferences(at(path), seen)),
    ...(chart ? [chartReferences({ path: at(chart) }, new Set(), true)] : []),
  ];
  for (const walk of walks) {
    for await (const { file, path, isUnreadable } of walk) {
      if (isUnreadable)
        return `${relative(real, path)} is not plain, valid YAML, so its references cannot be checked; correct or simplify it`;
      if (confinedPath(real, path) !== null) continue;
      const shown = relative(real, path);
      return file === undefined || file === path
        ? `${shown} leads outside the repository`
        : `${relative(real, file)} refers to ${shown}, which leads outside the repository`;
    }
  }
  return null;
}

/** The walks yield each path before they read it, so nothing outside is read. */
interface Reference {
  readonly path: string;
  /** The file that names it; left out for a symbolic link and for the source itself. */
  readonly file?: string;
  readonly isUnreadable?: boolean;
}

export async function* manifestReferences(
  path: string,
  seen: Set<string>,
): AsyncGenerator<Reference> {
  yield { path };
  const folder = kustomizationNames.includes(basename(path)) ? dirname(path) : path;
  const names = await listFolder(folder).catch(() => []);
  if (!names.some((name) => kustomizationNames.includes(name))) {
    for (const name of names) if (/\.(ya?ml|json)$/.test(name)) yield { path: join(folder, name) };
    return;
  }
  for await (const reference of referencesOf(folder)) {
    if (reference.kind === 'chart') yield* chartReferences(reference, seen);
    else yield reference;
  }
}

/**
 * Helm reads every file of a chart's folder, through links too, and templates can print them.
 * @param isTop whether Helm builds its dependencies; a file further down may be a template
 */
export async function* chartReferences(
  chart: Reference,
  seen: Set<string>,
  isTop = false,
): AsyncGenerator<Reference> {
  yield chart;
  const folder = await realpath(chart.path).catch(() => null);
  if (folder === null || seen.has(folder)) return;
  seen.add(folder);
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  for (const entry of entries) {
    const path = join(folder, entry.name);
    const isWalked = entry.isSymbolicLink() || (entry.isDirectory() && entry.name !== '.git');
    if (isWalked) yield* chartReferences({ path }, seen);
    if (!dependencyFile.test(entry.name)) continue;
    const documents = await documentsIn(path);
    if (documents === null && isTop) yield { path, isUnreadable: true };
    for (const dependency of (documents ?? []).flatMap(localDependencies)) {
      // A path through a link may climb from where the link is, or from where it leads.
      for (const from of new Set([chart.path, folder]))
        yield* chartReferences({ file: path, path: resolve(from, dependency) }, seen);
    }
  }
}

function localDependencies({ dependencies }: JsonMap): string[] {
  return asList(dependencies).flatMap(
    (one) => /^file:\/\/(.*)/s.exec(String(fieldsOf(one).repository))?.[1] ?? [],
  );
}
