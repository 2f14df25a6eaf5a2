/** The places where a team writes the values of a release, and the writing itself. */
import { join } from 'node:path';
import type { ChartOrigin, ReleaseDeclaration } from '../../../kube/manifest-source.ts';
import { isFile } from '../../../kube/place.ts';
import { asList, asMap, fieldAt, isMap, type JsonMap } from '../../../model/json-value.ts';
import { parseYaml, type YamlPath } from '../../../model/yaml/document.ts';
import { parseValues } from '../../../source/gitops/values.ts';
import { documentsOf, editYaml, withValue } from '../../yaml-edit.ts';
import type { Guess, ValuePath } from './names.ts';

export interface Layer {
  readonly file: string;
  readonly text: string;
  readonly document: number;
  /** Where the document has the values: a map, or a text of YAML. */
  readonly path: YamlPath;
  /** As they are written, before any substitution. */
  readonly values: JsonMap;
}

type Read = (file: string) => string | null;

/** Those that may be edited; a later one wins. Other releases share the chart of a declared one. */
export function layersOf({ release, declaration }: ChartOrigin, read: Read): readonly Layer[] {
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
  if (!declaration) return [...inFile(join(release.given, 'values.yaml')), ...given];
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
    const { values, valuesObject } = asMap(at(...source, 'helm'));
    path = [...source, 'helm', values && !valuesObject ? 'values' : 'valuesObject'];
  }
  const values = at(...path);
  return [
    {
      file,
      text,
      document,
      path,
      values: asMap(typeof values === 'string' ? parseValues(values) : values),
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
export function winningLayer(layers: readonly Layer[], guess: Guess): Layer | undefined {
  return (
    layers.findLast((layer) =>
      guess.some(({ path }) => writtenIn(layer, path.slice(0, 1)) !== undefined),
    ) ?? layers.at(-1)
  );
}

export function withGuess(values: unknown, guess: Guess): unknown {
  return guess.reduce((all, { path, value }) => withValue(all, path, value), values);
}

/** The text of the layer's file with these values; null where it cannot be edited. */
export function textWith({ text, document, path, values }: Layer, guess: Guess): string | null {
  const old = path.length > 0 ? fieldAt(documentsOf(text)?.[document], path) : null;
  const now = withGuess(values, guess);
  const value =
    typeof old === 'string' ? editYaml(old, { document: 0, path: [], value: now }) : now;
  return value === null ? null : editYaml(text, { document, path, value });
}

/** The line of a value, or of the nearest map above it. */
export function lineOf({ text, file, document, path }: Layer, value: ValuePath): number {
  return (
    parseYaml(text, file, 'kubernetes')[document]?.positionOfKey([...path, ...value]).line ?? 1
  );
}
