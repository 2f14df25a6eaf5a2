import { formatMs } from '../../model/duration.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import { type ElectionFault, type ElectionRun, hopelessElections } from './candidacies.ts';
import type { VictimDowntime } from './outage/victim-downtime.ts';

/**
 * The number of failed elections between a fault and a promotion. A replica that stands for
 * election starts a new epoch, which all servers adopt, and winning starts none (cluster_legacy.c,
 * clusterHandleSlaveFailover: `currentEpoch++`). So one epoch for each victim belongs to the
 * election that was won. The same holds for a Sentinel that wants to lead a failover (sentinel.c,
 * sentinelStartFailover: `current_epoch++`); it shows in the master's config epoch once the
 * promoted server says that it is a master.
 */
function failedElections(
  { events, topology }: ElectionRun,
  { before, beginUs, endUs }: ElectionFault,
  promotedUs: number,
  won: number,
): number {
  const known = [...before.views.values(), ...before.sentinels.values()].flatMap(
    (view) => topology.electionEpoch(view) ?? [],
  );
  if (known.length === 0) return 0;
  const was = Math.max(...known);
  const knownUs = Math.min(promotedUs + topology.epochLagMs * 1000, endUs);
  let last = was;
  for (const event of events) {
    if (event.kind !== 'view' || event.atUs < beginUs || event.atUs > knownUs) continue;
    last = Math.max(last, topology.electionEpoch(event.view) ?? was);
  }
  return Math.max(0, last - was - won);
}

/** The number of failed elections, without those that the candidate could not have won. */
export function electionsLostByChance(
  run: ElectionRun,
  fault: ElectionFault,
  untilUs: number,
  won: number,
): number {
  const failed = failedElections(run, fault, untilUs, won);
  return failed === 0 ? 0 : Math.max(0, failed - hopelessElections(run, fault, untilUs).length);
}

/**
 * Says that elections failed, if they explain an outage above a budget that only follows from the
 * prediction. A vote is lost now and then by chance, and the next one comes max(4 x
 * node timeout, 4 s) later. Sentinels lose it when each votes for itself, and repeat it after twice
 * their failover timeout. Null when none failed by chance, or when the outage is longer than that
 * explains.
 */
export function electionsText(
  run: RunIndex,
  fault: IndexedFault,
  { promotedUs }: VictimDowntime,
  explains: (givenMs: number) => boolean,
): string | null {
  if (run.plan.assert.outageBudgetMs !== null || promotedUs === null) return null;
  const won = fault.targets.filter(({ role }) => role === 'master').length;
  const failed = electionsLostByChance(run, fault, promotedUs, won);
  const givenMs = failed * run.timing.failedElectionMs;
  if (failed === 0 || !explains(givenMs)) return null;
  const elections = failed === 1 ? 'one election' : `${failed} elections`;
  return `${elections} failed before a replica was promoted, which takes up to ${formatMs(givenMs)} longer; --outage-budget sets how long it may take`;
}
