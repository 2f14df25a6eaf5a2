import { quantity, wasOrWere } from '../../model/text/quantity.ts';
import { type AnyLoss, anyLossOf } from '../data/allowed-loss.ts';
import {
  acknowledgedBy,
  clockErrorUs,
  inWindow,
  isDuring,
  type LossWindow,
} from '../data/loss-window.ts';
import { clears } from '../excuses.ts';
import { wideningUs } from '../generators.ts';
import { describe, type History, isAcknowledged, type OpIndex } from '../history.ts';
import type { RunIndex } from '../run-index.ts';
import { type Storage, storageOf } from '../structure/storage.ts';
import type { KeyAccount } from './accounting.ts';
import type { DeadBranch } from './model/counter-history.ts';

/**
 * If the clocks' error may be larger than this, a loss that near a window's edge is inconclusive, µs.
 * On one machine it is a few µs, because all read one clock.
 */
const maxClockErrorUs = 5000;

/**
 * All acknowledged operations that were lost, split by whether a fault's window allows the loss.
 */
export interface Losses {
  readonly windows: readonly LossWindow[];
  /** What allows every loss, so that none is forbidden; null when nothing does. */
  readonly anyLoss: AnyLoss | null;
  readonly allowed: ReadonlySet<OpIndex>;
  readonly forbidden: readonly OpIndex[];
  /** Whether an operation ran during a window, whoever acknowledged it. */
  mayCost(index: OpIndex): boolean;
  /**
   * The replica that had copied a write whose loss is therefore not allowed; null when the write
   * was in no window.
   */
  copiedBy(index: OpIndex): string | null;
  /** The allowed losses of one key, grouped by window. Each group must fit one dead branch. */
  branchesOf(account: KeyAccount): readonly DeadBranch[];
  /**
   * Losses in a window that decides nothing, or without known replication offsets, one line each.
   */
  readonly unverified: readonly string[];
  /** Whether the missing data may have gone with its storage. */
  readonly storage: Storage;
  /**
   * Why the clocks are too inexact for the windows; null when they are good enough or nothing
   * depends on them.
   */
  readonly clockError: string | null;
}

/** Sorts the lost writes into those that the plan allows and the others. */
export function lossesOf(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  windows: readonly LossWindow[],
): Losses {
  const anyLoss = anyLossOf(run);
  if (anyLoss === null) return lossesInWindows(run, accounts, windows);
  const allowed = new Set(accounts.flatMap(({ lost }) => lost));
  return { ...lossesInWindows(run, [], windows), anyLoss, allowed };
}

/** Why the allowed losses are no failure, for the end of a sentence that counts them. */
export function whyAllowed({ anyLoss }: Losses): string {
  return anyLoss ? `; ${anyLoss.exemption.reason}` : ", all within the fault's window";
}

/** It counts all that were lost, as the RPO does, although only the forbidden ones fail the check. */
export function lossHeadline(what: string, forbidden: number, allowed: number): string {
  const total = forbidden + allowed;
  const beyond = allowed > 0 ? `, ${forbidden} of them beyond what the fault may lose` : '';
  return `${quantity(total, `acknowledged ${what}`)} ${wasOrWere(total)} lost${beyond}`;
}

