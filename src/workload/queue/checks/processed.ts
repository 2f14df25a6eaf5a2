import type { KeyAccount } from '../../../checker/counter/accounting.ts';
import { type Losses, lossesOf } from '../../../checker/counter/losses.ts';
import { repeatedIds } from '../../../checker/counter/unread.ts';
import { clockErrorUs, isDuring, type LossWindow } from '../../../checker/data/loss-window.ts';
import { shortened } from '../../../checker/evidence.ts';
import { impossibleTimes } from '../../../checker/guards/whole-history.ts';
import { describe, isAcknowledged, type OpIndex } from '../../../checker/history.ts';
import type { RunIndex } from '../../../checker/run-index.ts';
import { mostSevere } from '../../../checker/structure/storage.ts';
import { formatMs } from '../../../model/duration.ts';
import { acknowledgesAs, masteredShard } from '../../../model/fault.ts';
import type { Finding } from '../../../model/finding.ts';
import type { Deliveries } from './deliveries.ts';

/** One key's queue. Its `lost` jobs are neither in Redis nor were they processed. */
export interface Queue extends KeyAccount {
  /** Acknowledged jobs that were not processed and are not known to be lost. */
  readonly waiting: readonly OpIndex[];
  /** How many acknowledged jobs Redis lost after they had been processed. */
  readonly lostAfterwards: number;
}

export function queueOf({ history }: RunIndex, account: KeyAccount, { times }: Deliveries): Queue {
  const gone = new Set(account.lost);
  const unprocessed = [
    ...account.members.filter((index) => isAcknowledged(history, index) && times[index] === 0),
  ];
  const lost = unprocessed.filter((index) => gone.has(index));
  const waiting = unprocessed.filter((index) => !gone.has(index));
  return { ...account, lost, waiting, lostAfterwards: gone.size - lost.length };
}

/**
 * Assigns the lost jobs to the loss windows. BullMQ does not tell which server added a job, so
 * such a job counts as the victim's if it was added to the victim's shard during the window.
 */
export function jobLosses(
  run: RunIndex,
  queues: readonly Queue[],
  windows: readonly LossWindow[],
): Losses {
  const { history } = run;
  const errorUs = clockErrorUs(run) ?? 0;
  const node = new Uint16Array(history.node);
  const nodes = [...history.nodes, 'no-victim', ...windows.map((window) => window.node)];
  for (const { key, lost } of queues) {
    const isOwner = (window: LossWindow) =>
      run.faults.some(({ targets }) =>
        targets.some((target) => {
          const shard = masteredShard(target);
          return acknowledgesAs(target) === window.node && shard !== null && run.covers(shard, key);
        }),
      );
    for (const index of lost) {
      if (nodes[node[index] ?? 0] != null) continue;
      const place = windows.findIndex(
        (one) => isDuring(one, history, index, errorUs) && isOwner(one),
      );
      node[index] = history.nodes.length + 1 + place;
    }
  }
  return lossesOf({ ...run, history: { ...history, node, nodes } }, queues, windows);
}

/** `jobs-processed`: every acknowledged job was processed, except for losses within a window. */
export function processedFinding(
  run: RunIndex,
  queues: readonly Queue[],
  deliveries: Deliveries,
  losses: Losses,
): Finding {
  const windows = [...new Set(losses.windows.map(({ text }) => text))].join('; ');
  const finding = (verdict: Finding['verdict'], observed: string, evidence: readonly string[]) => ({
    id: 'jobs-processed' as const,
    verdict,
    expected: `every acknowledged job is processed${windows && `, except those acknowledged ${windows}`}`,
    observed,
    evidence: shortened(evidence),
  });
  const { history } = run;
  if (history.size === 0) return finding('inconclusive', 'there was no load', []);
  const { idle, incomplete } = deliveries;
  const unproven = incomplete === null ? {} : { missingEvidence: incomplete };

  const forbidden = queues.flatMap((queue) =>
    queue.lost.filter((index) => !losses.allowed.has(index)).map((index) => ({ queue, index })),
  );
  if (forbidden.length > 0) {
    const shown = forbidden
      .slice(0, 12)
      .map(({ index }) => ({ index, by: losses.copiedBy(index) }));
    const lines = shown.map(
      ({ index, by }) => `${describe(history, index)} and is missing${by ? `, though ${by}` : ''}`,
    );
    return {
      ...finding('fail', `${forbidden.length} acknowledged jobs lost: ${lines[0]}`, lines),
      symptoms: shown.map(({ index, by }) => ({
        kind: 'lost',
        copied: by !== null,
        atUs: history.endUs[index] ?? 0,
      })),
      ...mostSevere(forbidden.map(({ queue, index }) => losses.storage.ofWrite(queue, index))),
      ...unproven,
    };
  }

  const stuck = queues.filter(({ ledger }) => ledger !== null).flatMap(({ waiting }) => waiting);
  if (stuck.length > 0) {
    const waited = idle ? ` for ${formatMs((idle.toUs - idle.fromUs) / 1000)} after the load` : '';
    return {
      ...finding(
        'fail',
        `${stuck.length} acknowledged jobs are in Redis, but no consumer took them${waited}`,
        stuck.slice(0, 12).map((index) => `${describe(history, index)} and was never processed`),
      ),
      symptoms: [{ kind: 'consumer-stopped', consumer: 'group' }],
      ...(idle && {
        dependsOnHost: [{ kind: 'share', period: idle, share: 0.5, name: 'the wait' }],
      }),
      ...unproven,
    };
  }

  const unknown = [
    ...queues
      .filter(({ waiting }) => waiting.length > 0)
      .map(
        ({ key, waiting }) =>
          `${waiting.length} jobs of ${key} were not processed, and its queue could not be read`,
      ),
    ...(run.historyIncomplete === null ? [] : [run.historyIncomplete]),
    ...repeatedIds(run),
    ...impossibleTimes(run),
    ...losses.unverified,
    ...(losses.clockError === null ? [] : [losses.clockError]),
  ];
  if (unknown[0] !== undefined) return finding('inconclusive', unknown[0], unknown);

  const total = queues.reduce((sum, { counts }) => sum + counts.ok, 0);
  const afterwards = queues.reduce((sum, queue) => sum + queue.lostAfterwards, 0);
  const lines = queues.map(
    ({ key, counts, lost }) =>
      `${key}: acknowledged ${counts.ok}, processed ${counts.ok - lost.length}, unknown ${counts.indeterminate}, rejected ${counts.rejected}`,
  );
  const observed =
    losses.allowed.size === 0
      ? `all ${total} acknowledged jobs were processed`
      : `${losses.allowed.size} of ${total} jobs were lost, all within the fault's window`;
  return {
    ...finding('pass', observed, lines),
    ...(afterwards > 0 && {
      note: `Redis lost ${afterwards} jobs that had been processed already; slower consumers would not have got them`,
    }),
  };
}
