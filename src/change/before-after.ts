/** What each side did in each step, and the table of that. Pure. */

import { traitsOf } from '../fault/catalogue.ts';
import { formatMs } from '../model/duration.ts';
import { defaultFault, type FaultRecord } from '../model/fault.ts';
import { isAimed, stepOfFault } from '../model/fault-step.ts';
import type { Report } from '../model/report.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import { amount } from '../report/answers/tally.ts';
import { failuresIn, gapsIn, installStep, rolloutStep, type StepOf } from '../trials/failures.ts';
import type { Side } from './compare/outcome.ts';
import type { ComparedStep, StepResult } from './result.ts';

export interface Observation extends Pick<ComparedStep, 'step' | 'title'> {
  readonly side: Side;
  readonly result: StepResult;
  /** Another stage's run has met the step on its way. It shows only where no other does. */
  readonly isIncidental?: true;
}

/** One for each step that the run met, and one for its start and the checks of the whole run. */
export function observationsOf(side: Side, report: Report, stepOf: StepOf): readonly Observation[] {
  const [failures, gaps] = [failuresIn(report, stepOf), gapsIn(report, stepOf)];
  const byStep = Map.groupBy(report.faults, ({ id }) => stepOf(id)?.step);
  const steps = new Set([installStep, ...byStep.keys(), ...failures.map(({ step }) => step)]);
  return [...steps].flatMap((step) => {
    if (step === undefined) return [];
    const records = byStep.get(step) ?? [];
    const failed = [...new Set(failures.flatMap((one) => (one.step === step ? one.check : [])))];
    const impact = impactOf(records);
    const result = {
      failed,
      isOpen: gaps.some((one) => one.step === step),
      isHandover:
        step !== rolloutStep && records.length > 0 && records.every((one) => one.handover),
      ...(impact && { impact }),
    };
    return {
      side,
      step,
      title: failed.includes('topology-formed') ? step : titleOf(step, records, report),
      result,
    };
  });
}

/** The losses of a step's faults add up, and its outage is their longest. */
function impactOf(records: readonly FaultRecord[]): StepResult['impact'] {
  const faults = [...new Map(records.map((one) => [one.id, one])).values()];
  const [longest] = faults
    .flatMap(({ impact, untimed }) => (untimed ? [] : (impact ?? [])))
    .toSorted((a, b) => b.outageMs - a.outageMs);
  if (!longest || longest.lostWrites === null) return longest;
  const lostWrites = faults.reduce((sum, { impact }) => sum + (impact?.lostWrites ?? 0), 0);
  return { ...longest, lostWrites };
}

const roles = { master: 'master', slave: 'replica', sentinel: 'Sentinel', proxy: 'proxy' };

function titleOf(step: string, records: readonly FaultRecord[], { faultList }: Report): string {
  if (step === rolloutStep) return 'rolling update';
  const [first] = records;
  if (!first) return step === installStep ? 'the run as a whole' : step;
  const planned = stepOfFault(faultList, first.id);
  if (planned?.forcesElection) return 'master lost without warning';
  const victims = records.filter(({ id }) => id === first.id);
  const several = victims.every(({ target }) => target.role === 'sentinel') ? 'Sentinels' : 'pods';
  const what = `${victims.length > 1 ? several : roles[first.target.role]} ${traitsOf(first).victimWas}`;
  if (planned && isAimed(planned)) return `${what}, back during the election`;
  return first.name === defaultFault && planned?.hold === 'none' ? `${what}, back at once` : what;
}

