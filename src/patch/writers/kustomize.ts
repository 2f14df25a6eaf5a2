import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { objectName, positionOf } from '../../kube/manifest-source.ts';
import { asList, asMap, asText, fieldAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Snippet, yaml } from '../../model/verdict/fix.ts';
import { parseYaml, type YamlPath } from '../../model/yaml/document.ts';
import { mapTexts } from '../../source/gitops/values.ts';
import { kustomizationNames } from '../../source/render/kustomize-words.ts';
import { plainText } from '../draft-files.ts';
import { applyEdits, type Edit, type ObjectEdit } from '../edits.ts';
import type { Candidate, Draft, WriterTask } from '../ports.ts';
import { differences, withoutHash } from '../side-effects.ts';
import { documentsOf, editYaml, withValue } from '../yaml-edit.ts';
import { blockYaml, lineBreakOf } from '../yaml-splices.ts';
import { type Layer, type Layers, layersOf } from './kustomize-layers.ts';
import { type Declared, declaredIn, originOf, withEdit, withObject } from './manifests.ts';
import { extendedPatch, mergeKeys } from './merge-patch.ts';

/** One attempt at a goal's edits. */
interface Work extends Layers {
  readonly draft: Draft;
  readonly top: Layer;
  readonly texts: Map<string, string>;
}

interface Written {
  readonly file: string;
  readonly line?: number;
  readonly snippet?: Snippet;
}

/** Applies an object's edits and returns the place of the first edit; null on failure. */
type Way = (work: Work, object: KubeObject, edits: readonly ObjectEdit[]) => Written | null;

/** Edits the file that holds a field, or patches the tested overlay where that file is not its own. */
export async function* kustomizeWriter({
  draft,
  source,
  edits,
}: WriterTask): AsyncIterable<Candidate> {
  const groups = [...Map.groupBy(edits ?? [], (edit) => originOf(edit).object)];
  const object = groups[0]?.[0];
  if (!object || groups.some(([{ kind }]) => kind === 'Secret')) return;
  const folder = overlayOf(draft, object);
  const layers = folder === undefined ? null : await layersOf(draft, folder);
  const top = layers?.all[0];
  if (!layers || !top) return;
  // A patch whose target names the old kind would silently stop applying.
  const changesKind = edits?.some((edit) => originOf(edit).path.join() === 'kind');
  if (changesKind && layers.isNamedAbove(object.kind)) return;
  const expected = { objects: applyEdits(source.objects, edits ?? []) };
  const sideEffects = missedOverlays({ ...layers, draft, top, texts: new Map() }, object);
  const ways = [inHolders, inOverlay(true), inOverlay(false)];
  // A later patch may override what an earlier way wrote.
  for (const start of ways.keys()) {
    let texts = new Map<string, string>();
    const [first, ...others] = groups.map(([one, own]) => {
      for (const way of ways.slice(start)) {
        const work = { ...layers, draft, top, texts: new Map(texts) };
        const written = way(work, one, own);
        if (written === null) continue;
        texts = work.texts;
        return written;
      }
      return null;
    });
    if (!first || others.includes(null)) return;
    const { objects = [] } = (changesKind ? await draft.render(texts) : expected) ?? {};
    if (
      differences(expected, { objects }).some(
        (one) => one.object.metadata.name === object.metadata.name,
      )
    )
      continue;
    const { snippet, ...place } = first;
    yield {
      texts,
      place: { object: objectName(object), ...place },
      sideEffects,
      ...(snippet && { snippet }),
    };
  }
}

/** The folder of the plan's kustomization that built an object. */
export function overlayOf({ plan }: Draft, object: KubeObject): string | undefined {
  return [plan.setup, ...(plan.setup.steps ?? [])]
    .flatMap(({ manifests }) => manifests?.split('\n') ?? [])
    .map((path) => (kustomizationNames.includes(basename(path)) ? dirname(path) : path))
    .find((path) => positionOf(object)?.file.endsWith(` ${path}`));
}

/** The other overlays with this object. They are not built, since that may download their bases. */
function missedOverlays(work: Work, object: KubeObject): readonly string[] {
  const declaring = holdersIn(
    work,
    work.all.flatMap(({ resources }) => resources),
    object,
  ).map(({ file }) => file);
  // An object without a file comes from a generator, a chart or a remote base of some layer.
  const others = work.othersUsing(
    declaring.length > 0 ? declaring : work.all.map(({ file }) => dirname(file)),
  );
  return others.length > 0
    ? [`leaves the shared base as it is, so a defect there stays in ${others.join(', ')}`]
    : [];
}

function currentText({ texts }: Work, file: string): string {
  return texts.get(file) ?? plainText(file) ?? '';
}

