import { posix } from 'node:path';
import type { ReleaseAction } from '../../../kube/helm/release.ts';
import { withValue } from '../../../kube/helm/values-tree.ts';
import { parseDurationMs } from '../../../model/duration.ts';
import { asList, asMap, asText, fieldAt, type JsonMap } from '../../../model/json-value.ts';
import { sha256 } from '../../../platform/sha256.ts';
import type { DeclaredRelease } from '../declared-release.ts';
import type { Reading } from '../reading.ts';
import { type Declaration, isKind, nameOf, type Repository } from '../repository.ts';
import { readChart } from './chart.ts';
import { deployed, withBuiltApplier } from './deployed.ts';
import { Layout, namespaceOn } from './layout.ts';
import { basesOf, helmReleaseGroup, type RoutedRelease } from './patch-bases.ts';
import { findData, type Reference } from './references.ts';
import { isSwitchedOff, Substitution } from './variables.ts';

const maxReleaseNameLength = 53;
/** The parts of a HelmRelease that decide which objects it makes, and how. */
const rendering =
  /^(\/spec|\/metadata\/name(space)?)?$|^\/spec\/(chart|values|postRenderers|commonMetadata|releaseName|targetNamespace|timeout|install|upgrade)/;
/** Its settings that change what Helm deploys, and that we do not pass on. */
const unappliedFields = [
  'postRenderers',
  'commonMetadata',
  'install.disableHooks',
  'upgrade.disableHooks',
  'upgrade.preserveValues',
  'upgrade.force',
];

export function isHelmRelease(declaration: Declaration): boolean {
  return isKind(declaration, 'HelmRelease', helmReleaseGroup);
}

/** A HelmRelease that is an overlay's patch is read as the patched release of that overlay. */
export function readHelmReleases(
  repository: Repository,
  given: Declaration,
  site: string | null,
  reading: () => Reading,
): DeclaredRelease[] {
  const bases = basesOf(repository, given, site);
  const own = { base: given, routes: Layout.of(repository).routesOf(given.file, site) };
  return (bases.length > 0 ? bases : [own]).map((one) => readHelmRelease(reading(), given, one));
}

function readHelmRelease(
  reading: Reading,
  given: Declaration,
  routed: RoutedRelease,
): DeclaredRelease {
  const { base, routes } = routed;
  const layout = Layout.of(reading.repository);
  reading.otherSites = layout.sitesOf(base.file).filter((one) => one !== reading.site);
  const declaration = withPatches(reading, given, routed);
  const route = withBuiltApplier(reading, routes[0] ?? { overlays: [], applier: null });
  for (const { overlays, applier } of routes) {
    reading.reads(...[...overlays, applier ?? []].flat().map(({ file }) => file));
  }
  const substitution = new Substitution(reading, routes);
  const object = substitution.object(declaration);
  const spec = asMap(object.spec);
  const own = namespaceOn(route, asMap(declaration.value.metadata).namespace);
  const namespace = own && substitution.text(own, () => declaration.at(['metadata', 'namespace']));
  const from = { namespace, file: given.file, routes };
  readChart(reading, { ...declaration, value: object }, from);
  readValues(reading, { ...declaration, value: object }, from);
  reading.skipsSchema = schemaSwitches(spec).includes(true);
  for (const field of unappliedFields) {
    const path = field.split('.');
    const value = fieldAt(spec, path);
    if (!value || (Array.isArray(value) && value.length === 0)) continue;
    reading.notApplied(declaration, ['spec', ...path], field);
  }
  const name = nameOf({ value: object });
  const target = asText(spec.targetNamespace) || null;
  const release = reading.finish({
    kind: 'HelmRelease',
    file: given.file,
    position: given.at([]),
    name: nameOf(base),
    releaseName: shortened(asText(spec.releaseName) || (target ? `${target}-${name}` : name)),
    namespace: target ?? namespace,
  });
  const actions = { install: actionOf(spec, spec.install), upgrade: actionOf(spec, spec.upgrade) };
  const ownSites = reading.site === null ? layout.sitesOf(given.file) : [reading.site];
  const deployments = routes.flatMap(({ overlays, applier }) => {
    const way = [base, ...overlays, applier ?? []].flat().map((one) => [one.file, one.at([]).line]);
    return ownSites.map((site) => JSON.stringify([site, way]));
  });
  const role = given !== base && { isNamedPatch: nameOf(given) === nameOf(base) };
  return { ...release, ...role, actions, deployments };
}

function actionOf(spec: JsonMap, action: unknown): ReleaseAction {
  const { timeout, disableWait, disableWaitForJobs } = asMap(action);
  return {
    timeoutMs: parseDurationMs(asText(timeout ?? spec.timeout) ?? ''),
    waits: disableWait !== true,
    waitsForJobs: disableWaitForJobs !== true,
  };
}

/** Values may have reached production by an installation or by an upgrade. */
function schemaSwitches(spec: unknown): unknown[] {
  const { install, upgrade } = asMap(spec);
  return [install, upgrade].flatMap((action) => asMap(action).disableSchemaValidation ?? []);
}

