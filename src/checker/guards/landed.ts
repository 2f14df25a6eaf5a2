import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs, momentText } from '../../model/duration.ts';
import { stepOfNumber } from '../../model/fault-step.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { stalledDuring } from './host-stalls.ts';

/** How long a held pod must have no successor after its deletion, ms. */
const heldForMs = 2000;

/**
 * `fault-landed`: the fault hit its targets, in the role that they were meant to have. A fault that
 * missed proves nothing about the set-up, so this check never fails.
 */
export function landedFinding(run: RunIndex, fault: IndexedFault): Finding {
  const result = (verdict: Finding['verdict'], observed: string, evidence: string[] = []) => ({
    id: 'fault-landed' as const,
    verdict,
    expected: `${fault.name} hits ${fault.targets.map(({ pod, role }) => `${pod} as ${role}`).join(', ') || 'nothing'}, confirmed by the target itself`,
    observed,
    evidence,
    faultId: fault.id,
  });
  if (fault.injectedUs === null)
    return result('inconclusive', 'the fault was started but not completed');
  const wrongRoles = rolesBefore(run, fault);
  if (wrongRoles.length > 0) {
    return result(
      'inconclusive',
      `the target was not what it was taken for: ${wrongRoles[0]}`,
      wrongRoles,
    );
  }
  const disorder = outOfOrder(fault);
  if (disorder !== null) return result('inconclusive', disorder, stageLines(run, fault));
  if (fault.landing?.landed === false) {
    const missed = result('inconclusive', `the fault missed: ${fault.landing.detail}`);
    // A run that stands still can neither keep its fault in force nor confirm it in time.
    const stalled = stalledDuring(run, fault.beginUs, fault.releaseUs ?? fault.endUs);
    return stalled ? { ...missed, doubt: 'stall' } : missed;
  }
  const early = earlySuccessors(run, fault);
  if (early.length > 0) return result('inconclusive', `the hold did not hold: ${early[0]}`, early);
  if (fault.landing === null && fault.targets.length > 0) {
    return result('inconclusive', 'the target never confirmed the fault');
  }
  if (releasedWhileProbe('failing', run, fault)) {
    return result(
      'inconclusive',
      'the liveness probe kept failing on the full disk, and the fault ended before the kill; let the probe accept MISCONF',
    );
  }
  if (releasedWhileProbe('unreported', run, fault)) {
    return result(
      'inconclusive',
      "the pod's Events may be incomplete, and the fault ended before a failing liveness probe would have had the server killed; lower the probe's failureThreshold or terminationGracePeriodSeconds",
    );
  }
  const doses = ofKind(run.events, 'dose').filter(({ faultId }) => faultId === fault.id);
  const weak = doses.find(({ reached }) => !reached);
  const needsDose = fault.dose ?? traitsOf(fault).startsWithoutDns;
  if (weak || (needsDose && doses.length === 0)) {
    const why = weak?.detail ?? 'it was not measured';
    return result(
      'inconclusive',
      `nothing proves that the fault was as strong and long as planned: ${why}`,
    );
  }
  const disks = droppedBytes(run, fault);
  const kept = disks.find(({ dropped }) => !dropped);
  if (kept) {
    return result(
      'inconclusive',
      `nothing proves that unsynced bytes were dropped: ${kept.detail}`,
    );
  }
  const taken = traitsOf(fault).reusesAddress ? takenAddress(run, fault) : undefined;
  if (taken === null)
    return result('inconclusive', "no server of another shard got the master's old address");
  const passed = result(
    'pass',
    [
      fault.landing?.detail ?? 'there was nothing to hit',
      ...(taken ? [taken] : []),
      ...[...doses, ...disks].map(({ detail }) => detail),
    ].join('; '),
    stageLines(run, fault),
  );
  const first = ofKind(run.events, 'master-elsewhere').find(({ faultId }) => faultId === fault.id);
  if (!first) return passed;
  const note = `A rollout that begins with the master was not tested. The master was not moved to ${first.pod}, which goes first: ${first.reason}`;
  return { ...passed, note };
}

/** `fault-landed` for each step of the plan that the run could not inject. */
export function notInjectedFindings({ faultList, events }: RunIndex): readonly Finding[] {
  return ofKind(events, 'not-injected').map(({ number, reason }) => ({
    id: 'fault-landed',
    verdict: 'inconclusive',
    doubt: 'unobserved',
    expected: 'every fault of the plan is injected',
    observed: `fault f${number} (${stepOfNumber(faultList, number).fault}) was not injected: ${reason}`,
    evidence: [],
  }));
}

