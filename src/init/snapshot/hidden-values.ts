/** Replaces the values that a report would hide because they are not shown to be harmless. Pure. */

import { objectName } from '../../kube/manifest-source.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { redactionMark } from '../../model/text/hidden-values.ts';
import { redactByPattern } from '../../model/text/secret-patterns.ts';
import { hideRequestSecrets } from '../../redact/command-secrets.ts';
import { type HiddenPlace, judgeValues } from '../../redact/hidden-places.ts';
import { hidingAll, usualPlace } from '../../redact/literals.ts';
import { loggedValues } from '../../redact/logged-values.ts';
import { replaceRandomTokens } from '../../redact/random-tokens.ts';
import { isSecretName, type Known } from '../../redact/shown-values.ts';
import { hasToken, passwordToken } from './passwords.ts';
import { inPlaceOfHidden, mapTexts } from './texts.ts';

const standIn = 'stand-in';
const maxSubcommands = 2;

interface Replaced {
  /** In the order of the given objects. */
  readonly objects: readonly KubeObject[];
  /** The places that a report would redact and that now hold a stand-in value. */
  readonly places: readonly HiddenPlace[];
}

export function withoutHiddenValues(objects: readonly KubeObject[]): Replaced {
  const judged = judgeValues(objects);
  const ofRedis = new Set(judged.redisTexts.flatMap((text) => text.split(/[\s"'=]+/)));
  const subcommands = new Set(judged.places.filter((place) => isSubcommand(place, judged.known)));
  const places = judged.places
    .filter((place) => !subcommands.has(place))
    .map((place) => ({ ...place, shown: standInFor(place, ofRedis, judged.known) }))
    .filter(({ value, shown }) => shown !== value);
  const byPlace = new Map(places.map((place) => [idOf(place), place.shown]));
  for (const place of subcommands) byPlace.set(idOf(place), place.value);
  const hideCopies = hidingAll(
    loggedValues(objects, judged)
      .filter((value) => !hasToken(value))
      .map((value) => ({ value, place: usualPlace(value) })),
  );
  // No program reads a comment, which may still have an earlier password.
  const hide = (text: string): string =>
    hideCopies(text).replaceAll(/^[ \t]*#.*$/gm, (comment) =>
      hideRequestSecrets(redactByPattern(comment)),
    );
  return {
    places,
    objects: objects.map((object) =>
      mapTexts(object, (text, { path, isContent }) => {
        const shown = byPlace.get(idOf({ object, path }));
        if (shown !== undefined) return shown;
        if (!isContent) return text;
        return replaceRandomTokens(
          inPlaceOfHidden(text, hide, () => standIn),
          judged.known,
          () => standIn,
          (line) => line.replaceAll(passwordToken, ' '),
        );
      }),
    ),
  };
}

function idOf({ object, path }: Pick<HiddenPlace, 'object' | 'path'>): string {
  return JSON.stringify([objectName(object), object.metadata.namespace, path]);
}

/** One of at most two plain words that follow a program, as in `argocd admin redis-initial-password`. */
function isSubcommand({ kind, object, path, name }: HiddenPlace, known: Known): boolean {
  if (kind !== 'argument' || isSecretName(name)) return false;
  const container = asMap(
    path.slice(0, -2).reduce<unknown>((node, step) => Object(node)[step], object),
  );
  const [command, args] = [asList(container.command), asList(container.args)];
  const end = Number(path.at(-1)) + 1 + (path.at(-2) === 'args' ? command.length : 0);
  const words = [...command, ...args].slice(command.length > 0 ? 1 : 0, end).map(String);
  return (
    words.length > 0 &&
    words.length <= maxSubcommands &&
    words.every((word) => /^[a-z]+(-[a-z]+)*$/.test(word) && known.isWords(word))
  );
}

/** @param ofRedis the words of Redis's own settings, such as an ACL user, which the file has anyway */
function standInFor(
  { name, value, shown, path }: HiddenPlace,
  ofRedis: ReadonlySet<string>,
  known: Known,
): string {
  const isPublic = (word: string): boolean => ofRedis.has(word) && known.isName(word);
  if (path[0] === 'binaryData') return Buffer.from(standIn).toString('base64');
  if (isPublic(value) && !isSecretName(name)) return value;
  const logins = [...value.matchAll(/(?<=:\/\/)([^\s/?:]*):([^\s/?]*)@/g)];
  const [, user = '', password = ''] = logins.length === 1 ? (logins[0] ?? []) : [];
  const keepsLogin =
    password !== '' &&
    password.replaceAll(passwordToken, '') === '' &&
    (user === '' || user === 'default' || isPublic(user));
  return shown
    .replace(`${redactionMark}@`, (login) => (keepsLogin ? `${user}:${password}@` : login))
    .split('\n')
    .map((line) => (line === redactionMark && shown !== line ? `# ${standIn}` : line))
    .join('\n')
    .replaceAll(redactionMark, path.at(-1) === 'path' && shown === redactionMark ? '/' : standIn);
}
