import { posix } from 'node:path';
import { asList, asMap, asText } from '../../../model/json-value.ts';
import { kustomizationNames } from '../../render/kustomize-words.ts';
import { type Declaration, foldersAbove, type Repository } from '../repository.ts';

export const fluxKustomizationGroup = 'kustomize.toolkit.fluxcd.io';

/** One way by which a file gets into a cluster. */
export interface Route {
  /** The kustomization.yaml files that include it, from the inside out. */
  readonly overlays: readonly Declaration[];
  /** The Flux Kustomization that applies the last of them; null when none is found. */
  readonly applier: Declaration | null;
}

/** Overlays that include each other's folders could make very many. */
const maxRoutes = 64;

const layouts = new WeakMap<Repository, Layout>();

/** Which kustomization includes which file, and which Flux Kustomization applies it. */
export class Layout {
  readonly overlays: readonly Declaration[];
  readonly #repository: Repository;
  readonly #overlayIn = new Map<string, Declaration>();
  readonly #including = new Map<string, Declaration[]>();
  readonly #patching = new Map<string, Declaration[]>();
  readonly #applying = new Map<string, Declaration[]>();
  readonly #routes = new Map<string, readonly Route[]>();

  static of(repository: Repository): Layout {
    const layout = layouts.get(repository) ?? new Layout(repository);
    layouts.set(repository, layout);
    return layout;
  }

  private constructor(repository: Repository) {
    this.#repository = repository;
    this.overlays = repository.files
      .filter((file) => kustomizationNames.includes(posix.basename(file)))
      .flatMap((file) => repository.declarations(file).slice(0, 1))
      .filter(({ value }) => !String(value.apiVersion).startsWith(fluxKustomizationGroup));
    const add = (index: Map<string, Declaration[]>, path: string | null, one: Declaration) => {
      if (path !== null) index.set(path, [...(index.get(path) ?? []), one]);
    };
    for (const overlay of this.overlays) {
      const { resources, bases, components, patches, patchesStrategicMerge } = overlay.value;
      this.#overlayIn.set(posix.dirname(overlay.file), overlay);
      for (const entry of [resources, bases, components].flatMap(asList)) {
        add(this.#including, this.pathIn(overlay, entry), overlay);
      }
      for (const entry of [patches, patchesStrategicMerge].flatMap(asList)) {
        add(this.#patching, this.pathIn(overlay, asMap(entry).path ?? entry), overlay);
      }
    }
    const appliers = repository.byName('Kustomization', fluxKustomizationGroup);
    const all = [...appliers.values()].flat().map((applier) => {
      const { path, sourceRef } = asMap(applier.value.spec);
      const folder = repository.fromRoot(asText(path) ?? '.', applier.file);
      return { applier, folder, source: asMap(sourceRef).name };
    });
    // Every repository has a root, so there only the source tells whether it is this one.
    const ours = all.filter(({ folder }) => folder && folder !== '.' && repository.has(folder));
    const sources = new Set<unknown>(['flux-system', ...ours.map(({ source }) => source)]);
    for (const { applier, folder, source } of all) {
      if (folder !== '.' || sources.has(source)) add(this.#applying, folder, applier);
    }
  }

  /** The file or folder that an entry of a kustomization names. */
  pathIn(overlay: Declaration, entry: unknown): string | null {
    if (typeof entry !== 'string' || /\n|:\/\//.test(entry)) return null;
    return this.#repository.inside(posix.dirname(overlay.file), entry);
  }

  /** The overlays that use the file as a patch. */
  patchedWith(file: string): readonly Declaration[] {
    return this.#patching.get(file) ?? [];
  }

  /** At least one. Those that end at a Flux Kustomization, if any does. */
  routesOf(file: string): readonly Route[] {
    let routes = this.#routes.get(file);
    if (routes !== undefined) return routes;
    const own = this.#overlayIn.get(posix.dirname(file));
    const all: Route[] = [];
    if (own?.file === file) this.#follow(posix.dirname(file), [own], all);
    else this.#follow(file, [], all);
    const applied = all.filter(({ applier }) => applier !== null);
    routes = applied.length > 0 ? applied : all;
    this.#routes.set(file, routes);
    return routes;
  }

  #follow(path: string, overlays: readonly Declaration[], routes: Route[]): void {
    const count = routes.length;
    const appliers = [...(this.#applying.get(path) ?? [])];
    // In a folder without a kustomization Flux applies all, down to the folders that have one.
    for (const folder of path === '.' ? [] : foldersAbove(path)) {
      if (this.#overlayIn.has(folder)) break;
      appliers.push(...(this.#applying.get(folder) ?? []));
    }
    routes.push(...appliers.map((applier) => ({ overlays, applier })));
    for (const outer of this.#including.get(path) ?? []) {
      if (overlays.includes(outer) || routes.length >= maxRoutes) continue;
      this.#follow(posix.dirname(outer.file), [...overlays, outer], routes);
    }
    if (routes.length === count) routes.push({ overlays, applier: null });
  }
}

/** The namespace that an object has in the cluster; null when the repository does not say. */
export function namespaceOn({ overlays, applier }: Route, own: unknown): string | null {
  const outermost = overlays.findLast(({ value }) => asText(value.namespace));
  return asText(asMap(applier?.value.spec).targetNamespace ?? outermost?.value.namespace ?? own);
}
