/**
 * The texts in the tool's source, without the values that are put into them. The bundle has the
 * finished list in place of this file (scripts/build.ts).
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import tokensOf from 'js-tokens';

let files: { readonly code: string; texts?: readonly string[] }[] | undefined;

/** Those that contain `part`: in lower case, with single blanks and no punctuation at their ends. */
export function ownTexts(part: string): readonly string[] {
  const root = join(import.meta.dirname, '..');
  files ??= globSync('**/*.ts', { cwd: root }).map((name) => ({
    code: readFileSync(join(root, name), 'utf8').toLowerCase(),
  }));
  const texts = files
    .filter(({ code }) => code.includes(part))
    .flatMap((file) => {
      file.texts ??= textsIn(file.code);
      return file.texts.filter((text) => text.includes(part));
    });
  return [...new Set(texts)];
}

function textsIn(code: string): readonly string[] {
  return [...tokensOf(code)]
    .filter(({ type, value }) => /String|Template/.test(type) && !value.endsWith(".ts'"))
    .flatMap(({ value }) => value.replaceAll(/\\(.)/g, unescaped).split('\n'))
    .flatMap((line) => /\p{L}(?:.*\p{L})?/u.exec(line.replaceAll(/\s+/g, ' ')) ?? []);
}

const unescaped = (_: string, sign: string): string => (sign === 'n' ? '\n' : sign);
