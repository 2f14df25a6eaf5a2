/** Splits the text of a Secret, in any format, into the words that could be credentials. Pure. */

import { isAbsentValue } from '../kube/resolved/declared-secrets.ts';
import { cachedByObject } from '../model/collections.ts';
import { asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { secretSetting } from '../model/text/password-names.ts';
import { readingsOf } from '../model/text/secret-encodings.ts';
import { valuesByPattern } from '../model/text/secret-patterns.ts';
import { meantDirective } from '../redis/directive-names.ts';
import { versionsByDirective } from '../redis/versions.ts';
import { withoutComments } from '../source/server/texts.ts';
import { namesPassword, secretUses } from '../source/stand-ins/secret-uses.ts';
import { isToolObject } from './redis-parts.ts';
import { isProgramFile, isSecretName } from './shown-values.ts';
import { commonWords, isEnglish, systemErrors, vocabularyOf } from './words.ts';

/** A shorter word is in a log by chance too often. */
const minWordLength = 6;
const minTokenLength = 16;
/** Longer data, such as an archive in base64, is hidden only as a whole. */
const maxWordLength = 2000;
const { isName, isWords, otherRuns } = vocabularyOf([]);
const directives = [...versionsByDirective.keys()];

const quoted = /(?<!\\)"((?:[^"\\]|\\.)*)"|'((?:[^']|'')*)'/g;
/** The text between two separators of any format, and the separator that makes it a key. */
const field = /([^"'`=:,;@$&?|<>()[\]{}]+)(["']?[ \t]*(?:[:>]|=(?![=\s]*$)))?/g;
/** What a line has before its value: `- `, `KEY=`, `export KEY=`, `"key": ` or `key `. */
const lineKey = /^(?:(?:- +|\w+ )?(["']?)[\w.-]+\1[ \t]*[=:]|[\w.-]+[ \t](?![ \t]*#))?[ \t]*/;

/** `key: word` or `key=word` in any format. */
const wordSetting =
  /(?<![\w.-])([\w.-]+)["']?[ \t]*[=:][ \t]*\[?["']?([a-z]+)(?=["']?(?:$|[,;&}\]]|\s+#))/gi;

/** A key of a Secret with its decoded value. */
export interface SecretEntry {
  readonly key: string;
  readonly text: string;
  /** Whether its key or its use says so. */
  readonly isPassword: boolean;
}

/** What the Secrets hold, apart from the settings whose value is public. */
export function secretEntries(objects: readonly KubeObject[]): readonly SecretEntry[] {
  const secrets = objects.filter(({ kind }) => kind === 'Secret');
  if (secrets.length === 0) return [];
  const isPublic = publicTest(objects);
  const allUses = objects.flatMap((reader) => secretUses(objects, reader));
  const uses = Map.groupBy(allUses, ({ name }) => name);
  return secrets.flatMap((secret) =>
    secretTexts(secret).flatMap(([key, text]) => {
      const value = text.trim();
      const isPassword =
        namesSecret(key) ||
        (uses.get(secret.metadata.name) ?? []).some(
          (use) =>
            (use.isWhole || use.keys.includes(key)) &&
            (use.isPassword(key) || namesSecret(use.variable ?? '')),
        );
      return isPassword || !(isEnglish(value) || isPublic(value)) ? { key, text, isPassword } : [];
    }),
  );
}

function namesSecret(key: string): boolean {
  return (
    isSecretName(`_${key.replace(/(?<=[a-z])Key$/, '_key')}`) ||
    namesPassword(key.replace(/key[_.-]/i, ''))
  );
}

function secretTexts({ data, stringData }: KubeObject): readonly [string, string][] {
  const texts = (map: unknown, encoding: BufferEncoding) =>
    Object.entries(asMap(map)).flatMap(([key, value]): [string, string][] =>
      typeof value === 'string' ? [[key, Buffer.from(value, encoding).toString()]] : [],
    );
  return [...texts(data, 'base64'), ...texts(stringData, 'utf8')].filter(
    ([, text]) => !isAbsentValue(text),
  );
}

/** The values, phrases and random words in the entries, unless known to be public. */
export function secretWords(
  objects: readonly KubeObject[],
  entries: readonly Pick<SecretEntry, 'key' | 'text'>[] = secretEntries(objects),
): readonly string[] {
  if (entries.length === 0) return [];
  const isPublic = publicTest(objects);
  const found = entries
    .filter(({ text }) => !text.includes('\0'))
    .flatMap(({ key, text }) => {
      const lines = text.trim().split(/\r\n?|\n/);
      const isProgram = isProgramFile(key, text);
      const isShell = /\.(?:ba)?sh$/.test(key) || /^#!.*sh\b/.test(text);
      return [
        ...(lines.length === 1 ? lines : []),
        ...valuesByPattern(withoutComments(text)),
        ...lines.flatMap((line) => [
          // A private key in JSON has `\n` where a program prints a line break.
          ...readingsOf(line).flatMap((reading) => randomWords(reading.text)),
          ...withoutSettings(valuesIn(line.trim(), isProgram), line.trim()),
          ...(isProgram ? unknownArguments(line.trim(), isShell, isPublic) : []),
        ]),
      ];
    })
    .map((word) => word.trim().replace(/^\$?(["'])(.*)\1,?$/, '$2'));
  return [...new Set(found)].filter((word) => word.length >= minWordLength && !isPublic(word));
}

/** An English word is no secret where a line gives it to an ordinary key. */
function withoutSettings(values: readonly string[], line: string): readonly string[] {
  const settings = [...line.matchAll(wordSetting)].flatMap(([, key = '', word = '']) =>
    isEnglish(word) && !namesSecret(key) ? word : [],
  );
  const words = new Set(settings);
  return values.filter(
    (value) => !words.has(value.trim().replaceAll(/^\[?["']?|["']?[\],]?$/g, '')),
  );
}

/** The words that a script passes on. Three words that are only English may be a passphrase. */
function unknownArguments(
  line: string,
  isShell: boolean,
  isPublic: (word: string) => boolean,
): readonly string[] {
  if (/^(?:#|\/\/)/.test(line)) return [];
  const passed = isShell
    ? line.replace(/^[\w./-]+(?=\s|$)/, '')
    : (line.match(quoted) ?? []).join(' ');
  const words = passed
    .replaceAll(/\w{1,30}:\/\/[^\s"']*|\$\{?\w+|(?<![\w-])\w+=|(?<!\S)--?[\w-]+/g, ' ')
    .match(/[^\s"'`\\;|&()<>[\]{}=,:]+/g);
  return (words ?? []).filter((word) => {
    const parts = (word.match(/[\p{L}\p{N}]+/gu) ?? []).filter((part) => !isPublic(part));
    return parts.length > 2 || parts.some((part) => part.length > 3 && !isEnglish(part));
  });
}

/** What may have been drawn at random counts wherever it stands, also as a key or in a comment. */
function randomWords(line: string): readonly string[] {
  return (line.match(/[\p{L}\p{N}_+/.~%-]+/gu) ?? [])
    .filter((word) => !isWords(word))
    .flatMap((word) => (word.length > maxWordLength ? word : [word, ...otherRuns(word)]));
}

/** Plain words count only as whole values, because single words of prose are in every log. */
function valuesIn(line: string, isProgram: boolean): readonly string[] {
  const words = line.match(/"(?:[^"\\]|\\.)*"|'[^']*'|\S+/g) ?? [];
  const isAssignment = /^[#\s]*(?:\w+ )?\w+=/.test(line);
  if (!isAssignment && /^(?:[#;]|\/\/ |-----|\[[\w .-]+\]$)/.test(line)) return [];
  const named = words.filter((_, at) => isSecretName(words[at - 1] ?? ''));
  if (isProgram && !isAssignment) return named.filter((word) => words.at(-1) === word);
  const [first = '', second = ''] = words.map((word) => word.toLowerCase());
  const name = first === 'sentinel' ? `${first} ${second}` : first;
  const directive = versionsByDirective.has(name) ? name : meantDirective(name);
  if (directive !== undefined && !/^[=:]/.test(second)) {
    const end = words.findIndex((word, at) => at > 1 && word.startsWith('#'));
    const given = words.slice(name.split(' ').length, end < 0 ? undefined : end);
    // The first of several arguments names a command, a master or a module.
    const rest = given.slice(given.length > 1 ? 1 : 0);
    const isSecret = secretSetting.test(directive) || /rename|module/.test(directive);
    const ofAcl = words.flatMap((word) => /^(["']?)[<>](.+)\1$/.exec(word)?.[2] ?? []);
    return [...named, ...ofAcl, ...(isSecret ? rest : [])];
  }
  const data = line.replace(/^#\s*/, '');
  const value = data.replace(lineKey, '');
  const bare = value.replace(/\s#.*/, '');
  const fields = [...bare.matchAll(field)].flatMap(([, text = '', key]) => (key ? [] : text));
  const texts = [...data.matchAll(quoted)]
    .filter((match) => !/^\s*[:=]/.test(data.slice(match.index + match[0].length).slice(0, 9)))
    .map(([, double, single]) => double ?? single ?? '');
  // A URL keeps its host, which explains a failure.
  const wholes = [value, bare, ...texts].map(
    (text) => /:\/\/[^\s:/]*:(\S{1,500})@/.exec(text)?.[1] ?? (text.includes('://') ? '' : text),
  );
  // A value may contain another format's separators.
  const assigned = bare.includes('://') ? [] : (bare.match(/(?<==)[^\s;"']+/g) ?? []);
  // A shell splits a phrase at its spaces, and takes all but the first word for a command.
  const split = isAssignment && !/\$(?!')/.test(bare) ? phraseParts(bare) : [];
  // A token may look like a key without a value, or like `KEY:TAIL`.
  const isOneToken =
    !isAssignment && data.length >= minTokenLength && /^[\w.-]+(?:=+|:[a-z]\w{0,4})$/i.test(data);
  return [
    ...wholes,
    ...urlParts(data),
    ...fields,
    ...named,
    ...assigned,
    ...split,
    ...(isOneToken ? [data] : []),
  ];
}

/**
 * A URL's login and path may be credentials, as a webhook's are. A path of one plain word stays, and a
 * login counts only with its `@`, because either is often the name of a database or a host too.
 */
function urlParts(line: string): readonly string[] {
  const urls = line.matchAll(/:\/\/([^\s/@,;:]*@)?[^\s/?"',;]*\/?([^\s"',;<>\])]*)/g);
  return [...urls].flatMap(([, login = '', rest = '']) => [
    login,
    ...[rest, rest.split('?')[0]?.split('/').at(-1) ?? ''].filter((one) => !/^[a-z]+$/.test(one)),
  ]);
}

function phraseParts(value: string): readonly string[] {
  const words = value.replaceAll(/^["']|["']$/g, '').split(/\s+/);
  const isPhrase = words.length > 1 && words.every((word) => /^[\p{L}\p{N}]/u.test(word));
  return isPhrase ? [...words, words.slice(1).join(' ')] : [];
}

/** Public are paths, variables, small numbers, and the words of Redis, the system and the other manifests. */
const publicTest = cachedByObject((objects: readonly KubeObject[]) => {
  const known = new Set([...commonWords, 'svc']);
  const add = (value: unknown): void => {
    if (typeof value === 'string')
      for (const word of withoutComments(value).match(/[\w-]+/g) ?? []) known.add(word);
    else if (typeof value === 'object' && value !== null) Object.entries(value).flat().forEach(add);
  };
  add([...systemErrors, ...directives, ...directives.flatMap((name) => name.split('-'))]);
  for (const object of objects.filter((one) => !isToolObject(one)))
    add(object.kind === 'Secret' ? secretTexts(object).map(([key]) => key) : object);
  // Another manifest may repeat a key, so a random word is public only as a part of a name.
  const names = vocabularyOf(
    objects.flatMap(({ metadata }) => [metadata.name, metadata.namespace ?? '']),
  );
  const isKnown = (part: string): boolean =>
    /^(?:\d{0,5}|\d+(?:m?s|[kmg]i?b?))$/i.test(part) ||
    [part, part.toLowerCase(), part.replace(/-\d\d?$/, '')].some((form) => known.has(form));
  return (word: string): boolean =>
    (word.startsWith('/') && isName(word)) ||
    (/^\$[{(]?[A-Z_]+[})]?$/.test(word) && isWords(word)) ||
    (names.isName(word) && word.split(/[ ./:,]/).every(isKnown));
});
