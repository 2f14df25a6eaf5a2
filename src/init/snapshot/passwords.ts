/**
 * Replaces the secrets that manifests spell out. Equal ones stay equal, so that the set-up still
 * runs, and different ones stay different, so that a wrong password still fails. Pure.
 */

import { createHash } from 'node:crypto';
import { textsByKey } from '../../kube/resolved/objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { redactionMark } from '../../model/text/hidden-values.ts';
import { base64Forms } from '../../model/text/secret-encodings.ts';
import { valuesByPattern } from '../../model/text/secret-patterns.ts';
import { sedBreak, withSedBreaks } from '../../redact/command-secrets.ts';
import { everywhere } from '../../redact/literals.ts';
import { between, matcher, replaceSpans } from '../../redact/matcher.ts';
import { secretsOf } from '../../redact/secrets.ts';
import { redactWeak } from '../../redact/weak-passwords.ts';
import { vocabularyOf } from '../../redact/words.ts';
import { spelledPasswords } from '../../source/login/candidates.ts';
import { withoutComments } from '../../source/server/texts.ts';
import { namesPassword } from '../../source/stand-ins/secret-uses.ts';
import { inPlaceOfHidden, mapTexts, type TextPlace, textsOf } from './texts.ts';

/** Until the end, a secret has the form of a variable, which nothing takes for a secret again. */
export const passwordToken = /\$\(SNAPSHOT_(VALUE|DIGEST)_(\d+)\)/g;
export const madeUpPassword = /made-up-password-\d+/g;

