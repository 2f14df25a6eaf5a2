import { longestStallUs } from '../../expectations/host-stall.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { acknowledgesAs } from '../../model/fault.ts';
import { hasTakenOver, type Moments, promotionOf } from '../availability/timeline.ts';
import { clockSteps } from '../guards/clock-steps.ts';
import { processStalls, stalledDuring, stalledMs, stallText } from '../guards/host-stalls.ts';
import type { History, OpIndex } from '../history.ts';
import { during, type IndexedFault, isFirstOfGroup, ofKind, type RunIndex } from '../run-index.ts';
import {
  durabilityOf,
  isPromiseUnknown,
  lastAliveUs,
  promiseText,
  unsyncedFromUs,
} from './durability.ts';
import { fencedAfterMs } from './fence.ts';
import { jointTerms } from './joint-windows.ts';
import { type Replicated, replicatedAt } from './replicated.ts';

/**
 * A period in which acknowledged writes may be lost to asynchronous replication; µs since run
 * start.
 */
export interface LossWindow {
  readonly faultId: string;
  readonly fromUs: number;
  readonly toUs: number;
  /** The node id of the lost master. Only writes that it acknowledged may be missing. */
  readonly node: string | null;
  /** Set in place of that where whole shards were lost: whether a key was in one of them. */
  readonly hadKey?: (key: string) => boolean;
  readonly text: string;
  /**
   * Writes that were acknowledged from then on and lost decide nothing, for this reason. Left out
   * when the fault may cost the whole window.
   */
  readonly doubt?: { readonly fromUs: number; readonly text: string };
  /** Up to when the master still fed its replicas. Left out when the window begins after that. */
  readonly replicatingUntilUs?: number;
  /** Whether a replica had the writes that were acknowledged by then; these must not be missing. */
  copiedAt(acknowledgedUs: number): Replicated;
}

/**
 * Redis sends its replication stream at once. This much of it may be lost in a sudden death, ms.
 */
const suddenDeathMs = 1000;

/**
 * How much later than `min-replicas-max-lag` says a master may notice that it has no replica, ms.
 * It counts in whole seconds, once a second.
 */
const fenceMs = 2000;

/** If the old master itself goes on running, nothing depends on what its replicas copied. */
const neverCopied = (): Replicated => ({ copied: 'no' });

interface FaultOutcome {
  readonly fault: IndexedFault;
  readonly victims: readonly { readonly target: FaultTarget; readonly moments: Moments }[];
  readonly recovery: { readonly recoveredUs: number | null };
}

/** The windows of a fault's victims. The first fault of a joint group has those of the whole group. */
export function lossWindows(
  run: RunIndex,
  { fault, victims, recovery }: FaultOutcome,
): readonly LossWindow[] {
  if (!fault.traits?.joint) return victims.flatMap((one) => lossWindow(run, fault, one) ?? []);
  if (run.plan.assert.loss === 'strict' || !isFirstOfGroup(run, fault)) return [];
  const text = 'during a group of faults that left no replicated copy of them';
  return jointTerms(run, fault, recovery.recoveredUs).map((term) => ({
    ...term,
    faultId: fault.id,
    text,
  }));
}

/**
 * The loss window (docs/reference/faults.md) of one victim; null where no loss is allowed.
 * - A delete, graceful or forced, begins with SIGTERM, and Redis then hands over what it has.
 * - The minority side of a partition goes on for up to 1.5 x node timeout + 1 s (cluster-spec,
 * measured). A master outside a cluster goes on for as long as `min-replicas-max-lag` allows; where
 * that is not set, it goes on like a paused one until it learns that it was demoted. All of this
 * counts from the beginning of the injection, which happens some time before it is on record.
 * - After a sudden death, writes that a replica had copied must not be missing. The promoted
 * replica had them, and a killed process leaves what it wrote to the kernel, so a server that
 * restarts in place has them too. Only a machine without power also loses what was not yet synced
 * (`appendfsync everysec`, redis.conf), even if a replica had copied it.
 * - After a step with `crash`, a lone server with only save rules returns to its last snapshot.
 * The run records that snapshot for no other server.
 * - Where the unsynced bytes are really dropped, the server's own settings give the window. A
 * replica that takes over may lack the last second whatever they are.
 * - A master that goes silent for everybody has both windows: a sudden death's before the cut, and
 * a partition's after it, for requests that reach it once it is heard again.
 * - A commanded failover loses nothing in a cluster, whose master pauses its clients first. A
 * Sentinel takes the replicas away one by one, which cuts the old master off as a partition does.
 */
