import { isGraceful, traitsOf } from '../../fault/catalogue.ts';
import type { Span } from '../../model/duration.ts';
import type { FaultTarget, FaultTimeline } from '../../model/fault.ts';
import { masteredShard } from '../../model/fault.ts';
import type { NodeView } from '../../model/view.ts';
import { podUidOf } from '../../topology/state.ts';
import { successorOf } from '../../topology/successor.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import type { ViolationSpan } from '../structure/violation-spans.ts';
import { eachGap } from './outage/gaps.ts';
import { endpointFollows, podReady, redundant } from './recovery-moments.ts';

/**
 * The moments of one fault, µs since run start; null for those that did not happen or were not
 * seen.
 */
export type Moments = {
  readonly [K in keyof FaultTimeline as K extends `${infer Name}Ms` ? `${Name}Us` : never]:
    | number
    | null;
};

/** Reads from the events the moments of one victim of a fault; without `target`, of the first. */
export function momentsOf(
  run: RunIndex,
  fault: IndexedFault,
  parts: readonly ViolationSpan[],
  target: FaultTarget | undefined = fault.targets[0],
): Moments {
  const stoppedUs = target ? stopped(run, fault, target) : null;
  const promoted = target ? promotionOf(run, fault, target) : null;
  const promotedUs = promoted?.atUs ?? null;
  const probe = target ? probeOutage(run, fault, target, { stoppedUs, promotedUs }) : null;
  // A command has its effect before the run has read its answer, so it counts from when it was sent.
  const isCommand = fault.injectedUs !== null && traitsOf(fault).takeover === 'commanded';
  return {
    injectedUs: isCommand ? fault.beginUs : fault.injectedUs,
    lastAckUs: probe?.lastOkUs ?? null,
    stoppedUs,
    ...(target ? detection(run, fault, target, promotedUs) : undetected),
    promotedUs,
    switchedUs: target && promoted ? switched(run, fault, target, promoted.uid) : null,
    firstAckUs: probe?.firstOkUs ?? null,
    firstOkUs: target ? firstOk(run, fault, target, stoppedUs, probe) : null,
    endpointUs: target ? endpointFollows(run, fault, target) : null,
    podReadyUs: target ? podReady(run, fault, target) : null,
    redundantUs: redundant(parts, stoppedUs),
  };
}

/** Less than this may be the difference between two polls, µs. */
const lookUs = 500_000;

/** Whether a replica was promoted while the old master still ran, as with a manual failover. */
export function isHandedOver({ promotedUs, stoppedUs }: Moments): boolean {
  return promotedUs !== null && stoppedUs !== null && stoppedUs - promotedUs > lookUs;
}

/** The part of the index that the servers' own moments need. */
type ServerEvidence = Pick<RunIndex, 'events' | 'topology' | 'timing'>;

/**
 * Whether the master was replaced on purpose when it was told to stop: a replica was promoted before
 * its exit, or with it and too soon for any failure detection, and no peer had suspected it. Only
 * a promotion that lasted counts.
 */
export function isHandoverOf(
  run: ServerEvidence,
  fault: IndexedFault,
  target: FaultTarget,
): boolean {
  const promotedUs = isGraceful(fault) ? lastingPromotionUs(run, fault, target) : null;
  const stoppedUs = promotedUs === null ? null : stopped(run, fault, target);
  if (promotedUs === null || stoppedUs === null) return false;
  const { promotion, spreadMs = 0 } = run.timing;
  const earliestUs = Math.max(0, (promotion?.lowMs ?? 0) - spreadMs) * 1000;
  if (promotedUs - stoppedUs >= Math.min(lookUs, earliestUs)) return false;
  const { suspectedUs } = detection(run, fault, target, promotedUs);
  return suspectedUs === null || suspectedUs > promotedUs;
}

