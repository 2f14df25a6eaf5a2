import type { ClientName } from '../../model/client/library.ts';
import type { AnnouncedEvent, ServerEvent } from '../../model/event/servers.ts';
import type { KernelClock } from '../../platform/kernel-clock.ts';

/**
 * The protocol between the observer and the run: JSON over HTTP. Times are µs of the observer's own
 * monotonic clock, which `GET /echo` reads. A request without its own token gets 401, and one that
 * names an address outside the run 403 (allowed-addresses.ts).
 */

/** `PUT /targets`: the servers to look at; replaces the previous list. */
export interface Targets {
  readonly targets: readonly Target[];
}

export interface Target {
  readonly pod: string;
  /** The pod's uid or, in a pod with several servers, `PODUID/CONTAINER`. */
  readonly uid: string;
  /** The `IP:PORT` of the pod's Redis server or Sentinel. */
  readonly address: string;
  /** Left out for data servers. */
  readonly kind?: 'sentinel';
}

/**
 * `PUT /probes`: the counters that the observer itself increments every 100 ms; replaces the
 * previous list.
 */
export interface Probes {
  readonly probes: readonly ProbeRequest[];
}

interface ProbeRequest {
  readonly key: string;
  readonly slot: number;
  /** Outside cluster mode, the Sentinels' name of the master; needed when they know several. */
  readonly master?: string;
}

/** `PUT /clients`: the clients that the observer runs; replaces the previous list. */
export interface Clients {
  readonly clients: readonly ClientRequest[];
}

export interface ClientRequest {
  /** `HOST:PORT`, usually a Service's. */
  readonly address: string;
  /** The key that it increments or, on a route, deletes. */
  readonly key: string;
  /** True when the client keeps its connection; false when it connects anew for each write. */
  readonly stays: boolean;
  /** Left out for a plain client, which knows only `address` and has the observer's login. */
  readonly route?: RouteRequest;
}

/** The way of a user's client. A login is the arguments of AUTH, or null for the observer's own. */
export interface RouteRequest {
  readonly id: number;
  readonly everyMs: number;
  readonly seeds: readonly Seed[];
  readonly login: readonly string[] | null;
  readonly sentinel: { readonly master: string; readonly login: readonly string[] | null } | null;
  readonly isCluster: boolean;
  readonly database: number;
  /** False to connect to the seeds without TLS, whatever the set-up uses. */
  readonly tls: boolean;
  /** False for a route that leads to replicas. */
  readonly writes: boolean;
}

export interface Seed {
  /** The name of a Service. */
  readonly host: string;
  /** The pod whose name precedes the Service's. */
  readonly pod: string | null;
  readonly port: number;
}

/** `POST /ask`: commands that are sent once on a new connection. */
export interface AskRequest {
  /** `HOST:PORT`. */
  readonly address: string;
  /** A single Redis command with its arguments. */
  readonly argv?: readonly string[];
  /** Several commands that are sent together. */
  readonly argvs?: readonly (readonly string[])[];
  readonly timeoutMs: number;
  /** False to leave out the password. Default true. */
  readonly auth?: boolean;
  /** False to connect without TLS and password, whatever the set-up uses. Default true. */
  readonly tls?: boolean;
  /** Uses the Sentinels' password. */
  readonly kind?: 'sentinel';
}

/** A RESP2 reply as JSON. An error reply within a list becomes `{error: TEXT}`. */
export type JsonReply = null | string | number | readonly JsonReply[] | { readonly error: string };

export type AskReply =
  | { readonly ok: true; readonly reply: JsonReply }
  | {
      readonly ok: false;
      readonly error: {
        /** The same error classes as for the load: `NOAUTH`, `timeout`, `ECONNREFUSED`… */
        readonly class: string;
        readonly message: string;
        readonly outcome: 'rejected' | 'indeterminate';
      };
    };

/** For `argv` the answer is one AskReply; for `argvs` it has one for each command, in order. */
export interface AskBatchReply {
  readonly replies: readonly AskReply[];
}

