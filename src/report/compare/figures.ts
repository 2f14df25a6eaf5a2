import type { FaultRecord } from '../../model/fault.ts';
import { silentFromMs } from '../../model/fault.ts';
import type { Report } from '../../model/report.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { type AppFigureId, appFigureName, appOutages, isAppFigure } from '../answers/app-outage.ts';
import { unmarkedPart } from '../answers/marked.ts';
import { rtoOf } from '../answers/rto.ts';
import { lostTally } from '../answers/tally.ts';
import { timedFaults } from '../attempts.ts';

export type FigureId = 'outage' | 'promotion' | 'redundancy' | 'latency' | 'lost';

/** One figure by which runs are compared; lower is better. */
export interface Figure {
  readonly id: FigureId | AppFigureId;
  readonly unit: 'ms' | 'count';
  /** Null when the event did not happen or was not measured. */
  readonly value: number | null;
  /** By how much two healthy runs of the same set-up differ without any change. */
  readonly spread: number;
  /** Set when the value is only a lower bound. */
  readonly atLeast?: true;
}

const figureNames: Readonly<Record<FigureId, string>> = {
  outage: 'write outage (RTO)',
  promotion: 'promotion after the exit',
  redundancy: 'replicas in sync again after the exit',
  latency: 'p95 latency of acknowledged requests',
  lost: 'acknowledged writes lost (RPO)',
};

export function figureName(id: Figure['id']): string {
  return isAppFigure(id) ? appFigureName(id) : figureNames[id];
}

/** An application's own timers for retries and reconnects add this much by chance, ms. */
export const appSpreadMs = 1000;

/** The kubelet notices a container's exit once a second, so a restart takes up to this much longer by chance, ms. */
const restartSpreadMs = 1000;

/** Latency varies by this much with the machine alone, ms. */
const latencySpreadMs = 10;

/**
 * The figures of one report. The node timeout gives a range within which a failure is noticed and
 * voted on (cluster-spec: half a ping period and a random election delay), so promotions anywhere
 * in it are equal, and the outage and the time without a replica depend on it. If the outage was
 * inconclusive because the host stalled, the times say nothing about the set-up and are left
 * out. So are those of marked attempts.
 */
export function figuresOf(whole: Report): readonly Figure[] {
  const report = unmarkedPart(whole);
  const { operations, checks } = report;
  const faults = timedFaults(report.faults);
  // The latencies are those of all requests, so they cannot leave an attempt out.
  const p95Us = faults.length < whole.faults.length ? null : operations.latencyUs.p95;
  const spread = Math.max(
    0,
    ...faults.map(({ predictedMs, target }) => {
      if (predictedMs) return predictedMs.highMs - predictedMs.lowMs;
      return target.role === 'master' ? restartSpreadMs : 0;
    }),
  );
  const sinceExit = (of: (fault: FaultRecord) => number | null) =>
    highest(
      faults.map((fault) => {
        const fromMs = silentFromMs(fault.timeline);
        const atMs = of(fault);
        return fromMs === null || atMs === null ? null : Math.max(0, atMs - fromMs);
      }),
    );
  const { lost } = operations;
  const rto = rtoOf(report);
  const timed = outageDecided(checks);
  const ms = (id: Figure['id'], value: number | null, slack: number): Figure => ({
    id,
    unit: 'ms',
    value: timed ? value : null,
    spread: slack,
  });
  return [
    {
      ...ms('outage', rto?.ms ?? null, spread),
      ...(rto?.atLeast === 'never-ended' && { atLeast: true }),
    },
    ...appOutages(report).map(
      (app): Figure => ({
        ...ms(
          app.id,
          app.verdict === 'inconclusive' ? null : app.ms,
          spread + appSpreadMs + app.uncertainMs,
        ),
        ...(app.atLeast && { atLeast: true }),
      }),
    ),
    ms(
      'promotion',
      sinceExit(({ timeline }) => timeline.promotedMs),
      spread,
    ),
    ms(
      'redundancy',
      sinceExit(({ timeline }) => timeline.redundantMs),
      spread,
    ),
    ms('latency', p95Us === null ? null : p95Us / 1000, latencySpreadMs),
    {
      id: 'lost',
      unit: 'count',
      value: lost === 0 && lostWrites(report) !== false ? null : lost,
      spread: 0,
      ...(lostTally(report).exact ? {} : { atLeast: true }),
    },
  ];
}

/** From this share on, the host had less than half of the time for the failover. */
const starvedShare = 0.5;

/** Whether the host stalled so much that even the times of a pass describe the machine. */
export function isStarved({ environment }: Report): boolean {
  return (environment.host.stalledShare ?? 0) >= starvedShare;
}

/** Whether the times of a run describe the set-up and not the machine. */
export function outageDecided(checks: Report['checks']): boolean {
  return !checks.some(
    ({ id, verdict }) => id === 'outage-within-budget' && verdict === 'inconclusive',
  );
}

/**
 * Whether acknowledged writes were lost; null when that could not be judged. An app without a ledger
 * may have lost some that cannot be counted: then it is true although `operations.lost` is 0.
 */
export function lostWrites({ operations, checks }: Report): boolean | null {
  if (operations.lost > 0) return true;
  if (operations.jobs) return operations.lostExact ? false : null;
  const found = checks.filter(({ id, isRace }: Finding) => id === 'counter-continuity' && !isRace);
  if (found.some(({ verdict, dataLoss }) => verdict === 'fail' || dataLoss === 'allowed'))
    return true;
  return found.some(({ verdict }) => verdict === 'pass') ? false : null;
}

export function highest(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : Math.max(...known);
}
