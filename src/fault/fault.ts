import type { Dose, DoseTraits, StrengthRange } from '../model/dose.ts';
import type { Resize } from '../model/event/fault.ts';
import type { FaultClass, FaultName, FaultTarget, HoldMode } from '../model/fault.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import type { Aims, Draw, TargetSpec } from '../model/target.ts';
import type { CheckId } from '../model/verdict/finding.ts';
import type { Random } from '../platform/random.ts';
import type { DisturbanceProof, PodRef } from '../provider/disturbance.ts';
import type { Capability, Provider } from '../provider/provider.ts';
import type { WorldState } from '../topology/state.ts';
import type { Timing, Topology } from '../topology/topology.ts';

/** The new set-up of an upgrade, and its effect on the servers' pods. */
export interface Rollout {
  /** The objects to apply, without our app and observer. */
  readonly objects: readonly KubeObject[];
  /** The servers' and Sentinels' workloads among them whose pods are replaced. */
  readonly rolled: readonly KubeObject[];
  /** The workloads without a server whose pods are replaced, such as a proxy or the app. */
  readonly rolledOthers: readonly KubeObject[];
  readonly resize: Resize;
  /** Set when an operator decides which pods are replaced, so that any may be. */
  readonly byOperator?: object;
  /** Rolls out the objects; left out when they are simply applied. */
  readonly rollOut?: (objects: readonly KubeObject[]) => Promise<void>;
}

/** What a fault may look at when it chooses its victims. */
export interface Choice {
  readonly topology: Topology;
  readonly world: WorldState;
  /** The Service of the proxy in front of the servers; null when there is none. */
  readonly proxy: string | null;
  /** The workloads of the proxies, and of Sentinels in pods of their own. */
  readonly companions?: readonly KubeObject[];
  /** The key whose master the fault targets: `hits`, or the key of the user's app. */
  readonly key: string;
  /**
   * The plan's `target`; null leaves the choice to the fault, which usually takes the key's master.
   */
  readonly target: TargetSpec | null;
  /** The fault's number in the run, from 1. */
  readonly number: number;
  /**
   * The number that `each-master` counts with; it is the same for faults that must hit the same
   * shard.
   */
  readonly turn: number;
  /** The uids of the servers that another active fault has hit; random draws exclude them. */
  readonly alreadyHit?: ReadonlySet<string>;
  /** Whether the fault belongs to a joint group. */
  readonly joint?: boolean;
  /** Only when the plan has an upgrade. */
  readonly rollout?: Rollout | undefined;
  /** For choices that the seed decides. */
  readonly random: Random;
  /** Records a random draw. */
  recordDraw(draw: Draw): void;
}

/** The servers as they were last seen. */
export type Servers = Pick<Choice, 'topology' | 'world'>;