export function lossWindow(
  run: RunIndex,
  fault: IndexedFault,
  { target, moments }: { readonly target: FaultTarget; readonly moments: Moments },
): LossWindow | null {
  const { injectedUs } = fault;
  // The plan has not asked for the fault that forces an election.
  const isStrict = run.plan.assert.loss === 'strict' && !fault.traits?.decidesOnly;
  if (isStrict || injectedUs === null) return null;
  if (target.role !== 'master') return null;
  const window = (
    fromUs: number,
    toUs: number,
    text: string,
    copied: Pick<LossWindow, 'copiedAt' | 'replicatingUntilUs'> = { copiedAt: neverCopied },
  ): LossWindow => ({
    faultId: fault.id,
    fromUs,
    toUs,
    node: acknowledgesAs(target),
    text,
    ...copied,
  });
  const { losses } = traitsOf(fault);
  const demotion = () => demotedUs(run, fault, target) ?? fault.endUs;
  const untilDemoted = 'until the old master learned that it was demoted';
  switch (losses) {
    case 'sudden-death':
    case 'power': {
      const deathUs = moments.stoppedUs ?? injectedUs;
      // A machine that is not held lost its power at some time between the beginning and the end of
      // the injection.
      const toUs = losses === 'power' ? Math.max(deathUs, injectedUs) : deathUs;
      const fromUs = deathUs - suddenDeathMs * 1000;
      const text = `in the ${formatMs(suddenDeathMs)} before the sudden death`;
      const promoted = promotionOf(run, fault, target);
      const savedUs = durabilityOf(run, fault.id, target)?.savedUs ?? null;
      if (savedUs !== null && promoted === null)
        return window(
          Math.min(savedUs, fromUs),
          toUs,
          "between a lone server's last snapshot and its crash",
        );
      if (losses === 'power' && promoted === null) return window(fromUs, toUs, text);
      const promotedUid = promoted?.uid ?? null;
      const copied = replicatedAt(run, fault, target, { deathUs, promotedUid });
      return window(fromUs, toUs, `${text} and copied by no replica`, {
        copiedAt: copied,
        replicatingUntilUs: toUs,
      });
    }
    case 'unsynced': {
      const durability = durabilityOf(run, fault.id, target);
      const aliveUs = lastAliveUs(fault, moments);
      const unsyncedUs = durability ? unsyncedFromUs(run, durability, aliveUs) : 0;
      const promise = durability ? promiseText(durability) : 'its settings were not recorded';
      const text = (fromUs: number) =>
        `in the ${formatMs((aliveUs - fromUs) / 1000)} before the power loss`;
      const isKnown = durability !== null && !isPromiseUnknown(durability);
      const promotedUid = hasTakenOver(moments) ? promotionOf(run, fault, target)?.uid : undefined;
      if (promotedUid !== undefined) {
        const fromUs = Math.min(
          (isKnown ? unsyncedUs : null) ?? aliveUs,
          aliveUs - suddenDeathMs * 1000,
        );
        return window(fromUs, injectedUs, `${text(fromUs)} and copied by no replica`, {
          copiedAt: replicatedAt(run, fault, target, {
            deathUs: moments.stoppedUs ?? injectedUs,
            promotedUid,
          }),
          replicatingUntilUs: injectedUs,
        });
      }
      if (unsyncedUs === null) return null;
      const promised = window(unsyncedUs, injectedUs, `${text(unsyncedUs)} (${promise})`);
      const doubt = { fromUs: Number.NEGATIVE_INFINITY, text: `the power failed, and ${promise}` };
      return isKnown ? promised : { ...promised, doubt };
    }
    case 'cut-off': {
      const lengthMs = aloneMs(run, fault, target);
      if (lengthMs === null) return window(fault.beginUs, demotion(), untilDemoted);
      const text = `in the ${formatMs(lengthMs)} after the cut, by the isolated master`;
      return stretched(run, window(fault.beginUs, injectedUs + lengthMs * 1000, text));
    }
    case 'silenced': {
      const fromUs = fault.beginUs - suddenDeathMs * 1000;
      const promotedUid = promotionOf(run, fault, target)?.uid ?? null;
      const beforeCut = replicatedAt(run, fault, target, { deathUs: injectedUs, promotedUid });
      const copied = {
        copiedAt: (atUs: number) => (atUs > injectedUs ? neverCopied() : beforeCut(atUs)),
        replicatingUntilUs: injectedUs,
      };
      const before = `in the ${formatMs(suddenDeathMs)} before the cut and copied by no replica`;
      const lengthMs = aloneMs(run, fault, target);
      if (lengthMs === null)
        return window(fromUs, demotion(), `${before}, or ${untilDemoted}`, copied);
      const text = `${before}, or in the ${formatMs(lengthMs)} after it`;
      return stretched(run, window(fromUs, injectedUs + lengthMs * 1000, text, copied));
    }
    case 'commanded': {
      if (target.nodeId !== null) return null;
      const lengthMs = aloneMs(run, fault, target);
      const leftUs = replicasLeftUs(run, fault, target);
      if (lengthMs === null || leftUs === null) {
        return window(fault.beginUs, demotion(), untilDemoted);
      }
      const text = `by the old master, until ${formatMs(lengthMs)} after its replicas left it`;
      return stretched(run, window(fault.beginUs, leftUs + lengthMs * 1000, text));
    }
    case 'paused':
      return window(fault.beginUs, demotion(), untilDemoted);
    case 'none':
      return null;
  }
}

