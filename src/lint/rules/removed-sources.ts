/** Finds the Secrets and ConfigMaps that a release takes from under their readers. */

import { objectName } from '../../kube/manifest-source.ts';
import { isBatch } from '../../kube/object-facts.ts';
import { declaredSecrets } from '../../kube/resolved/declared-secrets.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asMap, fieldAt, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { referencesTo } from '../../source/login/secret-references.ts';
import type { Route } from '../../source/routes/route.ts';
import { indexWhole, suppliersOf } from '../../source/select/left-out.ts';
import { makersOf } from '../../source/select/supporting-workloads.ts';
import { type SecretUse, secretUses } from '../../source/stand-ins/secret-uses.ts';
import { appsOf, routingIn } from '../clients.ts';
import type { LintedRelease, ReleaseProblem } from '../rule.ts';

interface Use extends Pick<SecretUse, 'name' | 'reader' | 'path' | 'keys' | 'isWhole' | 'reads'> {
  readonly mayBeBlank?: boolean;
  readonly kind: 'Secret' | 'ConfigMap';
}

type Reference = Pick<Use, 'kind' | 'name' | 'reader'>;

/** What a release says of a Secret or a ConfigMap. */
interface Declaration {
  readonly source: KubeObject;
  /** A value that the release does not show is null. */
  readonly entries: ReadonlyMap<string, unknown>;
  /** Whether the declared object may have further keys. */
  readonly isOpen: boolean;
  readonly isOnlyMerged?: boolean;
}

export function removedSources(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const [now, before] = [indexWhole(release), indexWhole(previous)];
  const [uses, oldUses] = [usesIn(release), usesIn(previous)];
  const isAmong = (some: readonly Use[], use: Use) =>
    some.some((one) => kindAndName(one) === kindAndName(use));
  const dropped = oldUses.filter(
    (use) => !isAmong(uses, use) && declarationsOf(before, use).length > 0,
  );
  const messageOf = (use: Use): string | null => {
    const [declared, old] = [declarationsOf(now, use), declarationsOf(before, use)];
    // A merge needs the Secret, so it does not replace one that the release removes.
    const wasPlain = old[0]?.source.kind === 'Secret';
    if (declared.some(({ isOnlyMerged }) => !(isOnlyMerged && wasPlain)))
      return lostKey(use, declared, old);
    if (old[0] && now.named(use.reader, use.kind, use.name).length > 0) {
      return `it reads ${kindAndName(use)}, which is now a hook that is deleted once it has succeeded`;
    }
    if (old[0]) {
      return `it reads ${kindAndName(use)}, which this release no longer creates; the release before had ${objectName(old[0].source)}`;
    }
    const replaced = dropped.find(
      ({ kind, reader }) => kind === use.kind && objectName(reader) === objectName(use.reader),
    );
    return replaced && !isAmong(oldUses, use)
      ? `it reads ${kindAndName(use)}, which this release does not create, in place of ${kindAndName(replaced)}, which the release before created`
      : null;
  };
  // The release before shows the routes, because a route may vanish with its source.
  const isOfRoute = (use: Use) =>
    routingIn(previous)
      .clients.filter(({ workload }) => objectName(workload) === objectName(use.reader))
      .some(({ routes }) => routes.flatMap(sourcesOf).includes(kindAndName(use)));
  const shared = leftOutUses(release, now).filter(
    (use) => isAmong(oldUses, use) || (messageOf(use) !== null && isOfRoute(use)),
  );
  return [...uses, ...shared].flatMap((use) => {
    const message = messageOf(use);
    const origin = { object: use.reader, path: use.path };
    if (message === null) return [];
    // A kind of supplier that already existed beside the removed source is not its replacement.
    const oldKinds = possibleSuppliers(before, use).map(({ kind }) => kind);
    const supplier = possibleSuppliers(now, use).find(({ kind }) => !oldKinds.includes(kind));
    if (!supplier) return { origin, message, severity: 'error' };
    const doubt = `check that the controller of ${objectName(supplier)} supplies it`;
    return { origin, message: `${message}; ${doubt}`, severity: 'warning' };
  });
}

