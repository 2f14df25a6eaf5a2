/** What a result says of the crash: each fault, the one that failed, and a crash that never ran. */
import { traitsOf } from '../../fault/catalogue.ts';
import { defaultFault, type FaultRecord } from '../../model/fault.ts';
import {
  endsWithCrash,
  killsAsCrash,
  mayReturnToSnapshot,
  stepOfFault,
} from '../../model/fault-step.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import type { Report } from '../../model/report.ts';
import { lostWrites } from '../compare/figures.ts';
import { faultsText, outcomeName } from './fault-text.ts';

/** A longer campaign is summed up by its statistics. */
const maxListedFaults = 12;

function listedFaults({ faultList, faults }: Report): readonly FaultRecord[] {
  const isSequence =
    endsWithCrash(faultList) ||
    (faultList.steps.some((one) => killsAsCrash(one) || one.forcesElection) && faults.length > 1);
  return isSequence && faults.length <= maxListedFaults ? faults : [];
}

function returnText({ name, hold, return: returned }: FaultRecord): string {
  if (returned?.aim === 'hit' || returned?.aim === 'waited')
    return ' and let back during the election';
  return name === defaultFault && hold === 'none' ? ' and let back at once' : '';
}

/** One line for each fault of a sequence with a crash; none for another run. */
export function sequenceLines(report: Report): readonly string[] {
  return listedFaults(report).map(
    (one) =>
      `${faultsText([[one]])}${returnText(one)}: ${one.verdict ?? 'not judged'}, ${outcomeName(one)}`,
  );
}

/** ` (process-kill)`, for the headline of such a sequence; empty where no fault is known to have failed. */
export function failedFaultsSuffix(report: Report): string {
  const failed = listedFaults(report).filter(({ verdict }) => verdict === 'fail');
  return failed.length === 0 ? '' : ` (${[...new Set(failed.map(({ name }) => name))].join(', ')})`;
}

export function failsOnlyInCrash({ faultList, faults }: Report): boolean {
  const failed = faults.filter(({ verdict }) => verdict === 'fail');
  return (
    failed.length > 0 &&
    failed.every(({ name }) => name === faultList.steps.find(killsAsCrash)?.fault)
  );
}

export function hasCrashed({ faults }: Report): boolean {
  return faults.some(({ name }) => traitsOf({ name }).losses === 'sudden-death');
}

function usedSnapshotRule({ faultList, faults }: Report): boolean {
  return faults.some(
    ({ id, name, rpo }) =>
      rpo && mayReturnToSnapshot(stepOfFault(faultList, id), traitsOf({ name })),
  );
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

function whyNoCrash({ plan, faultList, verdict, faults }: Report): string | null {
  const { crash, defaultCrash, fromBase } = plan.faults;
  if (faults.length === 0 || fromBase) return null;
  if (faultList.steps.some(killsAsCrash))
    return ', because the run ended before it; --keep-going continues after a failure';
  if (!(crash ?? defaultCrash)) return null;
  if (isUsersCluster(plan.provider.name))
    return ', because no process is killed on your own cluster; test a copy with --provider kind';
  return verdict === 'pass'
    ? ', because the faults chosen for this run override faults.crash'
    : null;
}
