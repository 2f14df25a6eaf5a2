/** The evidence of a run and its index, with the ways to look events up. */
import type { HostStall } from '../expectations/host-stall.ts';
import type { StartAllowance } from '../expectations/start-allowance.ts';
import type { EventLines } from '../model/application/event-lines/event-lines.ts';
import type { Span } from '../model/duration.ts';
import type { ClientLibraryEvent } from '../model/event/client.ts';
import type { EventBody, RunEvent } from '../model/event.ts';
import type { FaultName, FaultTarget, HoldMode, Prediction } from '../model/fault.ts';
import { areTogether, type FaultList } from '../model/fault-step.ts';
import type { Operation } from '../model/operation.ts';
import type { Plan, TopologyName } from '../model/plan.ts';
import type { Draw } from '../model/target.ts';
import type { CheckId } from '../model/verdict/finding.ts';
import { advance, emptyWorld, type WorldState } from '../topology/state.ts';
import type { Expectation, Timing, Topology } from '../topology/topology.ts';
import type { Ledgers } from './counter/ledgers.ts';
import type { Gaps } from './guards/gaps.ts';
import type { History, OpIndex } from './history.ts';

/** The evidence for a verdict, in any order. */
export interface Evidence {
  readonly plan: Plan;
  /** The topology that the plan names or that the servers' answers showed. */
  readonly topology: TopologyName | 'unknown';
  /** The list that a report stored. Without one, it follows from the plan and the events. */
  readonly faultList?: FaultList;
  readonly events: readonly RunEvent[];
  readonly operations: readonly Operation[] | History;
  /** The ledgers, if they were read separately from the events; their events are then empty. */
  readonly ledgers?: Ledgers;
  /** Checks that were added after the version that collected this evidence. They are not judged. */
  readonly notApplicable?: readonly CheckId[];
  /** The client libraries that ran beside the reference client. */
  readonly clients?: readonly ClientEvidence[];
  /** Left out when no pod of the user's printed an event line before the first fault. */
  readonly eventLines?: EventLines;
}

/** What one client library left in its own folder. */
export interface ClientEvidence extends Pick<Evidence, 'events' | 'operations' | 'ledgers'> {
  readonly client: ClientLibraryEvent;
  /** Why the client's files could not be read; it then has no events and no operations. */
  readonly unreadable?: string;
}

export type EventOf<K extends EventBody['kind']> = Extract<RunEvent, { readonly kind: K }>;

/** One fault according to its events; times are µs since run start. */
export interface IndexedFault extends Pick<EventOf<'fault'>, 'dose' | 'traits' | 'return'> {
  readonly id: string;
  readonly name: FaultName;
  readonly hold: HoldMode;
  /** Whether the victim was kept down until a release, or still is. */
  readonly held: boolean;
  /** How long the step's `return` kept the server down. Outage budgets grow by this time. */
  readonly keptDownMs?: number;
  readonly targets: readonly FaultTarget[];
  readonly predicted: Prediction | null;
  /** The choices that the seed made. */
  readonly draws: readonly Draw[];
  /** When the injection began. Everything later may be its effect. */
  readonly beginUs: number;
  /**
   * False when the beginning was not recorded, so that nobody can say what the state before it was.
   */
  readonly begun: boolean;
  /** When our part of the injection was done; null when the run ended before. */
  readonly injectedUs: number | null;
  readonly landing: { readonly landed: boolean; readonly detail: string } | null;
  /** The uids of the targets that the fault was confirmed to have hit. */
  readonly confirmed: ReadonlySet<string>;
  /** When the release began. What happened earlier happened while the victim was down. */
  readonly releaseUs: number | null;
  /** When the release was done. The time for the recovery counts from here. */
  readonly releasedUs: number | null;
  /** When the next fault began that does not overlap it, or when the run stopped looking. */
  readonly endUs: number;
  /** The state right before the fault. Another one may be in force already (`concurrentFaults`). */
  readonly before: WorldState;
  /** The state at the end of the fault's span. */
  readonly after: WorldState;
  /** What must hold at the end: all as before the first of the faults that were in force together. */
  readonly expectation: Expectation;
}

/** A master that was replaced while it ran, although no fault aimed at it. */
export interface Takeover {
  readonly pod: string;
  /** The node id under which the old master acknowledged writes. */
  readonly node: string;
  /** When the new master said that it is one, µs since run start. */
  readonly fromUs: number;
  /** When the old master reported that it was no longer a master. */
  readonly toUs: number;
  readonly text: string;
  /** Sentinels or the cluster watch the masters, and were not seen to mark one as down. */
  readonly isUnmarked?: true;
}

/** What the evidence says about one generator pod. Times are µs since run start. */
export interface Generator {
  readonly index: number;
  /** The generator's lines in the history; `unreported` counts the lines that it never reported. */
  readonly slots: number;
  readonly unreported: number;
  /** When the generator's first and last lines were due; null without lines. */
  readonly schedule: { readonly firstUs: number; readonly lastUs: number } | null;
  /** Every slot that was due before this moment was reported. */
  readonly reportedUntilUs: number;
  /** Why the run gave up on the generator; null if it did not. */
  readonly lost: string | null;
  /** The generator's lines end well before the load did. */
  readonly endsEarly: boolean;
  readonly keys: ReadonlySet<string>;
}

/** The generator pods of a run. */
export interface Generators {
  readonly pods: readonly Generator[];
  /** The largest error of any request's times. */
  readonly clockErrorUs: number;
  /** Stalls of generator pods, not of the host. The periods may overlap. */
  readonly stalls: readonly GeneratorStall[];
}

/** A period in which a pod was behind its schedule, or could not reach the app while another did. */
export interface GeneratorStall extends HostStall {
  readonly generator: number;
  readonly cause: 'late' | 'cut-off';
}

