import { randomUUID } from 'node:crypto';
import { describeError, InfrastructureError } from '../../model/errors.ts';
import type { NodeView } from '../../model/view.ts';
import { systemClock } from '../../platform/clock.ts';
import { sha256 } from '../../platform/sha256.ts';
import { countByAddress, maxListedClients } from '../../pod/observer/list-connections.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { examineSentinel } from '../../pod/observer/sentinel-look.ts';
import { examineDataServer } from '../../pod/observer/server-view.ts';
import type { Address } from '../../redis/address.ts';
import type { Reply } from '../../redis/connection.ts';
import { parseInfo } from '../../redis/info.ts';
import { needlessPassword } from '../../redis/open-connection.ts';
import { classify, isReplyError, serversWord } from '../../redis/outcome.ts';
import { tlsProblemOf } from '../../redis/tls.ts';
import type { Access, Login } from '../access.ts';
import {
  acceptedPasswords,
  deniedCommands,
  givesVote,
  hasNoPassword,
  isDeniedSettings,
  lackedCommands,
  promotionCommands,
  type Watcher,
  watchersIn,
  withoutSentinels,
} from '../acl.ts';
import { comparedSettings } from '../drift.ts';
import { type Asked, stillLoading } from '../reading.ts';
import { countHeldClients } from './held-clients.ts';
import { readProfile } from './read-profile.ts';
import { openSession, type Session } from './session.ts';

export interface AskOptions {
  /** For connecting, and for each reply. */
  readonly timeoutMs: number;
  /** Between the two readings of the counters. */
  readonly pauseMs: number;
  /** Runs the first reading when its turn has come. The second is short. */
  inTurn<T>(read: () => Promise<T>): Promise<T>;
  readonly signal: AbortSignal;
  /** Why the way to the server failed, if it did. */
  readonly tunnelFailure?: () => string | undefined;
}

type Identity = Pick<NodeView, 'pod' | 'uid' | 'address' | 'kind'>;

/** The first reading as a whole may take this many timeouts. */
const timeoutsPerServer = 3;

export const refusedLogin = 'it refused the login (NOAUTH)';

/** By a server's uid, a salted digest of the login that last worked. The oldest comes first. */
const workingLogins = new Map<string, string>();
const maxWorkingLogins = 5000;
const salt = randomUUID();

/** Reads a server or Sentinel. Throws only when the signal aborts. */
export async function askServer(
  address: Address,
  identity: Identity,
  access: Access,
  { timeoutMs, pauseMs, inTurn, signal, tunnelFailure }: AskOptions,
): Promise<Asked> {
  const end = new AbortController();
  const until = AbortSignal.any([signal, end.signal]);
  try {
    const { session, state, atUs, ...asked } = await inTurn(async () => {
      const deadline = setTimeout(() => end.abort(), timeoutsPerServer * timeoutMs);
      return connectAndLogIn(address, identity.uid, access, timeoutMs, until)
        .then(async ({ session, user }) => ({
          session,
          ...(await firstReading(session, identity, user)),
        }))
        .finally(() => clearTimeout(deadline));
    });
    if (!state) return asked;
    await systemClock.sleep(pauseMs, signal);
    const second = await infoOf(session);
    const elapsedMs = (systemClock.nowUs() - atUs) / 1000;
    const { held, ...rest } = state;
    const heldClients = [held, await countHeldClients(session, second)] as const;
    return { ...asked, state: { ...rest, second, elapsedMs, heldClients } };
  } catch (error) {
    signal.throwIfAborted();
    const silence = end.signal.aborted ? 'in time' : `(${classify(error, true).errorClass})`;
    const lasting = await lastingRefusal(error, async () => {
      await systemClock.sleep(pauseMs, signal);
      const { session } = await connectAndLogIn(address, identity.uid, access, timeoutMs, until);
      await session.send(['PING']);
    });
    signal.throwIfAborted();
    const unread =
      lasting ?? answerIn(error) ?? tunnelFailure?.() ?? `it did not answer ${silence}`;
    const view: NodeView = { ...identity, status: 'unreachable', error: unread, server: null };
    return { view, unread, ...((lasting || isFull(error)) && { turnsAway: unread }) };
  } finally {
    end.abort();
  }
}

/**
 * Why the server turns every client away, if a later PING on a new connection gets the very same error.
 * An error about one command quotes the command, and an error about our login says nothing of other clients.
 */
async function lastingRefusal(error: unknown, ping: () => Promise<void>): Promise<string | null> {
  const word = serversWord(error);
  const { errorClass } = classify(word, true);
  if (!word || isFull(word) || ['NOAUTH', 'NOPERM'].includes(errorClass)) return null;
  const later = await ping().then(() => null, serversWord);
  if (later?.message !== word.message) return null;
  return errorClass === 'LOADING' ? stillLoading : `it keeps answering ${errorClass} to commands`;
}

function isFull(error: unknown): boolean {
  return serversWord(error)?.message.startsWith('ERR max number of clients') ?? false;
}

/** An error reply may quote the command with its password, so only its class is passed on. */
function answerIn(error: unknown): string | null {
  if (isFull(error)) return 'it has reached maxclients';
  if (error instanceof InfrastructureError) return describeError(error);
  const word = serversWord(error);
  const { errorClass } = classify(word ?? error, true);
  if (errorClass === 'NOAUTH') return refusedLogin;
  if (word) return `it refused a command (${errorClass})`;
  return tlsProblemOf(errorClass) && `the TLS handshake failed (${errorClass})`;
}

