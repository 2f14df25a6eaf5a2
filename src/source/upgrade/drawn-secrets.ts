/** Imitates the `lookup` by which a chart keeps a generated password, where Helm does not upgrade it. */
import { chartFiles } from '../../kube/helm/chart-files.ts';
import { chartOriginOf, objectName, withSourceOf } from '../../kube/manifest-source.ts';
import { asMap, changeAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { RenderedChart } from '../render/chart.ts';

const valueFields = ['data', 'stringData'] as const;

/**
 * The chart to upgrade to, with the old values of the Secrets' keys that each rendering draws anew.
 * A chart without `lookup` does change them, and so does any chart under Argo CD.
 */
export async function withKeptSecrets(
  chart: RenderedChart,
  previous: readonly KubeObject[],
  signal: AbortSignal = new AbortController().signal,
): Promise<RenderedChart> {
  const changed = chart.objects.filter((one) => differingKeys(one, previous).length > 0);
  const origin = changed[0] && chartOriginOf(changed[0]);
  if (chart.isLive || !origin || origin.declaration?.kind === 'Application') return chart;
  const files = await chartFiles(chart.release, { base: '', signal });
  const looksUp = [...files].some(
    ([path, text]) =>
      path.includes('templates/') && /(?<![\w.-])lookup\s+"v1"\s+"Secret"/.test(text),
  );
  const again = (looksUp && (await origin.renderWith({}))) || [];
  const kept = new Map(changed.flatMap((one) => keptForm(one, previous, again)));
  if (kept.size === 0) return chart;
  const names = [...kept.keys()].map(objectName).join(', ');
  const remark = `the upgrade keeps the generated values of ${names}, as helm upgrade does by the chart's lookup; under Argo CD they would change, so set them in the values there`;
  return {
    ...chart,
    objects: chart.objects.map((one) => kept.get(one) ?? one),
    remarks: [...chart.remarks, remark],
  };
}

type Key = readonly [field: (typeof valueFields)[number], key: string];

function namesake(secret: KubeObject, others: readonly KubeObject[]): KubeObject | undefined {
  return others.find((one) => objectName(one) === objectName(secret));
}

/** The keys of a Secret that have another value in its namesake. */
function differingKeys(secret: KubeObject, others: readonly KubeObject[]): readonly Key[] {
  const other = secret.kind === 'Secret' ? namesake(secret, others) : undefined;
  return valueFields.flatMap((field) =>
    Object.entries(asMap(other?.[field]))
      .filter(([key, value]) => (asMap(secret[field])[key] ?? value) !== value)
      .map(([key]): Key => [field, key]),
  );
}

function keptForm(
  secret: KubeObject,
  previous: readonly KubeObject[],
  again: readonly KubeObject[],
): (readonly [KubeObject, KubeObject])[] {
  const old = namesake(secret, previous);
  const drawn = differingKeys(secret, again).filter(([field, key]) => key in asMap(old?.[field]));
  const copy = drawn.reduce(
    (one, [field, key]) =>
      changeAt(one, [field, key], () => asMap(old?.[field])[key]) as KubeObject,
    secret,
  );
  return drawn.length > 0 ? [[secret, withSourceOf(copy, secret)]] : [];
}
