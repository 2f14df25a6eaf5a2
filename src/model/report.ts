import type { FaultName, FaultRecord, RecoveryMode } from './fault.ts';
import type { CheckId, Finding } from './finding.ts';
import type { Plan, ProviderName, TopologyName } from './plan.ts';
import type { Verdict } from './verdict.ts';
import type { Warning } from './warning.ts';

/** The content of report.json, as docs/design/contract.md describes it. */
export interface Report {
  readonly schemaVersion: 1;
  readonly tool: {
    readonly version: string;
    /** All checks that this version has. Old versions left it out. */
    readonly checks?: readonly CheckId[];
  };
  readonly run: {
    readonly id: string;
    readonly seed: number;
    /**
     * The wall-clock time of the run's start in ISO 8601. All other times in the report count from
     * it.
     */
    readonly startedAt: string;
    readonly wallMs: number;
  };
  readonly environment: Environment;
  readonly plan: Plan;
  readonly verdict: Verdict;
  /** The reasons for the verdict, the worst first; empty when the run passed without a remark. */
  readonly reasons: readonly string[];
  readonly checks: readonly Finding[];
  /** Risks that the run saw but did not provoke. Old versions left it out. */
  readonly warnings?: readonly Warning[];
  /** Set on reading: the checks that were added after the version that wrote the report. */
  readonly notApplicable?: readonly CheckId[];
  readonly faults: readonly FaultRecord[];
  readonly operations: OperationTotals;
  /** What several failovers prove together; null for fewer than two. */
  readonly statistics: FailoverStatistics | null;
  /**
   * The numbers behind the statistics, also for a single failover, because `merge` adds up those of
   * several runs.
   */
  readonly trials: FailoverTrials;
  /**
   * Compares masters that were told to stop with masters that were not; null unless the run had
   * both. Old versions left it out.
   */
  readonly beside?: StopModeComparison | null;
  /** Digests of the files that the verdict is based on: history, events and nodes/. */
  readonly evidence: readonly EvidenceFile[];
  /** The beginning and end of each phase, ms since run start. */
  readonly phases: readonly PhaseTime[];
  /** How the wall time was spent; see the docs. */
  readonly time: TimeShares;
}

export interface StopModeComparison {
  /** Masters that got SIGTERM first, as with a Kubernetes delete. */
  readonly graceful: Silence;
  /** Masters that ended without a warning: a kill, or a node without power. */
  readonly abrupt: Silence;
  /** Containers with a preStop hook. */
  readonly hooks: readonly string[];
  /**
   * How much earlier before its exit a server with such a hook stops taking writes; null when there
   * is no noticeable difference.
   */
  readonly hookMs: number | null;
}

/**
 * How long nobody could write to the slots of masters that ended in one way. All are means; null
 * when none was seen.
 */
export interface Silence {
  readonly faults: readonly FaultName[];
  readonly modes: readonly RecoveryMode[];
  readonly count: number;
  /** From the observer's last write to its next. */
  readonly totalMs: number | null;
  /** The part of it that passed before the exit. */
  readonly beforeMs: number | null;
  /** From the injection to the exit. */
  readonly farewellMs: number | null;
}

/**
 * How many failovers of a run put something to the test, and with what result. The counts of
 * several runs add up.
 */
export interface FailoverTrials {
  /** The failovers whose fault landed. */
  readonly failovers: number;
  /** Failovers with a failed check, among those that were decided. */
  readonly red: { readonly count: number; readonly of: number };
  /** Failovers that lost an acknowledged write, among those for which this is known. */
  readonly lossy: { readonly count: number; readonly of: number };
  /** The longest outage of each failover, where it was decided, ms. */
  readonly outagesMs: readonly number[];
  /** How long each stage took. Old versions left it out. */
  readonly stages?: readonly StageSamples[];
}

/**
 * `suspected`, `failed` and `promoted` count from the previous stage, the first one from the exit.
 * `served` is the observer's first write to the victim's slots, and `silence` the time from its
 * last write to that one.
 */