function lossesInWindows(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  windows: readonly LossWindow[],
): Losses {
  const errorUs = clockErrorUs(run);
  const windowOf = new Map<OpIndex, LossWindow>();
  const forbidden: OpIndex[] = [];
  const copies = new Map<OpIndex, string>();
  const unlooked: string[] = [];
  for (const { lost } of accounts) {
    for (const index of lost) {
      // An app whose ACL user may not ask the server for its id cannot name it.
      const isUnnamed = !acknowledgedBy(run.history, index);
      const window = windows.find((candidate) =>
        (isUnnamed ? isDuring : inWindow)(candidate, run.history, index, errorUs ?? 0),
      );
      if (window && isUnnamed) {
        unlooked.push(
          `${describe(run.history, index)} and is missing; without x-node it is not known whether the lost master acknowledged it`,
        );
        windowOf.set(index, window);
        continue;
      }
      const copied = window?.copiedAt((run.history.endUs[index] ?? 0) + (errorUs ?? 0));
      if (copied?.copied === 'yes') copies.set(index, copied.by);
      if (copied?.copied === 'unknown') {
        unlooked.push(
          `${describe(run.history, index)} and is missing; how much its replicas had copied by then was not recorded`,
        );
      }
      const reason = copies.has(index) ? 'lost-replicated' : 'lost-unreplicated';
      const isAllowed = clears('loss-window', reason, { isInWindow: window !== undefined });
      if (window && isAllowed) windowOf.set(index, window);
      else forbidden.push(index);
    }
  }
  for (const window of new Set(windowOf.values())) {
    const { doubt } = window;
    if (doubt === undefined) continue;
    const firm = { ...window, toUs: doubt.fromUs };
    const count = [...windowOf].filter(
      ([index, one]) => one === window && !inWindow(firm, run.history, index, errorUs ?? 0),
    ).length;
    if (count > 0)
      unlooked.push(
        `${quantity(count, 'acknowledged increment')} ${wasOrWere(count)} lost when ${doubt.text}`,
      );
  }
  // The window is on the observer's clock and the write on its generator's, so both errors count.
  const bothUs = (index: OpIndex) => (errorUs ?? 0) + wideningUs(run.history, index);
  const doubted = [...windowOf]
    .filter(([index]) => bothUs(index) > maxClockErrorUs)
    .filter(([index, window]) => isNearEdge(window, run.history, index, errorUs ?? 0))
    .map(([index]) => bothUs(index));
  const worstUs = doubted.reduce((most, us) => Math.max(most, us), 0);
  const known = errorUs !== null && doubted.length === 0;
  const clockText =
    errorUs === null
      ? "the observer's clock was never compared with ours, so the window of loss is not known"
      : `the clocks may differ by ${worstUs / 1000} ms, more than the ${maxClockErrorUs / 1000} ms that the window of loss allows, and ${quantity(doubted.length, 'lost write')} ${wasOrWere(doubted.length)} that near its edge`;
  return {
    windows,
    anyLoss: null,
    allowed: new Set(windowOf.keys()),
    forbidden,
    mayCost: (index) =>
      windows.some((window) => isDuring(window, run.history, index, errorUs ?? 0)),
    copiedBy: (index) => copies.get(index) ?? null,
    branchesOf: (account) =>
      windows
        .map((window) => ({
          lost: account.lost.filter((index) => windowOf.get(index) === window),
          kept: lastKept(run.history, account, window),
        }))
        .filter(({ lost }) => lost.length > 0),
    unverified: unlooked,
    storage: storageOf(run),
    clockError: windowOf.size > 0 && !known ? clockText : null,
  };
}

/**
 * Whether the clocks' error could move a write out of what its window allows: before its beginning,
 * past its end, or into what a replica had copied.
 */
function isNearEdge(
  window: LossWindow,
  history: History,
  index: OpIndex,
  errorUs: number,
): boolean {
  const firm = { ...window, toUs: window.doubt?.fromUs ?? window.toUs };
  // A write beyond the firm part is in doubt whatever the clocks say.
  if (!isDuring(firm, history, index, errorUs)) return false;
  // The interval is widened already, so a true time lies up to twice the widening further inside.
  const marginUs = errorUs + 2 * wideningUs(history, index);
  const endUs = history.endUs[index] ?? 0;
  const earliestEndUs = endUs - marginUs;
  const latestStartUs = (history.startUs[index] ?? 0) + marginUs;
  return (
    earliestEndUs < window.fromUs ||
    latestStartUs > firm.toUs ||
    window.copiedAt(earliestEndUs).copied !== window.copiedAt(endUs + errorUs).copied
  );
}

/**
 * The number of ledger entries up to the last one that the victim itself acknowledged before the
 * window's end.
 */
function lastKept(history: History, { ledger }: KeyAccount, { node, toUs }: LossWindow): number {
  const isKept = (entry: number) =>
    isAcknowledged(history, entry) &&
    acknowledgedBy(history, entry) === node &&
    (history.endUs[entry] ?? toUs) <= toUs;
  return 1 + (ledger?.entries.findLastIndex(isKept) ?? -1);
}
