import type { HistoryBuilder } from '../checker/history.ts';
import type { Question } from '../checker/questions.ts';
import type { ProbeTally } from '../expectations/liveness.ts';
import type { OwnedWorkload } from '../kube/owned-workloads.ts';
import type { WriteError } from '../model/errors.ts';
import { type ChaosErrorOptions, DeadlineError, type ErrorSubject } from '../model/errors.ts';
import type { SetupFailure } from '../model/event/lifecycle.ts';
import type { ServerSettings } from '../model/event/settings.ts';
import type { RunEvent } from '../model/event.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { PodState } from '../model/kube/pod.ts';
import type { Plan } from '../model/plan.ts';
import type { Violation } from '../model/verdict/violation.ts';
import type { AnsweringThread } from '../platform/answering-thread.ts';
import type { Clock } from '../platform/clock.ts';
import { inNamespace } from '../provider/in-namespace.ts';
import type { Provider, Undo } from '../provider/provider.ts';
import type { Redact } from '../redact/redact.ts';
import type { Setup } from '../source/setup.ts';
import type { ReportFolder } from '../stored/report-folder.ts';
import type { Topology } from '../topology/topology.ts';
import type { PackedClient } from './clients/client-objects.ts';
import type { ObserverClient } from './watch/observer-client.ts';
import type { Progress } from './watch/progress.ts';
import type { Recorder } from './watch/recorder.ts';

/** A pod, and the provider for its namespace. */
export interface PlacedPod {
  readonly pod: PodState;
  readonly provider: Pick<Provider, 'logs'>;
}

/** What every step of the scenario shares. */
export interface RunContext {
  readonly plan: Plan;
  readonly runId: string;
  readonly setup: Setup;
  /** The client libraries that get load beside the app. */
  readonly clients?: readonly PackedClient[];
  /** What was done for the set-up's chart; left out when it is applied with the rest. */
  readonly installation?: Installation;
  /** Has an assert-only run try the clients' routes, for a pull request's comparison. */
  readonly triesRoutes?: boolean | undefined;
  readonly provider: Provider;
  readonly recorder: Recorder;
  readonly folder: ReportFolder;
  readonly progress: Progress;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Redacts external text that goes into report files. The recorder redacts events itself. */
  readonly redact: Redact;
  /** Ends the run because a file of the report can no longer be written. */
  readonly onWriteFailure: (error: WriteError) => void;
  /** Told when the run has learnt more about the set-up, for the redaction and the report. */
  readonly onSetupChange?: (now: Pick<RunContext, 'plan' | 'setup'>) => void;
  /** Lists the pods of the plan's steps that the recorder does not watch, for their logs. */
  readonly unwatchedPods?: (signal: AbortSignal) => Promise<readonly PlacedPod[]>;
  /** Left out where no key of ours is written. */
  readonly keyCleanup?: KeyCleanup;
  /** The requests so far, in the order in which they ended. */
  readonly history: Pick<HistoryBuilder, 'add' | 'size' | 'soFar'>;
  readonly state: RunState;
}

/** The provider for a step's namespace. Where there is only one namespace, every step is in that. */
export function providerFor(
  { provider, setup }: Pick<RunContext, 'provider' | 'setup'>,
  namespace: string = setup.namespace,
): Provider {
  return (namespace !== setup.namespace && inNamespace(provider, namespace)) || provider;
}

/** Some key names of each database. `weight` is how many keys each of them stands for. */
export type KeySample = readonly {
  readonly database: string;
  readonly keys: readonly string[];
  readonly weight: number;
}[];

/** The sample of a shard's master. */
interface ShardSample {
  /** Null for a control sample, which is read again before any fault. */
  readonly faultId: string | null;
  readonly shard: string;
  readonly members: readonly string[];
  readonly runId: string;
  readonly sample: KeySample;
}

