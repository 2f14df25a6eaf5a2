/** Whom a server lets in, and whether it takes a Sentinel's orders. Pure. */

import { sha256 } from '../platform/sha256.ts';
import type { Reply } from '../redis/connection.ts';
import { knownAclWord } from '../redis/versions.ts';
import type { ChangedSecret, DataState, LiveServer } from './reading.ts';

/** FAILOVER ABORT, which only some Sentinels send. */
const abortCommand = 'failover';

/**
 * What a Sentinel sends in one transaction to promote a replica (sentinelSendSlaveOf), each with the
 * other names by which an ACL rule covers the command. One refusal aborts the transaction.
 */
const promotion: Readonly<Record<string, readonly string[]>> = {
  multi: ['@fast', '@transaction'],
  slaveof: ['@admin', '@slow', '@dangerous'],
  config: ['config|rewrite', '@admin', '@slow', '@dangerous'],
  client: ['client|kill', '@admin', '@slow', '@dangerous', '@connection'],
  exec: ['@slow', '@transaction'],
  [abortCommand]: ['@admin', '@slow', '@dangerous'],
};

export const promotionCommands: readonly string[] = Object.keys(promotion);

/** Drops Sentinels from a CLIENT LIST by name, because a Service may show them with a node's address. */
export function withoutSentinels(clients: string): string {
  return clients.replaceAll(/^.* name=sentinel-\S+-(cmd|pubsub) .*$/gm, '');
}

/** A Sentinel's connection. Its login stays valid when the password changes. */
export interface Watcher {
  /** The first characters of the Sentinel's id. */
  readonly idStart: string;
  readonly user: string;
  readonly ageMs: number;
}

/** @param clients the reply to CLIENT LIST */
export function watchersIn(clients: string): readonly Watcher[] {
  return clients
    .split('\n')
    .filter((line) => / name=sentinel-\S+-cmd /.test(line))
    .map((line) => ({
      idStart: / name=sentinel-(\S+)-cmd /.exec(line)?.[1] ?? '',
      user: / user=(\S+)/.exec(line)?.[1] ?? 'default',
      ageMs: Number(/ age=(\d+)/.exec(line)?.[1] ?? 0) * 1000,
    }));
}

/** A user's line of ACL LIST is `user NAME RULE…`. */
function rulesByUser(lines: readonly unknown[]): readonly (readonly [string, readonly string[]])[] {
  return lines.flatMap((line) => {
    const [kind, name = '', ...rules] = String(line).split(' ');
    return kind === 'user' ? [[name, rules] as const] : [];
  });
}

/** An unknown word, such as Valkey's `role=NAME`, may grant or deny anything. A selector is in brackets. */
function hasUnknownWord(rules: readonly string[]): boolean {
  return rules.some((rule) => !knownAclWord.test(rule.replaceAll(/^\(|\)$/g, '')));
}

/**
 * Whether the Sentinels may run the command that has these names; null when the server does not say.
 * @param users the reply to ACL LIST, which is an unknown command before Redis 6
 * @param watchers the Sentinels' users; where there is none, any user may be theirs
 */
function mayRun(
  names: readonly string[],
  users: Reply | undefined,
  watchers: readonly string[],
): boolean | null {
  if (users instanceof Error && users.message.startsWith('NOPERM')) return null;
  const isAbout = (rule: string) =>
    /^[+-]/.test(rule) && ['@all', ...names].includes(rule.slice(1));
  const answers = rulesByUser(Array.isArray(users) ? users : [])
    .filter(([name, rules]) =>
      watchers.length > 0 ? watchers.includes(name) : rules.includes('on'),
    )
    .map(([, rules]) => (hasUnknownWord(rules) ? null : rules.findLast(isAbout)?.[0] === '+'));
  return answers.includes(false) ? false : !answers.includes(null) || null;
}

/** Whether ACL LIST shows that this user may not read settings. */
export function isDeniedSettings(users: Reply | undefined, user: string): boolean {
  return mayRun(['config', 'config|get', '@admin', '@slow', '@dangerous'], users, [user]) === false;
}

