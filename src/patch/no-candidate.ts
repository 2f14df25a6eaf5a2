/** Why no writer found a way to a goal. */
import { join, relative } from 'node:path';
import { chartOriginOf, positionOf } from '../kube/manifest-source.ts';
import { isFile } from '../kube/place.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { kustomizationNames } from '../source/render/kustomize-words.ts';
import { objectFor } from './goals/read-goal.ts';
import type { Draft, WriterTask } from './ports.ts';
import { overlayOf } from './writers/kustomize.ts';
import { originOf } from './writers/manifests.ts';

export function whyNoCandidate({ draft, source, goal, edits }: WriterTask): string {
  const subject = objectFor('server' in goal ? goal.server.workload : goal.object, source.objects);
  const objects = edits?.map((edit) => originOf(edit).object) ?? (subject ? [subject] : []);
  const files = [...new Set(objects.flatMap((object) => filesOf(draft, object)))].filter(isFile);
  const readOnly = files.flatMap((file) => {
    const why = draft.whyReadOnly(file);
    return why ? `${relative(draft.root, draft.originalOf(file))} ${why}, so it is not edited` : [];
  });
  if (objects.some(chartOriginOf)) {
    const wasTried = files.length === 0 || readOnly.length < files.length;
    return [...(wasTried ? [whyNoValue(draft, objects)] : []), ...readOnly].join('. ');
  }
  if (readOnly.length > 0) return readOnly.join('. ');
  if (objects.some(({ kind }) => kind === 'Secret'))
    return 'The change belongs in a Secret, which is never edited';
  return edits
    ? 'No edit of the files was found that makes exactly this change'
    : 'The manifests do not show for certain where this change belongs';
}

function whyNoValue(draft: Draft, objects: readonly KubeObject[]): string {
  const origins = objects.flatMap((object) => chartOriginOf(object) ?? []);
  if (origins.some((one) => one.templateFile === null && one.valuesFile(null) === null))
    return 'Give --values FILE, which may be empty, for the patch to go into';
  const { set = [], setString = [], setFile = [] } = draft.plan.setup;
  return [set, setString, setFile].flat().length > 0
    ? 'No value was found that makes this change; one that --set, --set-string or --set-file gives wins over every file'
    : 'No value was found that makes this change';
}

/** The paths at which a change of the object could be written. */
function filesOf(draft: Draft, object: KubeObject): readonly string[] {
  const origin = chartOriginOf(object);
  if (origin) {
    const { release, declaration, templateFile } = origin;
    return [
      ...(declaration
        ? [declaration.file, ...declaration.valuesFiles]
        : [join(release.given, 'values.yaml')]),
      ...(release.values.values ?? []),
      ...(templateFile ? [templateFile] : []),
    ];
  }
  const overlay = overlayOf(draft, object);
  if (overlay !== undefined) return kustomizationNames.map((name) => join(overlay, name));
  return [positionOf(object)?.file ?? []].flat();
}
