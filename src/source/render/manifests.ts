import { glob } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { ProgramSearch } from '../../kube/kustomize/program.ts';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import { type Parsing, parseManifests } from '../../kube/manifest-text.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { checkedObjects } from '../../kube/validate.ts';
import { UsageError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { listFolder, pathKind } from '../../platform/files.ts';
import { inputLabel, readInputText, standardInput } from '../../platform/input-text.ts';
import { buildKustomization } from './kustomization.ts';
import { guardPath } from './outside-references.ts';

interface Loading extends ProgramSearch {
  readonly parsing: Parsing;
}

export const manifestName = /\.(ya?ml|json)$/;

/**
 * Loads a user's manifests from one path on each line of `paths`: a file; `-` for standard input; a
 * folder (its `*.yaml`, `*.yml` and `*.json` by name, without subfolders, as `kubectl apply -f`
 * does); a folder with a kustomization, which kustomize or kubectl builds; or a glob. Custom kinds
 * are accepted. Objects keep their position (manifest-source.ts).
 * @throws UsageError with file, line and column for anything that is not a Kubernetes object or
 * that the API would refuse (validate.ts)
 */
export async function loadManifests(
  paths: string,
  given: Partial<ProgramSearch> = {},
): Promise<KubeObject[]> {
  return checkedObjects(await readManifests(paths, given, 'strict'));
}

/** Like `loadManifests`, for a caller that checks only the objects that it keeps. */
export async function readManifests(
  paths: string,
  given: Partial<ProgramSearch>,
  parsing: Parsing,
): Promise<KubeObject[]> {
  const { signal } = new AbortController();
  const search = { env: process.env, log: () => {}, signal, ...given, parsing };
  const objects = await loadEach(paths.split('\n'), async (path) => {
    if (/^[a-z+]+:\/\//.test(path)) {
      throw pathError(path, 'URLs are not supported; download the file and pass its path');
    }
    const loaded = await loadPath(path, search);
    if (loaded.length === 0) throw pathError(path, 'contains no Kubernetes objects');
    return loaded;
  });
  return withoutOwnedWorkloads(objects);
}

/** An export of a namespace repeats each workload in its ReplicaSets, Jobs and Pods. */
export function withoutOwnedWorkloads(objects: readonly KubeObject[]): KubeObject[] {
  const owners = new Set(
    objects
      .filter(isWorkload)
      .map(({ kind, metadata }) => [metadata.namespace, kind, metadata.name].join()),
  );
  const isOwned = ({ metadata }: KubeObject) =>
    asList(metadata.ownerReferences)
      .map(asMap)
      .some(({ kind, name }) => owners.has([metadata.namespace, kind, name].join()));
  return objects.filter((one) => !(isWorkload(one) && isOwned(one)));
}

async function loadPath(path: string, search: Loading): Promise<KubeObject[]> {
  const kind = path === standardInput ? 'file' : await pathKind(path);
  if (kind === 'folder') return loadFolder(path, search);
  if (kind === 'file') {
    return kustomizationNames.includes(basename(path))
      ? buildKustomization(dirname(path), search, search.parsing === 'lenient')
      : loadFile(path, search);
  }
  // A path that exists is never a glob, whatever characters it has.
  if (!/[*?[{]|!\(/.test(path)) throw pathError(path, 'there is no such file or folder');
  return loadEach(await filesMatching(path), (file) => loadPath(file, search));
}

async function loadFolder(path: string, search: Loading): Promise<KubeObject[]> {
  const names = await listFolder(path);
  if (names.some((name) => kustomizationNames.includes(name))) {
    return buildKustomization(path, search, search.parsing === 'lenient');
  }
  if (names.includes('Chart.yaml')) throw pathError(path, `this is a Helm chart: --chart ${path}`);
  const files = await manifestFiles(names.map((name) => join(path, name)));
  if (files.length === 0) {
    throw pathError(
      path,
      `the folder has no *.yaml, *.yml or *.json (for sub-folders, use a glob: '${join(path, '**', '*.yaml')}')`,
    );
  }
  return loadEach(files, (file) => loadFile(file, search));
}

/** The manifest files that a glob matches, by name. */
async function filesMatching(pattern: string): Promise<readonly string[]> {
  const matches: string[] = [];
  for await (const path of glob(pattern)) matches.push(path);
  const files = await manifestFiles(matches.sort());
  if (files.length === 0) throw pathError(pattern, 'matches no *.yaml, *.yml or *.json file');
  const kustomization = files.find((file) => kustomizationNames.includes(basename(file)));
  // The kustomization's resources would be applied twice: both raw and transformed.
  if (kustomization !== undefined && files.length > 1) {
    throw pathError(
      pattern,
      `matches ${kustomization} and other files; name a kustomization by its folder: --manifests ${dirname(kustomization)}`,
    );
  }
  return files;
}

async function manifestFiles(paths: readonly string[]): Promise<readonly string[]> {
  const files: string[] = [];
  for (const path of paths) {
    if (manifestName.test(path) && (await pathKind(path)) === 'file') files.push(path);
  }
  return files;
}

async function loadFile(file: string, { signal, parsing }: Loading): Promise<KubeObject[]> {
  await guardPath(file, signal);
  return parseManifests(
    await readInputText(file, 'the manifests', signal),
    inputLabel(file),
    parsing,
  );
}

/** Loads sequentially, so that the first error is always the same. */
async function loadEach(
  paths: readonly string[],
  load: (path: string) => Promise<KubeObject[]>,
): Promise<KubeObject[]> {
  const loaded: KubeObject[][] = [];
  for (const path of paths) loaded.push(await load(path));
  return loaded.flat();
}

function pathError(path: string, message: string): UsageError {
  return new UsageError(`manifests ${inputLabel(path)}: ${message}`);
}
