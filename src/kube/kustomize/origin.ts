/** Finds the file and line behind a field that kustomize built. The built value chooses among the pieces. */
import { isAbsolute, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { asList, asMap, fieldAt, isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { type KustomizeOrigin, rememberKustomizeOrigin } from '../manifest-source.ts';
import {
  kustomizationIn,
  type Piece,
  parsed,
  pieceFinder,
  type ReadText,
  textOf,
} from './pieces.ts';

/** The lists of a pod that a strategic merge joins item by item. */
export const mergeKeys: ReadonlyMap<unknown, string> = new Map([
  ['containers', 'name'],
  ['initContainers', 'name'],
  ['env', 'name'],
  ['volumes', 'name'],
  ['volumeMounts', 'mountPath'],
]);

/** The piece that has a field, or else the field's nearest parent. */
export interface Holder {
  readonly piece: Piece;
  /** The field's path within the piece's value. */
  readonly path: YamlPath;
}

/** Reads no file until a place is asked for. */
export function rememberOrigins(objects: readonly KubeObject[], folder: string): void {
  const piecesOf = pieceFinder(folder);
  const shown = (file: string): string => (isAbsolute(folder) ? file : relative('.', file));
  for (const object of objects) {
    const lineOf: KustomizeOrigin['lineOf'] = (path, textLine) => {
      const holder = holderOf(piecesOf(object), object, path);
      if (holder) return { file: shown(holder.piece.file), line: lineIn(holder, textOf, textLine) };
      const file = kustomizationIn(folder);
      return file === undefined ? null : { file };
    };
    const generatorName: KustomizeOrigin['generatorName'] = () => {
      const { form, value } = holderOf(piecesOf(object), object, ['metadata'])?.piece ?? {};
      return form === 'generator' ? String(fieldAt(value, ['metadata', 'name'])) : null;
    };
    rememberKustomizeOrigin(object, { folder, lineOf, generatorName });
  }
}

/** Null if no local text has the field, as when it comes from a remote base. */
export function holderOf(
  pieces: readonly Piece[],
  object: KubeObject,
  path: YamlPath,
): Holder | null {
  const placed = withIndexes(pieces, object);
  const isDeclared = pieces.some(({ form }) => form === 'resource' || form === 'generator');
  for (let depth = path.length; depth >= 0; depth--) {
    const found = exactHolder(placed, object, path.slice(0, depth));
    if (found) return { piece: found.piece, path: [...found.path, ...path.slice(depth)] };
    if (!isDeclared && fieldAt(object, path.slice(0, depth)) !== undefined) break;
  }
  return null;
}

function exactHolder(
  pieces: readonly Piece[],
  object: KubeObject,
  path: YamlPath,
): Holder | undefined {
  const built = fieldAt(object, path);
  if (built === undefined) return undefined;
  const image = pieces.findLast(
    ({ form, value }) =>
      form === 'image' &&
      path.at(-1) === 'image' &&
      String(built).replace(/(:[^/]*)?(@.*)?$/, '') === value,
  );
  if (image) return { piece: image, path: [] };
  const holders = pieces.flatMap((piece) => {
    const own = pathIn(piece, object, path);
    const value = own && fieldAt(piece.value, own);
    return own && value !== undefined && value !== null ? [{ piece, path: own, value }] : [];
  });
  const equal = holders.filter(({ value }) => isDeepStrictEqual(value, built));
  // Later pieces add to a map, so its place is where it begins. Any other value is replaced whole.
  return isMap(built) || mergeKeys.has(path.at(-1))
    ? (equal.findLast(({ piece }) => piece.form === 'operation') ?? holders[0])
    : (equal.at(-1) ?? holders.at(-1));
}

/** Gives each item that a JSON patch appended its index in the built list. */
function withIndexes(pieces: readonly Piece[], object: KubeObject): readonly Piece[] {
  const ends = new Map<string, number>();
  const indexed = (piece: Piece): Piece => {
    if (piece.at.at(-1) !== '-') return piece;
    const list = piece.at.slice(0, -1);
    const items = asList(fieldAt(object, list)).slice(0, ends.get(list.join()));
    const key = mergeKeys.get(list.at(-1));
    const index = items.findLastIndex((item) => isSameItem(item, piece.value, key));
    if (index >= 0) ends.set(list.join(), index);
    return { ...piece, at: [...list, index] };
  };
  return pieces.toReversed().map(indexed).toReversed();
}

function isSameItem(item: unknown, other: unknown, key: string | undefined): boolean {
  return key ? asMap(item)[key] === asMap(other)[key] : isDeepStrictEqual(item, other);
}

/** The path in a piece for one in the built object, whose lists may have another order. */
function pathIn({ at, value }: Piece, object: KubeObject, path: YamlPath): YamlPath | null {
  if (at.some((step, depth) => step !== path[depth])) return null;
  const own: (string | number)[] = [];
  for (const [depth, step] of [...path.entries()].slice(at.length)) {
    if (typeof step === 'string') {
      own.push(step);
      continue;
    }
    const key = mergeKeys.get(path[depth - 1]);
    const built = fieldAt(object, path.slice(0, depth + 1));
    const items = asList(fieldAt(value, own));
    const index = isSameItem(items[step], built, key)
      ? step
      : items.findIndex((item) => isSameItem(item, built, key));
    if (index < 0 && key) return null;
    own.push(index < 0 ? step : index);
  }
  return own;
}

/** From 1. `textLine`, from 0, names a line within a text. */
export function lineIn({ piece, path }: Holder, read: ReadText, textLine?: number): number {
  const { form, file, spot, inner, line = textLine ?? 0 } = piece;
  if (!spot) return line + 1;
  const document = parsed(read(file))[spot.document];
  const below = form === 'generator' ? [] : path;
  if (!inner) return document?.positionOf([...spot.path, ...below], textLine).line ?? 1;
  const inline = parsed(String(fieldAt(document?.value, spot.path)))[inner.document];
  const within = inline?.positionOf([...inner.path, ...below], textLine).line ?? 1;
  return document?.positionOf(spot.path, within - 1).line ?? 1;
}
