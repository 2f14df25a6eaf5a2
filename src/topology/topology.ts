import type { SnapshotEvent } from '../model/event/fault.ts';
import type { RunEvent } from '../model/event.ts';
import type { FaultTarget, Prediction } from '../model/fault.ts';
import type { PodState } from '../model/kube/pod.ts';
import type { TopologyName } from '../model/plan.ts';
import type { CheckId, Finding } from '../model/verdict/finding.ts';
import type { Violation } from '../model/verdict/violation.ts';
import type { Risk } from '../model/verdict/warning.ts';
import type { NodeView } from '../model/view.ts';
import type { CheckViolation, WorldState } from './state.ts';

/** Servers that hold the same data; one of them, the master, takes the writes. */
export interface Shard {
  /**
   * `0-5460` in a cluster, `mymaster` with Sentinels. Targets and keys refer to a shard by this
   * name.
   */
  readonly name: string;
  /** The master's identity; see Topology.identityOf. */
  readonly masterId: string;
  /** The number of replicas in sync. */
  readonly replicas: number;
  /** The identities of the master and all its replicas, sorted. */
  readonly members: readonly string[];
}

/** What the set-up was before the fault, and must be again after it. */
export interface Expectation {
  /** Server identities by pod name. */
  readonly ids: ReadonlyMap<string, string>;
  /** Controllers by pod name. A pod with a new name may replace one that its controller lost. */
  readonly owners?: ReadonlyMap<string, string>;
  /** The number of data servers. */
  readonly nodeCount: number;
  readonly shards: readonly Shard[];
  /** Sentinels as `POD/CONTAINER`; left out when there are none. */
  readonly sentinels?: readonly string[];
  /**
   * The shard's name by Service name, for Services that led only to a master or are named after
   * one.
   */
  readonly masterServices?: ReadonlyMap<string, string>;
}

/** The server that takes the writes of a key. */
export interface Owner {
  readonly pod: PodState;
  readonly view: NodeView;
  /** The `IP:PORT` where it really answers. */
  readonly address: string;
  /**
   * `ID@ADDRESS`. The id is the one with which it acknowledges writes: its node id, or its run_id
   * outside cluster mode.
   */
  readonly node: string;
  /** The server's identity; see Topology.identityOf. */
  readonly id: string;
}

/** The waits and deadlines of a set-up, ms. The functions in rules/ explain each number. */
export interface Timing {
  /** Failure detection timeout: cluster-node-timeout, or down-after-milliseconds. */
  readonly silenceMs: number;
  /**
   * When a replica takes over from a master that is held down, counted from the container's exit;
   * null without automatic failover.
   */
  readonly promotion: Prediction | null;
  /** How much earlier the promotion may come when the fastest Sentinels form a quorum. */
  readonly spreadMs?: number;
  /** How much longer a promotion takes when one election fails. */
  readonly failedElectionMs: number;
  /**
   * How long a master must have been down before the set-up is to blame when nothing was promoted.
   */
  readonly leastHoldMs: number;
  /**
   * How long after the release the set-up may take to recover, not counting the pods' own start.
   */
  readonly recoveryMs: number;
  /** How long it must then stay healthy. */
  readonly stableMs: number;
}

/** A server that a new client connects to first. */
interface Seed {
  /** The server's pod, or `POD/CONTAINER` when the pod runs several servers. */
  readonly name: string;
  /** `IP:PORT`; null when the observer has not asked it yet. */
  readonly address: string | null;
  /** For a Sentinel only: the name of the master that the client asks for. */
  readonly sentinel?: string;
}

/**
 * The set-up's own settings. `known` is false when they could not be read and defaults are assumed.
 */
export interface Settings {
  readonly silenceMs: number;
  /** The range of down-after-milliseconds among the Sentinels; absent when all agree. */
  readonly spreadMs?: number;
  readonly failoverTimeoutMs?: number;
  /** A replica may start its election without the usual delay. */
  readonly electsAtOnce?: true;
  readonly known: boolean;
}

/** What the run saw of one fault; the evidence and the details of a check come from it. */
export interface FaultObservation {
  readonly id: string;
  readonly targets: readonly FaultTarget[];
  /** The victims were kept down, and not only deleted. */
  readonly held: boolean;
  readonly after: WorldState;
  readonly expectation: Expectation;
}

/** A check that the invariants of an instant decide. */
export interface StructuralCheck {
  readonly id: CheckId;
  /** What the check expects, as shown in the report. */
  readonly expected: string;
  /** Whether the set-up has anything for this check to judge; left out: always. */
  applies?(expectation: Expectation): boolean;
  /** Verifiable evidence for a check that passed. */
  evidence(observation: Pick<FaultObservation, 'after' | 'expectation'>): readonly string[];
  /** A risk that remains although the check passed; null when there is none. */
  risk?(observation: Pick<FaultObservation, 'after' | 'expectation'>): Risk | null;
  /** A note on a check that passed; null when there is none. */
  note?(observation: Pick<FaultObservation, 'after' | 'expectation'>): string | null;
}

/** Whether the set-up has formed, with what was seen last, for a wait. */
export interface Formed {
  readonly done: boolean;
  readonly seen: string;
}

/** Everything that is true of one topology only. All of it is pure. */
export interface Topology {
  readonly names: readonly TopologyName[];
  /** Its name within a sentence: `cluster`, `Sentinel set-up`. */
  readonly displayName: string;
  /** The default number of faults in a run. */
  readonly failovers: number;
  /** The structural checks that this topology has, in the order of the report. */
  readonly checks: readonly StructuralCheck[];
  /** The checks that also apply in assert-only mode. */
  readonly assertOnlyChecks: readonly CheckId[];

