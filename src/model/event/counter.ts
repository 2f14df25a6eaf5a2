import type { Place } from '../verdict/fix.ts';
import type { KeyspaceEvent } from './keyspace.ts';

/** The counters and other keys as they were read outside the load, and external traffic on them. */
export type CounterEvent =
  | AppEvent
  | InitialEvent
  | CanaryEvent
  | CounterReadEvent
  | LedgerEvent
  | IdleGrowthEvent
  | WritesRefusedEvent
  | ServiceRefusesEvent
  | ServiceWithoutListenerEvent
  | RedisServicesEvent
  | RequestsRefusedEvent
  | ErrorCountsEvent
  | KeyspaceEvent;

/**
 * How much the counter of a user's app grew after the load had ended, that is, by external traffic.
 */
interface IdleGrowthEvent {
  readonly kind: 'idle-growth';
  readonly key: string;
  readonly grown: number;
  readonly overMs: number;
}

/** A master refused our own write several times in a row, before any fault. */
export interface WritesRefusedEvent {
  readonly kind: 'writes-refused';
  readonly pod: string;
  readonly error: 'OOM' | 'MISCONF' | 'NOREPLICAS';
  readonly message: string;
}

/** A Service that clients use refused every connection before any fault, and the servers did not. */
interface ServiceRefusesEvent {
  readonly kind: 'service-refuses';
  readonly service: string;
  readonly message: string;
}

/** The same for a Service that selects the servers, whether or not anybody uses it. The run goes on. */
interface ServiceWithoutListenerEvent extends Omit<ServiceRefusesEvent, 'kind'> {
  readonly kind: 'service-without-listener';
  readonly place: Place;
}

/** The Services on Redis's or the Sentinels' ports that should have endpoints, whoever uses them. */
interface RedisServicesEvent {
  readonly kind: 'redis-services';
  readonly services: readonly { readonly service: string; readonly place: Place }[];
}

/** The app served no page, and Redis counted this error only while the page was requested. */
interface RequestsRefusedEvent {
  readonly kind: 'requests-refused';
  readonly error: string;
  readonly message: string;
}

/** INFO errorstats of one server, read before and after a user's app is requested. */
interface ErrorCountsEvent {
  readonly kind: 'error-counts';
  readonly pod: string;
  readonly runId: string;
  readonly errorCounts: Readonly<Record<string, number>>;
}

/**
 * Whose app takes the load; recorded before the load begins. Ours keeps a ledger; where a user's
 * does not, its accounting can only use bounds.
 */
export interface AppEvent {
  readonly kind: 'app';
  readonly own: boolean;
  readonly service: string;
  /** For our own app: Services of the manifests that lead to other apps, which got no load. */
  readonly untried?: readonly string[];
  /** For a user's app: its page, as it was named or found. */
  readonly page?: {
    readonly port: number | null;
    readonly path: string;
    readonly pattern: string;
    readonly key: string;
    /** The name of the master that has the key, if several might; otherwise left out. */
    readonly master?: string;
  };
  /** For a user's app: probes that request the page, according to the manifests. */
  readonly visitors?: readonly PageProbe[];
  /** For a user's app: how much its counter grew while we did not request the page. */
  readonly rest?: { readonly grown: number; readonly overMs: number };
  /** Set on reading a stored run whose version required that the page has no other traffic. */
  readonly exclusive?: true;
}

/**
 * A probe of the kubelet that requests the page in addition to the load, on each of `count` pods.
 */
export interface PageProbe {
  readonly name: string;
  readonly count: number;
  readonly periodMs: number;
}

/** A counter's value before the first request of the load, as it was read. */
interface InitialEvent {
  readonly kind: 'initial';
  readonly key: string;
  readonly slot: number;
  readonly value: number;
  /** The length of the ledger at that moment. */
  readonly ledger: number;
}

/**
 * What a new client that starts at one pod and follows redirects read. With purpose `canary`, a
 * value that was written before the fault and never changed; with `counter`, a key of the load
 * after the drain.
 */
interface CanaryEvent {
  readonly kind: 'canary';
  readonly purpose: 'canary' | 'counter';
  readonly stage: 'before' | 'after';
  /** The pod at which the client started. */
  readonly seed: string;
  readonly key: string;
  readonly expected: string | null;
  readonly value: string | null;
  /** The server that answered, as `NODE_ID@ADDRESS`; null when none did. */
  readonly owner: string | null;
  readonly error: string | null;
  /** Every address that was asked, beginning with the first pod's. Old versions left it out. */
  readonly hops?: readonly string[];
}

/** The value of a counter, read from its owner outside the load. */
export interface CounterReadEvent {
  readonly kind: 'counter-read';
  readonly key: string;
  readonly stage: 'before' | 'after';
  readonly value: number | null;
  readonly owner: string | null;
  readonly error: string | null;
}

/** A part of one key's ledger as its final owner has it; the parts come in order. */
export interface LedgerEvent {
  readonly kind: 'ledger';
  readonly key: string;
  readonly owner: string;
  /** The index of the first entry in this part. */
  readonly offset: number;
  readonly entries: readonly string[];
  /** True for the last part of a key's ledger. */
  readonly last: boolean;
}