/** The first promotion that nothing reverted before a new pod of the old master answered. */
function lastingPromotionUs(
  run: ServerEvidence,
  fault: IndexedFault,
  target: FaultTarget,
): number | null {
  if (promotionOf(run, fault, target) === null) return null;
  const answers = during(ofKind(run.events, 'view'), fault).filter(({ view }) => view.server);
  const back = answers.find(({ view }) => view.pod === target.pod && view.uid !== target.uid);
  const demotions = answers.filter(
    ({ atUs, view }) =>
      atUs < (back?.atUs ?? Infinity) &&
      run.topology.claim(view, target) === null &&
      // A further target of the fault hands over in its turn.
      !fault.targets.some(({ uid }) => uid === view.uid),
  );
  const lasting = takeoversOf(run, fault, target).find(
    ({ atUs, uid }) => !demotions.some((one) => one.view.uid === uid && one.atUs > atUs),
  );
  return lasting?.atUs ?? null;
}

/**
 * Whether a replica took over from the lost master itself, and not from what came back in its place
 * and already took writes again: by then the replicas had copied that one.
 */
export function hasTakenOver({ promotedUs, firstAckUs }: Moments): boolean {
  return promotedUs !== null && (firstAckUs === null || promotedUs - firstAckUs <= lookUs);
}

/**
 * From the master's exit until one poll before a replica took over or it took writes again; null when
 * either end was not seen.
 */
export function withoutMaster({ stoppedUs, promotedUs, firstAckUs }: Moments): Span | null {
  const backUs = Math.min(promotedUs ?? Infinity, firstAckUs ?? Infinity);
  if (stoppedUs === null || backUs === Infinity) return null;
  return { fromUs: stoppedUs, toUs: backUs - lookUs };
}

/** The same moments as the report shows them, in whole ms since run start. */
export function timelineOf(moments: Moments): FaultTimeline {
  const ms = (us: number | null) => (us === null ? null : Math.round(us / 1000));
  return {
    injectedMs: ms(moments.injectedUs),
    lastAckMs: ms(moments.lastAckUs),
    stoppedMs: ms(moments.stoppedUs),
    suspectedMs: ms(moments.suspectedUs),
    failedMs: ms(moments.failedUs),
    promotedMs: ms(moments.promotedUs),
    switchedMs: ms(moments.switchedUs),
    firstAckMs: ms(moments.firstAckUs),
    firstOkMs: ms(moments.firstOkUs),
    endpointMs: ms(moments.endpointUs),
    podReadyMs: ms(moments.podReadyUs),
    redundantMs: ms(moments.redundantUs),
  };
}

/**
 * When the container exited. The observer's broken connection shows it first, because Kubernetes
 * reports it only later. Without a connection, the container's own status counts. A connection that
 * broke while the same process answered again later was no exit: a Sentinel closes all connections of
 * a master that it demotes.
 */
function stopped(run: ServerEvidence, fault: IndexedFault, target: FaultTarget): number | null {
  const { ends, losses } = traitsOf(fault);
  if (ends === 'never') return null;
  if (losses === 'unsynced' && fault.held) return powerCutUs(run, fault, target);
  // A server that loses its power cannot tell, so an observer notices only when its question times
  // out. If it is not held, the power is back by the time the injection is done.
  if (ends === 'power') return fault.held ? fault.injectedUs : fault.beginUs;
  const hadContact = fault.before.views.get(target.uid)?.status === 'ok';
  const aliveUs = lastAnswerUs(run, fault, target);
  for (const event of during(run.events, fault)) {
    if (hadContact && event.kind === 'view' && event.view.uid === target.uid) {
      if (event.view.status === 'unreachable' && event.atUs >= aliveUs) return event.atUs;
    }
    if (event.kind === 'pod' && event.pod.uid === target.uid) {
      const { containers } = event.pod;
      if (containers.length > 0 && containers.every(({ state }) => state === 'terminated')) {
        return event.atUs;
      }
    }
    if (event.kind === 'pod-gone' && event.uid === target.uid) return event.atUs;
  }
  return null;
}

