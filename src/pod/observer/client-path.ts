/** How one of the observer's clients gets to a server, and what it sends there. */

import { routeTimeoutMs } from '../../model/application/routes.ts';
import { type Address, parseAddress } from '../../redis/address.ts';
import {
  loginCommands,
  masterQuestion,
  roleQuestion,
  testCommand,
} from '../../redis/client-commands.ts';
import { parseClusterSlots } from '../../redis/cluster-slots.ts';
import type { Connection } from '../../redis/connection.ts';
import { parseInfo, roleInHello, serverInfo } from '../../redis/info.ts';
import { isReplyError, NotSentError, replyError } from '../../redis/outcome.ts';
import { isUnavailable } from '../../redis/run-keys.ts';
import { masterAddress } from '../../redis/sentinel.ts';
import { keySlot } from '../../redis/slot.ts';
import type { Login, Logins } from '../logins.ts';
import type { AllowedAddresses } from './allowed-addresses.ts';
import type { ClientRequest, RouteRequest, Seed } from './observer-protocol.ts';
import { openFromNextPort } from './source-ports.ts';

export interface Opened {
  readonly connection: Connection;
  /** The server's run_id; null on a route, whose user may not ask for it. */
  readonly server: string | null;
  /** Sends the client's command, and rejects unless the server accepts it. */
  send(): Promise<unknown>;
}

export interface ClientPath {
  /** Whether a refusal makes the client look for the master again. */
  readonly findsMaster: boolean;
  /** The connections of one try. The try succeeds if the command does on any of them. */
  ways(hasFailed: boolean, signal: AbortSignal): Promise<readonly (() => Promise<Opened>)[]>;
}

export interface Surroundings {
  readonly logins: Logins;
  readonly allowed: Pick<AllowedAddresses, 'podHost' | 'isAnnounced'>;
  /** The IP addresses of a name in the run's namespace. */
  readonly resolve: (name: string) => Promise<readonly string[]>;
}

/**
 * Most client libraries have no deadline for an answer, so a client that keeps its connection waits
 * until a frozen server wakes up.
 */
const keptCommandTimeoutMs = 120_000;
/** A Service may still list a dead pod, so after a failure one connection shows too little. */
const connectionsAfterFailure = 3;

export function pathOf(request: ClientRequest, around: Surroundings): ClientPath {
  return request.route ? new RoutePath(request, request.route, around) : plainPath(request, around);
}

function connect(
  address: Address,
  login: Login,
  isKept: boolean,
  signal: AbortSignal,
): Promise<Connection> {
  const commandTimeoutMs = isKept ? keptCommandTimeoutMs : routeTimeoutMs;
  const connectTimeoutMs = routeTimeoutMs;
  return openFromNextPort({ ...login, address, connectTimeoutMs, commandTimeoutMs, signal });
}

/** Increments a key at one address, and never asks whether the server is the master. */
function plainPath({ address, key, stays }: ClientRequest, { logins }: Surroundings): ClientPath {
  const open = async (signal: AbortSignal): Promise<Opened> => {
    const connection = await connect(parseAddress(address), logins.data, stays, signal);
    try {
      // This comes first, because a write might stay with a frozen server until it wakes up.
      const { runId } = serverInfo(parseInfo(String(await connection.send(['INFO', 'server']))));
      return { connection, server: runId, send: () => connection.send(['INCR', key]) };
    } catch (error) {
      connection.close();
      throw new NotSentError('nobody says who it is', { cause: error });
    }
  };
  return { findsMaster: false, ways: (_, signal) => Promise.resolve([() => open(signal)]) };
}

/**
 * Goes the way of a user's client, and deletes a key that does not exist. It avoids error replies,
 * because the servers' counts of those confirm the errors that the user's own apps log.
 */
class RoutePath implements ClientPath {
  readonly findsMaster: boolean;
  readonly #request: ClientRequest;
  readonly #route: RouteRequest;
  readonly #around: Surroundings;
  /** The address that worked last. */
  #preferred: { readonly seed: Seed; readonly host: string } | null = null;
  #turn = 0;
  /** Old servers and some proxies do not know HELLO. */
  #asksRole = true;
  #usesOwnLogin = false;

  constructor(request: ClientRequest, route: RouteRequest, around: Surroundings) {
    this.#request = request;
    this.#route = route;
    this.#around = around;
    this.findsMaster = route.isCluster || route.sentinel !== null || route.seeds.length > 1;
  }

