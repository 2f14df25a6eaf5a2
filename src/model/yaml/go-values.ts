/** What scalars and merge keys mean to Go's YAML (go.yaml.in/yaml/v2, resolve.go and decode.go). */

import { isMap, isScalar, isSeq, type Pair, type ParsedNode, type YAMLMap } from 'yaml';
import type { Refuse } from './tokens.ts';

const spellings: readonly (readonly [words: string, value: unknown])[] = [
  ['y Y yes Yes YES true True TRUE on On ON', true],
  ['n N no No NO false False FALSE off Off OFF', false],
  [' ~ null Null NULL', null],
  ['.nan .NaN .NAN', Number.NaN],
  ['.inf .Inf .INF +.inf +.Inf +.INF', Number.POSITIVE_INFINITY],
  ['-.inf -.Inf -.INF', Number.NEGATIVE_INFINITY],
];
const words = new Map(
  spellings.flatMap(([all, value]) => all.split(' ').map((word) => [word, value] as const)),
);
const integer = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+)$/i;
const decimal = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;

/** As in YAML 1.1, but without base-60 numbers, and a timestamp is a text. */
function plainValue(text: string): unknown {
  if (words.has(text)) return words.get(text);
  if (!/^([-+\d]|\.\d)/.test(text)) return text;
  const bare = text.replaceAll('_', '');
  const [, sign, digits] = integer.exec(bare) ?? [];
  const size = Number(digits?.replace(/^0(?=\d)/, '0o'));
  if (size < 2 ** 64) return sign === '-' ? 0 - size : size;
  return decimal.test(bare) && Number.isFinite(Number(bare)) ? Number(bare) + 0 : text;
}

/** Undefined for a value that does not fit its tag. An unknown tag makes it a text. */
export function scalarValue(text: string, isPlain: boolean, tag?: string): unknown {
  if (tag === undefined) return isPlain ? plainValue(text) : text;
  // Go would decode the escape, and might find a tag that it knows.
  if (tag.includes('%')) return undefined;
  const value = plainValue(text);
  switch (tag.replace(/^!<tag:yaml\.org,2002:(\w+)>$/, '!!$1')) {
    case '!!binary':
      return Buffer.from(text, 'base64').toString('utf8');
    case '!!null':
      return value === null ? value : undefined;
    case '!!bool':
      return typeof value === 'boolean' ? value : undefined;
    case '!!int':
    case '!!float':
      return typeof value === 'number' ? value : undefined;
    default:
      return text;
  }
}

type Entry = Pair<ParsedNode, ParsedNode | null>;

/**
 * The plain value of a node without aliases. Each merge key gives way to the entries that it brings,
 * so that a field's position is where its value is written.
 * @param mergesOverride whether those entries replace the ones written before the merge key
 */
export function goValue(root: ParsedNode, mergesOverride: boolean, refuse: Refuse): unknown {
  const nameOf = ({ key }: Entry): string => String(isScalar(key) ? key.value : '');
  const isMerge = ({ key }: Entry): boolean => isScalar(key) && typeof key.value === 'symbol';

  function mergedBy({ key, value }: Entry): Entry[] {
    // The first map of a list wins.
    return (isSeq<ParsedNode>(value) ? value.items.toReversed() : [value]).flatMap((source) => {
      if (isMap<ParsedNode, ParsedNode | null>(source)) return entriesOf(source);
      throw refuse(key.range[0], 'not valid YAML: << takes a map or a list of maps');
    });
  }

  function entriesOf(map: YAMLMap<ParsedNode, ParsedNode | null>): Entry[] {
    if (!map.items.some(isMerge)) return map.items;
    const all = map.items.flatMap((entry) => (isMerge(entry) ? mergedBy(entry) : entry));
    const winners = mergesOverride ? [] : map.items.filter((entry) => !isMerge(entry));
    map.items = [...new Map([...all, ...winners].map((entry) => [nameOf(entry), entry])).values()];
    return map.items;
  }

  function plain(node: ParsedNode | null): unknown {
    if (isSeq<ParsedNode>(node)) return node.items.map(plain);
    if (!isMap<ParsedNode, ParsedNode | null>(node)) return isScalar(node) ? node.value : null;
    return Object.fromEntries(entriesOf(node).map((entry) => [nameOf(entry), plain(entry.value)]));
  }

  return plain(root);
}
