import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { referencesOf } from '../../kube/kustomize/tree.ts';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import { cachedByObject } from '../../model/collections.ts';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import { Repository } from '../../source/gitops/repository.ts';
import { plainText } from '../draft-files.ts';
import type { Draft } from '../ports.ts';
import { documentsOf } from '../yaml-edit.ts';

/** A kustomization, and the absolute paths that it names. */
export interface Layer {
  readonly file: string;
  readonly fields: JsonMap;
  readonly resources: readonly string[];
  readonly patches: readonly string[];
  /** The files and env files of the layer's generated ConfigMaps. */
  readonly generated: readonly string[];
}

export interface Layers {
  /** The tested overlay comes first. */
  readonly all: readonly Layer[];
  /** Whether a change of this file would reach an overlay that was not tested. */
  isShared(file: string): boolean;
  /** Whether an overlay that builds on the tested one or uses one of `files` has this word, or its patch has. */
  isNamedAbove(word: string, files: readonly string[]): boolean;
  /** The folders of the overlays that use one of these files, but do not build on the tested one. */
  othersUsing(paths: readonly string[]): readonly string[];
}

export async function layersOf(draft: Draft, folder: string): Promise<Layers> {
  const all: Layer[] = [];
  for await (const { file, path } of referencesOf(folder))
    if (file === path) all.push(layerIn(file));
  const own = (path: string) => draft.originalOf(path);
  const above = layersAbove(draft, own(folder));
  const namespace = all.map(({ fields }) => fields.namespace).find(Boolean);
  // A lower layer with a namespace of its own may be deployed too, as when staging builds on production.
  const parts = all
    .filter(
      (layer, depth) =>
        depth === 0 || !namespace || namespacesOf(layer).every((name) => name === namespace),
    )
    .map(({ file }) => own(file));
  // What builds on the tested overlay is meant to get its changes.
  const others = (paths: readonly string[]): readonly Layer[] =>
    [...new Set(paths.flatMap((path) => [...layersAbove(draft, own(path))]))].filter(
      (layer) => !above.has(layer) && !parts.includes(layer.file),
    );
  return {
    all,
    isShared: (file) => others([file]).length > 0,
    isNamedAbove: (word, shared) =>
      [...above, ...others(shared)]
        .flatMap(({ file, patches }) => [file, ...patches])
        .some((file) => plainText(file)?.includes(word)),
    othersUsing: (paths) =>
      others(paths)
        .map(({ file }) => relative(draft.root, dirname(file)) || '.')
        .sort(),
  };
}

/** Where a layer alone would put its objects. */
function namespacesOf({ fields, resources }: Layer): readonly unknown[] {
  if (fields.namespace) return [fields.namespace];
  return resources
    .flatMap((file) => documentsOf(plainText(file) ?? '') ?? [])
    .flatMap((object) => asMap(asMap(object).metadata).namespace ?? []);
}

/** The kustomizations that a change of a file or a folder reaches. */
function layersAbove(draft: Draft, path: string): ReadonlySet<Layer> {
  const usersOf = (base: string) =>
    layersIn(draft).filter((layer) => pathsOf(layer).includes(base));
  const above = new Set(usersOf(path));
  for (const { file } of above) for (const user of usersOf(dirname(file))) above.add(user);
  return above;
}

const layersIn = cachedByObject((draft: Draft): readonly Layer[] =>
  new Repository(draft.root).files
    .filter((file) => kustomizationNames.includes(basename(file)))
    .map((file) => layerIn(resolve(draft.root, file))),
);

function pathsOf({ file, resources, patches, generated }: Layer): readonly string[] {
  return [file, ...resources, ...patches, ...generated];
}

function layerIn(file: string): Layer {
  const fields = asMap(documentsOf(plainText(file) ?? '')?.[0]);
  const paths = (...lists: readonly unknown[]) =>
    lists
      .flatMap(asList)
      .flatMap((entry) => asText(asMap(entry).path ?? entry) ?? [])
      .filter((entry) => !entry.includes('\n'))
      .map((entry) => resolve(dirname(file), entry.replace(/^[^/]*=/, '')))
      .map((path) => (existsSync(path) ? realpathSync(path) : path));
  return {
    file,
    fields,
    resources: paths(fields.resources, fields.bases, fields.components),
    patches: paths(fields.patchesStrategicMerge, fields.patches, fields.patchesJson6902),
    generated: paths(
      ...asList(fields.configMapGenerator)
        .map(asMap)
        .flatMap(({ files, envs, env }) => [files, envs, [env]]),
    ),
  };
}