export interface StageSamples {
  readonly stage: 'suspected' | 'failed' | 'promoted' | 'served' | 'silence';
  /** `number` counts the faults that landed, from 1. */
  readonly samples: readonly { readonly number: number; readonly ms: number }[];
}

export interface StageStatistics {
  readonly stage: StageSamples['stage'];
  readonly count: number;
  readonly meanMs: number;
  /** The standard deviation of the sample. */
  readonly spreadMs: number;
  /**
   * How much longer the stage takes from one failover to the next; null for fewer than three
   * failovers and for several runs.
   */
  readonly trendMs: number | null;
}

/** The unit is the failover. The bounds hold with this confidence. */
export interface FailoverStatistics {
  readonly confidence: number;
  /** The failovers whose fault landed. */
  readonly failovers: number;
  /** Failovers with a failed check, either of their own or of the whole run. */
  readonly red: Proportion;
  /** Failovers that lost an acknowledged write, whether that was allowed or not. */
  readonly lossy: Proportion;
  /**
   * For each failover where it was decided: the longest time without an acknowledged write of any
   * one key.
   */
  readonly outageMs: {
    readonly p50: OutageQuantile | null;
    readonly p95: OutageQuantile | null;
    readonly max: number | null;
  };
  /** Old versions left it out. */
  readonly stages?: readonly StageStatistics[];
}

/** Undecided failovers do not count. */
export interface Proportion {
  readonly count: number;
  readonly of: number;
  /** The exact one-sided upper bound of its probability. */
  readonly upper: number;
}

/** A bound is null when there are too few failovers for it. */
export interface OutageQuantile {
  readonly value: number;
  readonly low: number | null;
  readonly high: number | null;
}

/** One file of evidence as the run wrote it. */
export interface EvidenceFile {
  /** Its path below the report folder, with `/` as separator. */
  readonly file: string;
  /** Hexadecimal. */
  readonly sha256: string;
}

export interface Environment {
  readonly provider: ProviderName;
  /** The version of Kubernetes; `embedded` for the embedded provider. */
  readonly kubernetes: string;
  /** The version or versions of the servers, from INFO. */
  readonly redis: string;
  readonly topology: TopologyName | 'unknown';
  /** Ignored fields, replaced images and other differences from a real cluster, one line each. */
  readonly fidelity: readonly string[];
  readonly host: { readonly platform: string; readonly cpus: number; readonly node: string };
  /** The largest error between the observer's clock and ours; null when there was no observer. */
  readonly clockErrorMs: number | null;
}

export interface OperationTotals {
  readonly attempted: number;
  readonly ok: number;
  readonly rejected: number;
  readonly indeterminate: number;
  /** Acknowledged requests that are missing from the ledger, or else from the counter's total. */
  readonly lost: number;
  /** False when `lost` is only a lower bound. Earlier versions left it out. */
  readonly lostExact?: boolean;
  /** Rejected requests that are in the ledger all the same. */
  readonly phantom: number;
  /** Requests that are in the ledger more than once, or else the counter's surplus increments. */
  readonly duplicate: number;
  /** False when `duplicate` is only a lower bound. Earlier versions left it out. */
  readonly duplicateExact?: boolean;
  /**
   * Acknowledged requests whose value was not above that of an operation which had ended before.
   */
  readonly stale: number;
  /** The final value of `hits` or of the user's counter; null when it could not be read. */
  readonly finalCounter: number | null;
  readonly latencyUs: {
    readonly p50: number | null;
    readonly p95: number | null;
    readonly p99: number | null;
    readonly max: number | null;
  };
  /** The longest time without an acknowledged write at the LoadBalancer, over all keys. */
  readonly longestOutageMs: number | null;
}

export interface PhaseTime {
  readonly name: string;
  readonly beginMs: number;
  readonly endMs: number;
}

export interface TimeShares {
  /** Time in which Redis was forming, syncing, failing over or recovering. */
  readonly redisMs: number;
  /** The observation periods before and after the faults. */
  readonly windowsMs: number;
  /** Time to create the cluster (kind) and to get the pods ready. */
  readonly clusterMs: number;
  /** Everything else, which is the tool's own time. */
  readonly toolMs: number;
}