/** @param commands the reply to COMMAND INFO for the `promotionCommands` */
export function lackedCommands(
  commands: Reply | undefined,
  users: Reply | undefined,
  watchers: readonly string[],
): DataState['lacksCommands'] {
  if (!Array.isArray(commands)) return null;
  const allowed = Object.entries(promotion).map(([command, names]) =>
    mayRun([command, ...names], users, watchers),
  );
  if (allowed.includes(null)) return null;
  return promotionCommands.filter((_, at) => !commands[at] || !allowed[at]);
}

/** A selector or a rule for a first argument may allow more, and a renamed command has other rules. */
export function deniedCommands(
  commands: Reply | undefined,
  users: Reply | undefined,
  watchers: readonly string[],
): DataState['deniesCommands'] {
  if (!Array.isArray(commands) || !Array.isArray(users) || watchers.length === 0) return [];
  const plain = users.filter((line) => !/ \(| \+(slaveof|failover)\|/.test(String(line)));
  return Object.entries(promotion).flatMap(([command, names], at) =>
    commands[at] && watchers.every((user) => mayRun([command, ...names], plain, [user]) === false)
      ? command
      : [],
  );
}

/** Only a Sentinel of Valkey 9.0.0 sends FAILOVER in every promotion, to servers from 6.2 on. */
export function withoutUnsentCommands(servers: readonly LiveServer[]): readonly LiveServer[] {
  const sends = servers
    .filter(({ kind, view, unread }) => kind === 'sentinel' && (view.sentinel || unread))
    .map(({ view }) => view.sentinel?.version === 'valkey 9.0.0');
  const byAll = (command: string) => command !== abortCommand || !sends.includes(false);
  return servers.map((server) => {
    if (!server.state) return server;
    const isSent = sends.includes(true) && server.state.first.has('master_failover_state');
    const bySome = (command: string) => command !== abortCommand || isSent;
    const lacksCommands = server.state.lacksCommands?.filter(bySome) ?? null;
    const deniesCommands = server.state.deniesCommands.filter(bySome).filter(byAll);
    return { ...server, state: { ...server.state, lacksCommands, deniesCommands } };
  });
}

/** Whether a Sentinel lets the others ask for its vote; null when it does not say. */
export function givesVote(users: Reply | undefined, watchers: readonly string[]): boolean | null {
  const names = ['sentinel', 'sentinel|is-master-down-by-addr', '@admin', '@slow', '@dangerous'];
  // Without the Sentinels' logins, the user who is denied may be somebody else.
  const isDenied =
    watchers.length > 0 && watchers.every((user) => mayRun(names, users, [user]) === false);
  return isDenied ? false : mayRun(names, users, watchers) || null;
}

/**
 * A Secret that has a password in force and changed after a Sentinel logged in. Nothing that can be
 * read shows whether that Sentinel has the new password.
 */
export function secretNewerThanLogin(
  { accepts, watchedSinceMs }: DataState,
  secrets: readonly ChangedSecret[],
): string | undefined {
  const digests = [...accepts.values()].flat();
  return secrets.find(
    ({ changedAtMs, values }) =>
      changedAtMs > (watchedSinceMs ?? Infinity) &&
      values.some((value) => digests.includes(sha256(value.trim()))),
  )?.name;
}

/** Protected mode goes by the flag `nopass`, even if the default user is off. */
export function hasNoPassword(
  users: Reply | undefined,
  requirepass: string | undefined,
): DataState['hasNoPassword'] {
  if (!Array.isArray(users)) return requirepass ? false : null;
  return rulesByUser(users).some(([name, rules]) => name === 'default' && rules.includes('nopass'));
}

/** A rule that begins with `#` is the SHA-256 of a password. */
export function acceptedPasswords(
  users: Reply | undefined,
  requirepass: string | undefined,
): DataState['accepts'] {
  // An empty requirepass proves nothing, because an ACL file may set the password.
  if (!Array.isArray(users))
    return new Map(requirepass ? [['default', [sha256(requirepass)]]] : []);
  return new Map(
    rulesByUser(users).flatMap(([name, rules]): [string, 'any' | readonly string[]][] => {
      if (rules.includes('off')) return [[name, []]];
      if (rules.includes('nopass')) return [[name, 'any']];
      const digests = rules.flatMap((rule) => (rule.startsWith('#') ? rule.slice(1) : []));
      // An unknown word may be another form of a password.
      return digests.length === 0 && hasUnknownWord(rules) ? [] : [[name, digests]];
    }),
  );
}
