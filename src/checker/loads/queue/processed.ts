import { formatMs } from '../../../model/duration.ts';
import { acknowledgesAs, masteredShard } from '../../../model/fault.ts';
import { howToAllow } from '../../../model/text/flag-advice.ts';
import { allOf, isOrAre, quantity, wasOrWere } from '../../../model/text/quantity.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { KeyAccount } from '../../counter/accounting.ts';
import { type Losses, lossesOf, lossHeadline, whyAllowed } from '../../counter/losses.ts';
import { repeatedIds } from '../../counter/unread.ts';
import { cacheOf } from '../../data/evictions.ts';
import { clockErrorUs, isDuring, type LossWindow } from '../../data/loss-window.ts';
import { impossibleTimes } from '../../guards/whole-history.ts';
import { describe, isAcknowledged, type OpIndex } from '../../history.ts';
import { type RunIndex, worldAt } from '../../run-index.ts';
import { mostSevere } from '../../structure/storage.ts';
import type { Deliveries } from './deliveries.ts';

/**
 * One key's queue. Its `lost` jobs are all that Redis lost, also those that a consumer had taken:
 * our consumers take a job at once, and one with a backlog would not have got it.
 */
export interface Queue extends KeyAccount {
  /** Acknowledged jobs that were not processed and are not known to be lost. */
  readonly waiting: readonly OpIndex[];
}

export function queueOf({ history }: RunIndex, account: KeyAccount, { times }: Deliveries): Queue {
  const lost = new Set(account.lost);
  const { ids } = history;
  // Deliveries name a job by its id, so jobs that share an id share their deliveries.
  const timesOf = (index: OpIndex) => times[ids.repeated > 0 ? ids.find(ids.idOf(index)) : index];
  const isWaiting = (index: OpIndex) =>
    isAcknowledged(history, index) && timesOf(index) === 0 && !lost.has(index);
  return { ...account, waiting: [...account.members.filter(isWaiting)] };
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
    const owned = windows.map((window) => isOfOwner(run, window, key));
    for (const index of lost) {
      if (nodes[node[index] ?? 0] != null) continue;
      const place = windows.findIndex(
        (one, at) => owned[at] && isDuring(one, history, index, errorUs),
      );
      node[index] = history.nodes.length + 1 + place;
    }
  }
  return lossesOf({ ...run, history: { ...history, node, nodes } }, queues, windows);
}

/** Whether the window's server was the key's master: a fault's victim, or one that a stall cost its role. */
function isOfOwner(run: RunIndex, window: LossWindow, key: string): boolean {
  const isVictim = run.faults.some(({ targets }) =>
    targets.some((target) => {
      const shard = masteredShard(target);
      return acknowledgesAs(target) === window.node && shard !== null && run.covers(shard, key);
    }),
  );
  if (isVictim) return true;
  const world = worldAt(run.events, window.fromUs);
  const owner = run.topology.owners(world).find(({ node }) => node.split('@')[0] === window.node);
  const shard = owner && run.topology.shards(world).find(({ masterId }) => masterId === owner.id);
  return shard !== undefined && run.covers(shard.name, key);
}

/** Why a queue may have been evicted; null if not. Eviction takes all its jobs, a failover the last. */
function evictionOf(run: RunIndex, { key, members, lost }: Queue): string | null {
  const first = members.find((index) => isAcknowledged(run.history, index));
  const cache = first !== undefined && lost[0] === first ? cacheOf(run, key) : null;
  if (cache === null || cache.wasEmptied) return null;
  const { maxmemoryPolicy, pod } = cache.master;
  return `the queue of ${key} vanished from a full cache that may evict any key (${maxmemoryPolicy} on ${pod}), so what the fault lost is unknown; ${howToAllow}`;
}

/**
 * `jobs-processed`: Redis kept every acknowledged job and a consumer processed it, except for losses
 * within a window.
 */
