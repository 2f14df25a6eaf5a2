import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { mapTexts } from '../../kube/helm/values-tree.ts';
import { type Holder, holderOf, lineIn } from '../../kube/kustomize/origin.ts';
import { type Piece, pieceFinder, textOf } from '../../kube/kustomize/pieces.ts';
import { withoutHash } from '../../kube/kustomize/words.ts';
import { kustomizeOriginOf, objectName } from '../../kube/manifest-source.ts';
import { isFile } from '../../kube/place.ts';
import { asList, asMap, asText, fieldAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Snippet, yaml } from '../../model/verdict/fix.ts';
import { parseYaml } from '../../model/yaml/document.ts';
import { applyEdits, type ObjectEdit } from '../edits.ts';
import { readGoal } from '../goals/read-goal.ts';
import type { Candidate, Draft, WriterTask } from '../ports.ts';
import { differences } from '../side-effects.ts';
import { documentsOf, editYaml, withValue } from '../yaml-edit.ts';
import { blockYaml, lineBreakOf } from '../yaml-splices.ts';
import { type Operation, smallChange } from './json-patch.ts';
import { splitEdit, withEditAt, withPiece } from './kustomize-holders.ts';
import { type Layer, type Layers, layersOf } from './kustomize-layers.ts';
import { originOf, withObject } from './manifests.ts';
import { extendedPatch } from './merge-patch.ts';

/** One attempt at a goal's edits. */
interface Work extends Layers {
  readonly draft: Draft;
  readonly top: Layer;
  readonly texts: Map<string, string>;
}

interface Written {
  readonly file: string;
  readonly line: number;
  readonly snippet?: Snippet;
}

/** Applies an object's edits and returns the place of the first edit; null on failure. */
type EditStrategy = (
  work: Work,
  object: KubeObject,
  edits: readonly ObjectEdit[],
) => Written | null;

/**
 * Edits the file that holds a field. If other overlays share that file, the tested overlay gets a
 * patch that repeats nothing of the base. Only without such a patch is the shared file edited.
 */
export async function* kustomizeWriter(task: WriterTask): AsyncIterable<Candidate> {
  const { draft, source, goal, edits, prefersBase } = task;
  const folder = edits?.[0] && kustomizeOriginOf(originOf(edits[0]).object)?.folder;
  const layers = folder === undefined ? null : await layersOf(draft, folder);
  const top = layers?.all[0];
  if (!edits || !layers || !top) return;
  const work = { ...layers, draft, top, texts: new Map() };
  const ofOverlay = [inHolders('own'), inOverlay(true), inOverlay(false)];
  const inBase = () => candidates(work, task, edits, [inHolders('any'), inOverlay(false)]);
  if (prefersBase) yield* inBase();
  // A later patch may override what an earlier way wrote.
  for (const start of ofOverlay.keys())
    yield* candidates(work, task, edits, ofOverlay.slice(start));
  // A flag of the server overrides one line of a base's file, and leaves the rest in force.
  const other = readGoal(goal, source.objects, isSmall).edits;
  if (other && !isDeepStrictEqual(other, edits)) yield* candidates(work, task, other, ofOverlay);
  if (!prefersBase) yield* inBase();
}

/** Whether an overlay can make these edits without a copy of what its base has. */
export function isSmall(edits: readonly ObjectEdit[]): boolean {
  return edits
    .map((edit) => originOf(edit).object)
    .every((object) => smallChange(object, applyEdits([object], edits)[0]) !== null);
}

/** At most one, in which each object takes the first of `ways` that serves. */
async function* candidates(
  start: Work,
  { draft, source }: WriterTask,
  edits: readonly ObjectEdit[],
  ways: readonly EditStrategy[],
): AsyncIterable<Candidate> {
  const groups = [...Map.groupBy(edits, (edit) => originOf(edit).object)];
  const origin = edits[0] && originOf(edits[0]);
  if (!origin || groups.some(([{ kind }]) => kind === 'Secret')) return;
  let { texts } = start;
  const [first, ...others] = groups.map(([object, own]) => {
    for (const way of ways) {
      const work = { ...start, texts: new Map(texts) };
      const written = way(work, object, own);
      if (written === null) continue;
      texts = work.texts;
      return written;
    }
    return null;
  });
  if (!first || others.includes(null)) return;
  const { object } = origin;
  const shared = [...texts.keys()].filter(start.isShared);
  if (edits.some((edit) => originOf(edit).path.join() === 'kind')) {
    // A patch whose target names the old kind would silently stop applying.
    if (start.isNamedAbove(object.kind, shared)) return;
    const expected = { objects: applyEdits(source.objects, edits) };
    const { objects = [] } = (await draft.render(texts)) ?? {};
    const wrong = differences(expected, { objects });
    if (wrong.some((difference) => difference.object.metadata.name === object.metadata.name))
      return;
  }
  const { snippet, ...place } = first;
  const name = { object: objectName(object) };
  const holder = holderOf(piecesOf(start, object), object, origin.path);
  const untestedOverlays = start.othersUsing(shared);
  yield {
    texts,
    place: { ...name, ...place },
    ...(holder && { fieldPlace: { ...name, ...placeIn(start, holder, origin.line) } }),
    ...(snippet && { snippet }),
    ...(shared.length > 0 && { untestedOverlays }),
    sideEffects:
      shared.length > 0
        ? baseEffects({ ...start, texts }, shared, source.objects)
        : missedOverlays(start, object),
  };
}