/** What a fault may use when it is injected. */
export interface Injection {
  readonly provider: Provider;
  readonly targets: readonly FaultTarget[];
  readonly hold: HoldMode;
  /** Set for a fault with `dosing`; see `doseOf`. */
  readonly dose?: Dose | undefined;
  /** Null uses the pod's own terminationGracePeriodSeconds. */
  readonly graceSeconds: number | null;
  /** When a killed container restarts at the latest, ms; left out: when the kubelet decides. */
  readonly restartAfterMs?: number | undefined;
  /** The name of the target's node. */
  nodeOf(target: FaultTarget): string;
  /** The name of the container that runs the target's Redis server. */
  containerOf(target: FaultTarget): string;
  /**
   * The claim that holds the target's data directory.
   * @throws UnsuitableFaultError when none is known to
   */
  claimOf(target: FaultTarget): string;
  /** The names of all running containers of the target's pod. */
  runningContainersOf(target: FaultTarget): readonly string[];
  servers(): Servers;
  /** The port of the target's Redis server. */
  portOf(target: FaultTarget): number;
  /** A key of the target's shard that nothing uses. */
  keyOf(target: FaultTarget): string;
  /** A key of the target's shard that the load writes to, where there is one, and its slot. */
  busyKeyOf(target: FaultTarget): { readonly key: string; readonly slot: number };
  /**
   * Sends one command to the target's Redis server or Sentinel, with the set-up's password.
   * @throws InfrastructureError when the server refuses, with its error text, or does not answer
   */
  ask(target: FaultTarget, argv: readonly string[], timeoutMs?: number): Promise<unknown>;
  /** The arguments with which MIGRATE logs in to another server of the set-up. */
  readonly migrateAuth: readonly string[];
  /**
   * Gives the observer, which runs in the cluster, commands that put a target's settings back. It
   * runs them after `healAfterMs` or when it is told to end, even if this process is gone. An empty
   * list cancels them.
   */
  arm(target: FaultTarget, argvs: readonly (readonly string[])[]): Promise<void>;
  /** The servers and Sentinels in other pods. */
  peersOf(target: FaultTarget): readonly Peer[];
  /** The observer's pod, which is a client of every server. */
  observerPod(): PodRef;
  /** The workloads that create the servers' pods, as the faults before this one left them. */
  readonly workloads: readonly KubeObject[];
  /** The same for the proxies, and for Sentinels in pods of their own. */
  readonly companions?: readonly KubeObject[];
  findClients(): Promise<RefusedClients>;
  /** Deployments that may be the operator of the set-up; only the plan's where it names one. */
  readonly operators: readonly KubeObject[];
  /**
   * Set when the operator that would recreate the victims was scaled to zero, so that any victim
   * can be held.
   */
  readonly ownerAway?: boolean;
  /** Set when the victims may be held beside those of an overlapping fault. */
  readonly besideOthers?: boolean;
  /** The images to roll to, from the plan; none once the servers run them. */
  readonly toImages: Plan['setup']['images'];
  /** Only if the plan has an upgrade. */
  readonly rollout?: Rollout | undefined;
  readonly faultId: string;
  /**
   * When a node undoes a disturbance by itself if the run has not, ms: later than the end of any
   * hold.
   */
  readonly healAfterMs: number;
  readonly signal: AbortSignal;
}

/** The servers' clients, for a fault that refuses them. */
export interface RefusedClients {
  /** The addresses that are no clients. */
  readonly spared: readonly string[];
  /** A client that can reach the target. */
  witnessOf(target: FaultTarget): PodRef;
  /** Starts a new pod of each client. The hold's release waits until their back-offs are over. */
  startPods(): Promise<Hold>;
}

/** A server that talks to the target. */
export interface Peer {
  readonly pod: PodRef;
  readonly ip: string;
}

/** Something that a fault keeps down until it is released. */
export interface Hold {
  /** For people: `pod redis-cluster-0`. */
  readonly what: string;
  /**
   * Ends the hold. Idempotent.
   * @returns what was unexpected at that moment, or null
   */
  release(signal: AbortSignal): Promise<string | null>;
  /** Resolves when the fault has ended by itself, which cuts its duration short. */
  readonly over?: Promise<unknown>;
  /** The result, where it is already known, so that the run need not poll for it. */
  readonly answer?: DisturbanceProof;
  /** Whether the disturbance is active, as its node sees it. */
  proof?(signal: AbortSignal): Promise<DisturbanceProof>;
  /**
   * Whether the victim got the whole dose, with what was measured. It is asked once, right before
   * the release. A fault with `dosing` is inconclusive without it.
   */
  measureDose?(signal: AbortSignal): Promise<DisturbanceProof>;
}

/** The parameters of a fault that a plan's step may set. */
interface Dosing {
  readonly strength?: StrengthRange & { byDefault(timing: Timing): number };
  /** The default duration; left out: as long as a promotion would take. */
  durationMs?(timing: Timing): number;
  /** The longest duration; left out: an hour. */
  readonly maxDurationMs?: number;
  /** The traits that differ at this dose from the fault's own, which judge reports without a dose. */
  traits?(dose: Dose, timing: Timing): Partial<DoseTraits>;
}

