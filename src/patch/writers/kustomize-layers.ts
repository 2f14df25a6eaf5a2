import { basename, dirname, relative, resolve } from 'node:path';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import { Repository } from '../../source/gitops/repository.ts';
import { referencesOf } from '../../source/render/kustomize-tree.ts';
import { kustomizationNames } from '../../source/render/kustomize-words.ts';
import { plainText } from '../draft-files.ts';
import type { Draft } from '../ports.ts';
import { documentsOf } from '../yaml-edit.ts';

/** A kustomization, and the absolute paths that it names. */
export interface Layer {
  readonly file: string;
  readonly fields: JsonMap;
  readonly resources: readonly string[];
  /** The patch with the highest precedence comes first. */
  readonly patches: readonly string[];
  /** The files of the layer's generated ConfigMaps. */
  readonly generated: readonly string[];
}

export interface Layers {
  /** The tested overlay comes first. */
  readonly all: readonly Layer[];
  /** Whether a change of this file would reach an overlay that was not tested. */
  isShared(file: string): boolean;
  /** Whether an overlay that builds on the tested one, or one of its patches, has this word. */
  isNamedAbove(word: string): boolean;
  /** The folders of the overlays that use one of these paths, but do not build on the tested one. */
  othersUsing(paths: readonly string[]): readonly string[];
}

export async function layersOf(draft: Draft, folder: string): Promise<Layers> {
  const all: Layer[] = [];
  for await (const { file, path } of referencesOf(folder))
    if (file === path) all.push(layerIn(file));
  const own = (path: string) => draft.originalOf(path);
  const files = all.map(({ file }) => own(file));
  const shared = new Set(
    layersIn(draft).flatMap((one) => (files.includes(one.file) ? [] : pathsOf(one))),
  );
  // What builds on the tested overlay is meant to get its changes.
  shared.delete(own(folder));
  const byFolder = new Map(all.map((one) => [own(dirname(one.file)), one]));
  for (const path of shared) {
    const layer = byFolder.get(path);
    for (const inner of layer ? [layer.file, ...pathsOf(layer)] : []) shared.add(own(inner));
  }
  const isNamedAbove = (word: string) =>
    [...layersAbove(draft, own(folder))]
      .flatMap(({ file, patches }) => [file, ...patches])
      .some((file) => plainText(file)?.includes(word));
  const othersUsing = (paths: readonly string[]): readonly string[] => {
    const above = layersAbove(draft, own(folder));
    return [...new Set(paths.flatMap((path) => [...layersAbove(draft, own(path))]))]
      .filter((one) => !above.has(one) && !files.includes(one.file))
      .map(({ file }) => relative(draft.root, dirname(file)) || '.')
      .sort();
  };
  return { all, isShared: (file) => shared.has(own(file)), isNamedAbove, othersUsing };
}

function layersAbove(draft: Draft, folder: string): ReadonlySet<Layer> {
  const usersOf = (base: string) =>
    layersIn(draft).filter(({ resources }) => resources.includes(base));
  const above = new Set(usersOf(folder));
  for (const { file } of above) for (const user of usersOf(dirname(file))) above.add(user);
  return above;
}

const ofRepositories = new WeakMap<Draft, readonly Layer[]>();

function layersIn(draft: Draft): readonly Layer[] {
  const layers =
    ofRepositories.get(draft) ??
    new Repository(draft.root).files
      .filter((file) => kustomizationNames.includes(basename(file)))
      .map((file) => layerIn(resolve(draft.root, file)));
  ofRepositories.set(draft, layers);
  return layers;
}

function pathsOf({ resources, patches, generated }: Layer): readonly string[] {
  return [...resources, ...patches, ...generated];
}

function layerIn(file: string): Layer {
  const fields = asMap(documentsOf(plainText(file) ?? '')?.[0]);
  const paths = (...lists: readonly unknown[]) =>
    lists
      .flatMap(asList)
      .flatMap((entry) => asText(asMap(entry).path ?? entry) ?? [])
      .filter((entry) => !entry.includes('\n'))
      .map((entry) => resolve(dirname(file), entry.replace(/^[^/]*=/, '')));
  return {
    file,
    fields,
    resources: paths(fields.resources, fields.bases, fields.components),
    patches: paths(fields.patchesStrategicMerge, fields.patches).toReversed(),
    generated: paths(...asList(fields.configMapGenerator).map((one) => asMap(one).files)),
  };
}