export function processedFinding(
  run: RunIndex,
  queues: readonly Queue[],
  deliveries: Deliveries,
  losses: Losses,
): Finding {
  const windows = [...new Set(losses.windows.map(({ text }) => text))].join('; ');
  const expected = losses.anyLoss
    ? `jobs may be lost (${losses.anyLoss.name}); every job that Redis kept is processed`
    : `every acknowledged job is kept and processed${windows && `, except those acknowledged ${windows}`}`;
  const finding = (verdict: Finding['verdict'], observed: string, evidence: readonly string[]) => ({
    id: 'jobs-processed' as const,
    verdict,
    expected,
    observed,
    evidence: shortened(evidence),
  });
  const { history } = run;
  if (history.size === 0) return finding('inconclusive', 'there was no load', []);
  const { idle, incomplete, times } = deliveries;
  const isProcessed = (index: OpIndex) => (times[index] ?? 0) > 0;

  const evictions = queues.map((queue) => (losses.anyLoss ? null : evictionOf(run, queue)));
  const forbidden = queues
    .filter((_, at) => evictions[at] === null)
    .flatMap((queue) =>
      queue.lost.filter((index) => !losses.allowed.has(index)).map((index) => ({ queue, index })),
    );
  if (forbidden.length > 0) {
    const shown = forbidden
      .slice(0, 12)
      .map(({ index }) => ({ index, by: losses.copiedBy(index) }));
    const lines = shown.map(
      ({ index, by }) => `${describe(history, index)} and is missing${by ? `, though ${by}` : ''}`,
    );
    const taken = forbidden.filter(({ index }) => isProcessed(index)).length;
    const evidence = taken === 0 ? lines : [takenText(taken), ...lines];
    // The queue itself shows the loss, so it stands even if deliveries were not recorded.
    return {
      ...finding(
        'fail',
        `${quantity(forbidden.length, 'acknowledged job')} lost: ${lines[0]}`,
        evidence,
      ),
      headline: lossHeadline('job', forbidden.length, losses.allowed.size),
      symptoms: shown.map(({ index, by }) => ({
        kind: 'lost',
        copied: by !== null,
        atUs: history.endUs[index] ?? 0,
      })),
      ...mostSevere(forbidden.map(({ queue, index }) => losses.storage.ofWrite(queue, index))),
    };
  }

  const stuck = queues.filter(({ ledger }) => ledger !== null).flatMap(({ waiting }) => waiting);
  if (stuck.length > 0) {
    const waited = idle ? ` for ${formatMs((idle.toUs - idle.fromUs) / 1000)} after the load` : '';
    return {
      ...finding(
        'fail',
        `${quantity(stuck.length, 'acknowledged job')} ${isOrAre(stuck.length)} in Redis, but no consumer took ${stuck.length === 1 ? 'it' : 'them'}${waited}`,
        stuck.slice(0, 12).map((index) => `${describe(history, index)} and was never processed`),
      ),
      symptoms: [{ kind: 'consumer-stopped', consumer: 'group' }],
      ...(idle && {
        dependsOnHost: [{ kind: 'share', period: idle, share: 0.5, name: 'the wait' }],
      }),
      ...(incomplete !== null && { missingEvidence: incomplete }),
    };
  }

  const evicted = evictions.filter((text) => text !== null);
  if (evicted[0] !== undefined) {
    return { ...finding('inconclusive', evicted[0], evicted), dataLoss: 'unexplained' };
  }

  const unread = queues.filter(({ ledger }) => ledger === null);
  const unknown = [
    ...unread.map(({ key, waiting }) =>
      waiting.length > 0
        ? `${quantity(waiting.length, 'job')} of ${key} ${wasOrWere(waiting.length)} not processed, and its queue could not be read`
        : `the queue of ${key} could not be read, so it is not known whether Redis kept its jobs`,
    ),
    ...(run.historyIncomplete === null ? [] : [run.historyIncomplete]),
    ...repeatedIds(run),
    ...impossibleTimes(run),
    ...losses.unverified,
    ...(losses.clockError === null ? [] : [losses.clockError]),
  ];
  if (unknown[0] !== undefined) return finding('inconclusive', unknown[0], unknown);

  const total = queues.reduce((sum, { counts }) => sum + counts.ok, 0);
  const taken = queues.flatMap(({ lost }) => lost.filter(isProcessed)).length;
  const lines = queues.map(
    ({ key, counts, lost }) =>
      `${key}: acknowledged ${counts.ok}, processed ${counts.ok - lost.filter((index) => !isProcessed(index)).length}, lost ${lost.length}, unknown ${counts.indeterminate}, rejected ${counts.rejected}`,
  );
  const observed =
    losses.allowed.size === 0
      ? `${allOf(total, 'acknowledged job')} ${wasOrWere(total)} processed`
      : `${losses.allowed.size} of ${quantity(total, 'job')} ${wasOrWere(losses.allowed.size)} lost${whyAllowed(losses)}`;
  if (losses.anyLoss && losses.allowed.size > 0) {
    const evidence = taken > 0 ? [takenText(taken), ...lines] : lines;
    return {
      ...finding('pass', observed, evidence),
      note: observed,
      dataLoss: 'allowed',
      exemptions: [losses.anyLoss.exemption],
    };
  }
  return { ...finding('pass', observed, lines), ...(taken > 0 && { note: takenText(taken) }) };
}

function takenText(count: number): string {
  return `${count} of the lost jobs had been processed before Redis lost them; a consumer with a backlog would not have got them`;
}
