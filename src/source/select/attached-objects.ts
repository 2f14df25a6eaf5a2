/** What acts on a kept workload without being named by it: Services, policies, budgets and rights. */

import { bindingsOf } from '../../kube/accounts.ts';
import { isBatch } from '../../kube/object-facts.ts';
import {
  declaredPorts,
  selectedBy,
  selectedExactlyBy,
  selectsPodsOf,
  serviceSelector,
  targetsOf,
} from '../../kube/pod-selectors.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { namesHost, scriptNamesHost } from '../routes/hosts.ts';
import { ownNameOf, redisWord } from '../server/signs.ts';
import { podTexts } from '../server/texts.ts';

/** The standard policy, and those of Cilium, Calico, Antrea, Istio and Linkerd. */
export const policyKind = /(Network|Authorization)Policy$|^PeerAuthentication$/;

/** The label selector by which an object applies to pods; null when it has none. */
export function selectorOf(object: KubeObject): unknown {
  const spec = asMap(object.spec);
  if (object.kind === 'Service') return serviceSelector(object);
  if (object.kind === 'PodDisruptionBudget') return spec.selector ?? null;
  if (!isCustomResource(object)) {
    return object.kind === 'NetworkPolicy' ? (spec.podSelector ?? {}) : null;
  }
  if (!policyKind.test(object.kind)) return null;
  // Calico's expressions count as selecting all.
  return asMap(spec.endpointSelector ?? spec.podSelector ?? spec.selector);
}

/** For each workload, the Services, policies and budgets that select its pods. */
export function selectingObjects(index: SourceIndex): ReadonlyMap<KubeObject, KubeObject[]> {
  const pairs = index.objects.flatMap((object) =>
    selectedBy(index, object, selectorOf(object)).map((workload) => ({ object, workload })),
  );
  const groups = Map.groupBy(pairs, ({ workload }) => workload);
  return new Map([...groups].map(([one, group]) => [one, group.map(({ object }) => object)]));
}

/**
 * Whether a Service that selects a workload is meant for it. One that also selects other pods and
 * leads to none of its ports belongs to those.
 */
export function isServiceFor(
  index: SourceIndex,
  service: KubeObject,
  workload: KubeObject,
  serverPorts: readonly number[],
): boolean {
  const ports = [...declaredPorts(workload), ...serverPorts];
  if (targetsOf(service).some((target) => ports.includes(target))) return true;
  return selectedBy(index, service, serviceSelector(service)).every(
    (one) => one === workload || isBatch(one),
  );
}

/** Bindings, autoscalers, and the limits of the namespace. */
export function governingObjects(index: SourceIndex, workload: KubeObject): readonly KubeObject[] {
  const scales = ({ spec }: KubeObject): boolean => {
    const { kind, name } = asMap(asMap(spec).scaleTargetRef);
    return kind === workload.kind && name === workload.metadata.name;
  };
  return [
    ...bindingsOf(index, workload),
    ...index.ofKind(workload, 'HorizontalPodAutoscaler').filter(scales),
    ...index.ofKind(workload, 'LimitRange', 'ResourceQuota'),
  ];
}

/** The workloads whose pods must run on a node or in a zone before this one's can. */
export function requiredNeighbours(
  index: SourceIndex,
  workload: KubeObject,
): readonly KubeObject[] {
  const path = ['affinity', 'podAffinity', 'requiredDuringSchedulingIgnoredDuringExecution'];
  return asList(valueAt(podSpecOf(workload), path)).flatMap((term) => {
    const selected = selectedExactlyBy(index, workload, asMap(term).labelSelector);
    // The first pod of a group that attracts itself may go anywhere.
    return selected.includes(workload) ? [] : selected;
  });
}

/**
 * The Services that a workload connects to. Redis often shares its variables with the application,
 * so only its scripts count; any setting of an app does.
 */
export function calledServices(
  index: SourceIndex,
  workload: KubeObject,
  isApp: boolean,
): readonly KubeObject[] {
  const { script } = podTexts(index, workload);
  return index
    .ofKind(workload, 'Service')
    .filter(({ metadata: { name } }) =>
      isApp ? namesHost(index, workload, [name]) : scriptNamesHost(script, name),
    );
}

/**
 * The Services, policies and budgets that select no workload of the source, and are meant for
 * Redis: for an operator's pods, for endpoints that a program sets, or with a wrong selector.
 */
export function unattachedObjects(
  index: SourceIndex,
  server: KubeObject,
  serverPorts: readonly number[],
): readonly KubeObject[] {
  const kinds = ['Service', 'NetworkPolicy', 'PodDisruptionBudget'];
  return index.ofKind(server, ...kinds).filter((object) => {
    if (isCustomResource(object)) return false;
    if (isCustomResource(server) && selectsPodsOf(server, selectorOf(object))) return true;
    if (selectedExactlyBy(index, object, selectorOf(object)).length > 0) return false;
    if (!isCustomResource(server) && isAliasOfOutsideHost(index, object)) return false;
    if (redisWord.test(ownNameOf(object))) return true;
    if (object.kind !== 'Service') return isCustomResource(server);
    return targetsOf(object).some((target) => serverPorts.includes(Number(target)));
  });
}

/** Such an ExternalName Service leads to another Redis, as to a managed one. */
function isAliasOfOutsideHost(index: SourceIndex, service: KubeObject): boolean {
  const { type, externalName } = asMap(service.spec);
  // A pod's name may come before its Service's.
  const names = String(externalName).split('.').slice(0, 2);
  return (
    type === 'ExternalName' &&
    names.flatMap((name) => index.named(service, 'Service', name)).every((one) => one === service)
  );
}