/** The objects that hold a route's address and login, also through a variable in a longer text. */
function sourcesOf(route: Route): readonly string[] {
  const { setting, masterName, login, sentinelLogin, addresses, container, unknown } = route;
  if (unknown?.mayBeThisRedis === false) return [];
  const logins = [login, sentinelLogin].flatMap(({ user, password }) => [user, password]);
  return [setting, masterName, ...logins, ...addresses.map(({ portSetting }) => portSetting)]
    .filter((one) => one !== null)
    .flatMap(({ name, origin: { object, path } }) => {
      const written = JSON.stringify(fieldAt(object, path) ?? '');
      const variables = [name, ...(written.match(/(?<=\$[({]?)\w+/g) ?? [])];
      const sources = variables.flatMap((one) => container.variables.get(one)?.from ?? []);
      return [objectName(object), ...sources.map(kindAndName)];
    });
}

/** An annotation that asks a controller to copy or generate an object's content. */
const asksForContent =
  /\/(reflects|(replicate|sync|copy)-from|(auto)?generate)$|^secret-generator\./;

/** The objects that may have a controller supply it, in a format that lint cannot read. */
function possibleSuppliers(
  index: SourceIndex,
  { kind, name, reader }: Reference,
): readonly KubeObject[] {
  const annotated = index
    .named(reader, kind, name)
    .filter(({ metadata }) =>
      Object.keys(asMap(metadata.annotations)).some((key) => asksForContent.test(key)),
    );
  const resources = index.objects.filter(
    (one) =>
      isCustomResource(one) &&
      one.kind.includes(kind) &&
      // These kinds only read Secrets.
      !/Store$|Push/.test(one.kind) &&
      index.areNear(one, reader) &&
      declaredSecrets([one]).length === 0 &&
      textsIn(one.spec).includes(name),
  );
  return [...annotated, ...resources];
}

function kindAndName({ kind, name }: Readonly<Record<'kind' | 'name', string>>): string {
  return `${kind} ${name}`;
}

/** An optional password counts, because without it the server starts unprotected. */
function usesIn({ objects }: Pick<LintedRelease, 'objects'>): readonly Use[] {
  const readers = objects.filter((object) => declaredSecrets([object]).length === 0);
  return readers.flatMap((reader) => [
    ...secretUses(objects, reader)
      .filter(({ optional, keys, isPassword }) => !optional || keys.some(isPassword))
      .map((use): Use => ({ ...use, kind: 'Secret' })),
    ...referencesTo('ConfigMap', reader)
      .filter(({ optional }) => !optional)
      .map(
        ({ name, keys }): Use => ({
          kind: 'ConfigMap',
          name,
          reader,
          path: configMapPaths(reader, name)[0] ?? [],
          keys: keys ?? [],
          isWhole: keys === null,
          reads: () => false,
        }),
      ),
  ]);
}

/** The references without which the pods of a workload that is left out cannot start. */
function leftOutUses(release: LintedRelease, index: SourceIndex): readonly Use[] {
  const apps = appsOf(release, index).filter((one) => !release.objects.includes(one));
  return apps.flatMap((reader) => [
    ...secretUses(index.objects, reader)
      .filter(({ optional }) => !optional)
      .map(
        (use): Use => ({
          ...use,
          kind: 'Secret',
          keys: use.isWhole ? [] : use.keys,
          mayBeBlank: true,
        }),
      ),
    ...usesIn({ objects: [reader] }).filter(({ kind }) => kind === 'ConfigMap'),
  ]);
}

/** Whether Helm or Argo CD deletes it after the hooks, so that only a Job can rely on it. */
function isDeletedHook({ metadata: { annotations } }: KubeObject): boolean {
  return ['helm.sh/hook', 'argocd.argoproj.io/hook'].some(
    (hook) =>
      annotations?.[hook] && /hook-?succeeded/i.test(annotations[`${hook}-delete-policy`] ?? ''),
  );
}

function configMapPaths(value: unknown, name: string, path: YamlPath = []): YamlPath[] {
  if (String(path.at(-1)).startsWith('configMap')) return asMap(value).name === name ? [path] : [];
  const inner = Array.isArray(value) ? [...value.entries()] : Object.entries(asMap(value));
  return inner.flatMap(([step, one]) => configMapPaths(one, name, [...path, step]));
}

/** Whether the source creates that Secret or ConfigMap, and nothing in it can supply this key. */
export function lacksKey(index: SourceIndex, reference: Reference, key: string): boolean {
  const declared = declarationsOf(index, reference);
  return (
    declared.length > 0 &&
    // An object declared without keys is meant to be filled later.
    declared.every(({ isOpen, entries }) => !isOpen && entries.size > 0 && !entries.has(key)) &&
    possibleSuppliers(index, reference).length === 0
  );
}

function declarationsOf(
  index: SourceIndex,
  { kind, name, reader }: Reference,
): readonly Declaration[] {
  const plain = index
    .named(reader, kind, name)
    .filter((one) => isBatch(reader) || !isDeletedHook(one));
  const indirect = [
    ...(kind === 'Secret' ? suppliersOf(index, reader, name) : []),
    ...makersOf(index, reader, { kind, name }),
  ];
  return [...plain, ...indirect].map(
    (source) =>
      declaredSecrets([source])[0] ?? {
        source,
        entries: textsByKey(source),
        isOpen: indirect.includes(source),
      },
  );
}

function lostKey(
  use: Use,
  declared: readonly Declaration[],
  old: readonly Declaration[],
): string | null {
  if (declared.some(({ isOpen }) => isOpen)) return null;
  const valuesOf = (some: readonly Declaration[], key: string) =>
    some.filter(({ entries }) => entries.has(key)).map(({ entries }) => entries.get(key));
  const isFilled = (some: readonly Declaration[], key: string) =>
    valuesOf(some, key).some((value) => value !== '');
  const ofWhole = declared.flatMap(({ entries }) => (use.isWhole ? [...entries.keys()] : []));
  for (const key of [...use.keys, ...ofWhole.filter(use.reads)]) {
    const wasFilled = isFilled(old, key) || old.some(({ isOpen }) => isOpen);
    if (!wasFilled || isFilled(declared, key)) continue;
    const read = `it reads key ${key} of ${kindAndName(use)}, which this release`;
    if (valuesOf(declared, key).length === 0) return `${read} no longer has`;
    if (use.kind === 'Secret' && !use.mayBeBlank) return `${read} makes blank`;
  }
  return null;
}
