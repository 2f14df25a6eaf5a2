/** When two runs have the same failure. Causes and advice play no part. Pure. */

import { defaultFault, type FaultRecord } from '../model/fault.ts';
import { type FaultList, type FaultStep, isAimed, stepOfFault } from '../model/fault-step.ts';
import type { Report } from '../model/report.ts';
import { targetText } from '../model/target.ts';
import { type CheckId, checkTraits } from '../model/verdict/checks.ts';
import { type Finding, isFailure } from '../model/verdict/finding.ts';

export interface Failure {
  readonly check: CheckId;
  /** `install`, `rollout`, or a fault of the list. */
  readonly step: string;
  /** The fault of that step, if it has one. */
  readonly fault?: FaultStep['fault'];
  /** The part of the application or the client library; null for Redis itself. */
  readonly subject: string | null;
}

export interface SeenFailure extends Failure {
  /** The place of its step in the run. The start has 0, and the first fault 1. */
  readonly rank: number;
  readonly finding: Finding;
}

type Step = Pick<SeenFailure, 'step' | 'fault' | 'rank'>;

/** The step of a fault, or without an id that of the whole run; null for a fault that does not count. */
export type StepOf = (faultId?: string) => Step | null;

export const installStep = 'install';
export const rolloutStep = 'rollout';
/** The subject of a failed start in which nothing serves. */
export const noMaster = 'no ready master';

export function isSameFailure(one: Failure, other: Failure): boolean {
  return one.check === other.check && one.step === other.step && one.subject === other.subject;
}

/** Repeats of one fault have one name, and so are one step. */
export function stepName(step: FaultStep): string {
  const target = step.target ? ` of ${targetText(step.target)}` : '';
  if (isAimed(step)) return `${step.fault}${target} with a return during the election`;
  const isPlain = step.fault === defaultFault && step.hold === 'none';
  return `${step.fault}${target}${isPlain ? ' without a hold' : ''}`;
}

export function stepNames({ steps, repetitions }: FaultList): readonly string[] {
  return repetitions === 0 ? [] : [...new Set(steps.map(stepName))];
}

/** The list as far as it takes to meet every repeat of the steps up to this rank. */
export function listUpTo(list: FaultList, rank = Infinity): FaultList {
  if (list.repetitions !== 1 || list.minutes !== null) return list;
  const names = stepNames(list).slice(0, rank);
  const last = list.steps.findLastIndex((step) => names.includes(stepName(step)));
  const end = list.steps.findIndex((step, at) => at > last && !step.overlap);
  return last < 0 || end < 0 ? list : { ...list, steps: list.steps.slice(0, end) };
}

/** @param ranking the list of the other side, where that has further steps */
export function stepsOfList(list: FaultList, ranking: FaultList = list): StepOf {
  return (id) => {
    const own = id === undefined ? null : stepOfFault(list, id);
    if (own === null) return { step: installStep, rank: 1 };
    const step = stepName(own);
    return { step, fault: own.fault, rank: stepNames(ranking).indexOf(step) + 1 };
  };
}

/** The checks that only an upgrade has, so that no restart of the base can fail them. */
export const upgradeChecks: readonly CheckId[] = [
  'upgrade-accepted',
  'settings-applied',
  'service-keeps-master',
];

/** Other subjects, such as channels, may have drawn names. */
export const namedKinds: readonly string[] = ['page', 'workload', 'probe'];

export function failuresIn(
  report: Report,
  stepOf: StepOf = stepsOfList(report.faultList),
): readonly SeenFailure[] {
  return inSteps(report.checks.filter(isFailure), report, stepOf);
}

/** The checks that stayed undecided, named as failures are. One of a fault that does not count is the run's. */
export function gapsIn(report: Report, stepOf: StepOf): readonly SeenFailure[] {
  const open = report.checks.filter((one) => one.verdict === 'inconclusive' && !one.expectedRed);
  return inSteps(open, report, (id) => stepOf(id) ?? stepOf());
}

/** A check that passed in a step, or with a null `step` in the whole run. */
export interface Pass {
  readonly check: CheckId;
  readonly step: string | null;
}

export function passesIn({ checks }: Report, stepOf: StepOf): readonly Pass[] {
  return checks.flatMap(({ id: check, verdict, faultId }) => {
    const step = faultId === undefined ? null : stepOf(faultId)?.step;
    return verdict === 'pass' && step !== undefined ? { check, step } : [];
  });
}

function inSteps(
  findings: readonly Finding[],
  { faults }: Report,
  stepOf: StepOf,
): readonly SeenFailure[] {
  return findings.flatMap((finding) => {
    const { id: check, faultId, faultIds } = finding;
    // A client's failure is one of the whole run, which ended with its last fault.
    const last = checkTraits[check].breaks === 'service' ? faults.at(-1)?.id : undefined;
    const steps =
      check === 'topology-formed'
        ? [{ step: installStep, rank: 0 }]
        : (faultIds ?? [faultId ?? last]).flatMap((id) => stepOf(id) ?? []);
    return steps.flatMap((step) =>
      subjectsOf(finding).map((subject) => ({ check, ...step, subject, finding })),
    );
  });
}

function subjectsOf(finding: Finding): readonly (string | null)[] {
  const { id, client, probe, subjects = [], isTemporary, isDown } = finding;
  // An open race explains a second master, but none that stays.
  if (id === 'single-master') return isTemporary ? [null] : [null, 'to the end'];
  // A set-up that serves without a replica explains none that does not serve.
  if (isDown) return [null, noMaster];
  const named = subjects.map(({ kind, name }) => (namedKinds.includes(kind) ? name : kind));
  return named.length > 0 ? named : [client ?? probe ?? null];
}

const raceChecks = ['counter-continuity', 'linearizable', 'single-master'] as const;

/** Who wins an open race is chance, so the race itself counts as failing what it can fail. */
export function withOpenRaces(report: Report, stepOf: StepOf): Report {
  const seen = failuresIn(report, stepOf);
  const added = report.faults.filter(isRaceOpen).flatMap(({ id: faultId, target }) => {
    const { step } = stepOf(faultId) ?? {};
    const isNew = (id: CheckId) =>
      step && !seen.some((one) => one.check === id && one.step === step);
    const observed = `the race is open: ${target.pod} came back as a master although the Sentinels replace it`;
    return raceChecks.filter(isNew).map((id): Finding => {
      const texts = { expected: checkTraits[id].passesWhen, observed, headline: observed };
      return {
        id,
        verdict: 'fail',
        faultId,
        ...texts,
        evidence: [],
        isTemporary: true,
        isRace: true,
      };
    });
  });
  return added.length === 0
    ? report
    : { ...report, verdict: 'fail', checks: [...report.checks, ...added] };
}

/** After a kill, the timers alone make the race open, and nothing was seen. */
function isRaceOpen({ name, return: returned, isRaceOpen }: FaultRecord): boolean {
  return isRaceOpen ?? (name === defaultFault && returned?.isRaceOpen === true);
}