/** What one step leaves for a later one, apart from evidence. Copies of a context share it. */
interface RunState {
  /**
   * How much longer the latest fault may still be watched. A fault is judged until the next one
   * begins or the audit ends, so several waits draw on this. It is 0 for one that did not recover.
   */
  extensionLeftMs: number;
  /** Whether the wait for the latest fault's recovery has ended without one. */
  isUnrecovered?: boolean;
  /** The thread that judges the evidence so far, while it works. */
  judge?: AnsweringThread<RunEvent, Question>;
  /** Records a fresh list of the pods, or gives up after a few seconds. Set by their watch. */
  listPodsBeforeFault?: () => Promise<void>;
  /** The clients' Deployments to which a fault has added a pod. */
  enlarged?: Set<string>;
  /** The sampled keys by fault and shard. Key names are sensitive, so they stay in memory. */
  readonly keySamples: Map<string, ShardSample>;
  /** The kubelets' counters by `PODUID/CONTAINER`, and how often in a row each node did not tell. */
  probeCounters?: {
    readonly tallies: Map<string, ProbeTally>;
    readonly failures: Map<string, number>;
  };
  /** The patterns of sampled keys that went without a fault. */
  transientKeys?: ReadonlySet<string>;
  /** The servers' settings between the steps of an upgrade. The values may be secret. */
  valuesBeforeRestart?: readonly ServerValues[];
  /** What an operator had made when an upgrade was applied. */
  beforeOperator?: OperatorState;
  /** The namespace's objects once the operator has carried that upgrade out. */
  upgradedObjects?: readonly KubeObject[];
}

/** What an operator has made, at one moment. */
export interface OperatorState {
  readonly workloads: readonly OwnedWorkload[];
  readonly settings: readonly ServerSettings[];
}

/** A server's settings by name, and the fingerprint of its certificate. */
export interface ServerValues {
  readonly pod: string;
  readonly workload: string;
  readonly values: ReadonlyMap<string, string>;
}

/** How the run's own attempt to delete its keys by name went. */
export interface KeyRemoval {
  /** Why some remain; null when all were deleted. */
  readonly failure: string | null;
  /** False when there may be keys whose names the run does not know. */
  readonly complete: boolean;
  /** Whether an app of ours ran, in which a holder of the token could name other keys of the run. */
  readonly hadOwnApp: boolean;
}

/** Ensures that the run's keys are either deleted or reported as left behind. */
export interface KeyCleanup {
  /**
   * Records how to delete the keys from servers that outlive the run, before the first is written.
   */
  arm(undo: Undo): Promise<void>;
  report(removal: KeyRemoval): void;
  /**
   * Deletes what is left, before the provider ends. `kept` is true when the run's objects will stay.
   * @returns what remains, or null
   */
  finish(end: { readonly kept: boolean; say(line: string): void }): Promise<string | null>;
}

/** What was done for the set-up's chart before the rest is deployed. */
interface Installation extends AsyncDisposable {
  /** The objects that exist now, by `nameOf`. They must not be applied again. */
  readonly created: ReadonlySet<string>;
  /** Waits for the hooks after the installation or the latest upgrade, which may need the servers. */
  finished(isEnough?: () => Promise<boolean>): Promise<void>;
  /** Starts the upgrade's rollout with Helm; left out when they are applied. */
  readonly upgrade?: (objects: readonly KubeObject[]) => Promise<void>;
}

/** The context once the pods run and the observer is connected. */
export interface ObservedContext extends RunContext {
  readonly observer: ObserverClient;
}

/** The context once the topology is detected too. */
export interface TopologyContext extends ObservedContext {
  readonly topology: Topology;
}

/**
 * The set-up under test is broken, so the scenario cannot continue. This is a finding, not an
 * error: the evidence is in the events, and the checker names the cause.
 */
export class SetupBroken extends Error {
  override readonly name = 'SetupBroken';
  /** The last violations seen; empty when the set-up never got far enough to have any. */
  readonly violations: readonly Violation[];
  /** Defaults to `deadline` if the cause is a DeadlineError. */
  readonly kind: SetupFailure['kind'];
  readonly symptoms: SetupFailure['symptoms'];
  readonly subjects: readonly ErrorSubject[];

  /** @param options may be another SetupBroken, to reword it */
  constructor(
    message: string,
    options: ChaosErrorOptions &
      Partial<SetupFailure> & { readonly violations?: readonly Violation[] } = {},
  ) {
    super(message, options);
    this.violations = options.violations ?? [];
    this.kind = options.kind ?? (options.cause instanceof DeadlineError ? 'deadline' : 'defect');
    this.symptoms = options.symptoms ?? [];
    this.subjects = options.subjects ?? [];
  }
}

/** No further fault can be injected: it has no target, or too few servers would remain. */
export class NoFaultTarget extends Error {
  override readonly name = 'NothingToBreak';
  /** How many overlapping faults were already active when this fault was refused. */
  readonly done: number;

  constructor(message: string, { done = 0, ...options }: ErrorOptions & { done?: number } = {}) {
    super(message, options);
    this.done = done;
  }
}

/**
 * The scenario cannot continue because there is too little load to judge by. No fault is injected,
 * and the run ends as inconclusive.
 */
export class InsufficientLoad extends Error {
  override readonly name = 'TooLittleLoad';
}
