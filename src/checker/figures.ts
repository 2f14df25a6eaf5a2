/** What the headline figures need besides their values. Nothing here changes a verdict. */

import { traitsOf } from '../fault/catalogue.ts';
import { lengthMs } from '../model/duration.ts';
import type { FaultRecord } from '../model/fault.ts';
import { areTogether } from '../model/fault-step.ts';
import type { AttemptFigures, MarkedAttempts, OperationTotals } from '../model/report.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import { type Finding, isStalled } from '../model/verdict/finding.ts';
import type { ApplicationEvidence } from './applications/judge-applications.ts';
import { probeResults } from './applications/probes/probe-results.ts';
import { workloadResults } from './applications/workloads/results.ts';
import { withoutHold } from './availability/outage/allowance.ts';
import { budgetOf, budgetParts } from './availability/outage/budget.ts';
import { longestOutageMs, outageSpan, unaffectedKeys } from './availability/outage/longest-gaps.ts';
import { ownHold } from './availability/outage/own-hold.ts';
import { survivingGaps } from './availability/outage/surviving-gaps.ts';
import { fencedAfterMs } from './data/fence.ts';
import { applies } from './expectations.ts';
import type { OpIndex } from './history.ts';
import { ofKind, type RunIndex } from './run-index.ts';

/**
 * The figures of the marked attempts and of the others; null when none is marked. One outage in
 * doubt marks the whole attempt, so that all figures of a group come from the same attempts.
 * @param findings including the superseded ones
 */
export function markedAttempts(
  evidence: ApplicationEvidence,
  findings: readonly Finding[],
  records: readonly FaultRecord[],
  lost: readonly OpIndex[] | null,
): MarkedAttempts | null {
  const { run, perFault } = evidence;
  const inDoubt = findings.filter(marksAttempt);
  const marks = run.faults.flatMap(({ id }) => {
    const own = inDoubt.filter(({ faultId = '' }) => areTogether(run.plan.faults, faultId, id));
    return own.length === 0 ? [] : { faultId: id, stalled: own.some(isStalled) };
  });
  if (marks.length === 0) return null;
  const figuresOf = (isMarked: boolean): AttemptFigures => {
    const has = (id?: string): boolean => marks.some(({ faultId }) => faultId === id) === isMarked;
    const own = perFault.filter(({ fault }) => has(fault.id));
    if (own.length === 0) return { longestOutageMs: null, probes: [], workloads: [] };
    const chosen = records.map((record) => ({ ...record, untimed: !has(record.id) }));
    const { totals } = survivingGaps(run, chosen, lost);
    const found = findings.filter(({ faultId }) => has(faultId));
    return {
      ...totals,
      longestOutageMs: totals.longestOutageMs ?? longestOutageMs(run),
      ...outageBudget({ run, perFault: own }, totals),
      probes: probeResults(evidence, found),
      workloads: workloadResults({ run, perFault: own }, found),
    };
  };
  return { marks, marked: figuresOf(true), unmarked: figuresOf(false) };
}

function marksAttempt(finding: Finding): boolean {
  const { id, verdict, client, decidedBy } = finding;
  if (verdict !== 'inconclusive' || client !== undefined) return false;
  return checkTraits[id].aboutService && (decidedBy !== undefined || isStalled(finding));
}

/** The budget of the fault in which the longest write outage ended. */
export function outageBudget(
  { run, perFault }: ApplicationEvidence,
  { longestSurvivingGap: gap }: Pick<OperationTotals, 'longestSurvivingGap'>,
): Pick<OperationTotals, 'outageBudget'> {
  if (!gap) return {};
  const endUs = (gap.fromMs + gap.ms) * 1000;
  const account = perFault.findLast(
    ({ fault }) => fault.injectedUs !== null && (outageSpan(run, fault)?.fromUs ?? 0) < endUs,
  );
  const victim = account?.victims[0];
  if (!account || !victim) return {};
  const { fault } = account;
  const isBudgeted =
    (run.plan.assert.outageBudgetMs !== null || applies('outage-within-budget', fault)) &&
    (unaffectedKeys(run, fault)?.has(gap.key ?? '') ?? true);
  const ms = isBudgeted ? budgetOf(run, fault, victim.moments) : null;
  const parts = Object.entries((isBudgeted && budgetParts(run, fault, victim.moments)) || {})
    .map(([name, part]) => ({ name, ms: Math.round(part) }))
    .filter((part) => part.ms > 0);
  const hold = ownHold(run, fault);
  const counted = withoutHold({ fromUs: gap.fromMs * 1000, toUs: endUs }, hold);
  return {
    outageBudget: {
      ms: ms === null ? null : Math.round(ms),
      ...(parts.length > 1 && { parts }),
      ...(traitsOf(fault).refusesWrites && { afterRefusal: true }),
      ...(hold && { countedMs: Math.round(lengthMs(counted)) }),
    },
  };
}

/** For a master that was cut off from its replicas, the setting that makes it refuse writes. */
export function writeFence(
  run: RunIndex,
  { id, target }: FaultRecord,
): Pick<FaultRecord, 'writeFence'> {
  const fault = run.faults.find((one) => one.id === id);
  if (!fault || target.role !== 'master' || traitsOf(fault).losses !== 'cut-off') return {};
  if (target.nodeId !== null) {
    const ms = run.timing.silenceMs;
    return { writeFence: { setting: 'cluster-node-timeout', ...(run.timingKnown && { ms }) } };
  }
  const ms = fencedAfterMs(run, fault, [target.uid]);
  return { writeFence: { setting: 'min-replicas-max-lag', ...(ms !== undefined && { ms }) } };
}

/** When the run let a victim return that it had kept down. */
export function release(run: RunIndex, { id }: FaultRecord): Pick<FaultRecord, 'releasedMs'> {
  const fault = run.faults.find((one) => one.id === id);
  if (!fault?.held || fault.releaseUs === null || traitsOf(fault).ends !== 'exit') return {};
  return { releasedMs: Math.round(fault.releaseUs / 1000) };
}

/** For a victim that is a replica afterwards: the full syncs that its master served meanwhile. */
export function fullSyncs(
  { events, faults }: RunIndex,
  { id, target }: FaultRecord,
): Pick<FaultRecord, 'fullSyncs'> {
  const profiles = ofKind(events, 'server-profile').filter(({ faultId }) => faultId === id);
  const after = profiles.filter(({ stage }) => stage === 'after');
  const replica = after.find(({ pod, master }) => pod === target.pod && !master);
  const master = after.find((one) => one.master && one.shard === replica?.shard);
  if (!master) return {};
  const before = profiles.find(({ stage, runId }) => stage === 'before' && runId === master.runId);
  const views = faults.find((one) => one.id === id)?.before.views.values() ?? [];
  // Without a first reading, the count of a server that ran already may be of any age.
  if (!before && [...views].some(({ server }) => server?.runId === master.runId)) return {};
  const count = (master.fullSyncs ?? 0) - (before?.fullSyncs ?? 0);
  return count > 0 ? { fullSyncs: { master: master.pod, count } } : {};
}