/** The evidence in order, with everything that several checks need from it. */
export interface RunIndex {
  readonly plan: Plan;
  readonly faultList: FaultList;
  readonly topology: Topology;
  readonly topologyName: Evidence['topology'];
  readonly notApplicable: readonly CheckId[];
  /** Sorted by time. */
  readonly events: readonly RunEvent[];
  readonly history: History;
  /** Null when the run sent the load itself. */
  readonly generators: Generators | null;
  readonly ledgers: Ledgers;
  readonly faults: readonly IndexedFault[];
  readonly timing: Timing;
  /**
   * False when neither a server nor the manifests told the settings. The timing is then a guess, on
   * which no failure may rest.
   */
  readonly timingKnown: boolean;
  /** The slot of each load key, as the run read it before the load. */
  readonly slotOf: ReadonlyMap<string, number>;
  /** Whether a key belongs to a shard. */
  covers(shard: string, key: string): boolean;
  /** The load's keys, sorted. */
  readonly keys: readonly string[];
  /** When the acknowledged requests of a key ended at the latest, ascending. */
  acknowledgedUs(key: string): History['endUs'];
  /** From the first scheduled request to the beginning of the drain; null without load. */
  readonly load: Span | null;
  /** The last moment at which the run looked at the set-up. */
  readonly endUs: number;
  /**
   * How long the Redis pods may take to be ready according to their manifests; zero for reports
   * that do not say.
   */
  readonly allowance: StartAllowance;
  /**
   * When the machine stood still. This time counts towards no deadline, and nothing that it can
   * explain is a failure.
   */
  readonly stalls: readonly HostStall[];
  /** For a client library: when no stall explains its outage, because both it and Redis answered. */
  readonly responsive?: readonly Span[];
  /**
   * The periods for which nothing proves that anybody looked; null for evidence of an old version
   * that kept no proof.
   */
  readonly gaps: Gaps | null;
  /** Why the events cannot be complete; null when they can. */
  readonly eventsIncomplete: string | null;
  /** Why the history cannot be complete; null when it can. */
  readonly historyIncomplete: string | null;
  /** Failovers that no fault explains. */
  readonly takeovers: readonly Takeover[];
}

/** The given fault, followed by the faults that overlapped it. */
export function concurrentFaults(
  { plan, faults }: Pick<RunIndex, 'plan' | 'faults'>,
  fault: IndexedFault,
): readonly IndexedFault[] {
  const { id } = fault;
  return [
    fault,
    ...faults.filter((other) => other.id !== id && areTogether(plan.faults, other.id, id)),
  ];
}

/** Whether no overlapping fault began before this fault. */
export function isFirstOfGroup(
  run: Pick<RunIndex, 'plan' | 'faults'>,
  fault: IndexedFault,
): boolean {
  return concurrentFaults(run, fault).every(({ beginUs }) => beginUs >= fault.beginUs);
}

/** The fault during which an operation ended, or the next one: it may lose a write made before it. */
export function faultOfOperation(
  { faults, history }: Pick<RunIndex, 'faults' | 'history'>,
  index: OpIndex,
): IndexedFault | undefined {
  const endUs = history.endUs[index] ?? 0;
  return faults.find((fault) => fault.endUs >= endUs) ?? faults.at(-1);
}

/** Whether the load went to an app that we deployed. */
export function isOwnApp({ plan, events }: Pick<RunIndex, 'plan' | 'events'>): boolean {
  return ofKind(events, 'app').at(-1)?.own ?? plan.load.pattern === null;
}

/** Whether the run only looked at an existing set-up. */
export function isExisting({ plan }: Pick<RunIndex, 'plan'>): boolean {
  return plan.setup.existing === true && plan.faults.assertOnly;
}

/**
 * The events by kind, for arrays that are already sorted. Every fault asks for some kind, and a
 * campaign has many faults.
 */
const sorted = new WeakMap<readonly RunEvent[], ReadonlyMap<string, readonly RunEvent[]>>();

/** The events sorted by time, and from now on indexed by kind; nobody may change the array. */
export function inOrder(events: readonly RunEvent[]): readonly RunEvent[] {
  const ordered = events.toSorted((a, b) => a.atUs - b.atUs);
  sorted.set(
    ordered,
    Map.groupBy(ordered, ({ kind }) => kind),
  );
  return ordered;
}

export function ofKind<K extends EventBody['kind']>(
  events: readonly RunEvent[],
  kind: K,
): readonly EventOf<K>[] {
  const isWanted = (event: RunEvent): event is EventOf<K> => event.kind === kind;
  const apart = sorted.get(events);
  // Each list in the map has events of one kind, which the type of the map cannot express.
  return apart ? ((apart.get(kind) ?? []) as readonly EventOf<K>[]) : events.filter(isWanted);
}

/**
 * The events of a period, both ends included. The events must be sorted, because a campaign asks
 * for each fault's period in turn.
 */
export function during<E extends RunEvent>(
  events: readonly E[],
  { beginUs, endUs }: Pick<IndexedFault, 'beginUs' | 'endUs'>,
): readonly E[] {
  return events.slice(placeOf(events, beginUs, false), placeOf(events, endUs, true));
}

/** The position of the first event at or after a moment; with `after`, only after it. */
function placeOf(events: readonly RunEvent[], us: number, after: boolean): number {
  let low = 0;
  let high = events.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const atUs = events[middle]?.atUs ?? Number.POSITIVE_INFINITY;
    if (atUs < us || (after && atUs === us)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The state after all events up to and including this moment. */
export function worldAt(events: readonly RunEvent[], atUs: number): WorldState {
  let world = emptyWorld;
  for (const event of events) {
    if (event.atUs > atUs) break;
    world = advance(world, event);
  }
  return world;
}
