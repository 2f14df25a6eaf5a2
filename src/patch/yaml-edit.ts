import {
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  parseAllDocuments,
  type Range,
  type Scalar,
  stringify,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { UsageError } from '../model/errors.ts';
import { asMap, canonicalJson, fieldAt } from '../model/json-value.ts';
import { parseYaml, type YamlPath } from '../model/yaml/document.ts';

/** A new value for one path of a document. */
export interface YamlEdit {
  /** Counts the documents that are not empty, from 0. */
  readonly document: number;
  /** Its last step may be a new key, or the index after a list's last item. */
  readonly path: YamlPath;
  /** Undefined removes it. */
  readonly value: unknown;
}

/** The values of a file's documents, as kubectl reads them; null when it does not parse. */
export function documentsOf(text: string): unknown[] | null {
  try {
    return parseYaml(text, '', 'kubernetes').map(({ value }) => value);
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

/** The syntax trees of the same documents. */
export function rootsOf(text: string): readonly Node[] {
  return parseAllDocuments(text, { uniqueKeys: false }).flatMap(({ contents }) =>
    isCollection(contents) ? contents : [],
  );
}

/**
 * The text with one value changed and every other character as it was. Null when the result would
 * mean anything else, as it does when an alias shares the value.
 */
export function editYaml(text: string, edit: YamlEdit): string | null {
  const root = rootsOf(text)[edit.document];
  const parent = isCollection(root) ? root.getIn(edit.path.slice(0, -1), true) : null;
  if (!isMap(parent) && !isSeq(parent)) return null;
  const edited = spliced(text, parent, edit, isMap(root) && root.flow === true);
  if (edited === null) return null;
  return canonicalJson(documentsOf(edited)) === canonicalJson(expected(text, edit)) ? edited : null;
}

function expected(text: string, { document, path, value }: YamlEdit): unknown {
  const documents: unknown[] = JSON.parse(JSON.stringify(documentsOf(text) ?? []));
  const parent = fieldAt(documents[document], path.slice(0, -1));
  const key = path.at(-1) ?? '';
  if (Array.isArray(parent)) parent.splice(Number(key), 1, ...(value === undefined ? [] : [value]));
  else Object.assign(asMap(parent), { [key]: value });
  return documents;
}

function spliced(
  text: string,
  parent: YAMLMap | YAMLSeq,
  { path, value }: YamlEdit,
  isJson: boolean,
): string | null {
  const key = path.at(-1) ?? '';
  const node: unknown = parent.get(key, true);
  const replace = (from: number, to: number, by: string) =>
    `${text.slice(0, from)}${by}${text.slice(to)}`;
  const eol = text[lineStart(text, rangeOf(parent)[0]) - 2] === '\r' ? '\r\n' : '\n';
  const inline = (like: unknown) =>
    isJson ? JSON.stringify(value) : key === 'defaultMode' ? octal(value) : flowText(value, like);
  if (value === undefined) {
    const first = isMap(parent) ? parent.items.find((pair) => pair.value === node)?.key : node;
    if (parent.flow || !isNode(first)) return null;
    const [from, to] = [lineStart(text, rangeOf(first)[0]), lineEnd(text, endOf(node))];
    return replace(text.lastIndexOf(eol, from), to, '');
  }
  if (isScalar(node)) {
    const [from, to] = rangeOf(node);
    const source = text.slice(from, to);
    if (node.type === 'BLOCK_LITERAL')
      return replace(from, to, blockText(source, String(node.value), String(value), eol));
    return source.includes('\n') ? null : replace(from, to, inline(node));
  }
  const last = parent.items.at(-1);
  if (node !== undefined || last === undefined) return null;
  const end = endOf(parent, true);
  if (parent.flow) {
    const name = isMap(parent) ? `${isJson ? JSON.stringify(key) : key}: ` : '';
    const lastLine = text.slice(lineStart(text, end), end);
    const isOneLine = !text.slice(rangeOf(parent)[0], end).includes('\n');
    const gap = isOneLine ? ' ' : `${eol}${/^ */.exec(lastLine)?.[0]}`;
    return replace(end, end, `,${gap}${name}${inline(last)}`);
  }
  const indent = ' '.repeat(rangeOf(parent)[0] - lineStart(text, rangeOf(parent)[0]));
  const lines =
    typeof value === 'object'
      ? stringify(isMap(parent) ? { [key]: value } : [value], {
          version: '1.1',
          lineWidth: 0,
          indentSeq: !/^( *)\w+:\r?\n\1- /m.test(text),
        })
      : `${isMap(parent) ? `${key}:` : '-'} ${inline(last)}`;
  const at = lineEnd(text, end);
  return replace(at, at, `\n${lines.trimEnd()}`.replaceAll('\n', `${eol}${indent}`));
}

function octal(mode: unknown): string {
  return `0${Number(mode).toString(8)}`;
}

/** A value on one line, in the quotes of the scalar that it replaces or follows. */
function flowText(value: unknown, like: unknown): string {
  if (typeof value !== 'string') return JSON.stringify(value);
  const type: Scalar['type'] = isScalar(like) ? like.type : 'PLAIN';
  if (type === 'QUOTE_SINGLE' && !value.includes('\n')) return `'${value.replaceAll("'", "''")}'`;
  const isPlain =
    /^[\w$/-][\w$/(). -]*$/.test(value) && stringify(value, { version: '1.1' }) === `${value}\n`;
  return type !== 'QUOTE_DOUBLE' && isPlain ? value : JSON.stringify(value);
}

/** A `|` block with only those lines written anew in which the texts differ. */
function blockText(source: string, before: string, after: string, eol: string): string {
  const [header = '', ...lines] = source.split(/(?<=\n)/);
  const [old, now] = [before, after].map((one) => one.replace(/\n$/, '').split('\n'));
  const { start, removed, added } = changedRange(old ?? [], now ?? []);
  const sample = old?.findIndex((line) => line.trim() !== '') ?? 0;
  const indent = ' '.repeat((lines[sample] ?? '').indexOf(old?.[sample] ?? ''));
  const ended = lines.map((line) => (line.endsWith('\n') ? line : `${line}${eol}`));
  ended.splice(start, removed, ...added.map((line) => `${line && indent}${line}${eol}`));
  const block = `${header}${ended.join('')}`;
  return source.endsWith('\n') ? block : block.replace(/\r?\n$/, '');
}

/** The one splice that turns the first list of lines into the second. */
export function changedRange(before: readonly string[], after: readonly string[]) {
  const shorter = Math.min(before.length, after.length);
  let [start, tail] = [0, 0];
  while (start < shorter && before[start] === after[start]) start++;
  while (start + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const added = after.slice(start, after.length - tail);
  return { start, removed: before.length - tail - start, added };
}

export function rangeOf(node: Node): Range {
  return node.range ?? [0, 0, 0];
}

/** Where a node's last value ends. The range of a block collection may include later comments. */
function endOf(node: unknown, entersFlow = false): number {
  if (!isNode(node)) return 0;
  if (isCollection(node) && (!node.flow || entersFlow))
    return endOf(isMap(node) ? node.items.at(-1)?.value : node.items.at(-1));
  return rangeOf(node)[1];
}

function lineStart(text: string, offset: number): number {
  return text.lastIndexOf('\n', offset - 1) + 1;
}

/** Before the line break of the line in which a value ends. */
function lineEnd(text: string, end: number): number {
  const lineFeed = text.indexOf('\n', end - 1);
  if (lineFeed < 0) return text.length;
  return text[lineFeed - 1] === '\r' ? lineFeed - 1 : lineFeed;
}
