/** Finds the texts and the values that can bear on what one of a chart's templates renders. */
import type { FileTexts } from '../../kube/helm/chart-files.ts';
import { chartOriginOf } from '../../kube/manifest-source.ts';
import { isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { textsIn } from '../select/object-facts.ts';

/** A named template or a file whose name is computed may be any. */
const computesName = /\b(include|template)\s+(?!["`\s]|\(\s*print\s+\S*BasePath\s+"[^"]+"\s*\))/;
const computesFile = /\.Files\b(?!\.\w*(Get|Lines)\w*\s+")/;

type Value = readonly [string, unknown];

interface Chart {
  readonly files: FileTexts;
  readonly templates: readonly (readonly [path: string, text: string])[];
  readonly definitions: readonly { readonly name: string; readonly text: string }[];
  readonly values: readonly Value[];
}

/** @param objects what the chart renders, which knows its values */
export function readTemplates(files: FileTexts, objects: readonly KubeObject[]): Chart {
  const templates = [...files].filter(([path]) => /^(charts\/[^/]+\/)*templates\//.test(path));
  const values = objects.map(chartOriginOf).find((origin) => origin !== null)?.values ?? [];
  return {
    files,
    templates,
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

/** The template with all that it names in turn. A value can be a template too, for `tpl`. */
export function inputsOf(chart: Chart, path: string): { texts: string[]; values: unknown } {
  const { files, definitions } = chart;
  const root = /^(charts\/[^/]+\/)*/.exec(path)?.[0] ?? '';
  const texts = new Set([files.get(path) ?? '']);
  const values = new Map<string, unknown>();
  const ownValues = valuesIn(chart, root);
  // The values that are at hand lack a subchart's defaults.
  const defaults = [...files].flatMap(([name, text]) => {
    const folder = /^(.+\/)values\.yaml$/.exec(name)?.[1];
    return folder && root.startsWith(folder) ? text : [];
  });
  for (const text of defaults) texts.add(text);
  for (const text of texts) {
    const code = actionsIn(text);
    if (code === '') continue;
    const names = [...code.matchAll(/(?<=["`])\/?([^\s"`]+)(?=["`])/g)].map(([, name]) => name);
    const [isAnyName, isAnyFile] = [computesName.test(code), computesFile.test(code)];
    if (/\.Chart\.(App)?Version/.test(code)) names.push('Chart.yaml');
    for (const one of definitions) if (isAnyName || names.includes(one.name)) texts.add(one.text);
    for (const [name, content] of files) {
      if (!name.startsWith(root)) continue;
      const own = name.slice(root.length);
      const isAny = own.startsWith('templates/')
        ? isAnyName && code.includes('.Template')
        : isAnyFile && !/^(charts\/|values\.yaml$)/.test(own);
      if (isAny || names.includes(own.replace(/^templates\//, ''))) texts.add(content);
    }
    const paths = [...code.matchAll(/\.(?:Values(?:\.AsMap)?|Subcharts)\b((?:\.\w+)*)/g)];
    for (const { name, seenAs, value } of ownValues) {
      if (!paths.some(([, one]) => seenAs === null || seenAs.startsWith(`${one}.`))) continue;
      values.set(name, value);
      for (const inner of textsIn(value)) texts.add(inner);
    }
  }
  return { texts: [...texts], values: Object.fromEntries(values) };
}

interface ScopedValue {
  readonly name: string;
  /** Its path below `.Values`, between dots; null where that is not known. */
  readonly seenAs: string | null;
  readonly value: unknown;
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
