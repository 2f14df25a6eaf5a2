/** A line that is no valid directive may have a password anywhere. Pure. */
import { ofModule } from '../expectations/image-modules.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { secretSetting } from '../model/text/password-names.ts';
import { isDirective, meantDirective } from '../redis/directive-names.ts';
import { knownAclWord } from '../redis/versions.ts';
import type { Server } from '../source/server/server.ts';
import { directiveIn, wordsOf } from '../source/server/settings.ts';
import { fileAt } from '../source/server/trace.ts';

/** A variable, a switch, an ACL category, or a sign such as `~*`. */
const noValue = /^(?:\$[{(]?[A-Z_]+[})]?|yes|no|[+-]@[a-z]+|\W{0,2})$/;

function isValid(line: string): boolean {
  const { name, words } = directiveIn(wordsOf(line));
  const isRule = (word: string) =>
    knownAclWord.test(word.toLowerCase().replace(/\)$/, '')) || /^(?:[<>!($].|reset$)/.test(word);
  if (name === 'user') return words.slice(1).every(isRule);
  // Lint corrects a name that is one letter off, so its value counts as that directive's.
  const meant = meantDirective(name) ?? name;
  // A script may put `sentinel` before its lines.
  const isKnown = isDirective(meant) || isDirective(`sentinel ${name}`) || ofModule.test(name);
  if (!secretSetting.test(meant)) return isKnown;
  return isDirective(name) && words.length === (name === 'sentinel auth-pass' ? 2 : 1);
}

/** Replaces the words of an invalid line, apart from its name and Redis's own keywords. */
function replaceValues(line: string, replacement: (value: string) => string): string {
  if (isValid(line)) return line;
  const name = /^\s*(?:sentinel\s+)?(?:[\w.-]+(?:=|(?!\S)))?/i.exec(line)?.[0] ?? '';
  const rest = line.slice(name.length).replaceAll(/"(?:[^"\\]|\\.)*"|'[^']*'|\S+/g, (found) => {
    const [word = ''] = wordsOf(found);
    const isKeyword = isDirective(word) || (/^[a-z][a-z-]*$/.test(word) && knownAclWord.test(word));
    return isKeyword || noValue.test(word) ? found : found.replace(word, replacement);
  });
  return name + rest;
}

export function shownDirective(line: string): string {
  return replaceValues(line, () => redactionMark);
}

/** What Redis may repeat in its reason. The words of a comment are prose. */
export function invalidValues(line: string): readonly string[] {
  const values: string[] = [];
  replaceValues(line.replace(/\s#\s.*/, ''), (value) => {
    values.push(value.replace(/^[<>]/, ''));
    return value;
  });
  return values;
}

/** config.c quotes the line that it refuses. */
export function hideRefusedLines(text: string): string {
  return text.replaceAll(/(?<=>>> ')[^\n]*(?=')/g, shownDirective);
}

const spelt = (word: string | null) =>
  word === null ? '$_' : /^\S+$/.test(word) ? word : `"${word.replaceAll('"', '\\"')}"`;

/** The invalid lines in the servers' configuration, arguments and ACL files. */
export function invalidLines(servers: readonly Server[]): readonly string[] {
  const texts = servers.flatMap(({ container, containers, settings: { sources, directives } }) => {
    const acl = directives.findLast(({ name }) => name === 'aclfile')?.words[0];
    const files = containers.flatMap((one) => [...one.files.values()]);
    return [
      ...files.filter(
        (one) => sources.includes(one.origin) || one === fileAt(container, acl ?? ''),
      ),
      ...directives.map(({ name, words, origin }) => ({
        origin,
        text: [name, ...words.map(spelt)].join(' '),
      })),
    ];
  });
  const lines = texts.flatMap(({ text, origin }) =>
    text
      .split('\n')
      .map((line) => line.trim())
      // `secretWords` reads a Secret's other lines, in any format.
      .filter(
        (line) => origin.object.kind !== 'Secret' || isDirective(directiveIn(wordsOf(line)).name),
      ),
  );
  return [...new Set(lines)].filter(
    (line) => !line.startsWith('#') && shownDirective(line) !== line,
  );
}
