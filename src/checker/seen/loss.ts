/** Traces a loss: which process acknowledged the writes, and which was the master after it. */

import { masteredShard } from '../../model/fault.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import {
  endOf,
  type MasterPeriod,
  type Roles,
  rolesOf,
  type ServerProcess,
  slackUs,
} from '../availability/master-periods.ts';
import { acknowledgedBy } from '../data/loss-window.ts';
import type { LoadResult } from '../load-analysis.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';

/** The lost writes of one master. Times are µs since run start. */
interface LostWrites {
  readonly writer: MasterPeriod;
  /** Null where no ledger tells. */
  readonly count: number | null;
  readonly firstUs: number;
  readonly lastUs: number;
}

export interface Loss extends LostWrites {
  /** The first master of the shard that outlasted the writer, or the other of two that both stayed. */
  readonly successor: MasterPeriod | null;
  /** The replicas that ran from before the writer's end until the successor's beginning. */
  readonly survivors: readonly ServerProcess[];
  /** The fault during which the writer lost its role. */
  readonly fault: IndexedFault;
}

export interface LossEvidence extends Roles {
  /** Of the masters with a loss that fails a check, the greatest first. */
  readonly writes: readonly LostWrites[];
}

export function lossEvidence(
  run: RunIndex,
  load: Pick<LoadResult, 'lost' | 'witnesses'>,
): LossEvidence {
  const { history } = run;
  const roles = rolesOf(run);
  const failing = new Set([
    ...load.witnesses('counter-continuity'),
    ...load.witnesses('jobs-processed'),
  ]);
  const byNode = Map.groupBy(roles.periods, ({ server }) => server.node);
  const byWriter = Map.groupBy(load.lost, (index) =>
    masterAt(byNode.get(acknowledgedBy(history, index) ?? '') ?? [], history.endUs[index] ?? 0),
  );
  const writes = [...byWriter].flatMap(([writer, lost]) => {
    if (!writer || !lost.some((index) => failing.has(index))) return [];
    const times = Float64Array.from(lost, (index) => history.endUs[index] ?? 0).sort();
    return { writer, count: lost.length, firstUs: times[0] ?? 0, lastUs: times.at(-1) ?? 0 };
  });
  return { ...roles, writes: writes.sort((a, b) => b.count - a.count) };
}

/** The nearest in time. Of two masters at once, the one that ended first or else began last lost its writes. */
function masterAt(periods: readonly MasterPeriod[], atUs: number): MasterPeriod | undefined {
  const distance = (one: MasterPeriod) => Math.max(0, one.fromUs - atUs, atUs - endOf(one));
  return periods.toSorted(
    (a, b) => distance(a) - distance(b) || endOf(a) - endOf(b) || b.fromUs - a.fromUs,
  )[0];
}

/**
 * Null if neither the ledgers nor the symptoms point to a master.
 * @param emptied the pod of a master whose shard lost all its data in this fault
 */
export function traceLoss(
  run: Pick<RunIndex, 'faults'>,
  { servers, periods, writes }: LossEvidence,
  fault: IndexedFault,
  symptoms: readonly Symptom[],
  emptied?: string,
): Loss | null {
  const { shards } = fault.expectation;
  const shardOf = ({ pod, node }: ServerProcess) =>
    shards.length > 1
      ? shards.find(({ members }) => members.includes(pod) || members.includes(node))
      : shards[0];
  const peersOf = (one: MasterPeriod) =>
    periods.filter(({ server }) => shardOf(server) === shardOf(one.server));
  const victim = emptied ?? fault.targets.find((one) => masteredShard(one) !== null)?.pod;
  const hit = masterAt(
    periods.filter(({ server }) => server.pod === victim),
    fault.beginUs,
  );
  const writesOf = (
    writer: MasterPeriod | undefined,
    timesUs: readonly number[],
  ): LostWrites | undefined =>
    writes.find((one) => one.writer === writer) ??
    (writer && {
      writer,
      count: null,
      firstUs: Math.min(...timesUs),
      lastUs: Math.max(...timesUs),
    });
  // A symptom without a server is taken to be of the victim's shard.
  const likely = hit ? peersOf(hit) : shards.length > 1 ? [] : periods;
  const placed = symptoms.flatMap((one) => {
    if (!('atUs' in one) || one.atUs === undefined) return [];
    const named = 'runId' in one && periods.filter(({ server }) => server.runId === one.runId);
    return { writer: masterAt(named || likely, one.atUs), atUs: one.atUs };
  });
  const same = placed.filter(({ writer }) => writer === placed[0]?.writer);
  const ofSymptom = writesOf(
    same[0]?.writer,
    same.map(({ atUs }) => atUs),
  );
  // Writes that a master handed on may be lost with a later one.
  const ofLedgers =
    writes.find(({ writer }) => endOf(writer) >= fault.beginUs && writer.fromUs <= fault.endUs) ??
    writes[0];
  const isNamed = symptoms[0]?.kind === 'wrote-to-old-master';
  const lost = isNamed
    ? ofSymptom
    : emptied
      ? writesOf(hit, [fault.beginUs])
      : (ofLedgers ?? ofSymptom);
  if (!lost) return null;
  const { writer } = lost;
  const endUs = endOf(writer);
  const successor = peersOf(writer).find((one) => one !== writer && endOf(one) >= endUs) ?? null;
  const replacedUs = successor ? Math.max(successor.fromUs, writer.fromUs) : lost.lastUs;
  const survivors = servers.filter(
    (one) =>
      one !== writer.server &&
      shardOf(one) === shardOf(writer.server) &&
      one.syncsUs.some((us) => us < endUs) &&
      one.stopUs > replacedUs,
  );
  const during = run.faults.findLast(({ beginUs }) => beginUs <= replacedUs) ?? fault;
  const loss = { ...lost, successor, survivors, fault: during };
  // Values that only repeat show a loss if there were two masters.
  const isLost = symptoms.some(({ kind }) => kind === 'lost' || kind === 'rolled-back');
  return isNamed || emptied || isLost || hadTwoMasters(loss) ? loss : null;
}

/** Whether the writer acknowledged a lost write while its successor was a master too. */
export function hadTwoMasters({ writer, successor, lastUs }: Loss): boolean {
  return (
    successor !== null && successor.fromUs < endOf(writer) && lastUs >= successor.fromUs - slackUs
  );
}

/** Whether the successor had only what it found on its disk. */
export function isFromFiles({ successor }: Loss): boolean {
  return successor !== null && !successor.server.syncsUs.some((us) => us <= successor.fromUs);
}
