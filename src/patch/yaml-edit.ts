import { isDeepStrictEqual } from 'node:util';
import { isCollection, type Node, parseAllDocuments } from 'yaml';
import { UsageError } from '../model/errors.ts';
import { asList, asMap, canonicalJson, fieldAt } from '../model/json-value.ts';
import { documentTexts, parseYaml, type YamlPath } from '../model/yaml/document.ts';
import { blockYaml, lineBreakOf, rewritten } from './yaml-splices.ts';

/** A new value for one path of a document. */
export interface YamlEdit {
  /** Counts the documents that are not empty, from 0. The one after the last is added. */
  readonly document: number;
  /**
   * The path's steps may be new keys, or the index after a list's last item. Empty: the whole
   * document.
   */
  readonly path: YamlPath;
  /** Undefined removes the value. In a map or list, only the parts that differ are rewritten. */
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

/** One document's syntax tree. Earlier documents are replaced by blanks to preserve offsets. */
function rootAt(text: string, document: number): Node | undefined {
  let [offset, rest] = [0, document];
  for (const part of documentTexts(text)) {
    const count = documentsOf(part)?.length ?? 0;
    if (rest < count) return rootsOf(offset > 0 ? '\n'.padStart(offset) + part : part)[rest];
    offset += part.length;
    rest -= count;
  }
  return undefined;
}

function hasDocuments(text: string, expected: readonly unknown[]): boolean {
  const documents = documentsOf(text);
  return (
    documents?.length === expected.length &&
    documents.every(
      (one, at) =>
        isDeepStrictEqual(one, expected[at]) || canonicalJson(one) === canonicalJson(expected[at]),
    )
  );
}

/**
 * The text with one value changed and every other character as it was. Null when the result would
 * mean anything else, as it does when an alias shares the value.
 */
export function editYaml(text: string, edit: YamlEdit): string | null {
  if (text.startsWith('\ufeff'))
    return editYaml(text.slice(1), edit)?.replace(/^/, '\ufeff') ?? null;
  const documents = documentsOf(text);
  if (documents === null) return null;
  const old = documents[edit.document];
  const now = withValue(old, edit.path, edit.value);
  const expected = documents.toSpliced(edit.document, 1, now);
  const root = rootAt(text, edit.document);
  for (const keepsFolding of [true, false]) {
    const edited = root
      ? rewritten({ text, root, keepsFolding }, old, now)
      : withDocument(text, now, documents.length === 0);
    if (edited !== null && hasDocuments(edited, expected)) return edited;
  }
  return null;
}

/** A copy with another value at a path; undefined removes it. */
export function withValue(old: unknown, [step, ...rest]: YamlPath, value: unknown): unknown {
  if (step === undefined) return value;
  if (value === undefined && fieldAt(old, [step]) === undefined) return old;
  const inner = withValue(fieldAt(old, [step]), rest, value);
  if (typeof step === 'number')
    return asList(old).toSpliced(step, 1, ...(inner === undefined ? [] : [inner]));
  const { [step]: _, ...others } = asMap(old);
  return inner === undefined ? others : { ...asMap(old), [step]: inner };
}

/** The text with a new document directly before or after another one. */
export function withDocumentBeside(text: string, document: number, value: unknown): string | null {
  const documents = documentsOf(text) ?? [];
  const [start = 0] = rootAt(text, document)?.range ?? [];
  const markers = [...text.matchAll(/^---\s/gm)].map(({ index }) => index);
  const next = markers.find((index) => index > start);
  // A line break after the last line could become part of its value.
  const isAfter = next !== undefined || text.endsWith('\n');
  const at = isAfter ? (next ?? text.length) : markers.at(-1);
  const edited =
    at === undefined
      ? withDocument(text, value, false)
      : text.slice(0, at) +
        `---\n${blockYaml(value, text)}\n`.replaceAll('\n', lineBreakOf(text)) +
        text.slice(at);
  const expected = documents.toSpliced(document + Number(isAfter || at === undefined), 0, value);
  return hasDocuments(edited, expected) ? edited : null;
}

function withDocument(text: string, value: unknown, isFirst: boolean): string {
  const start = text === '' || text.endsWith('\n') ? '' : '\n';
  const marker = isFirst || /\n---\s*$/.test(text) ? '' : '---\n';
  return text + `${start}${marker}${blockYaml(value, text)}\n`.replaceAll('\n', lineBreakOf(text));
}
