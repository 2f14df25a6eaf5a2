/** Finds the texts and the values that can bear on what one of a chart's templates renders. */

import { parseDocument } from 'yaml';
import { asMap, isMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { chartOriginOf } from '../manifest-source.ts';
import type { FileTexts } from './chart-files.ts';
import { leavesOf } from './values-tree.ts';

/** A named template or a file whose name is computed may be any. */
const computesName = /\b(include|template)\s+(?!["`\s]|\(\s*print\s+\S*BasePath\s+"[^"]+"\s*\))/;
const computesFile = /\.Files\b(?!\.\w*(Get|Lines)\w*\s+")/;

type Value = readonly [string, unknown];

interface Chart {
  readonly files: FileTexts;
  readonly templates: readonly (readonly [path: string, text: string])[];
  readonly definitions: readonly { readonly name: string; readonly text: string }[];
  readonly values: readonly Value[];
  /** By the root of a chart or subchart. Many templates share each helper. */
  readonly readers: Map<string, (text: string) => Named>;
}

/** The inputs that a template references directly. */
interface Named {
  readonly texts: ReadonlySet<string>;
  readonly values: readonly ScopedValue[];
  /** The fields of Chart.yaml, in lower case. */
  readonly fields: readonly string[];
  readonly readsCluster: boolean;
}

/** @param objects what the chart renders, which knows its values */
export function readTemplates(files: FileTexts, objects: readonly KubeObject[]): Chart {
  const templates = [...files].filter(([path]) => /^(charts\/[^/]+\/)*templates\//.test(path));
  const values = objects.map(chartOriginOf).find((origin) => origin !== null)?.values ?? [];
  return {
    files,
    templates,
    readers: new Map(),
    definitions: templates.flatMap(([, text]) => definitionsIn(text)),
    values: [...values].filter(([, value]) => !isMap(value)),
  };
}

/** The path from the chart's root, in which a subchart goes by its alias. */
export function templateOf(object: KubeObject): string | undefined {
  return chartOriginOf(object)?.template.replace(/^[^/]*\//, '');
}

/** A definition is taken to last until the next one. */
function definitionsIn(file: string): Chart['definitions'] {
  return file.split(/(?=\{\{-?\s*define\s)/).flatMap((text) => {
    const name = /^\{\{-?\s*define\s+["`]([^"`]+)/.exec(text)?.[1];
    return name === undefined ? [] : { name, text };
  });
}

/** Whether a template may render something else in an upgrade or on a cluster. */
export function readsCluster(text: string): boolean {
  return /(?<![\w.-])lookup\s|\.(IsUpgrade|IsInstall|Revision)\b/.test(actionsIn(text));
}

/** A template's code, without its comments and the text that it prints. */
function actionsIn(text: string): string {
  const actions = text.match(/\{\{-?\s*\/\*.*?(\*\/|$)|\{\{.*?(\}\}|$)/gs) ?? [];
  return actions.filter((one) => !/^\{\{-?\s*\/\*/.test(one)).join('\n');
}

/** An object's own labels, which are compared as they are rendered. */
const ownLabels = /^ {2}labels:.*\n(( {3}.*|\s*\{\{.*indent 4.*)\n)*/gm;

/**
 * The template with all that it names in turn, if any of that reads the cluster. A value can be a
 * template too, for `tpl`.
 */
export function hiddenInputsOf(
  chart: Chart,
  path: string,
): { texts: string[]; values: unknown; fields: unknown } | null {
  const { files, readers } = chart;
  const root = /^(charts\/[^/]+\/)*/.exec(path)?.[0] ?? '';
  const read = readers.get(root) ?? readerIn(chart, root);
  readers.set(root, read);
  const reachedFrom = (first: string): string[] => {
    const texts = new Set([first]);
    for (const text of texts) for (const named of read(text).texts) texts.add(named);
    return [...texts];
  };
  const own = files.get(path) ?? '';
  const texts = reachedFrom(own);
  if (!texts.some((text) => read(text).readsCluster)) return null;
  const values = new Set(texts.flatMap((text) => read(text).values));
  const wanted = reachedFrom(own.replaceAll(ownLabels, '')).flatMap((text) => read(text).fields);
  const declared = parseDocument(files.get(`${root}Chart.yaml`) ?? '', {
    schema: 'failsafe',
  }).toJS();
  return {
    texts,
    values: Object.fromEntries([...values].map(({ name, value }) => [name, value])),
    fields: Object.fromEntries(
      Object.entries(asMap(declared)).filter(([key]) => wanted.includes(key.toLowerCase())),
    ),
  };
}

function readerIn(chart: Chart, root: string): (text: string) => Named {
  const ownValues = [...valuesIn(chart, root), ...defaultsIn(chart, root)];
  // A large chart has thousands of values, and names hundreds of paths.
  const entries = ownValues.flatMap((value) => {
    const { seenAs } = value;
    const paths =
      seenAs === null
        ? [null]
        : [...seenAs.matchAll(/\./g)].map(({ index }) => seenAs.slice(0, index + 1));
    return paths.map((path) => ({ path, value }));
  });
  const byPath = Map.groupBy(entries, ({ path }) => path);
  const valuesBelow = (path: string | null) => byPath.get(path)?.map(({ value }) => value) ?? [];
  const known = new Map<string, Named>();
  return (text) => {
    const named = known.get(text) ?? namedIn(actionsIn(text), chart, root, valuesBelow);
    known.set(text, named);
    return named;
  };
}

function namedIn(
  code: string,
  { files, definitions }: Chart,
  root: string,
  valuesBelow: (path: string | null) => readonly ScopedValue[],
): Named {
  const texts = new Set<string>();
  if (code === '') return { texts, values: [], fields: [], readsCluster: false };
  const names = new Set(
    [...code.matchAll(/(?<=["`])\/?([^\s"`]+)(?=["`])/g)].map(([, name]) => name),
  );
  const [isAnyName, isAnyFile] = [computesName.test(code), computesFile.test(code)];
  for (const one of definitions) if (isAnyName || names.has(one.name)) texts.add(one.text);
  for (const [name, content] of files) {
    if (!name.startsWith(root)) continue;
    const own = name.slice(root.length);
    const isAny = own.startsWith('templates/')
      ? isAnyName && code.includes('.Template')
      : isAnyFile && !/^(charts\/|(values|Chart)\.yaml$)/.test(own);
    if (isAny || names.has(own.replace(/^templates\//, ''))) texts.add(content);
  }
  const found = code.matchAll(/\.(?:Values(?:\.AsMap)?|Subcharts)\b((?:\.\w+)*)/g);
  const paths = [...new Set([...found].map(([, one]) => `${one}.`))];
  const values = paths.length === 0 ? [] : [null, ...paths].flatMap(valuesBelow);
  for (const { value } of values) for (const inner of textsIn(value)) texts.add(inner);
  // A helper that is given the whole chart takes a version from it.
  const fields = [...code.matchAll(/\.Chart\b(?:\.(\w+))?/g)].flatMap(
    ([, name]) => name?.toLowerCase() ?? ['version', 'appversion'],
  );
  return { texts, values, fields, readsCluster: readsCluster(code) };
}

interface ScopedValue {
  readonly name: string;
  /** Its path below `.Values`, between dots; null where that is not known. */
  readonly seenAs: string | null;
  readonly value: unknown;
}

/** The values that are at hand lack the defaults of a subchart, and those of a subchart around it. */
function defaultsIn({ files }: Chart, root: string): readonly ScopedValue[] {
  return [...files].flatMap(([file, text]) => {
    const folder = /^(.+\/)values\.yaml$/.exec(file)?.[1];
    if (!folder || !root.startsWith(folder)) return [];
    return leavesOf(parseDocument(text, { uniqueKeys: false }).toJS()).map(([path, value]) => ({
      name: `${file}:${path.join('.')}`,
      seenAs: folder === root ? `.${path.join('.')}.` : null,
      value,
    }));
  });
}

/** A subchart sees the global values, and those under its name or an alias. */
function valuesIn({ files, values }: Chart, root: string): readonly ScopedValue[] {
  const [, subchart, nested] = root.split('/');
  const wordsAfter = (key: string, file: string) =>
    [...(files.get(file) ?? '').matchAll(new RegExp(`\\b${key}"?: *["']?([\\w-]+)`, 'g'))].map(
      ([, word]) => word,
    );
  const scopes = [
    ...wordsAfter('name', `charts/${subchart}/Chart.yaml`),
    ...['Chart.yaml', 'requirements.yaml'].flatMap((file) => wordsAfter('alias', file)),
  ];
  return values.flatMap(([name, value]) => {
    const path = name.replace(/\[.*/, '');
    const [first, ...rest] = path.split('.');
    if (root === '' || first === 'global') return { name, seenAs: `.${path}.`, value };
    return scopes.includes(first)
      ? { name, seenAs: nested ? null : `.${rest.join('.')}.`, value }
      : [];
  });
}
