import type { ClientFaultResult, OperationTotals } from '../model/report.ts';
import type { WorkloadName } from '../model/schema/workloads.ts';
import type { CheckId, Finding } from '../model/verdict/finding.ts';
import type { KeyAccount } from './counter/accounting.ts';
import type { LossWindow } from './data/loss-window.ts';
import type { OpIndex } from './history.ts';
import type { IndexedFault, RunIndex } from './run-index.ts';

/** The pure half of a load: how its history is judged. The live half is workload/driver.ts. */
export interface LoadChecker {
  readonly name: WorkloadName;
  /** Whether the app logs each operation id in Redis, so that every write can be accounted for. */
  readonly keepsLedger: boolean;
  /** Whether external clients may write the key too, so that it never comes to rest. */
  mayBeShared(run: RunIndex, key: string): boolean;
  /** Joins the history with the final read. */
  analyse(run: RunIndex): Analysis;
}

/** What the faults did to the load's data. Availability needs no more than this. */
export interface DataEffects {
  /** The faults after which acknowledged data was rolled back. */
  readonly rollbacks: ReadonlySet<IndexedFault>;
  /** Whether everything that a shard acknowledged before the fault is gone, not just the tail. */
  wasWiped(fault: IndexedFault, shard: string): boolean;
}

export interface Analysis extends DataEffects {
  /** The keys from which the page draws counterexamples; empty for a load without counters. */
  readonly accounts: readonly KeyAccount[];
  totals(): OperationTotals;
  /** With a queue: what its consumers did in one fault, as far as that was observed. */
  consumers?(fault: IndexedFault): Pick<ClientFaultResult, 'consumerPauseMs' | 'unprocessed'>;
  /**
   * @param windows the periods in which a fault may lose acknowledged writes
   * @param dataKept the finding about the canaries; null when no fault was injected
   */
  check(windows: readonly LossWindow[], dataKept: Finding | null): LoadResult;
}

/** The load's findings, and the operations behind them so that each can be tied to a fault. */
export interface LoadResult {
  readonly findings: readonly Finding[];
  /** The acknowledged operations that are known to be lost, within a loss window or not. */
  readonly lost: readonly OpIndex[];
  /** Whether `lost` is all that was lost, given the final verdicts of the checks. */
  knowsAllLosses(findings: readonly Finding[]): boolean;
  /** The operations that make a check fail; empty when no single operation shows it. */
  witnesses(check: CheckId): readonly OpIndex[];
}
