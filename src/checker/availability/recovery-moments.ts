import type { FaultTarget } from '../../model/fault.ts';
import { successorOf } from '../../topology/successor.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { type ViolationSpan, violationsOfCheck } from '../structure/violation-spans.ts';

/** When no Service that had the victim's address listed it any more. */
export function endpointFollows(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
): number | null {
  const having = new Set(
    [...fault.before.endpoints].filter(([, ips]) => ips.includes(target.ip)).map(([name]) => name),
  );
  if (having.size === 0) return null;
  for (const event of during(ofKind(run.events, 'endpoint'), fault)) {
    if (event.addresses.includes(target.ip)) having.add(event.service);
    else having.delete(event.service);
    if (having.size === 0) return event.atUs;
  }
  return null;
}

/** When the victim's successor, or the victim itself after a restart in place, was ready again. */
export function podReady(run: RunIndex, fault: IndexedFault, target: FaultTarget): number | null {
  let wasDown = false;
  // A server that keeps exiting on a full disk can be ready for a moment in between.
  const backOff = ofKind(run.events, 'disk-recovery').find(
    ({ faultId, wait }) => faultId === fault.id && wait === 'back-off',
  );
  const names = [
    target.pod,
    successorOf(run.topology, fault.after, target, fault.expectation)?.name,
  ];
  for (const { atUs, pod } of during(ofKind(run.events, 'pod'), fault)) {
    if (!names.includes(pod.name)) continue;
    if (pod.ready && backOff && atUs < backOff.fromUs) continue;
    if (pod.ready && !pod.terminating && (wasDown || pod.uid !== target.uid)) return atUs;
    if (!pod.ready || pod.terminating) wasDown = true;
  }
  return null;
}

/**
 * When replication was first as before again, after the loss of a victim had reduced it. In a
 * rollout it may be whole between two pods, so only the time from the victim's own exit on counts.
 */
export function redundant(
  parts: readonly ViolationSpan[],
  stoppedUs: number | null,
): number | null {
  const isShort = (part: ViolationSpan) =>
    violationsOfCheck(part, 'replication-restored').length > 0;
  // While a pod cannot be seen, the replicas cannot be counted.
  const isWhole = (part: ViolationSpan) =>
    !isShort(part) &&
    part.violations.every(({ code }) => code !== 'no-answer' && code !== 'unobserved');
  const broken = parts.findIndex((part) => part.toUs > (stoppedUs ?? -1) && isShort(part));
  if (broken < 0) return null;
  return parts.slice(broken).find(isWhole)?.fromUs ?? null;
}