const aclDigest = /(?<=(?:^|[\s"'])#)[\da-f]{64}\b/g;
/** The new name of a command is as good as a password. */
const renamedCommand = /\brename-command["']?\s+\S+\s+\\?["']?(\w[\w-]*)/gi;
const { isWords } = vocabularyOf([]);

type Replace = (text: string, place: TextPlace) => string;

/** The numbering of one snapshot's secrets. A password and its digest share a number. */
export interface Tokens {
  ofValue(value: string): string;
  ofDigest(digest: string): string;
}

export function newTokens(): Tokens {
  const numbers = new Map<string, number>();
  const tokenOf = (digest: string, form: 'VALUE' | 'DIGEST'): string => {
    if (!numbers.has(digest)) numbers.set(digest, numbers.size + 1);
    return `$(SNAPSHOT_${form}_${numbers.get(digest)})`;
  };
  return {
    ofValue: (value) => tokenOf(sha256(value), 'VALUE'),
    ofDigest: (digest) => tokenOf(digest, 'DIGEST'),
  };
}

/**
 * @param secrets the Secrets of the input, whose values other objects may repeat
 * @param passwords what is known to be a password in those, even if it is a plain word
 */
export function withPasswordTokens(
  objects: readonly KubeObject[],
  secrets: readonly KubeObject[],
  passwords: readonly string[] = [],
  tokens: Tokens = newTokens(),
): readonly KubeObject[] {
  const replaced = (given: readonly KubeObject[], values: readonly string[]) => {
    const replacers = replacersOf(given, values, tokens.ofValue);
    return given.map((object) =>
      mapTexts(object, (text, place) =>
        replacers.reduce((rest, replace) => replace(rest, place), text),
      ),
    );
  };
  const split = objects.map((object) => mapTexts(object, withSedBreaks));
  // The patterns come second, because they may find only a part of a password, or an encoding.
  const spelled = spelledPasswords(split).map(({ value }) => value);
  const first = replaced(split, [...spelled, ...passwords]).map((object) =>
    mapTexts(object, (text) => text.replaceAll(aclDigest, tokens.ofDigest)),
  );
  // A Secret may also hold a host or a log level, which Redis's settings have for their own reasons.
  const ofSecrets = secrets
    .flatMap((secret) => [...textsByKey(secret)])
    .flatMap(([key, value]) => (namesPassword(key) || !isWords(value) ? value : []));
  const { anywhere, asWords } = secretsOf(first, ofSecrets);
  const byPlace = textsOf(first).flatMap(({ text, lead, isContent }) =>
    isContent
      ? [...(lead + withoutComments(text)).matchAll(renamedCommand)].map(([, name = '']) => name)
      : valuesByPattern(`${lead}${text}`),
  );
  return replaced(first, [...anywhere, ...asWords, ...byPlace]).map((object) =>
    mapTexts(object, (text) => text.replaceAll(sedBreak, '')),
  );
}

export function withMadeUpPasswords(object: KubeObject): KubeObject {
  return mapTexts(object, (text) =>
    text.replaceAll(passwordToken, (_, form: string, number: string) =>
      form === 'DIGEST' ? sha256(`made-up-password-${number}`) : `made-up-password-${number}`,
    ),
  );
}

export function hasToken(text: string): boolean {
  return /SNAPSHOT_(VALUE|DIGEST)_/.test(text);
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

function replacersOf(
  objects: readonly KubeObject[],
  values: readonly string[],
  tokenOf: (value: string) => string,
): readonly Replace[] {
  const names = textsOf(objects).filter(
    ({ isContent, lead, text }) => !isContent && valuesByPattern(lead + text).length === 0,
  );
  const spelled = spelledPasswords(objects);
  const assigned = new Set(
    textsOf(objects).flatMap(({ lead, text }) => `${lead} ${text}`.match(/\b\w+(?==)/g) ?? []),
  );
  // In a script, a password's place may have a pipe, a command, a wildcard or a variable. A report
  // can afford to hide those, but a snapshot has to run.
  const isCode = (value: string): boolean =>
    /^(?:\\\w|[\s|&;<>"'\\.*+?^$()[\]])*$/.test(value) ||
    /^\$(?:\(\w+\)|\{\w+\})$/.test(value) ||
    names.some(({ text }) => value === `$${text}`) ||
    [...value.matchAll(/(?<![\w$])\$(\w+)/g)].some(
      ([, name = '']) => assigned.has(name) || /^[A-Z]+(_[A-Z]+)+$/.test(name),
    );
  const isPath = (value: string): boolean => /^\/[\w./-]*$/.test(value) && isWords(value);
  const secrets = [...new Set(values)]
    .filter((value) => !isCode(value) && !isPath(value) && !hasToken(value))
    .sort((a, b) => b.length - a.length);
  const distinct = new Set(secretsOf([], secrets).anywhere);
  // Replaced everywhere, a password such as `redis` or `bitnami` would break scripts and images.
  const isWeak = (value: string): boolean =>
    !distinct.has(value.trim()) ||
    (isWords(value) && names.some(({ text }) => text.includes(value)));
  const namesBefore = (value: string) =>
    spelled.flatMap((found) => (found.value === value ? found.after : []));
  return [
    byValue(
      secrets.filter((value) => !isWeak(value)),
      tokenOf,
    ),
    ...secrets.filter(isWeak).map((value) => byPosition(value, namesBefore(value), tokenOf)),
  ];
}

const outsideWords = between('(?<![a-z])', '(?![a-z])');

function byValue(values: readonly string[], tokenOf: (value: string) => string): Replace {
  const plainOf = new Map([
    ...values.flatMap((value) =>
      [value.replaceAll('$', '$$$$'), ...base64Forms(value)].map((form) => [form, value] as const),
    ),
    ...values.map((value) => [value, value] as const),
  ]);
  const find = matcher(
    [...plainOf].map(([form, value]) => ({
      value: form,
      place: isWords(value) ? outsideWords : everywhere,
    })),
  );
  // Two passwords may differ only in their escapes.
  return (text) =>
    replaceSpans(text, find(text), ({ start, end, value }) =>
      tokenOf(plainOf.get(text.slice(start, end)) ?? plainOf.get(value) ?? value),
    );
}

const otherPlaces = [
  between(String.raw`(?<=://[^\s:/@]*:)`, '@'),
  between(String.raw`(?<=(?:^|[\s"'])>)`, String.raw`$|[\s"']`),
  // A script that puts a variable in place of the value must still find the value.
  between(String.raw`(?<=${sedBreak}\^?)`, String.raw`${sedBreak}.${sedBreak}.*\$`),
];

function byPosition(
  value: string,
  after: readonly string[],
  tokenOf: (value: string) => string,
): Replace {
  const hideAfterName = redactWeak([{ value, after }]);
  const findElsewhere = matcher(otherPlaces.map((place) => ({ value, place })));
  const replaced = (text: string): string => {
    const rest = inPlaceOfHidden(text, hideAfterName, () => tokenOf(value));
    return replaceSpans(rest, findElsewhere(rest), () => tokenOf(value));
  };
  return (text, { lead, isContent }) => {
    if (!isContent || !text.includes(value)) return text;
    const isWhole = text.trim() === value && hideAfterName(lead + value).endsWith(redactionMark);
    return isWhole ? text.replace(value, () => tokenOf(value)) : replaced(text);
  };
}
