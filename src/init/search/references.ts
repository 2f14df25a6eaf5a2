import { accountOf } from '../../kube/accounts.ts';
import { eachOnce } from '../../kube/manifest-text.ts';
import { podLabelsOf } from '../../kube/object-facts.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { asList, asMap, asText } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { hasLabels } from '../../model/kube/label-selector.ts';
import { podReferences } from '../../source/select/related-objects.ts';
import { serversOf } from '../../source/server/server.ts';
import { type FoundSetup, foldersAround, placeOf, withAdvice } from './found.ts';
import { areSame, Nearest, type Place } from './nearest.ts';
import { foldersAbove, type Repository, unlessInvalid } from './repository.ts';
import { isOperatorResource, redisIn } from './signs.ts';
import { stageOf } from './stage.ts';

interface Offer extends Place {
  readonly file: string;
}

const offeredKind =
  /kind["']? *: *["']?(ConfigMap|Secret|Service|PersistentVolume|PriorityClass|PodDisruptionBudget|(Cluster)?Role)/;
/** Ends a search in which every file names another. */
const maxAddedFiles = 50;

/**
 * Adds the files of other folders with what the servers need.
 * @param files the manifests that can be applied as they are
 */
export function followReferences(
  repository: Repository,
  found: readonly FoundSetup[],
  files: readonly string[],
): FoundSetup[] {
  const withServers = new Set(found.flatMap((one) => foldersAround(repository, one)));
  let offers: Nearest<Offer> | undefined;
  return found.map((one) => {
    if (one.objects === undefined) return one;
    offers ??= offersIn(repository, files, withServers);
    return completed(repository, one, offers);
  });
}

function offersIn(
  repository: Repository,
  files: readonly string[],
  withServers: ReadonlySet<string>,
): Nearest<Offer> {
  const offers = new Nearest<Offer>();
  for (const file of files.filter((one) => offeredKind.test(repository.text(one)))) {
    const objects = repository.objects(file) ?? [];
    if (redisIn(objects) !== null) continue;
    // A file belongs to the set-ups that are nearest to it.
    const above = foldersAbove(file);
    const folders = above.slice(0, above.findIndex((one) => withServers.has(one)) + 1);
    const stage = stageOf(repository, file);
    // The run decrypts nothing, and makes a stand-in for a missing Secret.
    for (const object of objects.filter((one) => !('sops' in one))) {
      for (const key of keysOf(object)) offers.add(key, { file, folders, stage, object });
    }
  }
  return offers;
}

/** How an object is asked for: by its name, and by what it applies to. */
function keysOf(object: KubeObject): string[] {
  const { kind, metadata, subjects } = object;
  const [label] = Object.entries(selectorOf(object));
  return [
    `${kind}/${metadata.name}`,
    ...(label ? [`${kind} for ${label.join('=')}`] : []),
    ...asList(subjects).map((subject) => `binding of ${asMap(subject).name}`),
  ];
}

function selectorOf({ kind, spec }: KubeObject) {
  const selector = asMap(asMap(spec).selector);
  return kind === 'Service'
    ? selector
    : asMap(kind === 'PodDisruptionBudget' && selector.matchLabels);
}

function selects(object: KubeObject, workload: KubeObject): boolean {
  const wanted = selectorOf(object);
  return Object.keys(wanted).length > 0 && hasLabels(podLabelsOf(workload), wanted);
}

/** What an object names, as keys. */
function needsOf(object: KubeObject): string[] {
  const spec = asMap(object.spec);
  const named = (kind: unknown, name: unknown) => (asText(name) ? [`${kind}/${name}`] : []);
  if (isOperatorResource(object)) return resourceNeeds(spec, '');
  if (!isWorkload(object)) {
    const { kind, name } = asMap(object.roleRef);
    return [...named(kind, name), ...named('PersistentVolume', spec.volumeName)];
  }
  const account = accountOf(object);
  const pullSecrets = JSON.stringify(asMap(asMap(spec.template).spec).imagePullSecrets ?? []);
  return [
    ...podReferences(object)
      .filter(({ kind, name }) => kind !== 'Secret' || !pullSecrets.includes(`"${name}"`))
      .flatMap(({ kind, name }) => named(kind, name)),
    ...named('Service', spec.serviceName),
    ...(account === 'default' ? [] : [`ServiceAccount/${account}`, `binding of ${account}`]),
  ];
}

/** Each operator has its own fields, but their names say what they refer to. */
function resourceNeeds(value: unknown, path: string): string[] {
  if (typeof value === 'string') {
    const kind = /secret/i.test(path) ? 'Secret' : /config/i.test(path) ? 'ConfigMap' : null;
    return kind === null ? [] : [`${kind}/${value}`];
  }
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => resourceNeeds(inner, `${path}.${key}`));
}

function completed(repository: Repository, found: FoundSetup, offers: Nearest<Offer>): FoundSetup {
  let result = found;
  let objects = found.objects ?? [];
  let present = byKey(objects);
  const needed = new Set([
    ...serversOf(objects).map(({ workload }) => workload),
    ...objects.filter(isOperatorResource),
  ]);
  const undecided = new Set<string>();
  const add = (key: string, offered: readonly Offer[]) => {
    const [first] = offered;
    if (first === undefined || result.paths.length >= found.paths.length + maxAddedFiles) return;
    const more = [...objects, ...(repository.objects(first.file) ?? [])];
    const together = areSame(offered) ? unlessInvalid(() => eachOnce(more)) : null;
    if (together === null) {
      const files = offered.map(({ file }) => file).join(', ');
      undecided.add(
        `It needs ${key.replace('/', ' ')}, and the search cannot choose it from ${files}; add the right file with --manifests FILE.`,
      );
      return;
    }
    objects = together;
    present = byKey(objects);
    const { paths, inputs } = result;
    result = { ...result, paths: [...paths, first.file], inputs: [...inputs, first.file], objects };
  };
  // An overlay may have renamed or removed an object of its own files.
  const isNew = ({ file }: Offer) => !result.inputs.includes(file);
  for (const object of needed) {
    const from = placeOf(repository, found, object);
    for (const key of needsOf(object)) {
      if (!present.has(key)) add(key, offers.find(key, from, isNew));
      for (const one of present.get(key) ?? []) needed.add(one);
    }
    const labelKeys = (kind: string) =>
      Object.entries(podLabelsOf(object)).map((label) => `${kind} for ${label.join('=')}`);
    for (const kind of isWorkload(object) ? ['Service', 'PodDisruptionBudget'] : []) {
      const applying = labelKeys(kind).flatMap((key) =>
        offers.find(key, from, (offer) => selects(offer.object, object)),
      );
      for (const [key, same] of Map.groupBy(
        applying,
        (one) => `${kind}/${one.object.metadata.name}`,
      )) {
        if (!present.has(key)) add(key, same.filter(isNew));
      }
    }
  }
  return [...undecided].reduce(withAdvice, result);
}

function byKey(objects: readonly KubeObject[]): Map<string, KubeObject[]> {
  const entries = objects.flatMap((object) => keysOf(object).map((key) => ({ key, object })));
  const groups = [...Map.groupBy(entries, ({ key }) => key)];
  return new Map(groups.map(([key, group]) => [key, group.map(({ object }) => object)]));
}
