import type { PodState } from '../../model/kube/pod.ts';

/** Labels that usually tell applications apart, the most common ones first. */
const commonAppLabels = [
  'app',
  'app.kubernetes.io/instance',
  'app.kubernetes.io/name',
  'release',
  'name',
];

/** Labels that belong to a single pod or one revision of its template, and our own. */
const transientLabels =
  /^(statefulset\.kubernetes\.io\/pod-name|apps\.kubernetes\.io\/pod-index|controller-revision-hash|pod-template-hash|redis-k8s-chaos\/.*)$/;

type Labelled = Pick<PodState, 'labels'>;

/** A `--selector KEY=VALUE` that matches all of these pods and none of the others. */
export function selectorText(own: readonly Labelled[], others: readonly Labelled[]): string {
  return selectorAdvice(selectorOf(own, others));
}

export function selectorAdvice(selector: string | null): string {
  return selector === null
    ? 'it has no label of its own, so give its pods one'
    : `--selector ${selector}`;
}

/** The labels that all of these pods have and none of the others; null when there are none. */
export function selectorOf(own: readonly Labelled[], others: readonly Labelled[]): string | null {
  const [first] = own;
  const common = Object.entries(first?.labels ?? {}).filter(
    ([key, value]) =>
      !transientLabels.test(key) &&
      !(key === 'app.kubernetes.io/managed-by' && value === 'redis-k8s-chaos') &&
      own.every(({ labels }) => labels[key] === value),
  );
  const rank = (key: string) =>
    commonAppLabels.includes(key) ? commonAppLabels.indexOf(key) : commonAppLabels.length;
  const text = ([key, value]: readonly [string, string]) => `${key}=${value}`;
  const single = common
    .filter(([key, value]) => others.every(({ labels }) => labels[key] !== value))
    .toSorted(([a], [b]) => rank(a) - rank(b))[0];
  if (single) return text(single);
  const all = others.every(({ labels }) => common.some(([key, value]) => labels[key] !== value));
  return common.length > 0 && all ? common.map(text).join(',') : null;
}
