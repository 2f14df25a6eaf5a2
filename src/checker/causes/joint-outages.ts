/** The outages that pass only because a joint group has no budget, each with its cause. */

import { formatMs, lengthMs } from '../../model/duration.ts';
import { type FaultTarget, masteredShard } from '../../model/fault.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { longestGaps } from '../availability/outage/longest-gaps.ts';
import { outageFinding } from '../availability/outage/outage.ts';
import { unwritableKeys } from '../availability/outage/victim-downtime.ts';
import { applyEvidenceSteps } from '../guards/evidence-steps.ts';
import {
  concurrentFaults,
  type IndexedFault,
  isFirstOfGroup,
  type RunIndex,
} from '../run-index.ts';
import type { Occurrence } from '../warnings/warning.ts';
import { unknownCause, withCause } from './catalogue.ts';
import { causeContext } from './context.ts';

export function jointOutages(
  run: RunIndex,
  findings: readonly Finding[],
  perFault: readonly FaultAccount[],
): readonly Occurrence[] {
  return run.faults
    .filter((fault) => fault.traits?.joint && isFirstOfGroup(run, fault))
    .flatMap((first) => excusedOutage(run, first, findings, perFault) ?? []);
}

function excusedOutage(
  run: RunIndex,
  first: IndexedFault,
  findings: readonly Finding[],
  perFault: readonly FaultAccount[],
): Occurrence | null {
  const ids = concurrentFaults(run, first).map(({ id }) => id);
  const isReported = findings.some(
    ({ id, verdict, faultId }) =>
      id === 'outage-within-budget' && verdict === 'fail' && faultId === first.id,
  );
  const group = perFault.filter(({ fault }) => ids.includes(fault.id) && fault.injectedUs !== null);
  const last =
    group.findLast(({ fault }) => fault.targets.some((one) => masteredShard(one) !== null)) ??
    group.at(-1);
  if (isReported || !last) return null;
  const account = { ...last, fault: asOneFault(first, last.fault, group) };
  const explain = (failure: Finding | null) =>
    failure && withCause(failure, causeContext(failure, { run, account, perFault, findings }));
  // The hold may be too short for an election, so a missing promotion counts only with a cause.
  const unpromoted = explain(missingPromotion(run, account));
  const failure = unpromoted?.cause ? unpromoted : explain(overBudget(run, account));
  if (!failure) return null;
  const longestMs = Math.max(0, ...longestGaps(run, first.beginUs, first.endUs).map(lengthMs));
  const pods = new Set(group.flatMap(({ fault }) => fault.targets.map(({ pod }) => pod)));
  const { cause, explanation = unknownCause, fix } = failure;
  return {
    message: `Writes stopped for ${formatMs(longestMs)} when ${[...pods].join(' and ')} were hit together. ${explanation}`,
    evidence: [
      `faults ${ids.join(', ')}: ${failure.observed}`,
      ...(cause ? [`cause: ${cause.id}`] : []),
    ],
    // A cause's remedy is sized for the loss of one pod, so only its words apply.
    ...(fix && { advice: { summary: fix.summary, at: [] } }),
    ...(fix?.place && { place: fix.place }),
  };
}

/** The group as an ordinary fault, which takes all the pods that were away with the `last` one's. */
function asOneFault(
  { before }: IndexedFault,
  last: IndexedFault,
  group: readonly FaultAccount[],
): IndexedFault {
  const others = group
    .filter(({ fault }) => fault !== last)
    .flatMap(({ fault, victims }) =>
      victims.filter(
        ({ moments }) =>
          ((fault.held ? fault.releaseUs : moments.podReadyUs) ?? Infinity) > last.beginUs,
      ),
    )
    .map(
      ({ target, moments }): FaultTarget =>
        (moments.promotedUs ?? Infinity) < last.beginUs ? { ...target, role: 'slave' } : target,
    );
  return { ...last, before, targets: [...last.targets, ...others] };
}

function missingPromotion(run: RunIndex, { fault, victims }: FaultAccount): Finding | null {
  const moments = victims[0]?.moments;
  const fromUs = moments?.stoppedUs ?? fault.injectedUs;
  const toUs = fault.releaseUs;
  if (fromUs === null || toUs === null || (moments?.promotedUs ?? Infinity) < toUs) return null;
  // Answers that were under way may still arrive after the master's end.
  if (unwritableKeys(run, fault, { fromUs: (fromUs + toUs) / 2, toUs }).length === 0) return null;
  return {
    id: 'promotion',
    verdict: 'fail',
    expected: 'a replica takes over',
    observed: 'no replica was promoted until the fault ended',
    evidence: [],
    faultId: fault.id,
  };
}

function overBudget(run: RunIndex, { fault, victims: [victim] }: FaultAccount): Finding | null {
  if (!victim || !fault.traits) return null;
  const { joint: _, ...traits } = fault.traits;
  const outage = outageFinding(run, { ...fault, traits }, victim.moments);
  return outage && applyEvidenceSteps(run, outage).verdict === 'fail' ? outage : null;
}
