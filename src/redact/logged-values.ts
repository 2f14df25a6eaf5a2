/** Which of the hidden values, and which parts of them, are also hidden in logs and messages. */

import { isRedisError } from '../expectations/workloads/redis-error.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { redisWord } from '../source/server/signs.ts';
import { type HiddenPlace, type Judged, judgeValues } from './hidden-places.ts';
import { minLiteralLength } from './matcher.ts';
import { isProgramFile, isSecretName, type Known, shownValue } from './shown-values.ts';
import { systemErrors } from './words.ts';

/** Words of this length together are unlikely to be in a log by chance. */
const minPhraseLength = 16;
const hostOrFile = /\w[./]\w|:\d/;

/** What a program says or calls by name: `'Could not save'`, `'queue:orders'`. */
const messageOrKey = /\s|^[a-z_.:/-]*$/;
/** `name=value` or `"name": "value"`, anywhere in a line. */
const assignment =
  /(?<![\w.-])([\w.-]+)["']?[ \t]*[=:][ \t]*(?:"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)'|([^\s"'&,;]+))/g;
/** A line of settings: a key, if it has one, and the rest as its value. */
const settingLine = /^[ \t]*(?:- )?(?:["']?([\w.-]+)["']?(?:[ \t]*[=:][ \t]*|[ \t]+))?(.*)$/gm;

export function loggedValues(
  objects: readonly KubeObject[],
  { places, known, redisTexts }: Judged = judgeValues(objects),
): readonly string[] {
  const ofRedis = new Set(redisTexts.flatMap((text) => text.split(/[\s"'=]+/)));
  const isOrdinary = (value: string): boolean =>
    // The checker reads a client's errors in the quoted lines.
    (known.isWords(value) && isRedisError(`redis: ${value}`)) ||
    systemErrors.has(value.toLowerCase()) ||
    (known.isName(value) &&
      (value.length < minPhraseLength ||
        hostOrFile.test(value) ||
        ofRedis.has(value) ||
        redisWord.test(value)));
  const values = places
    .filter(({ kind }) => kind !== 'annotation')
    .flatMap((place) => [
      ...known.otherRuns(place.value),
      ...partsOf(place, known)
        .filter(({ value }) => value.length >= minLiteralLength)
        .filter(({ name, value }) => shownValue(name, value, known) !== value)
        .filter(({ name, value }) => isSecretName(name) || !isOrdinary(value))
        // The kubelet unescapes `$$`.
        .flatMap(({ value }) => [value, value.replaceAll('$$', '$')]),
    ]);
  return [...new Set(values)].filter(({ length }) => length >= minLiteralLength);
}

interface Part {
  readonly name: string;
  readonly value: string;
}

/** What an app may print alone: a value of one line, and the values within a text. */
function partsOf({ kind, name, value, shown }: HiddenPlace, known: Known): readonly Part[] {
  const text = value.trim();
  const isLine = !text.includes('\n');
  const isProgram = kind === 'argument' ? /\s/.test(text) : isProgramFile(name, text);
  const assigned = [...text.matchAll(assignment)].map(([, key = '', double, single, bare]) => ({
    name: key,
    value: double ?? single ?? bare ?? '',
    isQuoted: bare === undefined,
  }));
  const option = kind === 'argument' ? /^(--?[\w.-]+)=(.*)$/.exec(text) : null;
  const line = { name: option?.[1] ?? name, value: option?.[2] ?? text };
  // A stack trace repeats a program's words, and a URL's host explains a failure.
  const inner = assigned.filter(
    (part) =>
      !known.isWords(part.value) ||
      (isProgram
        ? part.isQuoted && (isSecretName(part.name) || !messageOrKey.test(part.value))
        : !part.value.startsWith('//')),
  );
  // Kubernetes quotes the script of a failed hook.
  const isScript = isProgram && (kind !== 'argument' || !isLine || /^-[a-z]*[ce]$/.test(name));
  // A URL's path stays, because its query is hidden by its position.
  if (isScript || (kind === 'request' && shown.startsWith('/'))) return inner;
  if (isLine) return [line, ...inner];
  const lines = [...text.matchAll(settingLine)].map(([, key = '', rest = '']) => ({
    name: key,
    value: rest.trim().replace(/^(["'])(.*)\1,?$/, '$2'),
  }));
  return [...inner, ...lines];
}