/** The other overlays with this object. They are not built, since that may download their bases. */
function missedOverlays(work: Work, object: KubeObject): readonly string[] {
  const declaring = holderOf(piecesOf(work, object), object, [])?.piece;
  // An object without a declaration comes from a chart or a remote base of some layer.
  const others = work.othersUsing(
    declaring && ['resource', 'generator'].includes(declaring.form)
      ? [declaring.file]
      : work.all.map(({ file }) => file),
  );
  return others.length > 0
    ? [`leaves the shared base as it is, so a defect there stays in ${others.join(', ')}`]
    : [];
}

/** An edit is written for the built objects, whose names other overlays may not have. */
function baseEffects(
  work: Work,
  shared: readonly string[],
  objects: readonly KubeObject[],
): readonly string[] {
  const { namespace } = work.top.fields;
  const ownNames = new Set([
    ...objects
      .map(({ metadata }) => metadata.name)
      .filter((name) => nameWithin(work.top, name) !== name),
    ...(namespace ? [`.${namespace}.`] : []),
  ]);
  return shared.flatMap((file) => {
    const path = relative(work.draft.root, work.draft.originalOf(file));
    const others = work.othersUsing([file]).join(', ');
    const [before, after] = [textOf(file), currentText(work, file)];
    const added = [...ownNames].filter((name) => after.includes(name) && !before.includes(name));
    return [
      `edits the shared ${path}, so the change also reaches these untested overlays: ${others}`,
      ...added.map(
        (name) => `writes "${name}" into ${path}, which holds only for the tested overlay`,
      ),
    ];
  });
}

function currentText({ texts }: Work, file: string): string {
  return texts.get(realOf(file)) ?? textOf(file);
}

function realOf(file: string): string {
  return isFile(file) ? realpathSync(file) : file;
}

function piecesOf(work: Work, object: KubeObject): readonly Piece[] {
  return pieceFinder(dirname(work.top.file), (file) => currentText(work, file))(object);
}

function placeIn(work: Work, holder: Holder, textLine?: number): Written {
  const line = lineIn(holder, (file) => currentText(work, file), textLine);
  return { file: holder.piece.file, line };
}

/** `any` includes the files that other overlays use. */
type Reach = 'own' | 'any';

