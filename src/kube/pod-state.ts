import { asList, asMap, asText, isMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { ContainerState, PodState } from '../model/kube/pod.ts';
import { isNativeSidecar } from './resolved/containers.ts';

const phases: readonly PodState['phase'][] = [
  'Pending',
  'Running',
  'Succeeded',
  'Failed',
  'Unknown',
];

/**
 * The parts of a Pod object that the run needs. Every field may be missing, because a new pod has
 * no status yet. Init containers come first, as they run first.
 */
export function podState(pod: KubeObject): PodState {
  const status = asMap(pod.status);
  const spec = asMap(pod.spec);
  const owners = pod.metadata.ownerReferences ?? [];
  const owner = owners.find((reference) => reference.controller === true) ?? owners[0];
  const sidecars = asList(spec.initContainers)
    .map(asMap)
    .filter(isNativeSidecar)
    .map(({ name }) => name);
  return {
    name: pod.metadata.name,
    uid: pod.metadata.uid ?? '',
    labels: pod.metadata.labels ?? {},
    owner: owner ? { kind: owner.kind, name: owner.name } : null,
    nodeName: asText(spec.nodeName) || null,
    // The API server gives a new pod the phase Pending, so a missing phase means the same.
    phase: phases.find((phase) => phase === status.phase) ?? 'Pending',
    ips: ipsOf(status),
    ready: condition(status, 'Ready')?.status === 'True',
    terminating: pod.metadata.deletionTimestamp !== undefined,
    ...graceOf(pod),
    finalizers: pod.metadata.finalizers ?? [],
    containers: [...asList(status.initContainerStatuses), ...asList(status.containerStatuses)].map(
      (entry) => containerState(asMap(entry), sidecars),
    ),
    reason: reasonOf(status),
  };
}

/** The grace period of the deletion, or else the one in the pod's spec. */
function graceOf({ metadata, spec }: KubeObject): Pick<PodState, 'graceSeconds'> {
  if (metadata.deletionTimestamp === undefined) return {};
  const graceSeconds =
    asNumber(asMap(metadata).deletionGracePeriodSeconds) ??
    asNumber(asMap(spec).terminationGracePeriodSeconds);
  return graceSeconds === null ? {} : { graceSeconds };
}

function ipsOf(status: JsonMap): string[] {
  const ips = asList(status.podIPs).flatMap((entry) => asText(asMap(entry).ip) || []);
  if (ips.length > 0) return ips;
  const ip = asText(status.podIP);
  return ip ? [ip] : [];
}

function condition(status: JsonMap, type: string): JsonMap | null {
  const found = asList(status.conditions).find((entry) => asMap(entry).type === type);
  return isMap(found) ? found : null;
}

/** The pod's own reason (`Evicted`, `NodeLost`), or else why it is not scheduled. */
function reasonOf(status: JsonMap): string | null {
  const own = sentence(status.reason, status.message);
  if (own) return own;
  const scheduled = condition(status, 'PodScheduled');
  return scheduled?.status === 'False'
    ? sentence(scheduled.reason ?? 'Unschedulable', scheduled.message)
    : null;
}

function sentence(reason: unknown, message: unknown): string | null {
  return [asText(reason), asText(message)].filter(Boolean).join(': ') || null;
}

function containerState(entry: JsonMap, sidecars: readonly unknown[]): ContainerState {
  const current = asMap(entry.state);
  const state = isMap(current.running)
    ? 'running'
    : isMap(current.terminated)
      ? 'terminated'
      : 'waiting';
  const detail = asMap(current[state]);
  const last = asMap(entry.lastState).terminated;
  // A container that never ran has no log, and the kubelet's back-off message hides the runtime's.
  const neverRan = detail.reason === 'CrashLoopBackOff' && asMap(last).reason === 'StartError';
  const imageDigest = /sha256:[0-9a-f]{64}$/.exec(asText(entry.imageID) ?? '')?.[0];
  return {
    name: asText(entry.name) ?? '',
    image: asText(entry.image) ?? '',
    ...(imageDigest && { imageDigest }),
    ...(sidecars.includes(entry.name) && { sidecar: true }),
    state,
    reason: state === 'running' ? null : asText(detail.reason) || null,
    message: (neverRan && asText(asMap(last).message)) || asText(detail.message) || null,
    exitCode: asNumber(detail.exitCode),
    restarts: asNumber(entry.restartCount) ?? 0,
    ready: entry.ready === true,
    lastExit: isMap(last)
      ? { reason: asText(last.reason) ?? 'Error', exitCode: asNumber(last.exitCode) ?? -1 }
      : null,
  };
}

function asNumber(value: unknown): number | null {
  return typeof value === 'number' ? value : null;
}
