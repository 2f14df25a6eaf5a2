import { posix } from 'node:path';
import { kustomizationNames } from '../../../kube/kustomize/words.ts';
import { asList, asMap, asText } from '../../../model/json-value.ts';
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
const maxRoutes = 512;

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
  readonly #sites = new Map<Declaration, readonly string[]>();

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
      const source = asMap(asMap(applier.value.spec).sourceRef).name;
      return { applier, folder: this.folderOf(applier), source };
    });
    // Every repository has a root, so there only the source tells whether it is this one.
    const ours = all.filter(({ folder }) => folder && folder !== '.' && repository.has(folder));
    const sources = new Set<unknown>(['flux-system', ...ours.map(({ source }) => source)]);
    for (const { applier, folder, source } of all) {
      if (folder === '.' && !sources.has(source)) continue;
      for (const path of [folder, ...this.#componentFolders(applier)])
        add(this.#applying, path, applier);
    }
  }

  /** The folder that a Flux Kustomization applies. */
  folderOf({ file, value }: Declaration): string | null {
    return this.#repository.fromRoot(asText(asMap(value.spec).path) ?? '.', file);
  }

  /** The components of a kustomization or a Flux Kustomization; null for one that is not here. */
  componentsOf(owner: Declaration): (Declaration | null)[] {
    return this.#componentFolders(owner).map((folder) => this.#overlayIn.get(folder ?? '') ?? null);
  }

  #componentFolders(owner: Declaration): (string | null)[] {
    const { components, spec } = owner.value;
    if (spec === undefined) return asList(components).map((entry) => this.pathIn(owner, entry));
    return asList(asMap(spec).components).map((entry) => {
      const folder = this.folderOf(owner);
      return folder && this.#repository.inside(folder, String(entry));
    });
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

  /** At least one: those of the site if it has any, and of these the applied ones if any is. */
  routesOf(file: string, site: string | null = null): readonly Route[] {
    const all = this.#allRoutes(file);
    const own = site === null ? [] : all.filter((one) => this.#sitesOn(file, one).includes(site));
    const routes = own.length > 0 ? own : all;
    const applied = routes.filter(({ applier }) => applier !== null);
    return applied.length > 0 ? applied : routes;
  }

  /**
   * The folders from which clusters get a file or use it as a patch. Each is a cluster's root, which
   * Flux applies from itself, or a folder that nothing in the repository applies.
   */
  sitesOf(file: string): string[] {
    const owners = this.patchedWith(file).map((one) => one.file);
    const sites = (owners.length > 0 ? owners : [file]).flatMap((one) =>
      this.#allRoutes(one).flatMap((route) => this.#sitesOn(one, route)),
    );
    return [...new Set(sites)].sort();
  }

  #sitesOn(file: string, { overlays, applier }: Route): readonly string[] {
    if (applier === null) return [posix.dirname(overlays.at(-1)?.file ?? file)];
    let sites = this.#sites.get(applier);
    if (sites !== undefined) return sites;
    sites = [this.folderOf(applier) ?? '.'];
    // Kustomizations may apply each other, and the circle ends here.
    this.#sites.set(applier, sites);
    const above = this.#allRoutes(applier.file);
    if (above.every((route) => route.applier !== applier))
      sites = [...new Set(above.flatMap((route) => this.#sitesOn(applier.file, route)))];
    this.#sites.set(applier, sites);
    return sites;
  }

  #allRoutes(file: string): readonly Route[] {
    const known = this.#routes.get(file);
    if (known !== undefined) return known;
    const own = this.#overlayIn.get(posix.dirname(file));
    const routes: Route[] = [];
    if (own?.file === file) this.#follow(posix.dirname(file), [own], routes);
    else this.#follow(file, [], routes);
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
