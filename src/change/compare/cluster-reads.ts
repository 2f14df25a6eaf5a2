/** What a chart may render only in an upgrade or on a cluster, so that no comparison of objects shows it. */
import { basename } from 'node:path';
import type { FileTexts } from '../../kube/helm/chart-files.ts';
import { hiddenInputsOf, readTemplates, templateOf } from '../../kube/helm/template-inputs.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { destructiveCommands } from '../../source/select/destructive.ts';

/**
 * The texts and the values of each template that reads the cluster and may bear on Redis.
 * @param objects all that the chart renders for an installation
 * @param ignored those that have nothing to do with Redis
 */
export function clusterReads(
  files: FileTexts,
  objects: readonly KubeObject[],
  ignored: ReadonlySet<KubeObject>,
): unknown[] {
  const chart = readTemplates(files, objects);
  const byTemplate = Map.groupBy(objects, templateOf);
  return chart.templates.flatMap(([path, text]) => {
    if (/^_|^NOTES\.txt$/.test(basename(path))) return [];
    const inputs = hiddenInputsOf(chart, path);
    if (inputs === null) return [];
    const rendered = byTemplate.get(path) ?? [];
    // An object that only an upgrade renders could be anything.
    const isOfApp =
      rendered.length >= (text.match(/^kind:/gm)?.length ?? 1) &&
      rendered.every((one) => ignored.has(one)) &&
      destructiveCommands(inputs.texts.join('\n')).length === 0;
    return isOfApp ? [] : [inputs];
  });
}
