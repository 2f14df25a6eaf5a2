import type { AppEvent } from '../model/event/counter.ts';
import type { EventBody, RunEvent } from '../model/event.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Operation } from '../model/operation.ts';
import type { Plan } from '../model/plan.ts';
import type { Clock } from '../platform/clock.ts';
import type { AskReply } from '../pod/observer/observer-protocol.ts';
import type { Provider } from '../provider/provider.ts';
import type { WorldState } from '../topology/state.ts';
import type { Owner, Topology } from '../topology/topology.ts';
import type { HttpProtocol } from './http-target.ts';

/** The live half of a workload: finds its app, which is deployed and ready. */
export type Driver = (context: DriverContext, services: RunServices) => Promise<Session>;

/** A workload whose app was found. */
export interface Session {
  readonly origin: string;
  /** How an operation is sent, and how its outcome is read from the answer. */
  readonly protocol: HttpProtocol;
  /** The keys of the operations, taken in turn. */
  readonly keys: readonly string[];
  /** The keys that belong to this run alone and are deleted after it. */
  readonly ownKeys: readonly string[];
  /** The key whose master the faults aim at. */
  readonly aim: string;
  /** What was learnt about the app, for the checks. */
  readonly discovered?: Pick<AppEvent, 'page' | 'visitors' | 'rest'>;
  /** Records the state before the first operation. */
  readInitial(): Promise<void>;
  /** Records the state after the last one. `acknowledged` counts operations by key. */
  readFinal(acknowledged: ReadonlyMap<string, number>): Promise<void>;
  /** Sees every operation when it ends. Returns a line to show at once, or null. */
  observe(operation: Operation): string | null;
  /** A reason to inject no further fault, for people; null when there is none. */
  contradiction(): string | null;
  /** Called after the drain. Throws when the history must not be judged. */
  validate?(): void;
}

/** The part of a run's context that a driver sees. */
export interface DriverContext {
  readonly plan: Plan;
  readonly runId: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly topology: Topology;
  readonly provider: Pick<Provider, 'endpoint'>;
  readonly progress: { say(text: string): void; status(text: string): void };
  readonly setup: {
    readonly app: { readonly service: string };
    readonly objects: readonly KubeObject[];
    readonly shipped: boolean;
    readonly token: string;
  };
  readonly recorder: {
    readonly world: WorldState;
    readonly events: readonly RunEvent[];
    record(body: EventBody): void;
  };
  readonly observer: {
    ask(address: string, argv: readonly string[]): Promise<AskReply>;
    askAll(address: string, argvs: readonly (readonly string[])[]): Promise<readonly AskReply[]>;
  };
}

/** A reply of a key's owner; both are null while the key has none. */
export interface OwnerReply {
  readonly owner: Owner | null;
  readonly answer: AskReply | null;
}

/** What the run does for a driver. Times are µs on the context's clock. */
export interface RunServices {
  /** The deadline for a batch of reads that begins now. */
  readDeadlineUs(): number;
  /** Sends a command to the key's owner, again and again until it answers or the time is up. */
  askOwner(key: string, argv: readonly string[], untilUs: number): Promise<OwnerReply>;
  /** Records what a new client reads of a key through each pod, for `one-owner`. */
  readThroughEveryPod(key: string, expected: string | null, untilUs: number): Promise<void>;
  /** Waits until `read` stops changing, or for 10 s. */
  awaitQuiescence(read: () => Promise<string>): Promise<void>;
  /** Replaces the user's app pods; null unless they started before the cluster was formed. */
  readonly restartApp: (() => Promise<void>) | null;
}

/** How long an app that started before the cluster was formed may need to notice it, ms. */
export const noticeMs = 10_000;

/**
 * The user's app never showed a page with a counter, so nothing can be said about the fault. This
 * is neither a finding nor an error, but too little evidence.
 */
export class NoCounterFound extends Error {
  override readonly name = 'NothingToCount';
}