function write(work: Work, file: string, text: string | null, reach: Reach = 'own'): boolean {
  if (text === null || work.draft.read(file) === null) return false;
  if (reach === 'own' && work.isShared(file)) return false;
  work.texts.set(realOf(file), text);
  return true;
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

function inHolders(reach: Reach): EditStrategy {
  return (work, object, edits) => {
    const resourceOf = (built: KubeObject) =>
      piecesOf(work, built).find(({ form }) => form === 'resource');
    const { name = object.metadata.name, namespace } = asMap(
      fieldAt(resourceOf(object)?.value, ['metadata']),
    );
    const written: Written[] = [];
    let now = object;
    for (const edit of renamed(edits, object, String(name))) {
      if (edit.kind === 'create') {
        const piece = resourceOf(now);
        if (!piece?.spot) return null;
        const created = withValue(edit.object, ['metadata', 'namespace'], namespace) as KubeObject;
        const text = withObject(currentText(work, piece.file), piece.spot, created);
        written.push(placeIn(work, { piece, path: [] }));
        if (!write(work, piece.file, text, reach)) return null;
        continue;
      }
      for (const part of splitEdit(edit, now)) {
        const holder = holderOf(piecesOf(work, now), now, part.origin.path);
        if (!holder) return null;
        const { file } = holder.piece;
        written.push(placeIn(work, holder, part.origin.line));
        if (!write(work, file, withEditAt(currentText(work, file), holder, part, now), reach))
          return null;
        [now = object] = applyEdits([now], [{ ...part, origin: { ...part.origin, object: now } }]);
      }
    }
    return written[0] ?? null;
  };
}

function inOverlay(extendsPatch: boolean): EditStrategy {
  return (work, object, edits) => {
    const { top } = work;
    const name = nameWithin(top, withoutHash(object.metadata.name));
    const [now = object, ...created] = applyEdits([object], renamed(edits, object, name));
    const change = smallChange(object, now);
    if (change === null) return null;
    const { apiVersion, kind } = object;
    const patches = (extendsPatch && now.kind === kind ? piecesOf(work, object) : []).filter(
      ({ file }) => top.patches.includes(file),
    );
    const written: (Written | null)[] = [];
    // The indexes of the operations are those before the merge patch, which may reorder lists.
    if (change.operations.length > 0) {
      const file = patches.findLast(({ form }) => form === 'operation')?.file;
      written.push(
        file
          ? addOperations(work, file, change.operations)
          : addFile(work, `${name}-${kind}-json-patch`, change.operations, {
              target: { kind, name },
            }),
      );
    }
    if (!isDeepStrictEqual(object, change.merged)) {
      const piece = patches.findLast(({ form }) => form === 'merge');
      const value = extendedPatch(
        piece?.value ?? { apiVersion, kind, metadata: { name } },
        object,
        change.merged,
      );
      const options = now.kind !== kind && { options: { allowKindChange: true } };
      written.push(
        piece
          ? replacePatch(work, piece, value)
          : addFile(work, `${name}-${now.kind}-patch`, value, {
              target: { kind, name },
              ...options,
            }),
      );
    }
    for (const added of created) {
      const value = top.fields.namespace
        ? withValue(added, ['metadata', 'namespace'], undefined)
        : added;
      written.push(addFile(work, `${added.metadata.name}-${added.kind}`, value));
    }
    if (!written[0] || written.includes(null)) return null;
    const texts = written.flatMap((part) => part?.snippet?.text ?? []);
    return { ...written[0], snippet: yaml(texts.join('\n\n')) };
  };
}

function replacePatch(work: Work, piece: Piece, value: unknown): Written | null {
  const { file } = piece;
  const at = placeIn(work, { piece, path: [] });
  return write(work, file, withPiece(currentText(work, file), piece, value))
    ? { ...at, snippet: yaml(`# in ${shownPath(work, file)}`, blockYaml(value, '')) }
    : null;
}

function addOperations(work: Work, file: string, operations: readonly Operation[]): Written | null {
  const text = currentText(work, file);
  const old = asList(documentsOf(text)?.[0]);
  const added = operations.filter(
    (step) => step.op !== 'test' || !old.some((other) => isDeepStrictEqual(step, other)),
  );
  const snippet = yaml(`# at the end of ${shownPath(work, file)}`, blockYaml(added, ''));
  return write(work, file, editYaml(text, { document: 0, path: [], value: [...old, ...added] }))
    ? { file, line: text.trimEnd().split('\n').length, snippet }
    : null;
}

/** Adds a resource to the overlay, or a patch with these fields in its entry. */
function addFile(work: Work, title: string, value: unknown, entry?: object): Written | null {
  const { file } = work.top;
  const stem = title.toLowerCase().replaceAll(/[^\w.-]/g, '-');
  const isTaken = (path: string) => existsSync(path) || existsSync(work.draft.originalOf(path));
  let name = `${stem}.yaml`;
  for (let count = 2; isTaken(join(dirname(file), name)); count++) name = `${stem}-${count}.yaml`;
  const text = currentText(work, file);
  const field = entry ? 'patches' : 'resources';
  const path = [field, asList(fieldAt(documentsOf(text), [0, field])).length];
  const item = entry ? { path: name, ...entry } : name;
  const line = parseYaml(text, file, 'kubernetes')[0]?.positionOf([field]).line ?? 1;
  if (!write(work, file, editYaml(text, { document: 0, path, value: item }))) return null;
  work.texts.set(
    join(dirname(file), name),
    `${blockYaml(value, text)}\n`.replaceAll('\n', lineBreakOf(text)),
  );
  const listed = entry
    ? `as ${stringify(item, { collectionStyle: 'flow', lineWidth: 0 }).trim()}`
    : `as ${name}`;
  const snippet = yaml(
    `# in a new file ${shownPath(work, join(dirname(file), name))}`,
    `# list it under ${field} of ${shownPath(work, file)} ${listed}`,
    blockYaml(value, ''),
  );
  return { file, line, snippet };
}

function shownPath({ draft }: Work, file: string): string {
  return relative(draft.root, draft.originalOf(file));
}
