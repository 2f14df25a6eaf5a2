/** Makes an edit in the text that holds the field: a resource, a patch or a generator's source. */
import { isDeepStrictEqual } from 'node:util';
import { type Holder, mergeKeys } from '../../kube/kustomize/origin.ts';
import type { Piece } from '../../kube/kustomize/pieces.ts';
import { below } from '../../kube/resolved/origin.ts';
import { asMap, asText, fieldAt, isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { applyEdits, type Edit } from '../edits.ts';
import { documentsOf, editYaml } from '../yaml-edit.ts';

/** One edit for each changed key of a map, because an overlay's keys must not get into a base. */
export function splitEdit(edit: Edit, object: KubeObject): readonly Edit[] {
  const old = fieldAt(object, edit.origin.path);
  if (edit.kind !== 'set' || !isMap(old) || !isMap(edit.value)) return [edit];
  const now = edit.value;
  return Object.keys({ ...old, ...now })
    .filter((key) => !isDeepStrictEqual(old[key], now[key]))
    .flatMap((key) => {
      const [origin, value] = [below(edit.origin, key), now[key]];
      return splitEdit(
        value === undefined ? { kind: 'remove', origin } : { kind: 'set', origin, value },
        object,
      );
    });
}

/** The text of the holder's file with the edit of the built `object`; null if it cannot take it. */
export function withEditAt(
  text: string,
  { piece, path }: Holder,
  edit: Edit,
  object: KubeObject,
): string | null {
  const [own, built] = [fieldAt(piece.value, path), fieldAt(object, edit.origin.path)];
  const isWholeList = Array.isArray(own) && !mergeKeys.has(path.at(-1)) && edit.kind === 'set';
  // The new list would take the items that an overlay adds along.
  if (isWholeList && !isDeepStrictEqual(own, built)) return null;
  const boxed = { ...object, value: piece.value };
  const origin = { ...edit.origin, object: boxed, path: ['value', ...path] };
  const { value } = asMap(applyEdits([boxed], [{ ...edit, origin }])[0]);
  return value === undefined ? null : withPiece(text, piece, value);
}

/** The text of a piece's file with another value for that piece. */
export function withPiece(text: string, piece: Piece, value: unknown): string | null {
  const { form, spot, inner, line = 0, at } = piece;
  if (form === 'image' || form === 'generator') return null;
  if (form === 'file') return asText(value) ?? null;
  const assignment = `${at.at(-1)}=${value}`;
  if (!spot) {
    const lines = text.split('\n');
    const edited = lines.with(line, `${assignment}${lines[line]?.endsWith('\r') ? '\r' : ''}`);
    return assignment.includes('\n') ? null : edited.join('\n');
  }
  if (!inner) return editYaml(text, { ...spot, value: form === 'literal' ? assignment : value });
  const inline = String(fieldAt(documentsOf(text), [spot.document, ...spot.path]));
  const edited = editYaml(inline, { ...inner, value });
  return edited && editYaml(text, { ...spot, value: edited });
}