/** How long a master takes writes that no replica copies, ms; null: until it is demoted. */
function aloneMs(run: RunIndex, fault: IndexedFault, { nodeId, uid }: FaultTarget): number | null {
  // a Redis Cluster's master sees itself that it is alone (cluster-spec)
  if (nodeId !== null) return 1.5 * run.timing.silenceMs + 1000;
  const fencedMs = fencedAfterMs(run, fault, [uid]);
  return fencedMs == null ? null : fencedMs + fenceMs;
}

/** A master whose host stalled notices that much later that it has no replica. */
function stretched(run: RunIndex, window: LossWindow): LossWindow {
  const { fromUs, toUs } = window;
  const stillMs = stalledMs(run, fromUs, toUs + stalledMs(run, fromUs, toUs) * 1000);
  if (stillMs === 0) return window;
  const text = `a master that is cut off should have stopped taking them; ${stallText(stillMs)}`;
  return { ...window, toUs: toUs + stillMs * 1000, doubt: { fromUs: toUs, text } };
}

/**
 * How far a replication stream whose host stalled may lag in addition to the
 * silence, µs.
 */
const behindUs = 2_000_000;
/** A master is marked as down for about this long at least, so such a stall can keep the polls from seeing it, µs. */
const hidesMarkUs = 1_000_000;

/**
 * Windows that come from stalls of the machine. A healthy master was then rightly taken for
 * dead and replaced, and its last writes were lost. That says nothing about the set-up on a machine
 * with enough CPU.
 */
export function stallWindows(run: RunIndex): readonly LossWindow[] {
  const silenceUs = run.timing.silenceMs * 1000;
  return run.takeovers.flatMap(({ node, text, ...seen }) => {
    const fromUs = seen.fromUs - silenceUs - behindUs;
    const { toUs } = seen;
    const host = processStalls(run);
    if (!stalledDuring(host, fromUs, seen.fromUs)) return [];
    // Without a mark, something asked for the failover.
    if (seen.isUnmarked && longestStallUs(host.stalls, fromUs, toUs) < hidesMarkUs) return [];
    return [
      {
        faultId: '',
        fromUs,
        toUs,
        node,
        text: 'by a master that was replaced while the host was stalled',
        doubt: {
          fromUs: Number.NEGATIVE_INFINITY,
          text: `${text}; ${stallText(stalledMs(run, fromUs, toUs))}`,
        },
        copiedAt: neverCopied,
      },
    ];
  });
}

/** Whether an acknowledged operation may be lost in this window, allowing for the clocks' error. */
export function inWindow(
  window: LossWindow,
  history: History,
  index: OpIndex,
  clockErrorUs: number,
): boolean {
  const isOfVictim =
    window.hadKey?.(history.keys[history.key[index] ?? 0] ?? '') ??
    (window.node !== null && window.node === acknowledgedBy(history, index));
  return isOfVictim && isDuring(window, history, index, clockErrorUs);
}

/** Whether an operation ran during this window, allowing for the clocks' error. */
export function isDuring(
  { fromUs, toUs }: LossWindow,
  history: History,
  index: OpIndex,
  clockErrorUs: number,
): boolean {
  return (
    (history.endUs[index] ?? 0) >= fromUs - clockErrorUs &&
    (history.startUs[index] ?? 0) <= toUs + clockErrorUs
  );
}

/**
 * The node id of the server that acknowledged the operation; undefined when the answer did not name
 * it.
 */
export function acknowledgedBy(history: History, index: OpIndex): string | undefined {
  return history.nodes[history.node[index] ?? 0]?.split('@')[0];
}

/**
 * The largest error between the observer's clock and ours from the first fault on, µs; null when no
 * echo was recorded.
 */
export function clockErrorUs(run: Pick<RunIndex, 'events' | 'faults'>): number | null {
  const echoes = ofKind(run.events, 'clock');
  if (echoes.length === 0) return null;
  const firstUs = run.faults[0]?.beginUs ?? 0;
  const sinceUs = echoes.findLast(({ atUs }) => atUs <= firstUs)?.atUs ?? 0;
  const errors = [
    ...echoes.filter(({ atUs }) => atUs >= sinceUs),
    ...clockSteps(run).filter(({ toUs }) => toUs > sinceUs),
  ].map(({ errorUs }) => errorUs);
  return errors.reduce((worst, us) => Math.max(worst, us), 0);
}

/** When a master first said that it has no replica; null when it was not seen to. */
function replicasLeftUs(run: RunIndex, fault: IndexedFault, { uid }: FaultTarget): number | null {
  const alone = during(ofKind(run.events, 'view'), fault).find(
    ({ view }) =>
      view.uid === uid &&
      view.server?.replication.role === 'master' &&
      view.server.replication.connectedReplicas.length === 0,
  );
  return alone?.atUs ?? null;
}

function demotedUs(run: RunIndex, fault: IndexedFault, target: FaultTarget): number | null {
  const demoted = ofKind(run.events, 'view').find(
    ({ atUs, view }) =>
      atUs > fault.beginUs &&
      atUs <= fault.endUs &&
      view.uid === target.uid &&
      view.server?.replication.role === 'slave',
  );
  return demoted?.atUs ?? null;
}