/** The injection goes on for seconds after the cut, to stop the disks, so the last answer dates it. */
function powerCutUs(run: ServerEvidence, fault: IndexedFault, target: FaultTarget): number | null {
  const { beginUs, injectedUs } = fault;
  const shard = masteredShard(target);
  if (shard === null || injectedUs === null) return injectedUs;
  const failed = during(ofKind(run.events, 'probe'), fault).find(
    ({ ok, key, slot }) => !ok && run.topology.covers(shard, key, slot),
  );
  const polled = during(ofKind(run.events, 'offset'), { beginUs, endUs: injectedUs }).findLast(
    ({ uid }) => uid === target.uid,
  );
  const answersUs = [
    failed?.lastOkUs ?? injectedUs,
    polled?.atUs ?? 0,
    lastAnswerUs(run, fault, target),
  ];
  return Math.min(Math.max(...answersUs), injectedUs);
}

/** The time of the last view from the process that the fault aimed at. */
function lastAnswerUs(
  { events }: ServerEvidence,
  fault: IndexedFault,
  { uid }: FaultTarget,
): number {
  const runId = fault.before.views.get(uid)?.server?.runId;
  const last = during(ofKind(events, 'view'), fault).findLast(
    ({ view }) => view.uid === uid && view.server !== null && view.server.runId === runId,
  );
  return last?.atUs ?? fault.beginUs;
}

const undetected = { suspectedUs: null, failedUs: null };

/**
 * When the victim was suspected and when it counted as failed. Each server is polled by itself, so
 * an effect may be seen before its cause, and then dates that too: a server is suspected before
 * it fails, and a failure that shows within one poll of the promotion is what led to it.
 */
function detection(
  run: ServerEvidence,
  fault: IndexedFault,
  target: FaultTarget,
  promotedUs: number | null,
): Pick<Moments, 'suspectedUs' | 'failedUs'> {
  const suspectedUs = flagged(run, fault, target, 'suspected');
  const seenUs = flagged(run, fault, target, 'failed');
  if (seenUs === null) return { suspectedUs, failedUs: null };
  const isCause = promotedUs !== null && seenUs - promotedUs <= lookUs;
  const failedUs = isCause ? Math.min(seenUs, promotedUs) : seenUs;
  return { suspectedUs: Math.min(suspectedUs ?? failedUs, failedUs), failedUs };
}

/** When another server first said so about the victim. */
function flagged(
  run: ServerEvidence,
  fault: IndexedFault,
  target: FaultTarget,
  moment: 'suspected' | 'failed',
): number | null {
  const seen = during(ofKind(run.events, 'view'), fault).find(
    ({ view }) =>
      view.uid !== target.uid && run.topology.failureState(view, target, fault.before) === moment,
  );
  return seen?.atUs ?? null;
}

/**
 * When another server first said that it is master of the victim's shard, with its pod; null when
 * none did.
 */
export function promotionOf(
  run: ServerEvidence,
  fault: IndexedFault,
  target: FaultTarget,
): Takeover | null {
  // If no replica can take over, it is the same server, even if its controller gave the new pod another
  // name.
  if (masteredShard(target) === null || run.timing.promotion === null) return null;
  if (traitsOf(fault.name).movesSlots) return null;
  return takeoversOf(run, fault, target)[0] ?? null;
}

interface Takeover {
  readonly atUs: number;
  readonly uid: string;
}

/** Each view in which another server said that it is master of the victim's shard. */
export function takeoversOf(
  { events, topology }: ServerEvidence,
  fault: IndexedFault,
  target: FaultTarget,
): readonly Takeover[] {
  // Without a lasting id a server is known by its pod's name, which a Deployment changes.
  const again = successorOf(topology, fault.after, target, fault.expectation)?.uid;
  const isBack = (view: NodeView) =>
    view.uid === again &&
    !fault.before.pods.has(view.uid) &&
    topology.identityOf(view) === view.pod;
  const seen = during(ofKind(events, 'view'), fault).filter(
    ({ view }) =>
      topology.identityOf(view) !== null &&
      !topology.isTarget(view, target) &&
      !isBack(view) &&
      topology.claim(view, target) !== null,
  );
  return seen.map(({ atUs, view }) => ({ atUs, uid: view.uid }));
}

