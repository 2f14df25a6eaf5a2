import { asMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import {
  expressionsOf,
  type Requirement,
  satisfies,
  serviceLabels,
} from '../model/kube/label-selector.ts';
import { isBatch, podLabelsOf } from './object-facts.ts';
import type { SourceIndex } from './resolved/objects.ts';
import { containerPortsOf, portsOf } from './service-ports.ts';

const podNameLabel = 'statefulset.kubernetes.io/pod-name';
/** Kubernetes adds these labels to a workload's pods. */
const builtInLabel =
  /^(apps\.kubernetes\.io\/pod-index|controller-revision-hash|pod-template-hash|batch\.kubernetes\.io\/.+|job-name)$/;
const roleWord = /role|master|primary|leader|replica|slave/i;

/** A Service's selector as a label selector; null when it selects no pods. */
export function serviceSelector(service: KubeObject): JsonMap | null {
  const matchLabels = serviceLabels(service);
  return matchLabels && { matchLabels };
}

/**
 * The workloads whose pods a label selector of `owner` selects. If it selects none by their
 * templates, those whose pods it may select once a role label is set or moved.
 */
export function selectedBy(
  index: SourceIndex,
  owner: KubeObject,
  selector: unknown,
): readonly KubeObject[] {
  const exact = selectedExactlyBy(index, owner, selector);
  if (exact.length > 0 || selector === null || selector === undefined) return exact;
  const wanted = requirementsOf(selector);
  return index.workloads.filter((workload) => {
    const labels = podLabelsOf(workload);
    const unmet = wanted.filter((one) => !isMet(one, workload));
    const isRole = ({ key, values = [] }: Requirement): boolean =>
      key !== podNameLabel && roleWord.test([key, ...values].join(' '));
    const hasMatch = unmet.length < wanted.length;
    return (
      index.areNear(owner, workload) &&
      unmet.every(
        (one) => isRole(one) || (hasMatch && one.key !== podNameLabel && !(one.key in labels)),
      )
    );
  });
}

export function selectedExactlyBy(
  index: SourceIndex,
  owner: KubeObject,
  selector: unknown,
): readonly KubeObject[] {
  if (selector === null || selector === undefined) return [];
  const wanted = requirementsOf(selector);
  return candidatesFor(index, wanted).filter(
    (workload) => index.areNear(owner, workload) && wanted.every((one) => isMet(one, workload)),
  );
}

/** The workloads that get some of a Service's traffic. A port's name leads only to pods that have it. */
export function backendsOf(index: SourceIndex, service: KubeObject): readonly KubeObject[] {
  const targets = targetsOf(service);
  return selectedExactlyBy(index, service, serviceSelector(service)).filter(
    (workload) =>
      !isBatch(workload) &&
      (targets.length === 0 ||
        targets.some((one) => typeof one === 'number' || declaredPorts(workload).includes(one))),
  );
}

const byLabel = new WeakMap<SourceIndex, Map<string, Map<string, KubeObject[]>>>();

/** The workloads with the rarest wanted label, so that no selector has to try all workloads. */
function candidatesFor(index: SourceIndex, wanted: readonly Requirement[]): readonly KubeObject[] {
  const keys = byLabel.get(index) ?? new Map<string, Map<string, KubeObject[]>>();
  byLabel.set(index, keys);
  return wanted.filter(isTemplateLabel).reduce((fewest, { key, values = [] }) => {
    const groups =
      keys.get(key) ?? Map.groupBy(index.workloads, (one) => String(podLabelsOf(one)[key]));
    keys.set(key, groups);
    const found = groups.get(String(values[0])) ?? [];
    return found.length < fewest.length ? found : fewest;
  }, index.workloads);
}

/** Whether only a pod template with one certain label meets the requirement. */
function isTemplateLabel({ key, operator, values = [] }: Requirement): boolean {
  const isAdded = key === podNameLabel || key.endsWith('job-name') || builtInLabel.test(key);
  return !isAdded && operator === 'In' && values.length === 1;
}

/**
 * Indexes each item by the rarest label of its selector, so that no workload has to try all items.
 * @returns a look-up of the items that may select a workload's pods, in their given order
 */
export function indexBySelector<T>(
  items: readonly T[],
  selectorOf: (item: T) => unknown,
): (workload: KubeObject) => T[] {
  const entries = items.map((item, position) => {
    const wanted = requirementsOf(selectorOf(item)).filter(isTemplateLabel);
    return { item, position, labels: wanted.map(({ key, values }) => `${key}=${values}`) };
  });
  const uses = Map.groupBy(
    entries.flatMap(({ labels }) => labels),
    String,
  );
  const count = (label: string) => uses.get(label)?.length ?? 0;
  const groups = Map.groupBy(
    entries,
    ({ labels }) => labels.sort((a, b) => count(a) - count(b))[0],
  );
  return (workload) =>
    [undefined, ...Object.entries(podLabelsOf(workload)).map(([key, value]) => `${key}=${value}`)]
      .flatMap((label) => groups.get(label) ?? [])
      .sort((a, b) => a.position - b.position)
      .map(({ item }) => item)
      .filter((item) => maySelect(selectorOf(item), workload));
}

/** Whether a selector may select a workload's pods, with the labels that controllers add. */
export function maySelect(selector: unknown, workload: KubeObject): boolean {
  return requirementsOf(selector).every(
    (one) => isMet(one, workload) || satisfies(one, podLabelsOf(workload)[one.key]),
  );
}

/** Whether a selector selects an operator's pods, as far as they inherit their resource's labels. */
export function selectsPodsOf(resource: KubeObject, selector: unknown): boolean {
  const { podLabels, labels } = asMap(resource.spec);
  const inherited = { ...asMap(resource.metadata.labels), ...asMap(labels), ...asMap(podLabels) };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: '', labels: inherited } };
  return (
    selector !== null && requirementsOf(selector).every((one) => isMet(one, pod as KubeObject))
  );
}

/** The numbers and names of the ports that a Service sends traffic to. */
export function targetsOf(service: KubeObject): readonly unknown[] {
  return portsOf(service).map(({ targetPort }) => targetPort);
}

/** The numbers and names of the ports that a workload's containers declare. */
export function declaredPorts(workload: KubeObject): readonly unknown[] {
  return containerPortsOf(workload).flatMap(({ name, containerPort }) =>
    name === undefined ? [containerPort] : [name, containerPort],
  );
}

function requirementsOf(selector: unknown): readonly Requirement[] {
  const { matchLabels } = asMap(selector);
  return [
    ...Object.entries(asMap(matchLabels)).map(([key, value]) => ({
      key,
      operator: 'In',
      values: [String(value)],
    })),
    ...expressionsOf(selector),
  ];
}

function isMet({ key, operator, values = [] }: Requirement, workload: KubeObject): boolean {
  const isNegative = operator === 'NotIn' || operator === 'DoesNotExist';
  if (key === podNameLabel && !isNegative) {
    const isOwn = (pod: string): boolean => pod.replace(/-\d+$/, '') === workload.metadata.name;
    return workload.kind === 'StatefulSet' && (operator === 'Exists' || values.some(isOwn));
  }
  if (key.endsWith('job-name') && operator === 'In') {
    return workload.kind === 'Job' && values.includes(workload.metadata.name);
  }
  if (builtInLabel.test(key)) return true;
  return satisfies({ key, operator, values }, podLabelsOf(workload)[key]);
}