function shortened(name: string): string {
  if (name.length <= maxReleaseNameLength || name.includes('rkcunknown')) return name;
  return `${name.slice(0, 40)}-${sha256(name).slice(0, 12)}`;
}

function withPatches(
  reading: Reading,
  given: Declaration,
  { base, routes }: RoutedRelease,
): Declaration {
  const built = deployed(reading, base, routes, rendering);
  for (const { overlays, applier } of routes.map((route) => withBuiltApplier(reading, route))) {
    for (const field of ['namePrefix', 'nameSuffix']) {
      for (const owner of overlays.filter(({ value }) => value[field]))
        reading.notApplied(owner, [field], `kustomize's ${field}`);
      if (applier && asMap(applier.value.spec)[field])
        reading.notApplied(applier, ['spec', field], `spec.${field} of the Flux Kustomization`);
    }
  }
  reading.reads(base.file);
  const at: Declaration['at'] = (path) =>
    (fieldAt(given.value, path) === undefined ? base : given).at(path);
  return { ...built, at };
}

/** `valuesFrom` in its order, then `values`. An entry with a `targetPath` overrides `values` too. */
function readValues(
  reading: Reading,
  { value, at }: Declaration,
  from: Omit<Reference, 'kind' | 'name'>,
): void {
  const spec = asMap(value.spec);
  const defaults = reading.values;
  let inline = spec.values;
  reading.values = {};
  for (const [index, item] of asList(spec.valuesFrom).map(asMap).entries()) {
    const position = at(['spec', 'valuesFrom', index]);
    const entry = entryOf(
      reading,
      item,
      { ...from, kind: String(item.kind), name: String(item.name) },
      position,
    );
    const target = asText(item.targetPath);
    const isSecret = item.kind === 'Secret';
    if (entry === null) continue;
    if (!target) {
      if ('why' in entry) reading.problem(position, entry.why, 'values');
      else reading.addValues(entry.text, entry.what, position, { file: entry.file, isSecret });
      continue;
    }
    reading.addInlineValues(inline, 'values', at(['spec', 'values']));
    const text = 'why' in entry ? reading.unknown(position, entry.why) : entry.text;
    const isQuoted = /^(["']).*\1$/s.test(text);
    const bare = isQuoted && !item.literal ? text.replace(/^["']+|["']+$/g, '') : text;
    if (isSecret) reading.secret(target, bare);
    // A number would go into Helm's argument list.
    const isTyped = !isQuoted && !(isSecret && /^\d{6,}$/.test(bare));
    const assigned = item.literal
      ? reading.put(target, text, position)
      : reading.assign(target, bare, isTyped, position);
    for (const { path, value: one } of assigned) {
      if (asMap(inline)[path[0] ?? ''] !== undefined) inline = withValue(asMap(inline), path, one);
    }
  }
  reading.addInlineValues(inline, 'values', at(['spec', 'values']));
  const own = reading.values;
  reading.values = defaults;
  reading.addInlineValues(own, 'values', at(['spec', 'values']));
}

/** Null for an optional entry that the repository does not have. */
function entryOf(
  reading: Reading,
  item: JsonMap,
  reference: Reference,
  position: ReturnType<Declaration['at']>,
): { text: string; what: string; file: string | undefined } | { why: string } | null {
  const key = asText(item.valuesKey) || 'values.yaml';
  const what = `${key} of ${reference.kind} ${reference.name}`;
  const data = findData(reading, reference);
  const entry = 'why' in data ? undefined : data.entries.get(key);
  if ('why' in data || entry === undefined) {
    const isAbsent = 'why' in data ? data.isAbsent : data.incomplete === null;
    const why = 'why' in data ? data.why : (data.incomplete ?? `there is no key ${what}`);
    if (!item.optional || !isAbsent) return { why };
    reading.remark(position, `${why}; it is optional, and left out`);
    return null;
  }
  const { site, repository } = reading;
  const isAstray =
    site !== null &&
    reference.routes[0]?.applier &&
    !Layout.of(repository).sitesOf(data.declaration.file).includes(site);
  if (item.optional && isAstray) {
    const why = `${what} is optional, and the site does not deploy it, so it is left out`;
    reading.differs(position, why, [data.declaration.file, ...(entry.file ? [entry.file] : [])]);
    return null;
  }
  const { text, hidden, file } = entry;
  if (text === null) return { why: `${what} ${hidden}` };
  const { declaration } = data;
  // The text of a Secret is base64 when Flux substitutes, unless it is written as stringData.
  const isPlain = reference.kind === 'ConfigMap' || key in asMap(declaration.value.stringData);
  if (!isPlain || isSwitchedOff(declaration.value)) return { text, what, file };
  const isOwn = reference.routes.some(({ overlays }) =>
    overlays.some((one) => posix.dirname(one.file) === posix.dirname(declaration.file)),
  );
  const substitution = isOwn
    ? new Substitution(reading, reference.routes)
    : Substitution.of(reading, declaration);
  const lines = text
    .split('\n')
    .map((line, index) =>
      substitution.text(line, () =>
        file === undefined
          ? declaration.at([reference.kind === 'Secret' ? 'stringData' : 'data', key], index)
          : { file, line: index + 1, column: 1 },
      ),
    );
  return { text: lines.join('\n'), what, file };
}
