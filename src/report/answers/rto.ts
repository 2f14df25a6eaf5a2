import { formatMs } from '../../model/duration.ts';
import type { Report } from '../../model/report.ts';
import { type AttemptGroup, attemptGroups, type Mark, markedText } from './marked.ts';

/** The write outage of a run as it is shown. */
export interface Rto {
  /** The longest gap between surviving writes, or between acknowledged ones where that is all we know. */
  readonly ms: number;
  /** Why `ms` is only a lower bound; null when it is exact. */
  readonly atLeast: 'never-ended' | 'unplaced-losses' | null;
  /** The writes to the gap's key that were acknowledged during the gap and then lost. */
  readonly lost: number;
  /**
   * For how much of the gap the run itself kept the fault in force; null when no release ended it.
   */
  readonly heldMs: number | null;
  /** Set when the figure is from a marked attempt. */
  readonly mark?: Mark | undefined;
}

/** Null without load. Whether the host may have caused it is for `outageDecided` to say. */
export function rtoOf(whole: Report): Rto | null {
  const { report, mark } = groupOfRto(whole);
  const rto = rtoOfGroup(report);
  return rto && { ...rto, ...(mark && { mark }) };
}

/** The attempts with the longest write outage. */
export function groupOfRto(whole: Report): AttemptGroup {
  const msOf = ({ report }: AttemptGroup): number => rtoOfGroup(report)?.ms ?? 0;
  return attemptGroups(whole).toSorted((a, b) => msOf(b) - msOf(a))[0] ?? { report: whole };
}

function rtoOfGroup({ operations, faults, checks }: Report): Rto | null {
  const { longestOutageMs, longestSurvivingGap: gap } = operations;
  if (longestOutageMs === null) return null;
  const isOpen =
    gap === undefined
      ? faults.some(({ mode, target }) => mode === 'unrecovered' && target.role === 'master')
      : !gap.ended;
  const hasLosses =
    operations.lost > 0 ||
    checks.some(
      ({ id, verdict, dataLoss }) =>
        id === 'counter-continuity' && (verdict === 'fail' || dataLoss),
    );
  const isUnplaced = hasLosses && gap?.lossesKnown !== true;
  return {
    ms: gap?.lost ? gap.ms : longestOutageMs,
    atLeast: isOpen ? 'never-ended' : isUnplaced ? 'unplaced-losses' : null,
    lost: gap?.lost ?? 0,
    heldMs: gap?.heldMs ?? null,
  };
}

/** `4.9s`, `at least 26.6s` or `12.6s (held)`, for a cell of a table. */
export function rtoText({ ms, atLeast, heldMs, mark }: Omit<Rto, 'lost'>): string {
  return markedText(
    `${atLeast === null ? '' : 'at least '}${formatMs(ms)}${heldMs === null ? '' : ' (held)'}`,
    mark,
  );
}