function write(work: Work, file: string, text: string | null): boolean {
  if (text === null || work.isShared(file) || work.draft.read(file) === null) return false;
  work.texts.set(file, text);
  return true;
}

interface Holder extends Declared {
  readonly file: string;
}

/** The documents in these files that become, or patch, the rendered object. */
function holdersIn(
  work: Work,
  files: readonly string[],
  { kind, metadata }: KubeObject,
): readonly Holder[] {
  const names = new Set([withoutHash(metadata.name)]);
  for (const layer of work.all) for (const name of [...names]) names.add(nameWithin(layer, name));
  return files.flatMap((file) => {
    const text = currentText(work, file);
    return ([...names].some((name) => text.includes(name)) ? declaredIn(text) : [])
      .filter(({ value }) => value.kind === kind && names.has(value.metadata.name))
      .map((declared) => ({ ...declared, file }));
  });
}

/** A name before the kustomization adds its prefix and suffix. */
function nameWithin({ fields }: Layer, name: string): string {
  const [prefix, suffix] = [asText(fields.namePrefix) ?? '', asText(fields.nameSuffix) ?? ''];
  return name.startsWith(prefix) && name.endsWith(suffix)
    ? name.slice(prefix.length, name.length - suffix.length)
    : name;
}

/** New objects are named after the rendered one, and would get its prefix and suffix a second time. */
function renamed(
  edits: readonly ObjectEdit[],
  from: KubeObject,
  to: string,
): readonly ObjectEdit[] {
  const created = edits.flatMap((edit) =>
    edit.kind === 'create' ? edit.object.metadata.name : [],
  );
  const inside = <T>(value: T) =>
    mapTexts(value, (text, path) =>
      created.includes(text) && /(^metadata,name|claimName)$/.test(path.join())
        ? text.replace(from.metadata.name, to)
        : text,
    ) as T;
  return edits.map((edit) => {
    if (edit.kind === 'create') return { ...edit, object: inside(edit.object) };
    if (edit.kind === 'set') return { ...edit, value: inside(edit.value) };
    return edit.kind === 'append' ? { ...edit, item: inside(edit.item) } : edit;
  });
}

const inHolders: Way = (work, object, edits) => {
  const find = (field: 'resources' | 'patches') =>
    holdersIn(
      work,
      work.all.flatMap((layer) => layer[field]),
      object,
    );
  const name = find('resources')[0]?.value.metadata.name ?? object.metadata.name;
  const written = renamed(edits, object, name).map((edit, index): Written | null => {
    const [resource] = find('resources');
    if (edit.kind === 'create') {
      if (!resource) return null;
      const created = withValue(
        edit.object,
        ['metadata', 'namespace'],
        resource.value.metadata.namespace,
      ) as KubeObject;
      const at = placeIn(work, resource, []);
      return write(
        work,
        resource.file,
        withObject(currentText(work, resource.file), resource, created),
      )
        ? at
        : null;
    }
    const [now = object] = applyEdits([object], edits.slice(0, index));
    const direct = inGeneratorFile(work, now, edit) ?? inReplicas(work, name, edit);
    if (direct !== null) return direct;
    const holders = [...find('patches'), ...(resource ? [resource] : [])].flatMap((one) => {
      const path = pathIn(one.value, now, edit.origin.path);
      // A new field goes beside its neighbours, unless the resource has some of them.
      const has = ({ value }: Holder, at: YamlPath | null) =>
        at !== null && fieldAt(value, at) !== undefined;
      const parentIn = (holder: Holder) =>
        has(holder, pathIn(holder.value, now, edit.origin.path.slice(0, -1)));
      const holds =
        one === resource || has(one, path) || (resource && parentIn(one) && !parentIn(resource));
      return path && holds ? { holder: one, path } : [];
    });
    if (!holders[0]) return null;
    const { holder, path } = holders[0];
    const at = placeIn(work, holder, path, edit.origin.line);
    const text = withEdit(currentText(work, holder.file), holder, {
      ...edit,
      origin: { ...edit.origin, path },
    });
    return write(work, holder.file, text) ? at : null;
  });
  return written.includes(null) ? null : (written[0] ?? null);
};

/** The path in a document for one in the rendered object, whose lists may have another order. */
function pathIn(document: unknown, rendered: unknown, path: YamlPath): YamlPath | null {
  const own: (string | number)[] = [];
  for (const [depth, step] of path.entries()) {
    const key = typeof step === 'number' ? mergeKeys.get(path[depth - 1]) : undefined;
    const name = key && fieldAt(rendered, [...path.slice(0, depth + 1), key]);
    own.push(
      key ? asList(fieldAt(document, own)).findIndex((item) => asMap(item)[key] === name) : step,
    );
  }
  return own.includes(-1) ? null : own;
}