/**
 * `POST /read`: reads a key like a new client that knows only one address and follows up to 5
 * MOVED; or, if that address is a Sentinel's, asks it for the master.
 */
export interface ReadRequest {
  /** `HOST:PORT`. */
  readonly seed: string;
  readonly key: string;
  /** The master's name, when the seed is a Sentinel. */
  readonly sentinel?: string;
  /** The time limit for each hop. Default 2000. */
  readonly timeoutMs?: number;
  readonly auth?: boolean;
}

export interface ReadReply {
  readonly value: string | null;
  /**
   * The server that answered, as `NODE_ID@IP:PORT` (outside cluster mode with its run_id); null
   * when none did.
   */
  readonly owner: string | null;
  /** Every address that was asked, in order. */
  readonly hops: readonly string[];
  readonly error: { readonly class: string; readonly message: string } | null;
}

/** `POST /greet`: asks whether a server speaks TLS. */
export interface GreetRequest {
  /** `HOST:PORT`. */
  readonly address: string;
  readonly timeoutMs: number;
}

export interface GreetReply {
  readonly tls: boolean;
  /** The protocol's version, or how the attempt ended: an error code, `closed`, `no answer`. */
  readonly detail: string;
  /** The SHA-256 of the server's certificate; left out when the handshake did not finish. */
  readonly fingerprint?: string;
}

/** `POST /scrape`: asks an exporter about its Redis server, as Prometheus does. */
export interface ScrapeRequest {
  /** `HOST:PORT`. */
  readonly address: string;
  readonly timeoutMs: number;
}

/** The error of an endpoint that answers, but is no exporter of Redis. */
export const noRedisUp = 'no redis_up';

/** Begins the comment in which our stand-in for an exporter names an input that it cannot follow. */
export const refusedInputMark = 'the stand-in does not support ';

export interface ScrapeReply {
  /** `redis_up`; null when it is missing. */
  readonly up: boolean | null;
  /** The label `role` of `redis_instance_info`; null when it is missing. */
  readonly role: string | null;
  /** The reason when `up` is null: an error code, `timeout`, `HTTP 503`, `noRedisUp`. */
  readonly error: string | null;
  readonly refusal?: string;
}

/** `POST /connections`: counts a server's clients by address. */
export type ConnectionsRequest = Pick<AskRequest, 'address' | 'timeoutMs' | 'kind'>;

export type ConnectionsReply =
  | {
      readonly addresses: Readonly<Record<string, number>>;
      /** The addresses with no client that is shown to be logged in; left out without any. */
      readonly unconfirmed?: readonly string[];
      /** The known client libraries at each address; left out when no client names one. */
      readonly libraries?: Readonly<Record<string, readonly ClientName[]>>;
    }
  | {
      /** What the server did instead, to follow its name. */
      readonly failure: string;
      /** True if a retry would fail in the same way. */
      readonly lasting: boolean;
    };

/** `GET /echo`. */
export interface Echo {
  readonly monoUs: number;
  /** Changes when the observer restarts, because its numbers and its clock then start again. */
  readonly boot: string;
  readonly kernel: KernelClock | null;
}

/** A line of `GET /events?from=SEQ`. Lines without `seq` are not stored, only sent. */
export type ObserverLine = ObserverEvent | ObserverBeat | ObserverGap;

/** Stored events, numbered from 1 without gaps. */
export type ObserverEvent = { readonly seq: number; readonly atUs: number } & ObserverEventBody;

/** Sent every 250 ms, so that silence means that nobody is looking. */
interface ObserverBeat {
  readonly kind: 'beat';
  readonly atUs: number;
}

/** Events `from`..`to` are no longer stored, because the reader came too late or was too slow. */
interface ObserverGap {
  readonly kind: 'gap';
  readonly atUs: number;
  readonly from: number;
  readonly to: number;
}

/** What the observer saw, at the time of its own clock (`lastOkUs` too). */
export type ObserverEventBody = Exclude<ServerEvent, AnnouncedEvent>;
