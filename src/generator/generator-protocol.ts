import type { Operation } from '../model/operation.ts';
import type { Echo } from '../pod/observer/observer-protocol.ts';
import type { ProtocolSpec } from '../workload/http-target.ts';
import type { GeneratorSample } from '../workload/open-loop.ts';

/**
 * The interface of a load generator's pod, which runs `node pod.cjs generator` with the run's token
 * in `RKC_TOKEN`. Every route but `GET /healthz` needs the token. Times are µs on the pod's
 * monotonic clock.
 * - `POST /echo` answers an `Echo`.
 * - `POST /warm-up` takes `{ ratePerSecond }` and compiles the load's code.
 * - `POST /start` takes a `GeneratorStart`, once.
 * - `POST /poll` takes a `GeneratorPoll` and answers a `GeneratorBatch`.
 *
 * The last two name the process by its `boot`, and any other process refuses them with 403. So a
 * restarted or replaced pod never repeats an operation id.
 */
export const generatorPort = 8080;

/** The schedule, which is the same for every generator. */
export interface Schedule {
  readonly count: number;
  readonly ratePerSecond: number;
  readonly keys: readonly string[];
  readonly idPrefix: string;
  /** The app as the run found it, and as a pod reaches it. */
  readonly origin: string;
  readonly appOrigin: string;
  readonly protocol: ProtocolSpec;
  readonly requestTimeoutMs: number;
  /** For each generator. */
  readonly maxInFlight: number;
}

export interface GeneratorStart extends Schedule {
  readonly boot: string;
  readonly index: number;
  /** When slot 0 is due. */
  readonly startUs: number;
}

/** How far a generator may go. */
export interface Orders {
  /** Its lease: this slot and later ones wait for a later poll. Before the first poll, all do. */
  readonly leaseSlot: number;
  /** The first slot after the end of the schedule; null until the load is drained. */
  readonly endSlot: number | null;
  /** Start no more requests, and end when the last one has. */
  readonly stop: boolean;
}

export interface GeneratorPoll extends Orders {
  readonly boot: string;
  /** Counts up, so that the orders of a poll that was delayed on its way are ignored. */
  readonly seq: number;
  /** How many entries the run has. The pod keeps the rest, so a failed poll loses none. */
  readonly received: number;
}

export type GeneratorEntry = Operation | (GeneratorSample & { readonly atUs: number });

/** Every batch is an echo too, so the clocks are compared throughout the run. */
export interface GeneratorBatch extends Echo {
  /** The entries after those received, in the order in which they ended. */
  readonly entries: readonly GeneratorEntry[];
  readonly hasMore: boolean;
  /** The first of its slots that has not started. */
  readonly nextSlot: number;
  /** Why it has stopped, as a clause; null until these entries are its last. */
  readonly ended: string | null;
  /** Why its answers must not be judged, as the message of a usage error. */
  readonly invalid: string | null;
}
