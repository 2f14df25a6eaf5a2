/** Why no writer found a way to a goal. */
import { join, relative } from 'node:path';
import { holderOf } from '../kube/kustomize/origin.ts';
import { kustomizationIn, pieceFinder } from '../kube/kustomize/pieces.ts';
import {
  chartOriginOf,
  kustomizeOriginOf,
  objectName,
  positionOf,
} from '../kube/manifest-source.ts';
import { isFile } from '../kube/place.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { ObjectEdit } from './edits.ts';
import { objectFor } from './goals/read-goal.ts';
import type { Draft, WriterTask } from './ports.ts';
import { isSmall } from './writers/kustomize.ts';
import { originOf } from './writers/manifests.ts';

export function whyNoCandidate({ draft, source, goal, edits }: WriterTask): string {
  const subject = objectFor('server' in goal ? goal.server.workload : goal.object, source.objects);
  const objects = edits?.map((edit) => originOf(edit).object) ?? (subject ? [subject] : []);
  const inBases = (edits && !isSmall(edits) ? edits : []).flatMap(baseOf);
  const files = [
    ...new Set([...objects.flatMap(filesOf), ...inBases.flatMap(({ file }) => file ?? [])]),
  ].filter(isFile);
  const readOnly = files.flatMap((file) => {
    const why = draft.whyReadOnly(file);
    return why ? `${relative(draft.root, draft.originalOf(file))} ${why}, so it is not edited` : [];
  });
  if (objects.some(chartOriginOf)) {
    const wasTried = files.length === 0 || readOnly.length < files.length;
    return [...(wasTried ? [whyNoValue(draft, objects)] : []), ...readOnly].join('. ');
  }
  const remote = inBases.flatMap(({ name, file }) =>
    file === null ? `${name} comes from a remote base or a chart, which is not edited` : [],
  );
  const closed = [...new Set([...readOnly, ...remote])];
  if (closed.length > 0) return [...closed, ...(inBases.length > 0 ? [noCopy] : [])].join('. ');
  if (objects.some(({ kind }) => kind === 'Secret'))
    return 'The change belongs in a Secret, which is never edited';
  return edits
    ? 'No edit of the files was found that makes exactly this change'
    : 'The manifests do not show for certain where this change belongs';
}

const noCopy =
  "An overlay could make this change only with a copy of the base's text or list, which would hide the base's later changes";

/** The file of a kustomization that has an edit's field; null if no local file has it. */
function baseOf(edit: ObjectEdit): readonly { name: string; file: string | null }[] {
  const { object, path } = originOf(edit);
  const folder = kustomizeOriginOf(object)?.folder;
  if (folder === undefined || object.kind === 'Secret') return [];
  const holder = holderOf(pieceFinder(folder)(object), object, path);
  return [{ name: objectName(object), file: holder?.piece.file ?? null }];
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
function filesOf(object: KubeObject): readonly string[] {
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
  const folder = kustomizeOriginOf(object)?.folder;
  return [(folder === undefined ? positionOf(object)?.file : kustomizationIn(folder)) ?? []].flat();
}
