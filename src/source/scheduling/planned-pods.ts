import { hookEvents } from '../../kube/helm/chart-hooks.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { phasesOf } from '../../kube/sync-annotations.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import type {
  PodAffinityTerm,
  SpreadConstraint,
} from '../../provider/embedded/agent/controllers/scheduling-objects.ts';
import {
  type SchedulablePod,
  selects,
} from '../../provider/embedded/agent/controllers/scheduling-rules.ts';
import { supportersIn } from '../select/select-redis.ts';

/** A pod that a workload would create. */
export interface PlannedPod extends SchedulablePod {
  readonly workload: KubeObject;
  /** `PROTOCOL/PORT` of each port that it takes on all of its node's addresses. */
  readonly hostPorts: readonly string[];
}

/** The kinds whose pods a run waits for. */
export const awaitedKinds = ['StatefulSet', 'Deployment', 'ReplicaSet', 'Pod'];

/** Bounds the time that the check takes. It is far more than the largest cluster has nodes. */
const maxReplicas = 200;

/** The pods that have a scheduling rule, and those that such a rule selects. */
export function plannedPods(objects: readonly KubeObject[]): PlannedPod[] {
  const jobs = objects.some(runsBesideServers)
    ? supportersIn(objects).filter(runsBesideServers)
    : [];
  const all = [...objects.filter(({ kind }) => awaitedKinds.includes(kind)), ...jobs].flatMap(
    podsOf,
  );
  const terms = [...Map.groupBy(all, ({ workload }) => workload).values()].flatMap(([first]) =>
    first ? termsOf(first) : [],
  );
  return all.filter((pod) => hasRule(pod) || terms.some((term) => selects(term, pod)));
}

/** Whether an install runs this Job while the servers have their nodes. */
function runsBesideServers(object: KubeObject): boolean {
  if (object.kind !== 'Job') return false;
  const phases = [...hookEvents(object), ...phasesOf(object)];
  return phases.length === 0 || phases.some((one) => /^(post-install|Sync|PostSync)$/.test(one));
}

/** One pod for each replica, with the labels that its controller adds. */
export function podsOf(workload: KubeObject): PlannedPod[] {
  const path = podTemplatePath(workload);
  if (path === null) return [];
  const template = asMap(valueAt(workload, path));
  const spec = asMap(template.spec);
  if (spec.nodeName || (spec.schedulerName || 'default-scheduler') !== 'default-scheduler')
    return [];
  const { ordinals } = asMap(workload.spec);
  const hostPorts = hostPortsOf(spec);
  return Array.from({ length: Math.min(replicasOf(workload), maxReplicas) }, (_, index) => ({
    workload,
    hostPorts,
    spec,
    metadata: {
      labels: {
        ...(asMap(asMap(template.metadata).labels) as Record<string, string>),
        ...controllerLabels(workload, index + Number(asMap(ordinals).start ?? 0)),
      },
    },
  }));
}

function controllerLabels(
  { kind, metadata: { name } }: KubeObject,
  ordinal: number,
): Record<string, string> {
  if (kind === 'Deployment') return { 'pod-template-hash': name };
  if (kind !== 'StatefulSet') return {};
  return {
    'controller-revision-hash': name,
    'statefulset.kubernetes.io/pod-name': `${name}-${ordinal}`,
    'apps.kubernetes.io/pod-index': String(ordinal),
  };
}

function hostPortsOf(spec: JsonMap): readonly string[] {
  return asList(spec.containers)
    .flatMap((container) => asList(asMap(container).ports).map(asMap))
    .flatMap(({ hostPort, containerPort, protocol, hostIP }) => {
      const port = hostPort || (spec.hostNetwork === true && containerPort);
      return port && (hostIP || '0.0.0.0') === '0.0.0.0' ? `${protocol ?? 'TCP'}/${port}` : [];
    });
}

function hasRule(pod: PlannedPod): boolean {
  return termsOf(pod).length > 0 || pod.hostPorts.length > 0 || nodeRulesOf(pod).length > 0;
}

/** What a pod requires of a node's labels. */
export function nodeRulesOf({ spec }: SchedulablePod): readonly unknown[] {
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return [...Object.entries(spec.nodeSelector ?? {}), ...(required?.nodeSelectorTerms ?? [])];
}

export function requiredTerms(
  { spec }: SchedulablePod,
  kind: 'podAffinity' | 'podAntiAffinity',
): PodAffinityTerm[] {
  return spec.affinity?.[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
}

export function requiredSpreads({ spec }: SchedulablePod): SpreadConstraint[] {
  return (spec.topologySpreadConstraints ?? []).filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable !== 'ScheduleAnyway',
  );
}

/** The required rules that are about other pods. */
export function termsOf(
  pod: SchedulablePod,
): readonly Pick<PodAffinityTerm, 'topologyKey' | 'labelSelector'>[] {
  return [
    ...requiredTerms(pod, 'podAffinity'),
    ...requiredTerms(pod, 'podAntiAffinity'),
    ...requiredSpreads(pod),
  ];
}
