/** Changes to the deployed pods, without which they would not start in a fresh cluster. Pure. */

import { exporterImage } from '../../kube/images.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { containersIn, type DeclaredContainer } from '../../kube/resolved/containers.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { changeAt, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { redisPartsOf } from '../../redact/redis-parts.ts';
import { isProgramFile } from '../../redact/shown-values.ts';
import { without } from './declared-objects.ts';
import { withoutHiddenValues } from './hidden-values.ts';
import { withPasswordTokens } from './passwords.ts';

interface Runnable {
  readonly objects: readonly KubeObject[];
  /** `backup in StatefulSet redis` */
  readonly leftOutContainers: readonly string[];
  /** The left-out containers that Redis may need: all except exporters. */
  readonly mayBeNeeded: readonly string[];
  readonly standIns: readonly string[];
}

export function runnableObjects(given: readonly KubeObject[]): Runnable {
  // A command whose only secret is a password still works with the made-up one.
  const tokenized = withPasswordTokens(given, []);
  const brokenIn = brokenContainers(tokenized);
  const changed = given.map((object, index) => {
    const broken = brokenIn(tokenized[index] ?? object);
    const rest = withoutContainers(object, broken).map((own) => withoutMissingClasses(own, given));
    const named = (name: string): string => `${name} in ${objectName(object)}`;
    const needed = broken.filter((name) => !exportersIn(object).some((own) => own.name === name));
    return { rest, lacks: broken.map(named), needed: needed.map(named) };
  });
  const rest = changed.flatMap((change) => change.rest);
  const leftOutContainers = changed.flatMap(({ lacks }) => lacks);
  return {
    objects: rest.map(({ object }) => object),
    leftOutContainers,
    mayBeNeeded: changed.flatMap(({ needed }) => needed),
    standIns: [
      ...leftOutContainers.map(
        (name) =>
          `container ${name} is left out, because its command or settings may hold a secret`,
      ),
      ...rest.flatMap(({ standIns }) => standIns),
    ],
  };
}

export function exportersIn(workload: KubeObject): readonly DeclaredContainer[] {
  return containersIn(workload).filter(({ spec }) => exporterImage.test(String(spec.image)));
}

/**
 * The containers whose command or program would get a stand-in. Such a container would crash, and
 * its pod's failure would count against Redis. An exporter fails its check with any stand-in.
 */
function brokenContainers(
  objects: readonly KubeObject[],
): (workload: KubeObject) => readonly string[] {
  const { places } = withoutHiddenValues(objects);
  const { containers: ofRedis } = redisPartsOf(objects);
  const programs = places.filter(
    ({ kind, name, value }) => kind === 'file' && isProgramFile(name, value),
  );
  return (workload) =>
    containersOf(objects, workload)
      .filter(({ spec }) => !ofRedis.has(spec))
      .filter(
        ({ origin, files, spec }) =>
          places.some(
            ({ kind, object, path }) =>
              (kind === 'argument' || exporterImage.test(String(spec.image))) &&
              object === workload &&
              origin.path.every((step, index) => path[index] === step),
          ) ||
          [...files.values()].some((file) =>
            programs.some(({ object, name }) => object === file.origin.object && name === file.key),
          ),
      )
      .map(({ name }) => name);
}

/** Nothing when no main container remains. */
function withoutContainers(workload: KubeObject, names: readonly string[]): readonly KubeObject[] {
  if (names.length === 0) return [workload];
  const remaining = containersIn(workload).filter(({ name }) => !names.includes(name));
  if (!remaining.some(({ role }) => role === 'main')) return [];
  const specsOf = (isMain: boolean) =>
    remaining.filter(({ role }) => (role === 'main') === isMain).map(({ spec }) => spec);
  const pod = {
    ...without(podSpecOf(workload), ['initContainers']),
    ...(specsOf(false).length > 0 && { initContainers: specsOf(false) }),
    containers: specsOf(true),
  };
  return [withPod(workload, pod)];
}

function withPod(workload: KubeObject, pod: JsonMap): KubeObject {
  return changeAt(
    workload,
    [...(podTemplatePath(workload) ?? []), 'spec'],
    () => pod,
  ) as KubeObject;
}

const classFields = { priorityClassName: 'PriorityClass', runtimeClassName: 'RuntimeClass' };

/** The export of a namespace has no such classes, and Kubernetes refuses a pod whose class is missing. */
function withoutMissingClasses(
  workload: KubeObject,
  objects: readonly KubeObject[],
): { readonly object: KubeObject; readonly standIns: readonly string[] } {
  const pod = podSpecOf(workload);
  const missing = Object.entries(classFields).filter(
    ([field, kind]) =>
      pod[field] &&
      !objects.some((other) => other.kind === kind && other.metadata.name === pod[field]),
  );
  if (missing.length === 0) return { object: workload, standIns: [] };
  const fields = [...missing.map(([field]) => field), 'priority', 'overhead'];
  return {
    object: withPod(workload, without(pod, fields)),
    standIns: missing.map(
      ([field, kind]) => `${objectName(workload)} runs without ${kind} ${pod[field]}`,
    ),
  };
}
