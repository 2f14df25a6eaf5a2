/** The places where a team writes the values of a release, and the writing itself. */
import { join } from 'node:path';
import { parseValues } from '../../../kube/helm/values-tree.ts';
import type { ChartOrigin, ReleaseDeclaration } from '../../../kube/manifest-source.ts';
import { isFile } from '../../../kube/place.ts';
import { asList, asMap, asText, fieldAt, isMap, type JsonMap } from '../../../model/json-value.ts';
import { parseYaml, type YamlPath } from '../../../model/yaml/document.ts';
import { documentsOf, editYaml, withValue } from '../../yaml-edit.ts';
import { blockYaml } from '../../yaml-splices.ts';
import type { Guess, ValuePath } from './names.ts';

export interface Layer {
  readonly file: string;
  readonly text: string;
  readonly document: number;
  /** Where the document has the values: a map, or a text of YAML. */
  readonly path: YamlPath;
  /** As they are written, before any substitution. */
  readonly values: JsonMap;
  /** A null that is written here may not reach Helm, and so cannot remove a default. */
  readonly losesNull?: boolean;
  /** The values are a text of YAML, or are to be written as one. */
  readonly isText?: boolean;
}

type Read = (file: string) => string | null;

/** Those that may be edited; a later one wins. Other releases share the chart of a declared one. */
export function layersOf(origin: ChartOrigin, read: Read): readonly Layer[] {
  const { release, declaration } = origin;
  const inFile = (file: string): Layer[] => {
    const text = isFile(file) ? read(file) : null;
    const documents = text === null ? null : documentsOf(text);
    if (text === null || documents === null) return [];
    return (documents.length > 0 ? documents : [{}]).map((values, document) => ({
      file,
      text,
      document,
      path: [],
      values: asMap(values),
    }));
  };
  const given = (release.values.values ?? []).flatMap(inFile);
  if (!declaration) {
    // Helm 4.2 ignores a parent chart's null for a subchart (helm/helm#32132).
    const losesNull = /^[^/]+\/charts\//.test(origin.template);
    const own = inFile(join(release.given, 'values.yaml'));
    return [...own.map((layer) => ({ ...layer, losesNull })), ...given];
  }
  const files = declaration.valuesFiles.flatMap(inFile);
  const inline = inlineLayer(declaration, read).filter(
    ({ values }) => files.length === 0 || Object.keys(values).length > 0,
  );
  // The run's own files only stand in for what production has, unless nothing else can be edited.
  return files.length + inline.length > 0 ? [...files, ...inline] : given;
}

function inlineLayer(release: ReleaseDeclaration, read: Read): Layer[] {
  const { file } = release;
  const text = read(file);
  if (text === null || documentsOf(text) === null) return [];
  const documents = parseYaml(text, file, 'kubernetes');
  const document = documents.findLastIndex((one) => one.positionOf([]).line <= release.line);
  const own = documents[document];
  if (!own) return [];
  const at = (...path: YamlPath) => fieldAt(own.value, path);
  const itemsOf = (...list: YamlPath) => asList(at(...list)).map((_, index) => [...list, index]);
  const declaring = (items: readonly YamlPath[]) =>
    items.findLast((item) => own.positionOf(item).line <= release.line);
  let path: YamlPath = ['spec', 'values'];
  if (release.kind === 'Helmfile') {
    const list = [...(declaring(itemsOf('releases')) ?? []), 'values'];
    const { length } = itemsOf(...list);
    path = [...list, isMap(at(...list, length - 1)) ? length - 1 : length];
  } else if (at('kind') !== release.kind) return [];
  else if (release.kind === 'Application') {
    const sources = itemsOf('spec', 'sources');
    const source = declaring(sources) ??
      sources.find((one) => at(...one, 'chart') ?? at(...one, 'helm')) ??
      sources[0] ?? ['spec', 'source'];
    // A client-side apply of the Application drops a null from valuesObject, but not from a text.
    path = [...source, 'helm', at(...source, 'helm', 'valuesObject') ? 'valuesObject' : 'values'];
  }
  const values = at(...path);
  return [
    {
      file,
      text,
      document,
      path,
      values: asMap(typeof values === 'string' ? parseValues(values) : values),
      losesNull: path.at(-1) === 'valuesObject',
      isText: typeof values === 'string' || (!values && path.at(-2) === 'helm'),
    },
  ];
}

/** The keys as a layer spells them: Flux substitutes variables in keys too. */
export function spelledIn({ values }: Layer, path: ValuePath): ValuePath {
  return path.reduce<ValuePath>((above, key) => {
    const keys = Object.keys(asMap(fieldAt(values, above)));
    const fits = (one: string) => {
      const [, start, end = ''] = /^(.*?)\$\{.*\}(.*)$/.exec(one) ?? [];
      return start !== undefined && key.startsWith(start) && key.endsWith(end);
    };
    return above.concat(keys.includes(key) ? key : (keys.find(fits) ?? key));
  }, []);
}

export function writtenIn(layer: Layer, path: ValuePath): unknown {
  return fieldAt(layer.values, spelledIn(layer, path));
}

/** The last layer that says anything about these parts of the chart, so that none overrides it. */
function winningLayer(layers: readonly Layer[], guess: Guess): Layer | undefined {
  return (
    layers.findLast((layer) =>
      guess.some(({ path }) => writtenIn(layer, path.slice(0, 1)) !== undefined),
    ) ?? layers.at(-1)
  );
}

/**
 * Where and how to write a guess. In a layer that loses a null, the key is removed instead, so that
 * the rendering shows whether a default comes back. Another layer may then take the null.
 */
export function placementsOf(
  layers: readonly Layer[],
  guess: Guess,
): readonly (readonly [Layer, Guess])[] {
  const layer = winningLayer(layers, guess);
  if (!layer) return [];
  if (!layer.losesNull || guess.every(({ value }) => value !== null)) return [[layer, guess]];
  const removing = guess
    .filter(({ path, value }) => value !== null || writtenIn(layer, path) !== undefined)
    .map(({ path, value }) => ({ path, value: value ?? undefined }));
  const others = layers.filter(({ losesNull }) => !losesNull);
  return [
    ...(removing.length > 0 ? [[layer, removing] as const] : []),
    ...placementsOf(others, guess),
  ];
}

export function withGuess(values: unknown, guess: Guess): unknown {
  return guess.reduce((all, { path, value }) => withValue(all, path, value), values);
}

/** The text of the layer's file with these values; null where it cannot be edited. */
export function textWith(layer: Layer, guess: Guess): string | null {
  const { text, document, path, values, isText } = layer;
  const now = withGuess(values, guess);
  if (!isText) return editYaml(text, { document, path, value: now });
  const old = asText(fieldAt(documentsOf(text)?.[document], path));
  const value = old
    ? editYaml(old, { document: 0, path: [], value: now })
    : `${blockYaml(now, text)}\n`;
  return value === null ? null : editYaml(text, { document, path, value });
}

/** The line of a value, or of the nearest map above it. */
export function lineOf({ text, file, document, path }: Layer, value: ValuePath): number {
  return (
    parseYaml(text, file, 'kubernetes')[document]?.positionOfKey([...path, ...value]).line ?? 1
  );
}
