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
  type ScalarTag,
  type Tags,
} from 'yaml';
import { describeError, type Position, UsageError } from '../errors.ts';
import { inputLimits } from '../input-limits.ts';
import { cachedByText } from '../text/text-cache.ts';
import { type ExpandedSize, expandAliases } from './aliases.ts';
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
 * `kubernetes` reads YAML as kubectl does (sigs.k8s.io/yaml on yaml.v2, compared with kubectl
 * 1.32): as in YAML 1.1, `yes`, `on` and `y` are booleans, and `0755` and `0o755` are octal; but
 * there are no base-60 numbers, and a timestamp is a string. `helm` is the same, but the last of two
 * equal keys wins. `core` is YAML 1.2 with merge keys, for our own files.
 */
export type YamlDialect = 'kubernetes' | 'helm' | 'core';

/** The library's messages may quote a token of any length. */
const maxMessageLength = 200;

/**
 * Parses a file with any number of documents, or of JSON objects in a row, in linear time. Empty
 * documents are left out.
 * @throws UsageError with file, line and column for a syntax error, a repeated key, an unknown tag,
 * an alias without its anchor or inside it, and a file beyond `inputLimits`
 */
export function parseYaml(text: string, file: string, dialect: YamlDialect): YamlDocument[] {
  const isCached = dialect !== 'core' && text.length <= maxCachedLength;
  return (isCached ? parseParts(text, file, dialect) : null) ?? parseWhole(text, file, dialect);
}

/** A patch reads its files again after each edit, which changes one document of many. */
export const maxCachedLength = 2 ** 18;

/** A text cut before each `---`, which ends a document wherever it stands. */
export function documentTexts(text: string): readonly string[] {
  // A directive belongs to the document after it.
  return /^%/m.test(text) ? [text] : text.split(/(?<=\n)(?=---[ \t\r\n])/);
}

function partParser(
  dialect: YamlDialect,
): (text: string) => readonly [YamlDocument[], ExpandedSize] {
  return cachedByText(maxCachedLength, (text) => {
    const size = noSize();
    return [parseWhole(text, '', dialect, size), size];
  });
}

const partParsers = { kubernetes: partParser('kubernetes'), helm: partParser('helm') };

/** Null for a text with an error, whose position and limits are those of the whole file. */
function parseParts(
  text: string,
  file: string,
  dialect: keyof typeof partParsers,
): YamlDocument[] | null {
  const all: YamlDocument[] = [];
  let [lines, values, characters] = [0, 0, 0];
  try {
    for (const part of documentTexts(normalized(text))) {
      const [documents, size] = partParsers[dialect](part);
      values += size.values;
      characters += size.characters;
      if (values > inputLimits.values || characters > inputLimits.fileBytes) return null;
      for (const document of documents) all.push(placedAfter(document, file, lines));
      lines += part.split('\n').length - 1;
    }
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
  return all;
}

function placedAfter(document: YamlDocument, file: string, lines: number): YamlDocument {
  const moved = (at: Position): Position => ({ ...at, file, line: at.line + lines });
  return {
    value: structuredClone(document.value),
    positionOf: (path, textLine) => moved(document.positionOf(path, textLine)),
    positionOfKey: (path) => moved(document.positionOfKey(path)),
  };
}

function noSize(): ExpandedSize {
  return { values: 0, characters: 0, hasAliases: false };
}

function parseWhole(
  text: string,
  file: string,
  dialect: YamlDialect,
  size: ExpandedSize = noSize(),
): YamlDocument[] {
  const lineCounter = new LineCounter();
  const at = (offset: number): Position => {
    const { line, col } = lineCounter.linePos(offset);
    return { file, line: Math.max(1, line), column: Math.max(1, col) };
  };
  const refuse: Refuse = (offset, message, kind) =>
    new UsageError(message.slice(0, maxMessageLength), {
      position: at(offset),
      ...(kind && { kind }),
    });
  const composer = new Composer({
    logLevel: 'silent',
    uniqueKeys: false, // expandAliases checks them
    resolveKnownTags: false,
    ...(dialect === 'core'
      ? { version: '1.2', merge: true }
      : { version: '1.1', schema: 'yaml-1.1', customTags: goTags }),
  });
  const documents: YamlDocument[] = [];
  const tree = syntaxTree(normalized(text), lineCounter.addNewLine, refuse);
  // A document is forced, because errors outside of any document would be lost.
  for (const document of composer.compose(tree, true)) {
    const problem = document.errors[0] ?? document.warnings[0];
    if (problem) throw refuse(problem.pos[0], `not valid YAML: ${problem.message}`);
    const root = document.contents;
    if (root === null || isEmptyScalar(root)) continue;
    expandAliases(root, size, refuse, dialect === 'helm');
    let value: unknown;
    try {
      value = document.toJS();
    } catch (cause) {
      throw refuse(root.range[0], `not valid YAML: ${describeError(cause)}`);
    }
    documents.push({
      value,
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

/**
 * YAML ends a line at a lone CR too, and the library does not. Files that were joined with `cat`
 * keep the byte order mark of each.
 */
function normalized(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n').replaceAll(/^\ufeff+/gm, '');
}

const octal12: ScalarTag = {
  default: true,
  tag: 'tag:yaml.org,2002:int',
  format: 'OCT',
  test: /^[-+]?0o[0-7]+$/,
  resolve: (text) => Number(text.replace(/^[-+]/, '')) * (text.startsWith('-') ? -1 : 1),
};

/** The library reads `.` and `e5` as floats (NaN), but Go's YAML requires a digit in front. */
const floatTest = /^[-+]?(\d[\d_]*\.[\d_]*|\.\d[\d_]*)$/;
const exponentTest = /^[-+]?(\d[\d_]*(\.[\d_]*)?|\.\d[\d_]*)[eE][-+]?\d+$/;

function goTags(tags: Tags): Tags {
  const kept = tags.flatMap((tag): Tags => {
    if (typeof tag === 'string' || !('test' in tag) || !tag.test) return [tag];
    if (tag.format === 'TIME' || tag.tag.endsWith(':timestamp')) return [];
    if (tag.test.test('.')) return [{ ...tag, test: floatTest }];
    return tag.test.test('e5') ? [{ ...tag, test: exponentTest }] : [tag];
  });
  return [octal12, ...kept.filter((tag) => typeof tag === 'string' || !notJson.test(tag.tag))];
}

/** Tags whose values JSON cannot hold. */
const notJson = /:(binary|omap|pairs|set)$/;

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
