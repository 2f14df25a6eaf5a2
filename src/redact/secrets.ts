import { asList, asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { valuesByPattern } from '../model/text/secret-patterns.ts';
import { spelledPasswords } from '../source/login/candidates.ts';
import { withoutComments } from '../source/server/texts.ts';
import { scriptSecrets, withSedBreaks } from './command-secrets.ts';
import { judgeValues } from './hidden-places.ts';
import { invalidLines, invalidValues } from './invalid-directives.ts';
import { loggedValues } from './logged-values.ts';
import { scriptTokens } from './random-tokens.ts';
import { secretEntries, secretWords } from './secret-words.ts';
import type { WeakPassword } from './weak-passwords.ts';
import { commonWords } from './words.ts';

/** The values that a run must not reveal. */
export interface Secrets {
  /** Values that are hidden wherever they appear in a text, and unless they are plain words even within another word. */
  readonly anywhere: readonly string[];
  /**
   * Values that are too short for that, or part of a word that the report needs (`sent` of
   * `sentinel`) or of a name (`shop` of `shop-redis`); they are hidden only as separate words.
   */
  readonly asWords: readonly string[];
  /** Passwords that are ordinary words or names; they are hidden only by their place. */
  readonly weak?: readonly WeakPassword[];
  /**
   * The words within Secrets and the apps' values that are not shown to be harmless, and the random
   * tokens in Redis's scripts. There may be thousands.
   */
  readonly unknown?: readonly string[];
  /** The servers' lines that are no valid directives, of which only the name and keywords show. */
  readonly invalid?: readonly string[];
}

const minAnywhereLength = 4;
const minWordLength = 3;
const commonText = [...commonWords].join(' ');
/** As of `ALLOW_EMPTY_PASSWORD`. */
const isSwitch = /^(?:yes|no|true|false)$/i;

/**
 * Every secret value that a run knows: the servers' password, the values in the manifests' Secrets,
 * passwords in their other objects (`requirepass X` in a ConfigMap), and the apps' unknown values.
 * A value that equals a word of the report or a name in the manifests does not count: hiding it
 * everywhere would spoil the report, and where it is used as a password it is hidden by its place.
 */
export function secretsOf(
  objects: readonly KubeObject[],
  passwords: readonly (string | null)[],
): Secrets {
  const names = new Set(objects.flatMap(namesIn));
  const isDistinct = (value: string) =>
    value.length >= minWordLength && !names.has(value) && !isCommonWord(value);
  const spelled = spelledPasswords(objects);
  const entries = secretEntries(objects);
  const known = [...spelled.map(({ value }) => value), ...passwords.filter((one) => one !== null)];
  const used = [
    ...spelled,
    ...known.map((value) => ({ value, after: [] })),
    ...entries
      .filter(({ text, isPassword }) => isPassword && !isSwitch.test(text.trim()))
      .map(({ key, text }) => ({ value: text.trim(), after: key })),
  ].filter(({ value }) => value.trim() !== '' && !isDistinct(value));
  const weak = [...Map.groupBy(used, ({ value }) => value)].map(([value, places]) => ({
    value,
    after: [...new Set(places.flatMap(({ after }) => after))],
  }));
  const values = [
    ...entries.map(({ text }) => text),
    ...objects.filter(({ kind }) => kind !== 'Secret').flatMap(inlinePasswords),
    ...known,
  ]
    .flatMap((value) => [value, ...valuesByPattern(value)])
    .map((value) => value.trim())
    .filter(isDistinct);
  const unique = [...new Set(values)];
  const nameParts = new Set([...names].flatMap(partsOfName));
  const isWord = (value: string) =>
    value.length < minAnywhereLength ||
    isNumber(value) ||
    nameParts.has(value) ||
    (!value.includes(' ') && commonText.includes(value.toLowerCase()));
  const judged = judgeValues(objects);
  const files = known.filter((text) => text.includes('\n')).map((text) => ({ key: '', text }));
  // A shell splits a password at its blanks where a script forgets the quotes.
  const parts = [...known, ...entries.flatMap(({ text, isPassword }) => (isPassword ? text : []))]
    .filter((text) => !text.trim().includes('\n') && /\S[ \t]+\S/.test(text))
    .flatMap((text) => text.trim().split(/\s+/))
    // Redis takes a word that looks like an option for a directive, and quotes that in lower case.
    .flatMap((word) => (word.startsWith('--') ? [word, word.slice(2).toLowerCase()] : word));
  const invalid = invalidLines(judged.servers);
  const tokens = [
    ...parts,
    // A port, a host or a path explains other failures.
    ...invalid
      .flatMap(invalidValues)
      .filter((value) => !isNumber(value) && !(/[./]/.test(value) && judged.known.isName(value))),
    ...scriptTokens(judged.redisTexts, judged.known),
    ...secretWords(objects, [...entries, ...files]),
  ];
  const unknown = [...loggedValues(objects, judged), ...tokens].filter(isDistinct);
  return {
    anywhere: unique.filter((value) => !isWord(value)),
    asWords: unique.filter(isWord),
    ...(weak.length > 0 && { weak }),
    ...(unknown.length > 0 && { unknown }),
    ...(invalid.length > 0 && { invalid }),
  };
}

/** Passwords found by pattern in the object's strings and in `name: X_PASSWORD, value: …`. */
function inlinePasswords(value: unknown): readonly string[] {
  // The stock redis.conf has prose after `requirepass`. A password in a comment is hidden by its place.
  if (typeof value === 'string') {
    const text = withSedBreaks(withoutComments(value));
    return [...valuesByPattern(text), ...scriptSecrets(text)];
  }
  if (Array.isArray(value)) return [...value.flatMap(inlinePasswords), ...optionValues(value)];
  const map = asMap(value);
  const { name, value: given } = map as { name?: unknown; value?: unknown };
  const variable =
    typeof name === 'string' && typeof given === 'string'
      ? valuesByPattern(`${name}=${given}`)
      : [];
  const command = [map.command, map.args].flatMap(asList).map(String).map(withoutComments);
  return [...variable, ...scriptSecrets(command), ...Object.values(map).flatMap(inlinePasswords)];
}

/** `[redis-server, --requirepass, X]`. */
function optionValues(list: readonly unknown[]): readonly string[] {
  const words = list.filter((word) => typeof word === 'string');
  // In a list of lines, such as an operator's directives, no item continues another.
  if (words.every((word) => /\s/.test(word))) return [];
  return words.length === list.length ? valuesByPattern(words.map(withoutComments).join(' ')) : [];
}

/** Names are visible everywhere in the report and the manifests, so they are no secrets. */
function namesIn(object: KubeObject): readonly string[] {
  const { name, namespace, labels } = object.metadata;
  return [name, namespace ?? '', ...Object.values(labels ?? {}).map(String)];
}

/** `a`, `a-b`, `a-b-c`, `b`, `b-c` and `c` of `a-b-c`. */
function partsOfName(name: string): readonly string[] {
  const words = name.split('-');
  return words.flatMap((_, from) =>
    words.slice(from).map((_, more) => words.slice(from, from + more + 1).join('-')),
  );
}

function isNumber(value: string): boolean {
  return /^\d{1,5}$/.test(value);
}

function isCommonWord(value: string): boolean {
  return commonWords.has(value.toLowerCase());
}
