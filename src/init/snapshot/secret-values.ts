/** Builds the value that stands for a Secret's, from tokens and from what the manifests show anyway. Pure. */

import { unescape as percentDecoded } from 'node:querystring';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { judgeValues } from '../../redact/hidden-places.ts';
import { shownValue } from '../../redact/shown-values.ts';
import { vocabularyOf } from '../../redact/words.ts';
import {
  addressesIn,
  clusterDomain,
  isHostOf,
  type WrittenAddress,
  type WrittenHost,
} from '../../source/routes/hosts.ts';
import type { Routing } from '../../source/routes/route.ts';
import { withoutComments } from '../../source/server/texts.ts';
import { followedRoutes } from './clients.ts';
import type { Tokens } from './passwords.ts';

export interface MadeUpValue {
  readonly text: string;
  /** Whether a program does with it what it does with the real value. */
  readonly isEquivalent: boolean;
}

export type MakeUp = (key: string, value: string, isPassword: boolean) => MadeUpValue;

interface Facts {
  /** Whether the text is a port, database, user or master name of a route, and may be shown. */
  isPart(text: string): boolean;
  isHost(host: WrittenHost): boolean;
}

/** A route's scheme may have any text around these words. */
const plainScheme = /^(?:(?:rediss?|valkeys?|sentinel|cluster|tcp|tls)[+-]?)*$/;
const shortNumber = /^\d{1,5}$/;

/** A report shows a switch or a path even under a password's name, as in ALLOW_EMPTY_PASSWORD. */
export function mayBePassword(value: string): boolean {
  const known = { ...vocabularyOf([]), names: new Set<string>() };
  return !value.includes('\n') && shownValue('password', value, known) !== value;
}

/** @param objects the snapshot's other objects, with tokens for their passwords */
export function valueMaker(
  objects: readonly KubeObject[],
  routing: Routing,
  tokens: Tokens,
): MakeUp {
  const { known, redisTexts } = judgeValues(objects);
  const words = redisTexts.flatMap((text) => withoutComments(text).split(/[\s"'=]+/));
  const facts = factsOf(objects, routing, words.filter(known.isName));
  const makeUp: MakeUp = (key, value, isPassword) => {
    if (value === '' || (!isPassword && facts.isPart(value)))
      return { text: value, isEquivalent: true };
    if (isPassword) return { text: tokens.ofValue(value), isEquivalent: mayBePassword(value) };
    const addresses = addressesIn({ kind: 'variable', name: key, value });
    const isOurs = ({ scheme, hosts }: WrittenAddress): boolean =>
      plainScheme.test(scheme) && hosts.every(facts.isHost);
    if (addresses.length === 0 || value.includes('\n') || !addresses.every(isOurs))
      return { text: tokens.ofValue(value), isEquivalent: false };
    const rebuilt = (hide: (text: string) => string): string =>
      addresses.map((address) => addressText(address, facts, hide)).join(';');
    return {
      text: rebuilt((text) => text && tokens.ofValue(percentDecoded(text))),
      isEquivalent: rebuilt((text) => text) === value,
    };
  };
  // A variable keeps a line end and `$(cat FILE)` drops it, so it decides which passwords are equal.
  return (key, value, isPassword) => {
    const bare = value.replace(/\r?\n$/, '');
    const made = makeUp(key, bare, isPassword);
    return { ...made, text: made.text + value.slice(bare.length) };
  };
}

/** @param ofRedis the words of Redis's own settings, such as an ACL user */
function factsOf(
  objects: readonly KubeObject[],
  { clients, services }: Routing,
  ofRedis: readonly string[],
): Facts {
  const names = new Set([
    'default',
    ...objects.flatMap(({ metadata }) => [metadata.name, metadata.namespace]),
  ]);
  const parts = new Set(
    clients
      .flatMap(followedRoutes)
      .flatMap(({ addresses, database, masterName, login, sentinelLogin }) => [
        ...[database, ...addresses.map(({ port }) => port)]
          .map(String)
          .filter((text) => shortNumber.test(text)),
        ...[masterName, login.user, sentinelLogin.user]
          .flatMap((setting) => setting?.value ?? [])
          .filter((name) => names.has(name) || ofRedis.includes(name)),
      ]),
  );
  const serviceNames = services.map(({ metadata }) => metadata.name);
  return {
    isPart: (text) => parts.has(text),
    isHost: ({ host, port }) =>
      isHostOf(host, serviceNames) &&
      shortNumber.test(String(port ?? 0)) &&
      host
        .replace(clusterDomain, '')
        .split('.')
        .every((label) => names.has(label) || names.has(label.replace(/-\d{1,3}$/, ''))),
  };
}

/** Without a query or other options, which may hold anything. */
function addressText(
  { scheme, userInfo, hosts, options }: WrittenAddress,
  { isPart }: Facts,
  hide: (text: string) => string,
): string {
  const [, user, password = ''] = /^(?:([^:]*):)?(.*)$/s.exec(userInfo) ?? [];
  const steps = options
    .replace(/[?#,].*/s, '')
    .split('/')
    .filter(isPart);
  return [
    scheme && `${scheme}://`,
    user === undefined ? '' : `${isPart(user) ? user : hide(user)}:`,
    userInfo && `${hide(password)}@`,
    hosts.map(({ host, port }) => (port === null ? host : `${host}:${port}`)).join(),
    ...steps.map((step) => `/${step}`),
  ].join('');
}
