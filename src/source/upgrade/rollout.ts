import { isDeepStrictEqual } from 'node:util';
import type { Rollout } from '../../fault/fault.ts';
import { rolloutObstacle } from '../../fault/pods/rolling-restart.ts';
import { declaredPodNames } from '../../kube/declared-pods.ts';
import {
  hookEvents,
  isConfiguration,
  isForUpgrade,
  isRewrittenHook,
} from '../../kube/helm/chart-hooks.ts';
import { immutableChanges } from '../../kube/immutable-fields.ts';
import { asksForReload } from '../../kube/reloader.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { portsOf } from '../../kube/service-ports.ts';
import {
  asReplacingExpired,
  isAlwaysRecreated,
  isLeftAlone,
  isRecreatable,
  replacesExpired,
  runsAtSync,
} from '../../kube/sync-annotations.ts';
import { UsageError } from '../../model/errors.ts';
import { changesReplicaCount, type HiddenChanges, type Resize } from '../../model/event/fault.ts';
import { asMap, isMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import { declaredSentinel } from '../parts/declared-servers.ts';
import { partLabel } from '../parts/part.ts';
import { linesIn } from '../server/likely.ts';
import { type Server, serversOf } from '../server/server.ts';
import type { SetupChart } from '../source.ts';
import type { OperatorChange } from '../step.ts';

/** A rollout with what the report says about it. */
export interface DescribedRollout extends Rollout {
  /** What differs, one line each. The lines name objects and never values, which may be secret. */
  readonly changes: readonly string[];
  /** The workloads that the run restarts although production would not. */
  readonly restarted: readonly string[];
  /** The `restarted` workloads, if put off to a second step because any reads a changed object. */
  readonly deferred?: readonly KubeObject[];
  /** The workloads that keep their old configuration, because they never roll by themselves. */
  readonly notRestarted?: readonly string[];
  /** Whether the change replaces, reconfigures, adds or removes a server or a Sentinel. */
  readonly affectsServers?: boolean;
  readonly hidden?: HiddenChanges;
  /** The objects that the release no longer has and that are deleted, by `nameOf`. */
  readonly deleted?: readonly string[];
  /** The new chart; left out for manifests. */
  readonly chart?: SetupChart;
  readonly byOperator?: OperatorChange;
}

/**
 * Compares two set-ups whose pods are labelled with their part, and decides which workloads roll.
 * @param ofHelm the release's objects by `nameOf`, if Helm upgrades it
 * @param deletable those that are deleted if the new set-up lacks them
 * @param skipsOwnRestart leaves the servers running if nothing affects them
 * @throws UsageError when the servers' pods would not be replaced by a rolling update
 */
export function rolloutBetween(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
  ofHelm: readonly string[] | null = null,
  deletable: readonly string[] = ofHelm ?? [],
  skipsOwnRestart = false,
): DescribedRollout {
  const old = new Map(before.map((object) => [nameOf(object), object]));
  const dropped = before.filter((object) => !after.some((next) => nameOf(next) === nameOf(object)));
  const droppedServer = dropped.find(isServerWorkload);
  if (droppedServer) {
    throw new UsageError(
      `fault upgrade rolls workloads in place, and the new set-up has no ${nameOf(droppedServer)} that runs a server; to rehearse a move to another StatefulSet, keep the old one with replicas: 0 for one release (docs/replace-a-chart.md)`,
    );
  }
  // Helm does not repeat the hooks of an installation, and a Job's template cannot be changed.
  const due = after.filter((object) => {
    if (!isHook(object)) return true;
    if (ofHelm === null) return !old.has(nameOf(object)) || isRewrittenHook(object);
    return isForUpgrade(object);
  });
  const leftAlone = due.filter(
    (one) => ofHelm === null && old.has(nameOf(one)) && isLeftAlone(one),
  );
  const objects = due.map((object) => {
    const was = old.get(nameOf(object));
    if (was && leftAlone.includes(object)) return was;
    return was && wouldHaveExpired(was, object) ? asReplacingExpired(object) : object;
  });
  const isKept = (object: KubeObject) =>
    isHook(object) ||
    valueAt(object, ['metadata', 'annotations', 'helm.sh/resource-policy']) === 'keep';
  const deleted = dropped
    .filter((object) => !isKept(object))
    .map(nameOf)
    .filter((name) => deletable.includes(name));
  const differs = (object: KubeObject, path: readonly string[] = []) =>
    !isDeepStrictEqual(valueAt(old.get(nameOf(object)), path), valueAt(object, path));
  const changed = objects.filter((object) => differs(object));
  const kept = objects.filter((object) => isServerWorkload(object) && old.has(nameOf(object)));
  const recreated = objects.filter((object) => {
    const was = ofHelm === null && old.get(nameOf(object));
    return was && (isAlwaysRecreated(object) || isForcedAnew(was, object));
  });
  const getsNewPods = (workload: KubeObject) =>
    recreated.includes(workload) || differs(workload, ['spec', 'template']);
  const updated = kept.filter(getsNewPods);
  // A chart's labels change with every version, and no pod reads those.
  const sources = changed.filter(
    (one) =>
      isConfiguration(one) && !isDeepStrictEqual(textsByKey(old.get(nameOf(one))), textsByKey(one)),
  );
  const changedContent = [...sources.map(nameOf), ...deleted];
  const unrolled = objects.filter((object) => old.has(nameOf(object)) && !getsNewPods(object));
  // By default Reloader acts only on updates, and not on objects that come or go.
  const isReloaded = (workload: KubeObject) =>
    sources.some(
      (source) =>
        old.has(nameOf(source)) &&
        asksForReload(workload, source, readsAny(workload, [nameOf(source)])),
    );
  const reconfigured = unrolled.filter(
    (object) => readsAny(object, changedContent) || isReloaded(object),
  );
  const resize = resizeOf(old, objects.filter(isServerWorkload), after);
  const reconfiguredServers = reconfigured.filter(isServerWorkload);
  // Without any of these, a restart still shows whether the servers start in the new set-up.
  const affectsServers =
    updated.length > 0 || reconfiguredServers.length > 0 || changesReplicaCount(resize);
  const restarted =
    affectsServers || skipsOwnRestart ? reconfiguredServers : kept.filter(holdsData);
  const rolled = [...updated, ...restarted];
  for (const workload of rolled.filter((one) => !recreated.includes(one))) {
    const why =
      holdsData(workload) || workload.kind === 'StatefulSet' ? rolloutObstacle(workload) : null;
    if (why !== null) throw new UsageError(`fault upgrade ${why}`);
  }
  const others = objects.filter((object) => isOtherWorkload(object) && old.has(nameOf(object)));
  const rolledOthers = others.filter(
    (workload) =>
      recreated.includes(workload) ||
      (rollsByItself(workload) && (reconfigured.includes(workload) || getsNewPods(workload))),
  );
  const restartedOthers = rolledOthers.filter((workload) => reconfigured.includes(workload));
  const reloaded = [...restarted, ...restartedOthers].filter(isReloaded);
  const byRunOnly = [...restarted, ...restartedOthers].filter((one) => !reloaded.includes(one));
  const notRestarted = others
    .filter((workload) => reconfigured.includes(workload) && !rollsByItself(workload))
    .map(nameOf);
  const changes = [
    ...changed.map((object) => changeText(old.get(nameOf(object)), object)),
    ...dropped
      .map(nameOf)
      .map(
        (name) =>
          `${name} is not in the new set-up, and is ${deleted.includes(name) ? 'deleted' : 'left in place'}`,
      ),
    ...recreated.map(
      (one) =>
        `${nameOf(one)} is deleted and created again, ${isAlwaysRecreated(one) ? 'as its sync options Force=true,Replace=true ask' : 'because a change to an immutable field is forced'}`,
    ),
    ...objects
      .filter(replacesExpired)
      .map(
        (one) =>
          `${nameOf(one)} is created again, because ttlSecondsAfterFinished deletes the old one in production; if Flux or Argo CD restores that, the change is refused`,
      ),
    ...leftAlone.map((one) => `${nameOf(one)} is not updated, as its metadata asks of Flux`),
    ...reloaded.map((one) => `${nameOf(one)} is restarted, as its annotation for Reloader asks`),
    ...notRestarted.map(
      (name) =>
        `${name} reads a changed ConfigMap or Secret but is not restarted, because it is paused or its update strategy leaves that to you`,
    ),
  ];
  return {
    objects,
    rolled,
    rolledOthers,
    resize,
    changes,
    restarted: byRunOnly.map(nameOf),
    deferred: byRunOnly.some((one) => reconfigured.includes(one)) ? byRunOnly : [],
    notRestarted,
    affectsServers,
    deleted,
  };
}

function isForcedAnew(old: KubeObject, next: KubeObject): boolean {
  return (
    (isServerWorkload(next) || isOtherWorkload(next)) &&
    isRecreatable(next) &&
    immutableChanges(old, next).some(({ isCertain }) => isCertain)
  );
}

/** The rollout as production would make it, without the restarts of the second step. */
export function firstStepOf(rollout: DescribedRollout): DescribedRollout {
  const deferred = new Set(rollout.deferred?.map(nameOf));
  const isDue = (workload: KubeObject) => !deferred.has(nameOf(workload));
  const { rolled, rolledOthers } = rollout;
  return { ...rollout, rolled: rolled.filter(isDue), rolledOthers: rolledOthers.filter(isDue) };
}

/**
 * The objects after a rollout. Objects that the new set-up omits stay, unless Helm deletes them.
 */
export function objectsAfter(
  before: readonly KubeObject[],
  { objects, deleted = [] }: Pick<DescribedRollout, 'objects' | 'deleted'>,
): readonly KubeObject[] {
  const replaced = new Set([...objects.map(nameOf), ...deleted]);
  return [...before.filter((object) => !replaced.has(nameOf(object))), ...objects];
}

export function nameOf({ kind, metadata }: KubeObject): string {
  return `${kind} ${metadata.name}`;
}

function partOfWorkload(object: KubeObject): unknown {
  return valueAt(object, ['spec', 'template', 'metadata', 'labels', partLabel]);
}

function holdsData(object: KubeObject): boolean {
  return partOfWorkload(object) === 'redis';
}

export function isServerWorkload(object: KubeObject): boolean {
  return holdsData(object) || partOfWorkload(object) === 'sentinel';
}

function isOtherWorkload(object: KubeObject): boolean {
  const hasPods =
    /^(Deployment|StatefulSet|DaemonSet)$/.test(object.kind) && replicasOf(object) > 0;
  return hasPods && !isServerWorkload(object) && !isHook(object);
}

function rollsByItself({ spec }: KubeObject): boolean {
  const { type, rollingUpdate } = asMap(asMap(spec).updateStrategy);
  return asMap(spec).paused !== true && type !== 'OnDelete' && !asMap(rollingUpdate).partition;
}

/** Whether the old Job is all that keeps the API server from accepting the new one, and has a TTL. */
function wouldHaveExpired(old: KubeObject, next: KubeObject): boolean {
  const { ttlSecondsAfterFinished, template, suspend } = asMap(old.spec);
  const isPlainJob = next.kind === 'Job' && !isHook(next) && !runsAtSync(next);
  return (
    isPlainJob &&
    typeof ttlSecondsAfterFinished === 'number' &&
    !suspend &&
    !isDeepStrictEqual(template, asMap(next.spec).template)
  );
}

function isHook(object: KubeObject): boolean {
  return hookEvents(object).length > 0;
}

function changeText(old: KubeObject | undefined, next: KubeObject): string {
  if (!old) return `${nameOf(next)} is new`;
  const closed = portsOf(old).filter(({ port }) => portsOf(next).every((one) => one.port !== port));
  if (closed.length > 0) {
    return `${nameOf(next)} changes and no longer lists port ${closed.map(({ port }) => port).join(', ')}; running clients, ours too, keep the port that they started with`;
  }
  const [from, to] = [replicasOf(old), replicasOf(next)];
  return `${nameOf(next)} changes${from === to ? '' : `, from ${from} to ${to} replicas`}`;
}

/** Whether the workload's pods mount one of these ConfigMaps or Secrets, or read variables from it. */
export function readsAny(workload: KubeObject, names: readonly string[]): boolean {
  const read = new Set(configurationIn(asMap(workload.spec).template));
  return names.some((name) => read.has(name));
}

function configurationIn(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(configurationIn);
  if (!isMap(value)) return [];
  return Object.entries(value).flatMap(([field, inner]) => {
    const source = /^(configMap|secret)(Ref|KeyRef)?$/.exec(field)?.[1];
    if (source === undefined) return configurationIn(inner);
    const { name, secretName } = asMap(inner);
    return `${source === 'secret' ? 'Secret' : 'ConfigMap'} ${secretName ?? name}`;
  });
}

function resizeOf(
  old: ReadonlyMap<string, KubeObject>,
  workloads: readonly KubeObject[],
  objects: readonly KubeObject[],
): Resize {
  const resized = workloads.map((workload) => {
    const was = old.get(nameOf(workload));
    if (workload.kind !== 'StatefulSet' && (!was || replicasOf(was) !== replicasOf(workload))) {
      throw new UsageError(
        `fault upgrade follows the replica count of StatefulSets only, and that of ${nameOf(workload)} changes`,
      );
    }
    const [from, to] = [was ? declaredPodNames(was) : [], declaredPodNames(workload)];
    const added = to.filter((name) => !from.includes(name));
    const hasSentinel = declaredSentinel(objects, workload) !== null;
    return {
      addedServers: holdsData(workload) ? added : [],
      addedSentinels: hasSentinel ? added : [],
      removed: from.filter((name) => !to.includes(name)),
    };
  });
  return sumOfResizes(resized);
}

export function sumOfResizes(resizes: readonly Resize[]): Resize {
  return {
    addedServers: resizes.flatMap(({ addedServers }) => addedServers),
    addedSentinels: resizes.flatMap(({ addedSentinels }) => addedSentinels),
    removed: resizes.flatMap(({ removed }) => removed),
  };
}

/** CONFIG GET does not report these, so `settings-applied` cannot compare them. */
const unreported = ['user', 'rename-command', 'loadmodule'];

/** A note for each `unreported` directive that changes in the servers' files. Values are not quoted. */
export function unreadSettings(
  head: readonly KubeObject[],
  base: readonly KubeObject[],
): readonly string[] {
  const [next, old] = [serversOf(head), serversOf(base)];
  return unreported
    .filter((name) => !isDeepStrictEqual(linesOf(next, name), linesOf(old, name)))
    .map(
      (name) =>
        `whether the changed ${name} lines reach the running servers, because CONFIG GET does not report them`,
    );
}

/** Without passwords and their hashes, which a chart may draw anew. */
function linesOf(servers: readonly Server[], name: string): ReadonlySet<string> {
  const lines = servers
    .flatMap(({ containers }) => containers.flatMap(({ files }) => [...files.values()]))
    .flatMap((file) => linesIn(file, name));
  return new Set(
    lines.map(({ words }) => words.filter((one) => !/^[>#]/.test(one ?? '')).join(' ')),
  );
}
