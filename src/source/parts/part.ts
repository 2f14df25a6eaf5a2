import { withSourceOf } from '../../kube/manifest-source.ts';
import { podState } from '../../kube/pod-state.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { workloadNameOf } from '../../model/application/workload.ts';
import { UsageError } from '../../model/errors.ts';
import type { PodEvent } from '../../model/event/kube.ts';
import { changeAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { hasLabels } from '../../model/kube/label-selector.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import { redisContainer, runsServer, sentinelContainer } from '../server/signs.ts';

/**
 * The label for pods' parts: `app` and `observer` for those that we add, `redis` and `sentinel` for
 * those under test.
 */
export const partLabel = 'redis-k8s-chaos/part';

/** The part label's value on load generators, whose pods are in no event. */
export const generatorPart = 'generator';

/** On the pod of a client library; its value is the name of the client's Deployment. */
export const clientLabel = 'redis-k8s-chaos/client';

/** On the pods that we add for probes. They are in no event, and no wait for pods includes them. */
export const probeLabel = 'redis-k8s-chaos/probe';

type LabelSelector = ReadonlyMap<string, string>;

/**
 * How Redis pods are recognised. With labels: by the plan's selector. `named`: by image or command,
 * because at least one workload shows it there; a pod that only declares the Redis port is then a
 * proxy. Null: also by its ports, probes and Services.
 */
export type ServerChoice = LabelSelector | 'named' | null;

const parts: readonly PodEvent['part'][] = ['app', 'observer', 'redis', 'sentinel', 'other'];

/**
 * The part that a pod belongs to: by our label, or else (when an operator created it) by the plan's
 * selector or its containers. A Job's pods are never servers, whatever their image.
 * `servicePorts` are the target ports of the Services that select the pod.
 */
export function partOf(
  pod: KubeObject,
  selector: ServerChoice,
  servicePorts: readonly number[] = [],
): PodEvent['part'] {
  const labels = pod.metadata?.labels ?? {};
  const ours = labels[partLabel];
  const labelled = parts.find((part) => part === ours);
  if (labelled !== undefined) return labelled;
  const ofJob = pod.metadata?.ownerReferences?.some(({ kind }) => kind === 'Job') ?? false;
  if (ofJob) return 'other';
  const isRedis =
    selector === 'named'
      ? runsServer(pod)
      : selector === null
        ? redisContainer(pod, new Set(), servicePorts) !== null
        : hasLabels(labels, Object.fromEntries(selector)) && !sentinelAlone(pod);
  if (isRedis) return 'redis';
  return sentinelContainer(pod) === null ? 'other' : 'sentinel';
}

/** The same for a running pod. In an existing set-up its workload tells the part. */
export function partOfPod(
  pod: KubeObject,
  {
    existing,
    selector,
    presumed,
  }: {
    readonly presumed?: ReadonlyMap<string, PodEvent['part']>;
    readonly existing: ReadonlyMap<string, PodEvent['part']> | null;
    readonly selector: ServerChoice;
  },
): PodEvent['part'] {
  if (presumed?.get(workloadNameOf(podState(pod))) === 'other') return 'other';
  const known = existing?.get(pod.metadata.name) ?? existing?.get(workloadOf(podState(pod)));
  return known ?? partOf(pod, selector);
}

/** The labels that select the servers may also be on pods that run only a Sentinel. */
function sentinelAlone(pod: KubeObject): boolean {
  return sentinelContainer(pod) !== null && redisContainer(pod) === null;
}

/**
 * Parses `app=redis,tier=cache`.
 * @throws UsageError for anything but a list of equalities
 */
export function parseSelector(text: string): LabelSelector {
  const pairs = text.split(',').map((part) => /^\s*([^\s=!]+)\s*==?\s*([^\s=!]*)\s*$/.exec(part));
  return new Map(
    pairs.map((match) => {
      if (!match) throw new UsageError(`selector ${text}: expected KEY=VALUE, separated by commas`);
      return [match[1] ?? '', match[2] ?? ''];
    }),
  );
}

/** Labels the pods with their part, so that ours are never taken for the user's. */
export function withPartLabel(
  objects: readonly KubeObject[],
  part: PodEvent['part'],
): KubeObject[] {
  return objects.map((object) => {
    const path = podTemplatePath(object);
    if (path === null) return object;
    const labelled = changeAt(object, [...path, 'metadata', 'labels'], (labels) => ({
      ...(labels as Readonly<Record<string, string>>),
      [partLabel]: part,
    })) as KubeObject;
    return withSourceOf(labelled, object);
  });
}
