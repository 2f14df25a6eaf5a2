import { isAbsolute, join } from 'node:path';
import { type Position, UsageError } from '../../model/errors.ts';
import { isMap } from '../../model/json-value.ts';
import { parseYaml, type YamlDocument, type YamlPath } from '../../model/yaml/document.ts';
import { readTextOrNull } from '../../platform/files.ts';

/** The file names that kustomize looks for. */
export const kustomizationNames: readonly string[] = [
  'kustomization.yaml',
  'kustomization.yml',
  'Kustomization',
];

/** kustomize ends a generated object's name in a hash of its content. */
export function withoutHash(name: string): string {
  return name.replace(/-[24-9bcdfghkmt]{10}$/, '');
}

/** The program's message without log prefixes. It may quote secrets. */
export function wordsOf(stderr: string): string {
  const lines = stderr.split('\n').filter((line) => !/^#|^\s*$/.test(line));
  const text = lines.join('\n').trim();
  const logged = /"command failed" err="([\s\S]*)"$/.exec(text)?.[1]?.replace(/\\(["\\])/g, '$1');
  return (logged ?? text).replace(/^error: /i, '');
}

/**
 * Finds the place in the user's files that the program's message names: a file and line, or an
 * entry of a kustomization. Null when it names none that can be found.
 */
export async function namedPosition(words: string, root: string): Promise<Position | null> {
  // The message names the folder of every level; the last one contains the error.
  const levels = [...words.matchAll(/for path '([^']+)'|of path '([^']+)'/g)];
  for (const level of levels.reverse()) {
    const position = await positionIn(level[1] ?? level[2] ?? '', words);
    if (position !== null) return position;
  }
  return positionIn(root, words);
}

async function positionIn(folder: string, words: string): Promise<Position | null> {
  const named = /in File: (\S+)/.exec(words)?.[1];
  const line = Number(/yaml: line (\d+):/.exec(words)?.[1] ?? Number.NaN);
  if (named !== undefined) {
    const file = isAbsolute(named) ? named : join(folder, named);
    const text = await readTextOrNull(file);
    return text === null ? null : syntaxPosition(file, text, line);
  }
  for (const name of kustomizationNames) {
    const file = join(folder, name);
    const text = await readTextOrNull(file);
    if (text === null) continue;
    if (/invalid Kustomization: yaml: line/.test(words)) return syntaxPosition(file, text, line);
    return entryPosition(folder, file, text, words);
  }
  return null;
}

/** The position where our own parser fails, or else the line in the program's message. */
function syntaxPosition(file: string, text: string, line: number): Position | null {
  try {
    parseYaml(text, file, 'kubernetes');
  } catch (error) {
    if (error instanceof UsageError && error.position) return error.position;
  }
  return Number.isNaN(line) ? null : { file, line: Math.max(1, line), column: 1 };
}

/** The entry of a kustomization that the message quotes; the last quoted text is tried first. */
function entryPosition(folder: string, file: string, text: string, words: string): Position | null {
  // Quoted texts may contain quotes, so every piece between two of them is tried.
  const quoted = words
    .split(/['"`[\]]|literal source |, expected/)
    .map((piece) => piece.trim())
    .filter(Boolean)
    .reverse();
  const isQuotedPatch = (entry: unknown) =>
    typeof entry === 'string' && words.includes(`patch: ${JSON.stringify(entry.trim())}`);
  let documents: YamlDocument[];
  try {
    documents = parseYaml(text, file, 'kubernetes');
  } catch {
    return null;
  }
  for (const document of documents) {
    for (const matches of [isQuotedPatch, ...quoted.map((one) => matcher(folder, one))]) {
      const found = findText(document.value, matches, []);
      if (found) {
        return found.isKey ? document.positionOfKey(found.path) : document.positionOf(found.path);
      }
    }
  }
  return null;
}

/** The message quotes an entry as it is written, or the path that it stands for. */
function matcher(folder: string, quoted: string): (entry: unknown) => boolean {
  return (entry) =>
    entry === quoted || (typeof entry === 'string' && join(folder, entry) === quoted);
}

function findText(
  value: unknown,
  matches: (entry: unknown) => boolean,
  path: YamlPath,
): { path: YamlPath; isKey: boolean } | null {
  if (matches(value)) return { path, isKey: false };
  const steps = Array.isArray(value) ? [...value.keys()] : isMap(value) ? Object.keys(value) : [];
  for (const step of steps) {
    const here = [...path, step];
    if (matches(step)) return { path: here, isKey: true };
    const inner: unknown = Reflect.get(value as object, step);
    const found = findText(inner, matches, here);
    if (found) return found;
  }
  return null;
}
