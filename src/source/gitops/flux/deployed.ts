/** An object as its cluster gets it: after the patches on its routes, and before the variables. */

import { asMap, type JsonMap } from '../../../model/json-value.ts';
import { namedFiles } from '../named-files.ts';
import type { Reading } from '../reading.ts';
import { type Declaration, nameOf } from '../repository.ts';
import { Layout, type Route } from './layout.ts';
import { afterPatch, overlaysOn, type Patch, patchesOf } from './patches.ts';

/** The parts of a Flux Kustomization that change what it applies. */
const building =
  /^(\/spec)?$|^\/spec\/(postBuild|patches|components|images|path|targetNamespace|name(Pre|Suf)fix)/;

const appliers = new WeakMap<Reading, Map<Declaration, Declaration>>();

export function routesOf({ repository, site }: Reading, file: string): readonly Route[] {
  return Layout.of(repository).routesOf(file, site);
}

/**
 * Applies the patches that all routes have. Any other change to the object is noted as not applied.
 * @param matters matches the JSON pointers of the parts that the caller reads
 * @param apply gives null for a patch that it cannot apply
 */
export function deployed(
  reading: Reading,
  object: Declaration,
  routes: readonly Route[],
  matters: RegExp,
  apply: (value: JsonMap, patch: Patch) => JsonMap | null = afterPatch,
): Declaration {
  const { repository } = reading;
  const what = `${object.value.kind} ${nameOf(object)}`;
  const built = routes.map((route) => withBuiltApplier(reading, route));
  const aimedAt = (one: Declaration) =>
    built.map((route) =>
      patchesOf(repository, route, one).filter(({ paths }) =>
        paths.some((path) => matters.test(path)),
      ),
    );
  const perRoute = aimedAt(object);
  const isSame = (a: Patch, b: Patch) => a.owner === b.owner && `${a.field}` === `${b.field}`;
  let { value } = object;
  const patchedBy: string[] = [];
  for (const [index, patches] of perRoute.entries()) {
    for (const patch of patches) {
      const { owner, field, file } = patch;
      const files = [owner.file, ...(owner.patchedBy ?? []), ...(file === null ? [] : [file])];
      reading.reads(...files);
      const isShared = perRoute.every((all) => all.some((one) => isSame(one, patch)));
      if (isShared && index > 0) continue;
      const after = isShared ? apply(value, patch) : null;
      if (after === null) reading.notApplied(owner, field, `this patch of ${what}`);
      else patchedBy.push(...files);
      value = after ?? value;
    }
  }
  // A patch may aim at the name or namespace that an earlier one has set.
  const identity = (one: JsonMap) => `${nameOf({ value: one })} ${asMap(one.metadata).namespace}`;
  const later = identity(value) === identity(object.value) ? [] : aimedAt({ ...object, value });
  for (const patch of later.flat()) {
    if (!perRoute.flat().some((one) => isSame(one, patch)))
      reading.notApplied(patch.owner, patch.field, `this patch of ${what}`);
  }
  for (const route of built) noteTransformers(reading, route, object);
  return { ...object, value, patchedBy };
}

/** Repositories often give their Flux Kustomizations variables or patches by a patch from above. */
export function withBuiltApplier(reading: Reading, route: Route): Route {
  const { applier } = route;
  if (applier === null) return route;
  const known = appliers.get(reading) ?? new Map<Declaration, Declaration>();
  appliers.set(reading, known);
  if (!known.has(applier)) {
    // A cluster's root applies itself.
    known.set(applier, applier);
    // Without a site the first stands for all, and each site that differs gets its own remark.
    const routes = routesOf(reading, applier.file).slice(0, reading.site === null ? 1 : undefined);
    const built = deployed(reading, applier, routes, building);
    known.set(applier, built);
    if (asMap(built.value.spec).path !== asMap(applier.value.spec).path)
      reading.notApplied(built, ['spec', 'path'], 'the patched path of this Flux Kustomization');
  }
  return { ...route, applier: known.get(applier) ?? applier };
}

/** What else on a route may change the object. A transformer that names other kinds only does not. */
function noteTransformers(reading: Reading, route: Route, object: Declaration): void {
  const { repository } = reading;
  const layout = Layout.of(repository);
  const overlays = overlaysOn(layout, route);
  for (const owner of overlays) {
    for (const field of ['replacements', 'transformers'].filter((one) => owner.value[one])) {
      const files = namedFiles(repository, owner.file, owner.value[field]);
      const texts = [
        JSON.stringify(owner.value[field]),
        ...files.map((one) => repository.text(one)),
      ];
      const mayAim = (text: string | null) =>
        text === null || text.includes(String(object.value.kind)) || text.includes(nameOf(object));
      if (texts.some(mayAim) || !texts.join().includes('kind'))
        reading.notApplied(owner, [field], `kustomize's ${field}`);
    }
  }
  for (const owner of [...overlays, route.applier ?? []].flat()) {
    const index = layout.componentsOf(owner).indexOf(null);
    const field = [...(owner === route.applier ? ['spec'] : []), 'components', index];
    if (index >= 0) reading.notApplied(owner, field, 'this component');
  }
}
