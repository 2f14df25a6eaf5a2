import { lengthMs } from '../../../model/duration.ts';
import type { OperationTotals } from '../../../model/report.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { latenciesOf } from '../../availability/latencies.ts';
import { longestOutageMs } from '../../availability/outage/longest-gaps.ts';
import { accountsOf } from '../../counter/accounting.ts';
import { effectsOf } from '../../counter/analysis.ts';
import { withGeneratorStalls } from '../../guards/generator-stalls.ts';
import type { Analysis, LoadChecker } from '../../load-analysis.ts';
import { faultOfOperation, type RunIndex } from '../../run-index.ts';
import { type Deliveries, deliveriesOf } from './deliveries.ts';
import { jobLosses, processedFinding, type Queue, queueOf } from './processed.ts';
import { decidingPause, pausesOf, resumeFinding } from './resume.ts';

/** Jobs on Redis Streams. A stream has an entry for each job, so it is its own ledger. */
export const queue: LoadChecker = {
  name: 'queue',
  keepsLedger: true,
  mayBeShared: () => false,
  analyse,
};

/** BullMQ's stream of events is the ledger. */
export const bullmq: LoadChecker = {
  ...queue,
  name: 'bullmq',
  analyse: (run) => analyse(run, { note: tunedBullmq }),
};

/** The options are set in clients/ioredis/bullmq.cjs and run/setup/harness/bullmq-app.ts. */
const tunedBullmq =
  'BullMQ ran with tuned options (ioredis timeouts and failover detection, 5s locks, a check for stalled jobs every 2s); with its defaults a worker can wait for a silent master until it returns';

/** @param caveat is added to each `consumers-resume` */
function analyse(run: RunIndex, caveat: Pick<Finding, 'note'> = {}): Analysis {
  const accounts = accountsOf(run);
  const deliveries = deliveriesOf(run);
  const queues = accounts.map((account) => queueOf(run, account, deliveries));
  const lost = accounts.flatMap((account) => account.lost);
  return {
    accounts: queues,
    wasWiped: effectsOf(run, accounts).wasWiped,
    rollbacks: new Set(
      lost.flatMap((index) => {
        const endUs = run.history.endUs[index] ?? 0;
        const during = faultOfOperation(run, index);
        const next = run.faults.find(({ beginUs }) => beginUs > endUs);
        // Once a fault is over, only the next one can take a job.
        return (endUs > (during?.releasedUs ?? Number.POSITIVE_INFINITY) && next) || during || [];
      }),
    ),
    totals: () => totalsOf(run, queues, deliveries),
    consumers(fault) {
      const pause = decidingPause(run, fault, deliveries);
      if (pause === undefined) return {};
      const waiting = queues.flatMap((one) => (one.ledger === null ? [] : one.waiting));
      const ofFault = waiting.filter((index) => faultOfOperation(run, index) === fault);
      return {
        consumerPauseMs: Math.round(lengthMs(pause)),
        ...(deliveries.incomplete === null && { unprocessed: ofFault.length }),
      };
    },
    check(windows, dataKept) {
      const losses = jobLosses(run, queues, windows);
      const injected = run.faults.filter(({ injectedUs }) => injectedUs !== null);
      const findings = dataKept
        ? [
            processedFinding(run, queues, deliveries, losses),
            ...injected.map((fault) => ({
              ...withGeneratorStalls(run, fault, (one) => resumeFinding(one, fault, deliveries)),
              ...caveat,
            })),
          ]
        : [];
      return {
        findings,
        lost,
        knowsAllLosses: (judged) =>
          judged.every(({ id, verdict }) => id !== 'jobs-processed' || verdict !== 'inconclusive'),
        witnesses: (check) =>
          check === 'jobs-processed'
            ? [...losses.forbidden, ...queues.flatMap(({ waiting }) => waiting.slice(0, 1))]
            : [],
      };
    },
  };
}

function totalsOf(
  run: RunIndex,
  queues: readonly Queue[],
  deliveries: Deliveries,
): OperationTotals {
  const sum = (of: (queue: Queue) => number) => queues.reduce((total, one) => total + of(one), 0);
  const { times, incomplete } = deliveries;
  const isRead =
    run.historyIncomplete === null &&
    run.history.ids.repeated === 0 &&
    queues.every(({ ledger }) => ledger !== null);
  const processed = times.reduce((count, n) => count + Math.min(n, 1), 0);
  const [longest] = run.load === null ? [] : pausesOf(run, deliveries, run.load);
  return {
    attempted: run.history.size,
    ok: sum(({ counts }) => counts.ok),
    rejected: sum(({ counts }) => counts.rejected),
    indeterminate: sum(({ counts }) => counts.indeterminate),
    lost: sum(({ lost }) => lost.length),
    lostExact: isRead,
    phantom: sum(({ phantom }) => phantom.length),
    duplicate: sum(({ duplicate }) => duplicate.length),
    duplicateExact: isRead,
    stale: 0,
    finalCounter: null,
    latencyUs: latenciesOf(run.history),
    longestOutageMs: longestOutageMs(run),
    jobs: {
      processed,
      redelivered: times.reduce((count, n) => count + n, 0) - processed,
      unprocessed: sum(({ waiting }) => waiting.length),
      longestPauseMs: longest && incomplete === null ? Math.round(lengthMs(longest)) : null,
    },
  };
}
