/** Writes a changed value into its YAML text, in the style of what stands around it. */
import {
  Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Range,
  type Scalar,
  stringify,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { asList, asMap, canonicalJson, isMap as isJsonMap } from '../model/json-value.ts';
import { alignment, changedRange } from './alignment.ts';

interface Page {
  readonly text: string;
  readonly root: Node;
  /** Whether to change single words of a folded text, which cannot express every change. */
  readonly keepsFolding: boolean;
}

interface Splice {
  readonly from: number;
  readonly to: number;
  /** Its line breaks are line feeds. */
  readonly by: string;
}

/** Null where the node has to be written anew as a whole. */
type Splices = readonly Splice[] | null;
type Collection = YAMLMap | YAMLSeq;
type Key = string | number;

/** The caller has to check what the result means. */
export function rewritten(page: Page, old: unknown, now: unknown): string | null {
  const { text, root } = page;
  const [from, to] = rangeOf(root);
  const isEmpty = isCollection(root) && root.items.length === 0;
  const splices = isEmpty ? [{ from, to, by: blockYaml(now, text) }] : within(page, root, old, now);
  return (
    splices
      ?.toSorted((a, b) => a.from - b.from || a.to - b.to)
      .reduceRight(
        (all, { from, to, by }) =>
          all.slice(0, from) + by.replaceAll('\n', lineBreakOf(text, from)) + all.slice(to),
        text,
      ) ?? null
  );
}

function within(page: Page, node: unknown, old: unknown, now: unknown): Splices {
  if (canonicalJson(old) === canonicalJson(now)) return [];
  if (isScalar(node) && typeof now === 'string') return inText(page, node, String(old), now);
  if (!isCollection(node) || node.items.length === 0 || Object.keys(now ?? {}).length === 0)
    return null;
  if (isMap(node) && isJsonMap(now)) {
    const keys = node.items.map(({ key }) =>
      String(isAlias(key) ? key.resolve(new Document(page.root)) : key),
    );
    const changed = Object.keys({ ...asMap(old), ...now }).filter(
      (key) => canonicalJson(asMap(old)[key]) !== canonicalJson(now[key]),
    );
    return joined(
      changed.map((key) => {
        const index = keys.lastIndexOf(key);
        if (now[key] === undefined) return removal(page, node, index);
        return index < 0
          ? insertion(page, node, keys.length, key, now[key])
          : replacement(page, node, index, asMap(old)[key], now[key]);
      }),
    );
  }
  if (!isSeq(node) || !Array.isArray(now)) return null;
  const texts = (list: unknown) => asList(list).map((item) => canonicalJson(item));
  return joined(
    alignment(texts(old), texts(now)).flatMap(({ start, removed, newStart, added }) =>
      Array.from({ length: Math.max(removed, added) }, (_, offset) => {
        const [index, item] = [start + offset, now[newStart + offset]];
        if (offset >= added) return removal(page, node, index);
        return offset < removed
          ? replacement(page, node, index, asList(old)[index], item)
          : insertion(page, node, start + removed, index, item);
      }),
    ),
  );
}

function joined(parts: readonly Splices[]): Splices {
  return parts.every((part) => part !== null) ? parts.flat() : null;
}

function replacement(
  page: Page,
  parent: Collection,
  index: number,
  old: unknown,
  now: unknown,
): Splices {
  const { text } = page;
  const item = parent.items[index];
  const [key, node] = isPair(item) ? [String(item.key), item.value] : [index, item];
  // A script in a flow list would be one long line of escapes.
  const hasLines = (list: unknown) =>
    asList(list).some((one) => typeof one === 'string' && one.includes('\n'));
  const unfolds =
    !parent.flow &&
    isSeq(node) &&
    node.flow &&
    hasLines(now) &&
    !hasLines(old) &&
    !/\s#/.test(text.slice(rangeOf(node)[0], endOf(node)));
  const inner = unfolds ? null : within(page, node, old, now);
  if (inner !== null) return inner;
  // Writing a collection anew would drop its comments, and an alias says that two values are one.
  if (!isNode(node) || isAlias(node)) return [];
  const [from, end] = [rangeOf(node)[0], endOf(node)];
  if (isCollection(node) && /\s#/.test(text.slice(from, end))) return [];
  const isBlock = isCollection(node) ? !node.flow : node.type?.startsWith('BLOCK');
  const isFlow = parent.flow || (isCollection(node) && node.flow && node.items.length > 0);
  if ((isFlow && !unfolds) || (!isBlock && from < end && fitsOneLine(now)))
    return [{ from, to: end, by: inline(page, key, now, isSeq(node) ? node.items[0] : node) }];
  const [head, ...body] = entry(page, parent, key, now, null).split('\n');
  const to = lineEnd(text, end);
  const start = startOf(text, item);
  const rest = isBlock ? text.slice(start, lineEnd(text, start + 1)) : text.slice(end, to);
  const comment = /(^|\s+)#.*/.exec(rest)?.[0].replace(/^#/, ' #') ?? '';
  return [{ from: start, to, by: [head + comment, ...body].join('\n') }];
}

function insertion(
  page: Page,
  parent: Collection,
  index: number,
  key: Key,
  value: unknown,
): Splices {
  const { text } = page;
  const before = parent.items[index - 1];
  const end = endOf(before);
  if (parent.flow) {
    if (before === undefined) return null;
    const name = isPair(before) ? `${inline(page, '', key, before.key)}: ` : '';
    const isOneLine = !text.slice(rangeOf(parent)[0], end).includes('\n');
    const gap = isOneLine ? ' ' : `\n${/^[ \t]*/.exec(text.slice(lineStart(text, end), end))?.[0]}`;
    return [{ from: end, to: end, by: `,${gap}${name}${inline(page, key, value, before)}` }];
  }
  const [written, gap] = [entry(page, parent, key, value, before), `\n${indentOf(text, parent)}`];
  const at = before === undefined ? rangeOf(parent)[0] : lineEnd(text, end);
  return [{ from: at, to: at, by: before === undefined ? written + gap : gap + written }];
}

function removal({ text }: Page, parent: Collection, index: number): Splices {
  const [before, item] = [parent.items[index - 1], parent.items[index]];
  if (item === undefined) return null;
  if (parent.flow) return before ? [{ from: endOf(before), to: endOf(item), by: '' }] : null;
  const start = startOf(text, item);
  const [from, to] = [lineStart(text, start), lineEnd(text, endOf(item))];
  if (from === 0) return [{ from, to: text.indexOf('\n', to) + 1, by: '' }];
  return text.slice(from, start).trim() === '' ? [{ from: lineEnd(text, from), to, by: '' }] : null;
}

/** A pair or an item of a block collection, without the indentation of its first line. */
function entry(page: Page, parent: Collection, key: Key, value: unknown, like: unknown): string {
  if (fitsOneLine(value))
    return `${isMap(parent) ? `${inline(page, '', key, null)}:` : '-'} ${inline(page, key, value, like)}`;
  const lines = blockYaml(isMap(parent) ? { [key]: value } : [value], page.text);
  return lines.replaceAll(/\n(?=.)/g, `\n${indentOf(page.text, parent)}`);
}

function fitsOneLine(value: unknown): boolean {
  return value === null || (typeof value !== 'object' && !String(value).includes('\n'));
}

/** Block style with the indentation of `sample`, and without a last line break. */
export function blockYaml(value: unknown, sample: string): string {
  const document = new Document(value, { version: '1.1', aliasDuplicateObjects: false });
  visit(document, {
    Pair(_, { key, value }) {
      if (String(key) === 'defaultMode' && isScalar(value)) value.format = 'OCT';
    },
  });
  const indent = /^\w+:\r?\n( +)\w/m.exec(sample)?.[1]?.length ?? 2;
  const indentSeq = !/^( *)\w+:\r?\n\1- /m.test(sample);
  return document.toString({ lineWidth: 0, indent, indentSeq }).replace(/\n$/, '');
}

/** A value on one line, in the quotes of the scalar that it replaces or follows. */
function inline(page: Page, key: Key, value: unknown, like: unknown): string {
  if (isMap(page.root) && page.root.flow) return JSON.stringify(value);
  if (key === 'defaultMode' && typeof value === 'number') return `0${value.toString(8)}`;
  if (Array.isArray(value))
    return `[${value.map((one) => inline(page, '', one, like)).join(', ')}]`;
  if (typeof value !== 'string') return JSON.stringify(value);
  const type: Scalar['type'] = isScalar(like) ? like.type : 'PLAIN';
  if (type === 'QUOTE_SINGLE' && !value.includes('\n')) return `'${value.replaceAll("'", "''")}'`;
  const isPlain =
    /^[\w$/-][\w$/(). -]*$/.test(value) && stringify(value, { version: '1.1' }) === `${value}\n`;
  return type !== 'QUOTE_DOUBLE' && isPlain ? value : JSON.stringify(value);
}

/** Only those lines of a `|` block, or those words of a folded text, in which the values differ. */
function inText({ text, keepsFolding }: Page, node: Scalar, old: string, now: string): Splices {
  const [start, end] = rangeOf(node);
  if (!keepsFolding || old.trim() === '' || !text.slice(start, end).includes('\n')) return null;
  const from = node.type?.startsWith('BLOCK') ? text.indexOf('\n', start) + 1 : start;
  const source = text.slice(from, end);
  if (node.type !== 'BLOCK_LITERAL') {
    // Folding changes only white space, so the other characters can be counted.
    const ends = [...source.matchAll(/\S/g)].map(({ index }) => from + index + 1);
    const offsets = node.type?.startsWith('QUOTE') ? ends : [(ends[0] ?? 0) - 1, ...ends];
    const wordsOf = (value: string) => value.match(/\s*\S+/g) ?? [];
    const after = (count: number) =>
      offsets[wordsOf(old).slice(0, count).join('').replaceAll(/\s/g, '').length] ?? end;
    const { start: first, removed, added } = changedRange(wordsOf(old), wordsOf(now));
    return [{ from: after(first), to: after(first + removed), by: added.join('') }];
  }
  const linesOf = (value: string) => value.replace(/\n$/, '').split('\n');
  const [before, after] = [linesOf(old), linesOf(now)];
  const ends = [
    lineEnd(text, from),
    ...[...source.matchAll(/\r?\n|$/g)].map(({ index }) => from + index),
  ];
  const sample = before.findIndex((line) => line.trim() !== '');
  const indent = ' '.repeat(
    Math.max(0, source.split('\n')[sample]?.indexOf(before[sample] ?? '') ?? 0),
  );
  return alignment(before, after).map(({ start: first, removed, newStart, added }) => ({
    from: ends[first] ?? end,
    to: ends[first + removed] ?? end,
    by: after
      .slice(newStart, newStart + added)
      .map((line) => `\n${line && indent}${line}`)
      .join(''),
  }));
}

export function rangeOf(node: Node): Range {
  return node.range ?? [0, 0, 0];
}

/** That of the line at `offset`, or else of the last line that has one. */
export function lineBreakOf(text: string, offset = text.length): string {
  const next = text.indexOf('\n', offset);
  return text[(next < 0 ? text.lastIndexOf('\n') : next) - 1] === '\r' ? '\r\n' : '\n';
}

/** The key of a pair, or the dash of an item. */
function startOf(text: string, item: unknown): number {
  if (isPair(item)) return isNode(item.key) ? rangeOf(item.key)[0] : 0;
  return isNode(item) ? text.lastIndexOf('-', rangeOf(item)[0] - 1) : 0;
}

/** Where a node's last value ends. The range of a block collection may include later comments. */
function endOf(node: unknown): number {
  if (isPair(node)) return endOf(node.value ?? node.key);
  if (isCollection(node) && !node.flow) return endOf(node.items.at(-1));
  return isNode(node) ? rangeOf(node)[1] : 0;
}

function indentOf(text: string, node: Node): string {
  return ' '.repeat(rangeOf(node)[0] - lineStart(text, rangeOf(node)[0]));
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
