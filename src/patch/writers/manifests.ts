import { chartOriginOf, positionOf } from '../../kube/manifest-source.ts';
import { placeOf } from '../../kube/place.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { asList, asMap, fieldAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { applyEdits, type Edit, type ObjectEdit } from '../edits.ts';
import type { Candidate, WriterTask } from '../ports.ts';
import { documentsOf, editYaml, withDocumentBeside } from '../yaml-edit.ts';

/** Edits each object in the file that it was read from. A new one goes into its neighbour's file. */
export function* manifestWriter({ draft, edits }: WriterTask): Iterable<Candidate> {
  const texts = new Map<string, string>();
  for (const edit of edits ?? []) {
    const { object } = originOf(edit);
    const file = chartOriginOf(object) ? undefined : positionOf(object)?.file;
    if (file === undefined || object.kind === 'Secret') return;
    const text = texts.get(file) ?? draft.read(file) ?? '';
    const [found, another] = declaredIn(text).filter(({ value }) => isSame(value, object));
    if (!found || another) return;
    const edited =
      edit.kind === 'create' ? withObject(text, found, edit.object) : withEdit(text, found, edit);
    if (edited === null) return;
    texts.set(file, edited);
  }
  const first = edits?.[0] && originOf(edits[0]);
  if (first) yield { texts, place: placeOf(first.object, first.path, first.line) };
}

export function originOf(edit: ObjectEdit): Origin {
  return edit.kind === 'create' ? { object: edit.beside, path: [] } : edit.origin;
}

/** A document, or an item of a List. */
export interface Declared {
  readonly document: number;
  readonly path: YamlPath;
  readonly value: KubeObject;
}

export function declaredIn(text: string): readonly Declared[] {
  return (documentsOf(text) ?? [])
    .flatMap((value, document): (Omit<Declared, 'value'> & { value: unknown })[] => [
      { value, document, path: [] },
      ...asList(asMap(value).items).map((item, index) => ({
        value: item,
        document,
        path: ['items', index],
      })),
    ])
    .filter((one): one is Declared => typeof fieldAt(one.value, ['metadata', 'name']) === 'string');
}

function isSame({ kind, metadata }: KubeObject, other: KubeObject): boolean {
  return (
    kind === other.kind &&
    metadata.name === other.metadata.name &&
    metadata.namespace === other.metadata.namespace
  );
}

export function withEdit(text: string, declared: Declared, edit: Edit): string | null {
  const [value] = applyEdits(
    [declared.value],
    [{ ...edit, origin: { ...edit.origin, object: declared.value } }],
  );
  return editYaml(text, { ...declared, value });
}

/** Null for a JSON file with one object, which can hold no second. */
export function withObject(
  text: string,
  { document, path }: Omit<Declared, 'value'>,
  value: KubeObject,
): string | null {
  const documents = documentsOf(text) ?? [];
  const items = asList(asMap(documents[document]).items);
  if (path.length > 0) return editYaml(text, { document, path: ['items', items.length], value });
  return /^\s*\{/.test(text) ? null : withDocumentBeside(text, document, value);
}