function placeIn(
  work: Work,
  { file, document, path }: Omit<Holder, 'value'>,
  below: YamlPath,
  textLine?: number,
): Written {
  const position = parseYaml(currentText(work, file), file, 'kubernetes')[document]?.positionOf(
    [...path, ...below],
    textLine,
  );
  return { file, ...(position && { line: position.line }) };
}

function inGeneratorFile(work: Work, object: KubeObject, edit: Edit): Written | null {
  const { path, line = 0 } = edit.origin;
  const alike = work.all
    .flatMap(({ generated }) => generated)
    .filter((file) => currentText(work, file) === fieldAt(object, path));
  const file = alike.find((one) => basename(one) === path.at(-1)) ?? alike[0];
  const [edited] = applyEdits([object], [{ ...edit, origin: { ...edit.origin, object } }]);
  return file && write(work, file, asText(fieldAt(edited, path)) ?? null)
    ? { file, line: line + 1 }
    : null;
}

/** The overlay's `replicas` overrides every patch. */
function inReplicas(work: Work, name: string, edit: Edit): Written | null {
  const { file, fields } = work.top;
  const index = asList(fields.replicas).findIndex((one) => asMap(one).name === name);
  if (edit.kind !== 'set' || edit.origin.path.join() !== 'spec,replicas' || index < 0) return null;
  const at = { file, document: 0, path: ['replicas', index, 'count'] };
  return write(work, file, editYaml(currentText(work, file), { ...at, value: edit.value }))
    ? placeIn(work, at, [])
    : null;
}

function inOverlay(extendsPatch: boolean): Way {
  return (work, object, edits) => {
    const { top } = work;
    const name = nameWithin(top, withoutHash(object.metadata.name));
    const [now = object, ...created] = applyEdits([object], renamed(edits, object, name));
    const written: (Written | null)[] = [];
    const { apiVersion, kind } = object;
    const [holder] = extendsPatch && now.kind === kind ? holdersIn(work, top.patches, object) : [];
    const value = extendedPatch(
      holder?.value ?? { apiVersion, kind, metadata: { name } },
      object,
      now,
    ) as KubeObject;
    if (created.length < edits.length && holder) {
      const { file } = holder;
      const at = { ...placeIn(work, holder, []), ...snippetOf(`# in ${basename(file)}`, value) };
      written.push(
        write(work, file, editYaml(currentText(work, file), { ...holder, value })) ? at : null,
      );
    } else if (created.length < edits.length) {
      const options = now.kind !== kind && { options: { allowKindChange: true } };
      written.push(addFile(work, value, { target: { kind, name }, ...options }));
    }
    for (const one of created)
      written.push(
        addFile(
          work,
          top.fields.namespace
            ? (withValue(one, ['metadata', 'namespace'], undefined) as KubeObject)
            : one,
        ),
      );
    return written.includes(null) ? null : (written[0] ?? null);
  };
}

/** Adds a resource to the overlay, or a patch with these fields in its entry. */
function addFile(work: Work, value: KubeObject, patch?: object): Written | null {
  const { file } = work.top;
  const stem = `${value.metadata.name}-${value.kind}${patch ? '-patch' : ''}`
    .toLowerCase()
    .replaceAll(/[^\w.-]/g, '-');
  const isTaken = (path: string) => existsSync(path) || existsSync(work.draft.originalOf(path));
  let name = `${stem}.yaml`;
  for (let count = 2; isTaken(join(dirname(file), name)); count++) name = `${stem}-${count}.yaml`;
  const text = currentText(work, file);
  const field = patch ? 'patches' : 'resources';
  const path = [field, asList(fieldAt(documentsOf(text), [0, field])).length];
  const at = placeIn(work, { file, document: 0, path: [field] }, []);
  if (
    !write(
      work,
      file,
      editYaml(text, { document: 0, path, value: patch ? { path: name, ...patch } : name }),
    )
  )
    return null;
  work.texts.set(
    join(dirname(file), name),
    `${blockYaml(value, text)}\n`.replaceAll('\n', lineBreakOf(text)),
  );
  return { ...at, ...snippetOf(`# in a new file ${name}, listed under ${field}`, value) };
}

/** A ConfigMap's patch repeats a whole file, in which the remedy's few lines would be lost. */
function snippetOf(comment: string, value: KubeObject): Pick<Written, 'snippet'> {
  return value.kind === 'ConfigMap' ? {} : { snippet: yaml(comment, blockYaml(value, '')) };
}
