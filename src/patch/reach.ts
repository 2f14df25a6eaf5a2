/** Which workloads a change of the rendered objects reaches, also those that a run leaves out. */

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isTestHook } from '../kube/helm/chart-hooks.ts';
import { isBatch } from '../kube/object-facts.ts';
import { selectedExactlyBy } from '../kube/pod-selectors.ts';
import type { SourceIndex } from '../kube/resolved/objects.ts';
import { isWorkload } from '../kube/resolved/objects.ts';
import type { Origin } from '../kube/resolved/origin.ts';
import { type Container, resolvePod } from '../kube/resolved/pod.ts';
import { isCustomResource } from '../kube/scope.ts';
import { asList, asMap, textsIn, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { indexWhole } from '../source/select/left-out.ts';
import { namedObjects, podReferences, selectorOf } from '../source/select/related-objects.ts';
import { serversOf } from '../source/server/server.ts';
import { revealedValues, withoutComments } from '../source/server/texts.ts';
import type { Source } from '../source/source.ts';
import { differences, fieldOf } from './side-effects.ts';

export interface Reach {
  /** The workloads and custom resources that change, or that use something that does. */
  readonly affected: readonly KubeObject[];
  /** The other workloads whose pods are replaced, because they have a changed object's hash. */
  readonly restarted: readonly KubeObject[];
  readonly changesSecret: boolean;
}

/** `random` names the fields that differ in every rendering. */
export function reachOf(before: Source, after: Source, random: ReadonlySet<string>): Reach {
  const changes = differences(before, after).filter((one) => !random.has(fieldOf(one)));
  const [old, now] = [indexWithHooks(before), indexWithHooks(after)];
  const affected = new Set(changes.flatMap((change) => affectedBy(now, change)));
  const isRestarted = (workload: KubeObject): boolean => {
    const [was] = old.named(workload, workload.kind, workload.metadata.name);
    const [from, to] = [was, workload].map((one) => valueAt(one, ['spec', 'template']));
    return (
      !isBatch(workload) &&
      !isDeepStrictEqual(from, to) &&
      namedObjects(now, workload).some((one) => changes.some(({ object }) => object === one))
    );
  };
  const restarted = now.workloads.filter((one) => !affected.has(one) && isRestarted(one));
  const emptied = restarted.length > 0 ? emptiedByRestart(now) : [];
  return {
    affected: [...affected, ...restarted.filter((one) => emptied.includes(one))],
    restarted: restarted.filter((one) => !emptied.includes(one)),
    changesSecret: changes.some(({ object }) => object.kind === 'Secret'),
  };
}

/** No run starts the hooks of later events, but production does. A chart's tests serve no client. */
function indexWithHooks({ objects, leftOut = [], laterHooks = [], chart }: Source): SourceIndex {
  const hooks = [laterHooks, chart?.laterHooks ?? [], chart?.beside.laterHooks ?? []].flat();
  return indexWhole({ objects, leftOut: [...leftOut, ...hooks.filter((one) => !isTestHook(one))] });
}

function affectedBy(index: SourceIndex, change: Origin): readonly KubeObject[] {
  const { object, path } = change;
  const isNew = path.length === 0 || path.join() === 'kind';
  // Applying a new object would overwrite another one of its name.
  const namesakes = isNew
    ? index.named(object, object.kind, object.metadata.name).filter((one) => one !== object)
    : [];
  if (isWorkload(object) || isCustomResource(object)) return [object, ...namesakes];
  // A budget does not hold back the pods of a Job that has ended.
  const selected = selectedExactlyBy(index, object, selectorOf(object)).filter(
    (one) => object.kind !== 'PodDisruptionBudget' || !isBatch(one),
  );
  const users = index.objects.filter(
    (one) =>
      (isWorkload(one) || isCustomResource(one)) &&
      namedObjects(index, one).includes(object) &&
      (object.kind !== 'ConfigMap' || mayReadKey(index, one, change)),
  );
  return [...namesakes, ...selected, ...users];
}

/** Whether something that names a ConfigMap may read the changed key. */
function mayReadKey(index: SourceIndex, user: KubeObject, { object, path }: Origin): boolean {
  const references = isWorkload(user) ? podReferences(user) : [];
  const isGiven = references.some(
    ({ kind, name }) => kind === object.kind && name === object.metadata.name,
  );
  const [field, key] = path;
  // An operator or kubectl may read any key, and a removed key is among no container's files.
  if (!isGiven || key === undefined || !(key in asMap(object[String(field)]))) return true;
  const isChanged = ({ origin }: { readonly origin: Origin }): boolean =>
    origin.object === object && origin.path.join() === path.join();
  return resolvePod(index, user).some((container) => {
    const [variables, values] = [[...container.variables.values()], revealedValues(container)];
    return (
      variables.some(isChanged) ||
      [...container.files].some(
        ([file, mounted]) => isChanged(mounted) && mayReadFile(container, file, values),
      )
    );
  });
}

/**
 * A container is taken to read every file that it mounts, unless it names other files of that
 * folder, and neither this one nor the folder itself.
 */
function mayReadFile({ spec, files }: Container, file: string, values: readonly string[]): boolean {
  const { command, args, workingDir, lifecycle, livenessProbe, readinessProbe, startupProbe } =
    spec;
  const handlers = [lifecycle, livenessProbe, readinessProbe, startupProbe];
  const texts = [...textsIn([command, args, workingDir, handlers]), ...values];
  const unread = new Map(files);
  // The loop also visits the files that it adds.
  for (const text of texts) {
    for (const [path, mounted] of unread) {
      // `proxy_init.sh` does not name `init.sh`.
      const before = text.split(posix.basename(path)).slice(0, -1);
      if (before.every((part) => /\w$/.test(part))) continue;
      unread.delete(path);
      texts.push(withoutComments(mounted.text));
    }
  }
  if (!unread.has(file)) return true;
  const folder = posix.dirname(file);
  const paths = texts.join('\n').match(/\/[\w./-]+/g) ?? [];
  const inFolder = paths.filter((path) => `${path}/`.startsWith(`${folder}/`));
  return inFolder.length === 0 || inFolder.some((path) => !files.has(path));
}

/** The workloads of servers whose only copy of the data ends with their pod. */
function emptiedByRestart({ objects }: SourceIndex): readonly KubeObject[] {
  const hasClaim = (workload: KubeObject): boolean =>
    asList(asMap(workload.spec).volumeClaimTemplates).length > 0 ||
    podReferences(workload).some(({ kind }) => kind === 'PersistentVolumeClaim');
  return serversOf(objects).flatMap(({ kind, workload, replicas }) =>
    kind === 'data' && replicas === 1 && !hasClaim(workload) ? workload : [],
  );
}