/** When more than half of those who watched the victim's shard named its new master. */
function switched(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  masterUid: string,
): number | null {
  const shard = masteredShard(target);
  if (shard === null) return null;
  const named = (view: NodeView) => run.topology.namedMaster(view, shard, fault.before);
  const watchers = [...fault.before.sentinels.values()].filter((view) => named(view) !== null);
  const agreeing = new Set<string>();
  for (const { atUs, view } of during(ofKind(run.events, 'view'), fault)) {
    if (named(view) === podUidOf(masterUid)) agreeing.add(view.uid);
    if (agreeing.size > watchers.length / 2) return atUs;
  }
  return null;
}

interface Outage {
  readonly lastOkUs: number | null;
  readonly firstOkUs: number | null;
}

/**
 * The outage that the observer's own writes to the victim's slots met; null when there was none.
 */
function probeOutage(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  { stoppedUs, promotedUs }: Pick<Moments, 'stoppedUs' | 'promotedUs'>,
): Outage | null {
  const shard = masteredShard(target);
  if (shard === null) return null;
  const turns = during(ofKind(run.events, 'probe'), fault).filter(({ key, slot }) =>
    run.topology.covers(shard, key, slot),
  );
  // A server that restarts on a full disk may take a few writes before it fails again.
  const isStillFull = (atUs: number) =>
    traitsOf(fault).answersWith === 'MISCONF' &&
    atUs < (promotedUs ?? fault.releaseUs ?? 0) - lookUs;
  let handOver: Outage | null = null;
  for (const [index, turn] of turns.entries()) {
    if (turn.ok) continue;
    const back = turns
      .slice(index + 1)
      .find(({ ok, key, atUs }) => ok && key === turn.key && !isStillFull(atUs));
    const outage = { lastOkUs: turn.lastOkUs, firstOkUs: back?.atUs ?? null };
    if (!back || stoppedUs === null || back.atUs >= stoppedUs) return outage;
    // A failed write before the process ended is the outage only if it took a promotion to end it.
    if (promotedUs !== null && turn.atUs <= promotedUs && promotedUs <= back.atUs + lookUs)
      handOver = outage;
  }
  return handOver;
}

/**
 * When the first request through the LoadBalancer succeeded again: the end of the longest gap that
 * overlaps the outage. If the observer saw no outage, that is the exit, because a preStop hook may
 * have handed the slots over before.
 */
function firstOk(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  stoppedUs: number | null,
  probe: Outage | null,
): number | null {
  const isOverFirst = (probe?.firstOkUs ?? Number.POSITIVE_INFINITY) < (stoppedUs ?? 0);
  const fromUs = (isOverFirst ? null : stoppedUs) ?? probe?.lastOkUs ?? null;
  if (fromUs === null) return null;
  const shard = masteredShard(target);
  const untilUs = probe === null ? fromUs : Math.max(probe.firstOkUs ?? fault.endUs, fromUs);
  const keys = shard === null ? [] : run.keys.filter((key) => run.covers(shard, key));
  const ends = keys.map((key) => run.acknowledgedUs(key));
  const startUs = run.load?.fromUs ?? fromUs;
  let longest = { us: 0, endUs: null as number | null };
  eachGap(ends, { fromUs, toUs: fault.endUs, startUs }, (previousUs, endUs) => {
    if (previousUs > untilUs) return Number.POSITIVE_INFINITY;
    if (endUs - previousUs > longest.us) longest = { us: endUs - previousUs, endUs };
    return longest.us;
  });
  return longest.endUs;
}

/** The fault was not seen to act on this target: its process ran on, and nothing replaced it. */
export function isMissed(fault: IndexedFault, target: FaultTarget, moments: Moments): boolean {
  const isUnconfirmed = fault.landing?.landed === false && !fault.confirmed.has(target.uid);
  return isUnconfirmed && moments.stoppedUs === null && moments.promotedUs === null;
}
