/** What a result says of `faults.crash`: each fault, the one that failed, and a crash that never ran. */
import { traitsOf } from '../../fault/catalogue.ts';
import { defaultFault, type FaultRecord } from '../../model/fault.ts';
import { appendsCrash, hasSnapshotRule, isCrash, testsCrash } from '../../model/fault-step.ts';
import { isShipped } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import type { Report } from '../../model/report.ts';
import { lostWrites } from '../compare/figures.ts';
import { outcomeName } from './fault-text.ts';

/** A longer campaign is summed up by its statistics. */
const maxListedFaults = 12;

function listedFaults({ plan, faults }: Report): readonly FaultRecord[] {
  const isSequence = appendsCrash(plan) || (testsCrash(plan) && faults.length > 1);
  return isSequence && faults.length <= maxListedFaults ? faults : [];
}

function holdText({ name, hold, return: returned }: FaultRecord): string {
  if (returned?.aim) return ', aimed at the election';
  return name === defaultFault && hold === 'none' ? ', without a hold' : '';
}

/** One line for each fault of a sequence with a crash; none for another run. */
export function sequenceLines(report: Report): readonly string[] {
  return listedFaults(report).map(
    (one) =>
      `${one.id} ${one.name} of ${one.target.pod}${holdText(one)}: ${one.verdict ?? 'not judged'}, ${outcomeName(one)}`,
  );
}

/** ` (process-kill)`, for the headline of such a sequence; empty where no fault is known to have failed. */
export function failedFaultsSuffix(report: Report): string {
  const failed = listedFaults(report).filter(({ verdict }) => verdict === 'fail');
  return failed.length === 0 ? '' : ` (${[...new Set(failed.map(({ name }) => name))].join(', ')})`;
}

export function failsOnlyInCrash({ plan, faults }: Report): boolean {
  const failed = faults.filter(({ verdict }) => verdict === 'fail');
  return failed.length > 0 && failed.every(({ name }) => isCrash(plan.faults, name));
}

export function hasCrashed({ faults }: Report): boolean {
  return faults.some(({ name }) => traitsOf({ name }).losses === 'sudden-death');
}

function usedSnapshotRule({ plan, faults }: Report): boolean {
  return faults.some(({ name, rpo }) => rpo && hasSnapshotRule(plan.faults, traitsOf({ name })));
}

/** At most one note: why no crash was tested, or what to set after a crash that lost writes. */
export function crashNotes(report: Report): readonly string[] {
  if (hasCrashed(report) || usedSnapshotRule(report))
    return lostWrites(report) ? lossAdvice(report) : [];
  const why = whyNoCrash(report);
  return why === null ? [] : [`No crash was tested${why}`];
}

function lossAdvice(report: Report): readonly string[] {
  const { plan, verdict } = report;
  if (plan.assert.loss === 'any') return [];
  const forCache = 'If this Redis is a cache, set assert.loss: any in the plan';
  if (failsOnlyInCrash(report)) return [forCache];
  if (verdict !== 'pass' || !usedSnapshotRule(report)) return [];
  return [
    `A crash loses the writes since the last snapshot. An append-only file keeps them, and assert.loss: strict demands that. ${forCache}`,
  ];
}

function whyNoCrash({ plan, verdict, faults }: Report): string | null {
  const { crash, fromBase } = plan.faults;
  if (faults.length === 0 || fromBase) return null;
  if (testsCrash(plan))
    return ', because the run ended before it; --keep-going continues after a failure';
  if (!crash && (verdict !== 'pass' || isShipped(plan.setup))) return null;
  if (isUsersCluster(plan.provider.name))
    return ', because no process is killed on your own cluster; test a copy with --provider kind --crash';
  if (verdict !== 'pass') return null;
  return crash
    ? ', because the faults chosen for this run override faults.crash'
    : '; --crash, or faults.crash: true in the plan, adds one to the default faults';
}
