import { isAlias, isMap, isScalar, isSeq, type ParsedNode } from 'yaml';
import { inputLimits, mebibytes } from '../input-limits.ts';
import { tooManyValues } from './size.ts';
import { type Refuse, tooDeep } from './tokens.ts';

const noAnchor = 'this alias has no anchor before it; put a text that begins with * in quotes';

/** How much a file holds so far with its aliases expanded. */
export interface ExpandedSize {
  values: number;
  characters: number;
  hasAliases: boolean;
}

interface Anchor {
  readonly node: ParsedNode;
  /** Null while the node is still being read. */
  size: (Omit<ExpandedSize, 'hasAliases'> & { readonly levels: number }) | null;
}

/**
 * Replaces each alias by the node that it names, refuses repeated keys, and adds to `total`. The
 * library does the first two in quadratic time, and limits the number of aliases instead of their size.
 * @param mayRepeatKeys keeps the last of equal keys instead
 */
export function expandAliases(
  root: ParsedNode,
  total: ExpandedSize,
  refuse: Refuse,
  mayRepeatKeys: boolean,
): void {
  const anchors = new Map<string, Anchor>();
  /** The deepest level reached within the node that is being read. */
  let deepest = 0;

  function add(at: ParsedNode, values: number, characters: number, depth: number): void {
    total.values += values;
    total.characters += characters;
    deepest = Math.max(deepest, depth);
    if (depth > inputLimits.depth) throw refuse(at.range[0], tooDeep, 'over-limit');
    if (total.values <= inputLimits.values && total.characters <= inputLimits.fileBytes) return;
    if (!total.hasAliases && total.values > inputLimits.values)
      throw refuse(at.range[0], tooManyValues, 'over-limit');
    const limit = `${inputLimits.values} values or ${mebibytes(inputLimits.fileBytes)}`;
    const how = total.hasAliases ? 'with its aliases expanded, ' : '';
    throw refuse(at.range[0], `${how}the file exceeds the limit of ${limit}`, 'over-limit');
  }

  function expand(node: ParsedNode, depth: number): ParsedNode {
    if (isAlias(node)) {
      const anchor = anchors.get(node.source);
      // The name stays out, because it may be a password that lacks its quotes.
      if (!anchor) throw refuse(node.range[0], `not valid YAML: ${noAnchor}`);
      const name = `the alias *${node.source}`;
      if (!anchor.size) throw refuse(node.range[0], `${name} is inside the value that it names`);
      total.hasAliases = true;
      add(node, anchor.size.values, anchor.size.characters, depth + anchor.size.levels);
      return anchor.node;
    }
    if (node.anchor === undefined) return expandWithin(node, depth);
    const anchor: Anchor = { node, size: null };
    anchors.set(node.anchor, anchor);
    const before = { ...total, deepest };
    deepest = depth;
    expandWithin(node, depth);
    anchor.size = {
      values: total.values - before.values,
      characters: total.characters - before.characters,
      levels: deepest - depth,
    };
    deepest = Math.max(deepest, before.deepest);
    return node;
  }

  function expandWithin(node: ParsedNode, depth: number): ParsedNode {
    if (isScalar(node)) add(node, 1, node.source.length, depth);
    else add(node, 1, 0, depth + 1);
    if (isSeq<ParsedNode>(node)) node.items = node.items.map((item) => expand(item, depth + 1));
    if (!isMap<ParsedNode, ParsedNode | null>(node)) return node;
    const pairs = new Map<unknown, (typeof node.items)[number]>();
    for (const pair of node.items) {
      const [offset] = pair.key.range;
      pair.key = expand(pair.key, depth + 1);
      if (!isScalar(pair.key)) {
        throw refuse(offset, 'a key must be text; if this is a {{ template }}, render it first');
      }
      if (pairs.delete(pair.key.value) && !mayRepeatKeys)
        throw refuse(offset, 'not valid YAML: Map keys must be unique');
      pairs.set(pair.key.value, pair);
      if (pair.value !== null) pair.value = expand(pair.value, depth + 1);
    }
    if (pairs.size < node.items.length) node.items = [...pairs.values()];
    return node;
  }

  expand(root, 0);
}