  async ways(hasFailed: boolean, signal: AbortSignal) {
    const starts = await this.#starts(hasFailed);
    return starts.map((start) => async (): Promise<Opened> => {
      const connection = await this.#noteDenial(this.#open(start.seed, start.host, signal));
      const send = async (): Promise<void> => {
        await this.#noteDenial(this.#send(connection), connection);
        this.#preferred = start;
      };
      return { connection, server: null, send };
    });
  }

  async #starts(hasFailed: boolean) {
    const hostsOf = async (seed: Seed) => {
      const hosts = await this.#around.resolve(seed.pod ? `${seed.pod}.${seed.host}` : seed.host);
      return hosts.toSorted().map((host) => ({ seed, host }));
    };
    const last = hasFailed ? null : this.#preferred;
    if (last && (await hostsOf(last.seed)).some(({ host }) => host === last.host)) return [last];
    const all = (await Promise.all(this.#route.seeds.map(hostsOf))).flat();
    if (all.length === 0) throw failure('ENOTFOUND');
    const length = this.#request.stays ? 1 : connectionsAfterFailure;
    return Array.from({ length }).flatMap(() => all[this.#turn++ % all.length] ?? []);
  }

  /** An ACL user may be limited to the app's own keys and commands. The run's login then stands in. */
  async #noteDenial<T>(step: Promise<T>, connection?: Connection): Promise<T> {
    try {
      return await step;
    } catch (error) {
      if (!this.#preferred && isReplyError(error) && isUnavailable(error.message)) {
        this.#usesOwnLogin = true;
        connection?.close();
      }
      throw error;
    }
  }

  #login(kind: keyof Logins, words: readonly string[] | null, hasTls: boolean): Login {
    const own = this.#around.logins[kind];
    const tls = (hasTls && own.tls) || null;
    if (words === null || this.#usesOwnLogin) return { ...own, tls };
    return { username: words.at(-2) ?? null, password: words.at(-1) ?? null, tls };
  }

  async #open({ port }: Seed, host: string, signal: AbortSignal): Promise<Connection> {
    const { login, sentinel, isCluster, tls, database } = this.#route;
    const { allowed } = this.#around;
    const seed = { host, port };
    const named = sentinel || isCluster ? await this.#askForMaster(seed, signal) : null;
    const podHost = named && allowed.podHost(named.host);
    if (named && !podHost && !allowed.isAnnounced(named)) throw failure('unknown-master');
    // An announced address may lie outside the run, so a client's login goes only to a pod.
    const words = named && !podHost ? null : login;
    const connection = await connect(
      named ? { ...named, host: podHost ?? named.host } : seed,
      this.#login('data', words, tls || sentinel !== null),
      this.#request.stays,
      signal,
    );
    try {
      for (const command of loginCommands([], database)) await connection.send(command);
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  /** Null where the seed itself takes the command, as a proxy for a cluster does. */
  async #askForMaster(seed: Address, signal: AbortSignal): Promise<Address | null> {
    const { login, sentinel, tls } = this.#route;
    const given = sentinel
      ? this.#login('sentinel', sentinel.login, tls)
      : this.#login('data', login, tls);
    const question = sentinel ? masterQuestion(sentinel.master) : ['CLUSTER', 'SLOTS'];
    const connection = await connect(seed, given, false, signal);
    const [reply] = await connection.pipeline([question]).finally(() => connection.close());
    if (!sentinel && isReplyError(reply) && !reply.message.startsWith('NOPERM')) return null;
    if (reply instanceof Error) throw reply;
    const master = sentinel ? masterAddress(reply) : ownerIn(reply, this.#request.key);
    if (!master) throw failure('no-master');
    return master.host === '' ? null : master;
  }

  async #send(connection: Connection): Promise<void> {
    const { writes } = this.#route;
    if (writes && this.#asksRole) {
      const [reply] = await connection.pipeline([roleQuestion]);
      const role = roleInHello(reply);
      if (role === 'replica') throw replyError('READONLY');
      if (role === null && !this.#preferred) this.#asksRole = false;
      if (reply instanceof Error && !isReplyError(reply)) throw reply;
    }
    await connection.send(testCommand(this.#request.key, writes));
  }
}

function ownerIn(slots: unknown, key: string): Address | undefined {
  const slot = keySlot(key);
  const owner = parseClusterSlots(slots).find(({ from, to }) => from <= slot && slot <= to)
    ?.nodes[0];
  return owner && { host: owner.ip, port: owner.port };
}

/** @param code the error class in the client's events */
function failure(code: string): NotSentError {
  return new NotSentError(code, { cause: Object.assign(new Error(code), { code }) });
}
