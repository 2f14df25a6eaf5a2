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
import type { Access, Login } from '../access.ts';
import {
  acceptedPasswords,
  givesVote,
  lackedCommands,
  promotionCommands,
  type Watcher,
  watchersIn,
  withoutSentinels,
} from '../acl.ts';
import { comparedSettings } from '../drift.ts';
import type { Asked } from '../reading.ts';
import { readProfile } from './read-profile.ts';
import { openSession, type Session } from './session.ts';

export interface AskOptions {
  /** For connecting, and for each reply. */
  readonly timeoutMs: number;
  /** Between the two readings of the counters. */
  readonly pauseMs: number;
  /** Runs the first reading when its turn has come. The second is a single INFO. */
  inTurn<T>(read: () => Promise<T>): Promise<T>;
  readonly signal: AbortSignal;
}

type Identity = Pick<NodeView, 'pod' | 'uid' | 'address' | 'kind'>;

/** The first reading as a whole may take this many timeouts. */
const timeoutsPerServer = 3;

/** Reads a server or Sentinel. Throws only when the signal aborts. */
export async function askServer(
  address: Address,
  identity: Identity,
  access: Access,
  { timeoutMs, pauseMs, inTurn, signal }: AskOptions,
): Promise<Asked> {
  const end = new AbortController();
  const until = AbortSignal.any([signal, end.signal]);
  try {
    const { session, state, atUs, ...asked } = await inTurn(async () => {
      const deadline = setTimeout(() => end.abort(), timeoutsPerServer * timeoutMs);
      return connectAndLogIn(address, access, timeoutMs, until)
        .then(async (session) => ({ session, ...(await firstReading(session, identity)) }))
        .finally(() => clearTimeout(deadline));
    });
    if (!state) return asked;
    await systemClock.sleep(pauseMs, signal);
    const second = await infoOf(session);
    const elapsedMs = (systemClock.nowUs() - atUs) / 1000;
    return { ...asked, state: { ...state, second, elapsedMs } };
  } catch (error) {
    signal.throwIfAborted();
    const unread = end.signal.aborted ? 'it did not answer in time' : reasonOf(error);
    return { view: { ...identity, status: 'unreachable', error: unread, server: null }, unread };
  } finally {
    end.abort();
  }
}

/** An error reply may quote the command with its password, so only its class is passed on. */
function reasonOf(error: unknown): string {
  if (error instanceof InfrastructureError) return describeError(error);
  const word = serversWord(error);
  const { errorClass } = classify(word ?? error, true);
  if (errorClass === 'NOAUTH') return 'it refused the login (NOAUTH)';
  return word ? `it refused a command (${errorClass})` : `it did not answer (${errorClass})`;
}

/** The manifests may hide whether a port speaks TLS, so a closed connection leads to the next way. */
async function connectAndLogIn(
  address: Address,
  { transports, logins }: Access,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Session> {
  let failure: unknown;
  for (const tls of transports) {
    try {
      const session = await openSession(address, tls, timeoutMs, signal);
      await logIn(session, logins);
      return session;
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/** If every login is refused, the first command shows whether the server needs one. */
async function logIn(session: Session, logins: readonly Login[]): Promise<void> {
  for (const { user, password } of logins) {
    const [reply] = await session.pipeline([user ? ['AUTH', user, password] : ['AUTH', password]]);
    if (!isReplyError(reply) || needlessPassword.test(reply.message)) return;
  }
  await session.pipeline([['PING']]);
}

async function infoOf(session: Session): Promise<ReadonlyMap<string, string>> {
  const sections = parseInfo(String(await session.send(['INFO'])));
  return new Map([...sections.values()].flatMap((section) => [...section]));
}

async function firstReading(session: Session, identity: Identity) {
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
  if (!isSentinel)
    return { ...asked, state: { ...(await configuration(session, watchers)), first } };
  const [users] = await session.pipeline([['ACL', 'LIST']]);
  return { ...asked, state: null, givesVote: givesVote(users, usersOf(watchers)) };
}

function usersOf(watchers: readonly Watcher[]): readonly string[] {
  return watchers.map(({ user }) => user);
}

/** A line of INFO commandstats. Before Redis 7, the subcommands are counted together. */
const passwordCommand = /^cmdstat_(config|acl)(\|(set|setuser|load))?:/m;

async function configuration(session: Session, watchers: readonly Watcher[]) {
  const askAll = async (_: string, argvs: readonly string[][]) =>
    (await session.pipeline(argvs)).map(asAskReply);
  const names = [...comparedSettings, 'masteruser', 'masterauth', 'requirepass'];
  const [profile, [commands, users, calls, ...configs]] = await Promise.all([
    readProfile({ askAll }, ''),
    session.pipeline([
      ['COMMAND', 'INFO', ...promotionCommands],
      ['ACL', 'LIST'],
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
  return {
    profile,
    settings: { ...profile.settings, ...settings },
    isWatched: watchers.length > 0,
    ...(watchers.length > 0 &&
      passwordCommand.test(String(calls)) && {
        watchedSinceMs: Date.now() - Math.max(...watchers.map(({ ageMs }) => ageMs)),
      }),
    lacksCommands: lackedCommands(commands, users, usersOf(watchers)),
    sends:
      masterauth === undefined
        ? null
        : { user: masteruser || 'default', digest: masterauth ? sha256(masterauth) : null },
    accepts: acceptedPasswords(users, requirepass),
  };
}

function asAskReply(reply: Reply): AskReply {
  if (!(reply instanceof Error)) return { ok: true, reply } as AskReply;
  const { errorClass } = classify(reply, true);
  return { ok: false, error: { class: errorClass, message: '', outcome: 'rejected' } };
}