  /** Whether the servers' answers fit this topology. */
  recognise(world: WorldState): boolean;
  /** Whether the set-up has formed, or what is still missing. */
  formed(world: WorldState): Formed;
  /** Whether any server names a replica, in sync or not. */
  hasReplicas(world: WorldState): boolean;
  /**
   * What is missing before a fault although the servers agree: a master, or a replica that could
   * take over.
   */
  unmetPreconditions(world: WorldState): readonly Violation[];
  /** Records what the set-up is now, to compare it with later. */
  expect(world: WorldState): Expectation;
  /** All violations at one instant. */
  violations(world: WorldState, expectation: Expectation): CheckViolation[];
  shards(world: WorldState): readonly Shard[];
  /** Also the shards whose master gave no answer, according to the others. */
  reportedShards(world: WorldState): readonly ReportedShard[];

  /** A key that starts with the prefix and belongs to the shard. */
  keyFor(prefix: string, shard: string): string;
  /** Whether a key belongs to a shard. `slot` is the key's slot, where it is on record. */
  covers(shard: string, key: string, slot?: number): boolean;
  /** Whether everything in a shard has a master now. */
  served(world: WorldState, shard: string): boolean;
  /** The server that takes the writes of a key now; null when no reachable one does. */
  ownerOf(world: WorldState, key: string): Owner | null;
  /** Every master with the writes of its shard. */
  owners(world: WorldState): readonly Owner[];
  /** Every data server that answers, as a possible target, by pod name. */
  targets(world: WorldState): readonly FaultTarget[];

  /** What identifies a server across restarts; null when it does not say. */
  identityOf(view: NodeView): string | null;
  /** Whether a view is of the target, or of the server that replaced it. */
  isTarget(view: NodeView, target: FaultTarget): boolean;
  /**
   * The part of the target's shard that this server claims as master, for people; null when it
   * claims nothing of it.
   */
  claim(view: NodeView, target: FaultTarget): string | null;
  /**
   * Whether a server that calls itself a master takes any writes. One that has just joined does
   * not.
   */
  serves(view: NodeView): boolean;
  /** `master of 0-5460`; for people. */
  roleText(view: NodeView): string;
  /** How the server's own reply contradicts the fault's target; null when it matches. */
  contradiction(view: NodeView, target: FaultTarget): string | null;
  /** This server's view of a missing target: suspected (PFAIL, SDOWN) or failed (FAIL, ODOWN). */
  failureState(
    view: NodeView,
    target: FaultTarget,
    /** The state right before the fault; it tells whose address an unknown one was. */
    before: WorldState,
  ): 'suspected' | 'failed' | null;
  /**
   * The uid of the pod that this Sentinel reports as a shard's master; null when it reports none or
   * is no Sentinel.
   */
  namedMaster(view: NodeView, shard: string, before: WorldState): string | null;
  /** The epoch that each election raises; null when the view shows none. */
  electionEpoch(view: NodeView): number | null;
  /** How long after a promotion every server has learned the epoch of the election, ms. */
  readonly epochLagMs: number;
  /** Whether the target's storage came back with it and was of a kind that keeps data. */
  storage(
    observation: FaultObservation,
    target: FaultTarget,
    before: SnapshotEvent | null,
  ): 'yes' | 'no' | 'unknown';

  /**
   * Addresses that a server announces and that are not its pod's. The run connects to them to see
   * who answers.
   */
  readonly announced: {
    addresses(world: WorldState, uid: string): readonly string[];
    /** A command without a key whose reply identifies the server. */
    readonly ask: readonly string[];
    identity(reply: unknown): string | null;
  };
  /** What is saved of each server before and after a fault. */
  readonly snapshot: {
    readonly asks: readonly { readonly file: string; readonly argv: readonly string[] }[];
    /**
     * The server's state file: the setting that names it and its default name; null when there is
     * none.
     */
    readonly disk: { readonly setting: string; readonly name: string } | null;
  };

  /**
   * The servers through which a new client should find the same value of a key; without a key, of
   * any.
   */
  seeds(world: WorldState, key?: string): readonly Seed[];
  /**
   * The settings read from the servers or their files; null when none could be read.
   * @param uids the pods whose last report counts, or none for any pod's; without it, the first report counts
   */
  readSettings(
    events: readonly RunEvent[],
    world: WorldState,
    uids?: readonly string[],
  ): Settings | null;
  timing(settings: Settings): Timing;
  /** The settings assumed when none could be read. */
  readonly defaults: Settings;

  /** Adds to a finding what only this topology knows, such as files on disk and notes. */
  refine(
    finding: Finding,
    observation: FaultObservation,
    snapshots: readonly SnapshotEvent[],
  ): Finding;
  /** Evidence that this check needs in order to pass and that was not collected. */
  missingEvidence(
    id: CheckId,
    observation: FaultObservation,
    snapshots: readonly SnapshotEvent[],
  ): readonly string[];
}

export interface ReportedShard {
  /** The master's node id in a Redis Cluster, and else the Sentinels' name for the master. */
  readonly key: string;
  /** `the master of slots 0-5460`, `the master of mymaster`. */
  readonly role: string;
  /** The master's pod, or its address if that leads to no pod. */
  readonly name: string;
  readonly masterUid: string | null;
  /** Whether the voters have agreed that the master is down. */
  readonly hasFailed: boolean;
  /** The pods of the replicas that answered. */
  readonly replicaUids: readonly string[];
}