/** What the run can do for a fault before its injection. */
interface StepsBefore {
  /** Refuses a master that saves nothing to a claim, or whose disk takes no writes. */
  requireDiskWrites(): Promise<void>;
  /** Records what the masters promise to keep. A master that never syncs by itself saves once. */
  recordDurability(): Promise<void>;
}

/** What the run can do for a fault that has hit. */
interface StepsWhileHeld {
  /** Whether the fault may be prolonged: the plan gives it no duration and no overlapping fault. */
  readonly isOpenEnded: boolean;
  /** Waits until the fault's duration is over. */
  awaitDuration(): Promise<void>;
  /** Waits until the victims' liveness probes have passed, or had them killed. */
  outlastLivenessProbes(): Promise<void>;
  /** If a replica has taken over, waits until the clients have followed it. */
  awaitClientsOfNewMaster(): Promise<void>;
  /** Releases every target but the last master, and waits until they have given that one up. */
  returnPeersFirst(): Promise<void>;
  /** The same, and then starts a server of another shard with that master's old address. */
  reuseAddress(): Promise<void>;
  /** Measures the dose and heals now, even if an overlapping fault goes on. */
  release(): Promise<void>;
}

/** What the run can do for a fault that is healed. */
interface StepsAfterRelease {
  /** Waits for the server's next start, to show that its files load. */
  awaitNextStart(): Promise<void>;
  /** Records whether the masters' disks dropped unsynced bytes. */
  recordDroppedBytes(): Promise<void>;
}

/** What the checker has to know about a fault. Pure. */
export interface FaultTraits extends DoseTraits {
  readonly name: FaultName;
  /** What happened to the victims, as the end of a sentence: `deleted`. */
  readonly victimWas: string;
  /** How much the fault takes away at once; a plan's `claims` name these classes. */
  readonly class: FaultClass;
  /**
   * How the victim's process ends: `exit`, its connections break; `power`, it vanishes without
   * closing them; `never`, it goes on running.
   */
  readonly ends: 'exit' | 'power' | 'never';
  /** Checks that this fault fails by design, even for a set-up that claims to survive its class. */
  readonly byDesign?: readonly CheckId[];
  /** The first servers to return may lack writes, although no volume is lost. */
  readonly returnsOlderFiles?: true;
  /** A server of another shard must get an old address of the first victim's shard. */
  readonly reusesAddress?: true;
  /** The victim's replacement starts while its lookups fail, which a dose must prove. */
  readonly startsWithoutDns?: true;
  /** The victim's volume is deleted too. */
  readonly takesClaim?: true;
  /** The fault is a restore drill: no claim excuses its failures, and its pods are confined. */
  readonly isDrill?: true;
  /** The fault changes the set-up permanently, so neither it nor an earlier fault is repeated. */
  readonly irreversible?: true;
  /** The fault takes down every node of a zone, so there must be several zones. */
  readonly takesZone?: true;
  /** It also takes down the nodes that have only Sentinels. */
  readonly takesSentinelNodes?: true;
  /** A control run: nothing is injected. */
  readonly harmless?: true;
  /**
   * Nobody hears from anything in the victim's pod, although it runs. Its release wakes connections
   * that a lost machine would never answer, so the hold outlasts the outage budget.
   */
  readonly silencesPod?: true;
  /** The fault ends as soon as the victim's container restarts, for whatever reason. */
  readonly endsWithRestart?: true;
  /**
   * The run cannot prolong the fault until clients follow a takeover, so budgets count from the
   * fault's end.
   */
  readonly endsByItself?: true;
  /** The victim restarts in place, before, during or after the election of a successor. */
  readonly racesElection?: true;
  /** Slots change their owner although no replica is promoted. */
  readonly movesSlots?: true;
  /** The fault fills the master's memory, so an eviction policy removes keys. */
  readonly fillsMemory?: true;
  /** The victim goes on answering, with this error, so no client's timeout helps. */
  readonly answersWith?: 'MISCONF' | 'BUSY';
  /** Every packet arrives, only later. */
  readonly delaysPackets?: true;
  /** Lookups time out in every server's and Sentinel's pod, which may hold up any failover. */
  readonly silencesDns?: true;
  /** The fault evicts pods, which a disruption budget may refuse. */
  readonly evictsPods?: true;
  /** The servers refuse their clients but not the observer, and the clients get a new pod. */
  readonly refusesClients?: true;
}

