/** Adds an object for the pods of a downloaded subchart as a template of the team's own chart. */
import { join } from 'node:path';
import { mapTexts } from '../../kube/helm/values-tree.ts';
import { chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import { podLabelsOf } from '../../kube/object-facts.ts';
import { isFile } from '../../kube/place.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { yaml } from '../../model/verdict/fix.ts';
import type { Candidate, WriterTask } from '../ports.ts';
import { blockYaml } from '../yaml-splices.ts';
import { otherRelease, renderAsOtherRelease } from './values/values.ts';

const releaseName = '{{ .Release.Name }}';

export async function* parentChartWriter(task: WriterTask): AsyncIterable<Candidate> {
  const [edit, ...others] = task.edits ?? [];
  if (edit?.kind !== 'create' || others.length > 0) return;
  const { release, template = '' } = chartOriginOf(edit.beside) ?? {};
  const subchart = /^[^/]+\/charts\/[^/]+\//.exec(template)?.[0];
  if (!release || !subchart) return;
  const { kind, metadata } = edit.object;
  const name = metadata.name.replace(`${release.name}-`, '');
  const chartFile = join(release.given, 'Chart.yaml');
  const file = join(release.given, 'templates', `${name}-${kind.toLowerCase()}.yaml`);
  if (!isFile(chartFile) || task.draft.read(chartFile) === null || isFile(file)) return;
  const pods = (await renderAsOtherRelease(task))
    .filter((one) => isWorkload(one) && chartOriginOf(one)?.template.startsWith(subchart))
    .map(podLabelsOf);
  let followsRelease = true;
  const object = mapTexts(edit.object, (text, path, isKey) => {
    const key = String(path.at(-1));
    if (isKey) return text;
    if (path.join() === 'metadata,name') return `${releaseName}-${name}`;
    if (path.join() === 'metadata,namespace') return '{{ .Release.Namespace }}';
    if (path.at(-2) !== 'matchLabels' || pods.some((labels) => labels[key] === text)) return text;
    // Only the subchart's helpers know how any other label comes from the release's name.
    followsRelease &&= text === release.name && pods.some((labels) => labels[key] === otherRelease);
    return releaseName;
  });
  if (!followsRelease) return;
  const text = blockYaml(object, '');
  yield {
    texts: new Map([[file, `${text}\n`]]),
    place: { object: objectName(edit.beside), file },
    snippet: yaml('# a new template', text),
  };
}
