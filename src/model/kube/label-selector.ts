/** How Kubernetes selects by labels. An empty selector means all in one form and none in the other. */
import { asList, asMap, type JsonMap } from '../json-value.ts';
import type { KubeObject } from './kube-object.ts';

export interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

/** Whether `labels` has every label of `wanted`; true when none is wanted. */
export function hasLabels(labels: JsonMap, wanted: JsonMap): boolean {
  return Object.entries(wanted).every(([key, value]) => labels[key] === value);
}

/** A LabelSelector: an empty one matches everything, and a missing one nothing. */
export function matchesSelector(selector: unknown, labels: JsonMap): boolean {
  if (selector === undefined || selector === null) return false;
  return (
    hasLabels(labels, asMap(asMap(selector).matchLabels)) &&
    expressionsOf(selector).every((one) => satisfies(one, labels[one.key]))
  );
}

/** The `matchExpressions` of a LabelSelector. */
export function expressionsOf(selector: unknown): readonly Required<Requirement>[] {
  return asList(asMap(selector).matchExpressions)
    .map(asMap)
    .map(({ key, operator, values }) => ({
      key: String(key),
      operator: String(operator),
      values: asList(values).map(String),
    }));
}

/** `value` is undefined for a missing label. Only nodes are selected by `Gt` and `Lt`. */
export function satisfies({ operator, values = [] }: Requirement, value: unknown): boolean {
  if (operator === 'Exists') return value !== undefined;
  if (operator === 'DoesNotExist') return value === undefined;
  if (operator === 'Gt') return Number(value) > Number(values[0]);
  if (operator === 'Lt') return Number(value) < Number(values[0]);
  const isAmong = value !== undefined && values.includes(String(value));
  return operator === 'In' ? isAmong : !isAmong;
}

/**
 * The labels that a Service selects by; null for what selects no pods: another kind, an empty
 * selector, and an ExternalName Service, whose selector Kubernetes ignores.
 */
export function serviceLabels({ kind, spec }: KubeObject): JsonMap | null {
  const selector = asMap(asMap(spec).selector);
  const isUsed = kind === 'Service' && asMap(spec).type !== 'ExternalName';
  return isUsed && Object.keys(selector).length > 0 ? selector : null;
}

export function serviceSelects(service: KubeObject, labels: JsonMap): boolean {
  const wanted = serviceLabels(service);
  return wanted !== null && hasLabels(labels, wanted);
}