/** A fault type. Each has a file of its own and is registered in catalogue.ts. */
export interface Fault extends FaultTraits {
  /** What the fault does, in one line; help and documentation use it. */
  readonly summary: string;
  /**
   * What proves that the fault hit:
   * - `uid-gone`: the pod's UID is gone. When held, its containers ended and no successor came.
   * - `new-run-id`: the server of the same pod has another run_id.
   * - `all-restarted`: that, and every other container of the pod has ended too.
   * - `new-master`: another server is master of its shard.
   * - `powered-off`: the server is unreachable. When not held, it has another run_id once it is
   * back.
   * - `stopped`: its node shows its process in state T.
   * - `cut-off`: its node dropped packets, and a peer gets no answer while we do.
   * - `silent`: its node dropped packets, and neither a peer nor we get an answer.
   * - `its-hold`: the hold's own proof, while we reach the server.
   * - `its-proof`: the hold's own proof, whether or not the server runs.
   */
  readonly shownBy:
    | 'uid-gone'
    | 'new-run-id'
    | 'all-restarted'
    | 'new-master'
    | 'powered-off'
    | 'stopped'
    | 'cut-off'
    | 'silent'
    | 'its-hold'
    | 'its-proof';
  /** The roles that a plan may aim it at; left out: masters only. */
  readonly aims?: Aims;
  /** The provider capabilities that the fault needs, by hold mode. */
  needs(hold: HoldMode): readonly Capability[];
  /**
   * Whether this fault may overlap another. `held`: active until released, so another fault may
   * come and go meanwhile. `brief`: ends at once, so it can only be the later fault. Absent: never.
   */
  readonly overlaps?: 'held' | 'brief';
  /** The fault changes the workloads that create the servers' pods. */
  readonly changesWorkloads?: true;
  /** The fault rolls the servers' pods. Says what changes in the template besides an annotation. */
  readonly rollsTo?: 'same-images' | 'to-images' | 'to-setup';
  /** Without its hold, the fault would be another one. */
  readonly isAlwaysHeld?: true;
  /** The fault keeps a core busy, which would starve parallel runs. */
  readonly takesCore?: true;
  /** The fault takes down a whole node, so the cluster needs several nodes. */
  readonly takesNode?: true;
  /**
   * What the set-up must have for this fault: Redis Cluster, a proxy in front of the servers,
   * a replica that can be promoted, or a server or Sentinel in another pod.
   */
  readonly only?: 'cluster' | 'sentinel-pods' | 'proxy' | 'failover-capable' | 'peers';
  /**
   * Why the workloads or the plan do not suit this fault, as the rest of a sentence that starts
   * with its name; null when they do.
   */
  unmetRequirement?(given: Pick<Injection, 'workloads' | 'toImages' | 'operators'>): string | null;
  /**
   * Chooses the victims. The report names the first one first, and they are released in this order.
   * @throws InfrastructureError when the set-up has no such target
   */
  choose(choice: Choice): readonly FaultTarget[];
  /** Injects the fault. The provider journals each undo before the action that it undoes. */
  inject(injection: Injection): Promise<readonly Hold[]>;
  readonly dosing?: Dosing;
  /** @throws UnsuitableFaultError when the running set-up does not suit the fault */
  before?(run: StepsBefore, injection: Injection): Promise<void>;
  /** Begins once the fault has hit, unless a promotion is awaited. The release waits for it. */
  whileHeld?(run: StepsWhileHeld): Promise<void>;
  afterRelease?(run: StepsAfterRelease): Promise<void>;
  /** How long the release of one hold may take, ms; left out: twenty seconds. */
  readonly releasesWithinMs?: number;
  /**
   * How long the fault stays active with `--hold none`. It is null for a fault that is over at once,
   * such as a delete. If such a fault is held, no new pod may take its victim's name.
   */
  readonly lastsMs: ((timing: Timing) => number) | null;
}