/** Whether a full disk was released while its server's liveness probe was in this state. */
function releasedWhileProbe(
  wanted: 'failing' | 'unreported',
  { events }: RunIndex,
  fault: IndexedFault,
): boolean {
  if (traitsOf(fault).answersWith !== 'MISCONF') return false;
  return ofKind(events, 'unprobed')
    .filter(({ atUs }) => atUs >= fault.beginUs && atUs <= (fault.releaseUs ?? fault.endUs))
    .flatMap(({ probes }) => probes)
    .some(({ pod, state }) => state === wanted && fault.targets.some((one) => one.pod === pod));
}

/** Says which pod got an old address of the first target's shard before the release; null if none did. */
function takenAddress({ events }: RunIndex, fault: IndexedFault): string | null {
  const { targets, beginUs, releaseUs, endUs } = fault;
  const shard = targets[0]?.shard;
  for (const { pod } of during(ofKind(events, 'pod'), { beginUs, endUs: releaseUs ?? endUs })) {
    const owner = targets.find((one) => one.shard === shard && pod.ips.includes(one.ip));
    if (owner && targets.some((one) => one.pod === pod.name && one.shard && one.shard !== shard))
      return `${pod.name}, of another shard, got ${owner.ip}, the old address of ${owner.pod}`;
  }
  return null;
}

/** What the disk of each master showed after a fault that must drop unsynced bytes. */
function droppedBytes(
  { events }: RunIndex,
  { id, name, traits, targets }: IndexedFault,
): readonly { readonly dropped: boolean; readonly detail: string }[] {
  if (traitsOf({ name, traits }).losses !== 'unsynced') return [];
  const proofs = ofKind(events, 'unsynced-bytes').filter(({ faultId }) => faultId === id);
  return targets
    .filter(({ role }) => role === 'master')
    .map(
      ({ uid, pod }) =>
        proofs.find((proof) => proof.uid === uid) ?? {
          dropped: false,
          detail: `the disk of ${pod} was not examined`,
        },
    );
}

/**
 * Says which stages of the fault were recorded in an impossible order; null when the order is
 * right.
 */
function outOfOrder({ beginUs, injectedUs, releaseUs, releasedUs }: IndexedFault): string | null {
  const stages = [
    ['begun', beginUs],
    ['done', injectedUs],
    ['let go', releaseUs],
    ['released', releasedUs],
  ] as const;
  const recorded = stages.flatMap(([name, us]) => (us === null ? [] : [{ name, us }]));
  const late = recorded.findIndex(({ us }, at) => us < (recorded[at - 1]?.us ?? us));
  const [before, after] = [recorded[late - 1], recorded[late]];
  return before && after
    ? `according to the record it was ${after.name} at ${momentText(after.us)}, before it was ${before.name} at ${momentText(before.us)}`
    : null;
}

/** The stages of the fault as they were recorded. */
function stageLines(run: RunIndex, fault: IndexedFault): string[] {
  return ofKind(run.events, 'fault')
    .filter(({ faultId }) => faultId === fault.id)
    .map(({ atUs, stage, detail }) => `${momentText(atUs)} ${stage}: ${detail}`)
    .slice(0, 12);
}

/** Targets that said right before the fault that they had another role than the fault aimed at. */
export function rolesBefore(
  { topology }: Pick<RunIndex, 'topology'>,
  fault: IndexedFault,
): string[] {
  return fault.targets.flatMap((target) => {
    if (target.role === 'sentinel') return []; // the view is that of the server beside it
    const view = fault.before.views.get(target.uid);
    return (view && topology.contradiction(view, target)) ?? [];
  });
}

/**
 * New pods with a held pod's name that appeared before its release and too soon after its deletion.
 */
function earlySuccessors(run: RunIndex, fault: IndexedFault): string[] {
  const { injectedUs, releaseUs } = fault;
  if (injectedUs === null || releaseUs === null) return [];
  // The hold of such a fault keeps no pod down, so its victims may come back at once.
  if (traitsOf(fault).takeover !== 'when-held') return [];
  const untilUs = Math.min(releaseUs, injectedUs + heldForMs * 1000);
  return ofKind(run.events, 'pod')
    .filter(({ atUs }) => atUs >= fault.beginUs && atUs < untilUs)
    .filter(({ pod }) =>
      fault.targets.some((target) => target.pod === pod.name && target.uid !== pod.uid),
    )
    .map(
      ({ atUs, pod }) =>
        `a new ${pod.name} appeared ${formatMs((atUs - fault.beginUs) / 1000)} after the delete`,
    );
}
