/** A fact that timing can decide is sure only after as many runs of each side as a failure needs. */

import type { FailoverFacts } from '../../checker/failover-facts.ts';
import { UsageError } from '../../model/errors.ts';
import { defaultFault } from '../../model/fault.ts';
import { type FaultList, type FaultStep, stepOfNumber } from '../../model/fault-step.ts';
import type { Deployment, Planning } from '../../trials/planner.ts';
import type { Trial } from '../../trials/trial.ts';
import { runsNeeded } from '../compare/blame.ts';
import type { Side } from '../compare/outcome.ts';
import type { RunningContext } from '../context.ts';
import type { Regression } from '../result.ts';
import { expectRun } from './experiment.ts';
import { runsWith } from './listed-runs.ts';

type BothFacts = Readonly<Record<Side, FailoverFacts>>;

/** How one kind of fact is observed again. */
interface Repeat {
  readonly name: string;
  readonly what: string;
  stepsOf(list: FaultList, ofChange: FailoverFacts): readonly FaultStep[];
  /** The side's facts with those of a further run; null if that run shows nothing. */
  add(known: FailoverFacts, own: FailoverFacts, side: Side): FailoverFacts | null;
}

function lastDeletion({ steps }: FaultList): readonly FaultStep[] {
  return steps.filter(({ fault }) => fault === defaultFault).slice(-1);
}

export const repeats: Partial<Record<Regression['kind'], Repeat>> = {
  'hook-fails': {
    name: 'hook',
    what: 'one deletion',
    stepsOf: lastDeletion,
    add: (known, { stops }) =>
      stops.some(({ hasFailedHook }) => hasFailedHook !== null)
        ? { ...known, stops: [...known.stops, ...stops] }
        : null,
  },
  'further-symptom': {
    name: 'symptom',
    what: 'the faults that left a symptom',
    stepsOf: (list, { symptoms }) =>
      Array.from({ length: symptoms.size }, (_, at) => stepOfNumber(list, at + 1)),
    add(known, own, side) {
      const byKind = new Map(own.symptoms.values().flatMap((some) => some.entries()));
      // A symptom counts if any run of the base has it, or every run of the change.
      const merged = (some: ReadonlyMap<string, string>) =>
        side === 'base' ? [...some, ...byKind] : [...some].filter(([kind]) => byKind.has(kind));
      const entries = [...known.symptoms].map(
        ([id, some]) => [id, some.size > 0 ? new Map(merged(some)) : some] as const,
      );
      return { ...known, symptoms: new Map(entries) };
    },
  },
};

interface Comparison {
  readonly facts: BothFacts;
  /** Not without a control, nor where repeats could not change the verdict. */
  readonly mayRepeat: boolean;
  regressionsOf(facts: BothFacts): readonly Regression[];
  factsOf(trial: Trial): FailoverFacts | null;
}

interface Repeated {
  readonly regressions: readonly Regression[];
  /** No repeat contradicts a regression, but one has shown nothing. */
  readonly isOpen: boolean;
}

export async function withRepeats(context: RunningContext, given: Comparison): Promise<Repeated> {
  const first = given.regressionsOf(given.facts);
  const isDecided = first.some(({ kind, isSure }) => isSure && !repeats[kind]);
  const comparison = { ...given, mayRepeat: given.mayRepeat && !isDecided };
  const parts: Repeated[] = [];
  for (const [kind, regressions] of Map.groupBy(first, (one) => one.kind)) {
    const repeat = regressions.some(({ isSure }) => isSure) && repeats[kind];
    parts.push(
      repeat
        ? await repeated(context, comparison, repeat, regressions)
        : { regressions, isOpen: false },
    );
  }
  return {
    regressions: parts.flatMap(({ regressions }) => regressions),
    isOpen: parts.some(({ isOpen }) => isOpen),
  };
}

/** @param first the regressions of one kind that the first runs show */
async function repeated(
  context: RunningContext,
  { facts: given, mayRepeat, regressionsOf, factsOf }: Comparison,
  { name, what, stepsOf, add }: Repeat,
  first: readonly Regression[],
): Promise<Repeated> {
  const { state, runs } = context;
  const unsure = { regressions: first.map((one) => ({ ...one, isSure: false })), isOpen: false };
  const steps = state.fresh ? stepsOf(state.fresh.report.faultList, given.change) : [];
  if (!mayRepeat || steps.length === 0) return unsure;
  const attempts = runsWith(context, steps, name, what);
  const further = (['base', 'change'] as const).flatMap((side) =>
    Array.from({ length: runsNeeded[side] - 1 }, (_, at) => ({ side, number: at + 1 })),
  );
  let [facts, regressions, isOpen] = [given, first, false];
  for (const [at, { side, number }] of further.entries()) {
    const trial = await trialOf(runs, () => attempts[side](number)).catch((error: unknown) => {
      for (const next of further.slice(at + 1))
        expectRun(runs, 'needed', () => attempts[next.side](next.number));
      throw error;
    });
    if (!trial) return unsure;
    const own = factsOf(trial);
    const added = own && add(facts[side], own, side);
    isOpen ||= !added;
    if (added) facts = { ...facts, [side]: added };
    regressions = regressionsOf(facts).filter(({ kind }) => kind === first[0]?.kind);
    if (!regressions.some(({ isSure }) => isSure)) return { regressions, isOpen: false };
  }
  return isOpen ? { ...unsure, isOpen } : { regressions, isOpen };
}

/** The run in which the base's master stops with the base's own files; null if there can be none. */
export async function stopOfBase(context: RunningContext): Promise<Trial | null> {
  const { fresh } = context.state;
  const steps = fresh ? lastDeletion(fresh.report.faultList) : [];
  const { base } = runsWith(context, steps, 'stop', 'one deletion');
  return steps.length > 0 ? trialOf(context.runs, () => base(1)) : null;
}

/** Null if that side cannot have such a run. */
async function trialOf(runs: Planning, deployment: () => Deployment): Promise<Trial | null> {
  try {
    const { head, plan } = deployment();
    const trial = await runs.run(head, plan);
    return trial.failure instanceof UsageError ? null : trial;
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}