/** The steps in the order in which they were judged. A start that nobody fails gets no row. */
export function comparedSteps(all: readonly Observation[]): readonly ComparedStep[] {
  return [...Map.groupBy(all, ({ step }) => step)].flatMap(([step, same]) => {
    const own = same.filter(({ isIncidental }) => !isIncidental);
    const resultsOf = (side: Side) =>
      (own.some((one) => one.side === side) ? own : same)
        .filter((one) => one.side === side)
        .map(({ result }) => result);
    const isShown = step !== installStep || same.some(({ result }) => result.failed.length > 0);
    const title = (same.find(({ result }) => result.impact || result.failed.length > 0) ?? own[0])
      ?.title;
    return isShown && title && own.length > 0
      ? { step, title, base: resultsOf('base'), change: resultsOf('change') }
      : [];
  });
}

export interface StepTable {
  readonly heads: readonly string[];
  readonly rows: readonly (readonly [title: string, base: string, change: string])[];
  readonly note: string;
}

/** Null if nothing ran. */
export function stepTable(steps: readonly ComparedStep[]): StepTable | null {
  if (steps.length === 0) return null;
  const isRepeated = steps.some(({ base, change }) => Math.max(base.length, change.length) > 1);
  const isRestarted = steps.some(({ step, base }) => step === rolloutStep && base.length > 0);
  return {
    heads: ['', 'base', 'this change'],
    rows: steps.map(({ title, base, change }) => [title, cellText(base), cellText(change)]),
    note: [
      isRepeated ? 'A cell without a count is from one run.' : 'Each cell is from one run.',
      ...(isRestarted ? ['In the base, the rolling update only restarts the pods.'] : []),
    ].join(' '),
  };
}

/** `a Sentinel kept stale entries` */
export function failureWords(check: StepResult['failed'][number]): string {
  return checkTraits[check].failure.replace(/^./, (letter) => letter.toLowerCase());
}

function cellText(results: readonly StepResult[]): string {
  if (results.length === 0) return 'not run';
  const inRuns = (count: number) =>
    count < results.length ? ` in ${count} of ${results.length} runs` : '';
  const countOf = (test: (one: StepResult) => unknown) => results.filter(test).length;
  const [failing, open] = [countOf((one) => one.failed.length), countOf((one) => one.isOpen)];
  const handovers = countOf((one) => one.isHandover);
  const impacts = results.flatMap(({ impact }) => impact ?? []);
  const checks = [...new Set(results.flatMap(({ failed }) => failed))];
  // The figures tell of a loss or a late recovery already.
  const hasLoss = impacts.some(({ lostWrites }) => lostWrites);
  const named = checks.find(
    (id) => id !== 'outage-within-budget' && !(hasLoss && checkTraits[id].breaks === 'data'),
  );
  const parts = [
    failing > 0 && `fails${inRuns(failing)}${named ? `: ${failureWords(named)}` : ''}`,
    failing === 0 && open > 0 && `undecided${inRuns(open)}`,
    handovers > 0 && `handed over${inRuns(handovers)}`,
    figuresText(impacts),
  ].filter(Boolean);
  return `${parts.join('; ') || 'passes'}${results.length > 1 ? ` (${results.length} runs)` : ''}`;
}

function figuresText(impacts: readonly NonNullable<StepResult['impact']>[]): string {
  if (impacts.length === 0) return '';
  const range = (values: readonly number[], format: (value: number) => string): string =>
    [...new Set([Math.min(...values), Math.max(...values)].map(format))].join(' to ');
  const losses = impacts.flatMap(({ lostWrites }) => lostWrites ?? []);
  const most = Math.max(0, ...losses);
  const lost =
    most > 0
      ? `${range(losses, amount)} ${most === 1 ? 'write' : 'writes'} lost`
      : losses.length < impacts.length
        ? 'losses not counted'
        : 'no write lost';
  const outage = range(
    impacts.map(({ outageMs }) => outageMs),
    formatMs,
  );
  const holds = impacts.flatMap(({ heldMs }) => heldMs ?? []);
  const held =
    holds.length > 0 ? `, ${range(holds, formatMs)} of it while the test held the fault` : '';
  const end = impacts.some(({ isOngoing }) => isOngoing) ? ', and still down' : held;
  return `${lost}, ${outage} without writes${end}`;
}
