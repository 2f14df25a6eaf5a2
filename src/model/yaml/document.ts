import {
  Composer,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type ParsedNode,
} from 'yaml';
import { describeError, type Position, UsageError } from '../errors.ts';
import { type ExpandedSize, expandAliases } from './aliases.ts';
import { goDocuments } from './go-parser.ts';
import { goValue } from './go-values.ts';
import { type Refuse, syntaxTree } from './tokens.ts';

/** Keys and indexes from the root of a document, for example `['spec', 'ports', 0, 'name']`. */
export type YamlPath = readonly (string | number)[];

/** One document of a YAML file: its plain value, and the position of each part in the file. */
export interface YamlDocument {
  readonly value: unknown;
  /**
   * The position of the value at `path`, or of its nearest existing parent. `textLine`, from 0,
   * names a line within the value; only a `|` block has its lines in the file.
   */
  positionOf(path: YamlPath, textLine?: number): Position;
  /** The position of the last key in `path` itself, for "this field is unknown". */
  positionOfKey(path: YamlPath): Position;
}

/**
 * `kubernetes` reads YAML as kubectl and Helm do: `yes` and `on` are booleans, `0755` is octal, the
 * last of two equal keys wins, and a merge key overrides the keys before it. `kustomize` is the same,
 * but it refuses a repeated key, and a merge key overrides nothing. `core` is YAML 1.2 with merge keys,
 * for our own files; it refuses repeated keys and unknown tags.
 */
export type YamlDialect = 'kubernetes' | 'kustomize' | 'core';

/** The library's messages may quote a token of any length. */
const maxMessageLength = 200;

/**
 * Parses a file with any number of documents, or of JSON objects in a row, in linear time. Empty
 * documents are left out.
 * @throws UsageError with file, line and column for a syntax error, an alias without its anchor or
 * inside it, and a file beyond `inputLimits`
 */
export function parseYaml(given: string, file: string, dialect: YamlDialect): YamlDocument[] {
  const text = normalized(given);
  const at = positionFinder(text, file);
  const refuse: Refuse = (offset, message, kind) =>
    new UsageError(message.slice(0, maxMessageLength), {
      position: at(offset),
      ...(kind && { kind }),
    });
  const size: ExpandedSize = { values: 0, characters: 0, hasAliases: false };
  const documents: YamlDocument[] = [];
  for (const { root, toValue } of treesOf(text, dialect, refuse)) {
    if (root === null || isEmptyScalar(root)) continue;
    expandAliases(root, size, refuse, dialect === 'kubernetes');
    documents.push({
      value: toValue(),
      positionOf: (path, textLine) => {
        const { valueOffset, node } = locate(root, path);
        const start = at(valueOffset);
        if (textLine === undefined || !isScalar(node) || node.type !== 'BLOCK_LITERAL')
          return start;
        return { file, line: start.line + 1 + textLine, column: 1 };
      },
      positionOfKey: (path) => at(locate(root, path).keyOffset),
    });
  }
  return documents;
}

/** A text cut before each `---`, which ends a document wherever it stands. */
export function documentTexts(text: string): readonly string[] {
  // A directive belongs to the document after it.
  return /^%/m.test(text) ? [text] : text.split(/(?<=\n)(?=---[ \t\r\n])/);
}

interface Tree {
  readonly root: ParsedNode | null;
  /** To be called once the aliases are expanded. */
  toValue(): unknown;
}

function* treesOf(text: string, dialect: YamlDialect, refuse: Refuse): Generator<Tree> {
  if (dialect === 'core') return yield* coreTrees(text, refuse);
  for (const root of goDocuments(text, refuse)) {
    yield { root, toValue: () => goValue(root, dialect === 'kubernetes', refuse) };
  }
}

function* coreTrees(text: string, refuse: Refuse): Generator<Tree> {
  const composer = new Composer({
    logLevel: 'silent',
    uniqueKeys: false, // expandAliases checks them
    resolveKnownTags: false,
    version: '1.2',
    merge: true,
  });
  // A document is forced, because errors outside of any document would be lost.
  for (const document of composer.compose(syntaxTree(text, refuse), true)) {
    const problem = document.errors[0] ?? document.warnings[0];
    // After a colon, the library quotes the token, which may be a password.
    const reason = problem?.message.replace(/(?<=\w): .*/s, '');
    if (problem) throw refuse(problem.pos[0], `not valid YAML: ${reason}`);
    const toValue = (): unknown => {
      try {
        return document.toJS();
      } catch (cause) {
        throw refuse(document.contents?.range[0] ?? 0, `not valid YAML: ${describeError(cause)}`);
      }
    };
    yield { root: document.contents, toValue };
  }
}

/** Counts the lines when the first position is asked for. */
function positionFinder(text: string, file: string): (offset: number) => Position {
  const lines = new LineCounter();
  return (offset) => {
    if (lines.lineStarts.length === 0) {
      lines.addNewLine(0);
      for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
    }
    const { line, col } = lines.linePos(offset);
    return { file, line, column: col };
  };
}

/**
 * YAML ends a line at a lone CR too, and the library does not. Files that were joined with `cat`
 * keep the byte order mark of each.
 */
function normalized(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n').replaceAll(/^\ufeff+/gm, '');
}

function isEmptyScalar(node: ParsedNode): boolean {
  return isScalar(node) && node.value === null && (node.source ?? '') === '';
}

/** The yaml library represents a merge key as a symbol. */
function isMergeKey(value: unknown): boolean {
  return value === '<<' || (typeof value === 'symbol' && value.description === '<<');
}

/** Follows the path from the root as far as it exists, through merge keys. */
function locate(root: ParsedNode, path: YamlPath) {
  let node: Node | null = root;
  let keyOffset = root.range[0];
  let valueOffset = keyOffset;
  for (const step of path) {
    const next = child(node, step);
    if (!next) break;
    keyOffset = next.keyOffset;
    // The position of a map or list is best given by its key, that of a scalar by the value itself.
    const inMap = typeof step === 'string';
    valueOffset =
      next.node?.range && !(inMap && isCollection(next.node)) ? next.node.range[0] : keyOffset;
    node = next.node;
  }
  return { valueOffset, keyOffset, node };
}

function child(
  node: Node | null,
  step: string | number,
): { node: Node | null; keyOffset: number } | null {
  if (isSeq(node) && typeof step === 'number') {
    const item = node.items[step];
    return isNode(item) && item.range ? { node: item, keyOffset: item.range[0] } : null;
  }
  if (!isMap(node)) return null;
  for (const pair of node.items) {
    const key = isNode(pair.key) ? pair.key : null;
    if (!key?.range || !isScalar(key) || String(key.value) !== String(step)) continue;
    return { node: isNode(pair.value) ? pair.value : null, keyOffset: key.range[0] };
  }
  for (const pair of node.items) {
    if (!isScalar(pair.key) || !isMergeKey(pair.key.value)) continue;
    for (const source of isSeq(pair.value) ? pair.value.items : [pair.value]) {
      const found = isNode(source) ? child(source, step) : null;
      if (found) return found;
    }
  }
  return null;
}