/** The manifests may hide whether a port speaks TLS, so a closed connection leads to the next way. */
async function connectAndLogIn(
  address: Address,
  uid: string,
  { transports, logins }: Access,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<{ readonly session: Session; readonly user: string }> {
  const failures: unknown[] = [];
  for (const tls of transports) {
    try {
      const session = await openSession(address, tls, timeoutMs, signal);
      return { session, user: (await logIn(session, uid, logins))?.user ?? 'default' };
    } catch (error) {
      if (serversWord(error)) throw error;
      failures.push(error);
    }
  }
  throw failures.find(answerIn) ?? failures[0];
}

/** If every login is refused, the first command shows whether the server needs one. */
async function logIn(
  session: Session,
  uid: string,
  logins: readonly Login[],
): Promise<Login | null> {
  const digest = ({ user, password }: Login) => sha256(JSON.stringify([salt, user, password]));
  const rank = (one: Login) => Number(digest(one) === workingLogins.get(uid));
  for (const { user, password } of logins.toSorted((a, b) => rank(b) - rank(a))) {
    const [reply] = await session.pipeline([user ? ['AUTH', user, password] : ['AUTH', password]]);
    if (isFull(reply)) throw reply;
    if (isReplyError(reply) && !needlessPassword.test(reply.message)) continue;
    workingLogins.delete(uid);
    const [oldest = uid] = workingLogins.set(uid, digest({ user, password })).keys();
    if (workingLogins.size > maxWorkingLogins) workingLogins.delete(oldest);
    return { user, password };
  }
  const [reply] = await session.pipeline([['PING']]);
  if (isFull(reply)) throw reply;
  return null;
}

async function infoOf(session: Session): Promise<ReadonlyMap<string, string>> {
  const sections = parseInfo(String(await session.send(['INFO'])));
  return new Map([...sections.values()].flatMap((section) => [...section]));
}

async function firstReading(session: Session, identity: Identity, user: string) {
  const first = await infoOf(session);
  const atUs = systemClock.nowUs();
  const isSentinel = identity.kind === 'sentinel';
  const poller = await (isSentinel ? examineSentinel(session) : examineDataServer(session));
  const look = poller.read(await poller.ask());
  const view: NodeView = { ...identity, status: 'ok', error: null, ...look };
  const isFew = Number(first.get('connected_clients')) <= maxListedClients;
  const [list] = isFew ? await session.pipeline([['CLIENT', 'LIST']]) : [];
  const unlisted = isFew ? 'it refused CLIENT LIST' : `it has over ${maxListedClients} clients`;
  const connections = typeof list === 'string' ? countByAddress(withoutSentinels(list)) : unlisted;
  const watchers = typeof list === 'string' ? watchersIn(list) : [];
  const asked = { view, connections, atUs };
  const [users] = await session.pipeline([['ACL', 'LIST']]);
  if (isSentinel) {
    const links = typeof list === 'string' && { linkedIds: watchers.map(({ idStart }) => idStart) };
    return { ...asked, ...links, state: null, givesVote: givesVote(users, usersOf(watchers)) };
  }
  if (isDeniedSettings(users, user)) session.withhold('CONFIG GET');
  const held = await countHeldClients(session, first, list);
  return { ...asked, state: { ...(await configuration(session, watchers, users)), first, held } };
}

function usersOf(watchers: readonly Watcher[]): readonly string[] {
  return watchers.map(({ user }) => user);
}

/** Before Redis 7, INFO commandstats counts the subcommands together. */
const passwordCommands = ['config', 'config|set', 'acl', 'acl|setuser', 'acl|load'];

const refusalSettings = ['bind', 'protected-mode', 'stop-writes-on-bgsave-error'];

async function configuration(
  session: Session,
  watchers: readonly Watcher[],
  users: Reply | undefined,
) {
  const askAll = async (_: string, argvs: readonly string[][]) =>
    (await session.pipeline(argvs)).map(asAskReply);
  const names = [
    ...comparedSettings,
    ...refusalSettings,
    'masteruser',
    'masterauth',
    'requirepass',
  ];
  const [profile, [commands, stats, ...configs]] = await Promise.all([
    readProfile({ askAll }, ''),
    session.pipeline([
      ['COMMAND', 'INFO', ...promotionCommands],
      ['INFO', 'commandstats'],
      ...names.map((name) => ['CONFIG', 'GET', name]),
    ]),
  ]);
  if (!profile) throw new InfrastructureError('it refused INFO');
  const { masteruser, masterauth, requirepass, ...settings } = Object.fromEntries(
    configs.flatMap((reply, at) =>
      Array.isArray(reply) && reply.length > 1 ? [[names[at] ?? '', String(reply[1] ?? '')]] : [],
    ),
  );
  const counts = String(stats).matchAll(/^cmdstat_(\S+):calls=(\d+)/gm);
  const calls = new Map(Array.from(counts, ([, name = '', count]) => [name, Number(count)]));
  return {
    profile,
    calls,
    settings: { ...profile.settings, ...settings },
    isWatched: watchers.length > 0,
    ...(watchers.length > 0 &&
      passwordCommands.some((name) => calls.has(name)) && {
        watchedSinceMs: Date.now() - Math.max(...watchers.map(({ ageMs }) => ageMs)),
      }),
    lacksCommands: lackedCommands(commands, users, usersOf(watchers)),
    deniesCommands: deniedCommands(commands, users, usersOf(watchers)),
    sends:
      masterauth === undefined
        ? null
        : { user: masteruser || 'default', digest: masterauth ? sha256(masterauth) : null },
    accepts: acceptedPasswords(users, requirepass),
    hasNoPassword: hasNoPassword(users, requirepass),
  };
}

function asAskReply(reply: Reply): AskReply {
  if (!(reply instanceof Error)) return { ok: true, reply } as AskReply;
  const { errorClass } = classify(reply, true);
  return { ok: false, error: { class: errorClass, message: '', outcome: 'rejected' } };
}
