/** A cure of a crash must hold whenever the kubelet brings the master back. */
import { crashStep, stepsOf } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { returnTimes } from '../model/schema/names.ts';
import { capabilitiesOf } from '../provider/capabilities.ts';
import { failuresOf, type Review, type RunPlan, requirePass, type Trial } from '../trials/trial.ts';

export interface RaceReview extends Review {
  /** The run that did not pass. */
  readonly failed?: Trial;
}

/** An election can be shorter than a server's start, so a return may miss it. */
const attempts = ['', '-again'];

/** Each return gets a fresh install, because often only the first master restarts as a master. */
export async function reviewRace(
  earlier: readonly Trial[],
  { report }: Trial,
  patched: Plan,
  run: RunPlan,
): Promise<RaceReview> {
  const crash = report.faults.find((fault) => fault.return?.isRaceOpen);
  if (!crash || !earlier.some((trial) => mayHaveFailedIn(trial, crash.name))) return {};
  const untested = (why: string): string =>
    `the race between the master's restart and the election was not tested: ${why}`;
  const { provider } = report.environment;
  if (!capabilitiesOf[provider].has('restart-timing'))
    return { notes: [untested(`${provider} cannot time a restart; --provider embedded can`)] };
  if (!patched.faults.crash && !stepsOf(patched.faults).some((step) => step.return))
    return { notes: [untested('add --crash')] };
  const notes: string[] = [];
  // A server whose start waits for the election has no earlier return.
  let earliest = 0;
  for (const [index, when] of returnTimes.entries()) {
    for (const attempt of attempts) {
      const head = {
        name: `return-${when}${attempt}`,
        purpose: `the cure with a master that restarts ${when.replace('-', ' the ')}`,
      };
      const step = { ...crashStep, return: when };
      const faults = { ...patched.faults, ...oneRound, steps: [step] };
      const trial = await run(head, { ...patched, faults });
      if (trial.report.verdict !== 'pass') return { ...requirePass(trial), failed: trial };
      const returned = trial.report.faults[0]?.return;
      const seen = returned ? returnTimes.indexOf(returned.when) : -1;
      if (index === 0) earliest = seen;
      if (seen === Math.max(index, earliest)) break;
      if (attempt === attempts.at(-1))
        notes.push(untested(`in ${head.name}, the master again returned at another time`));
    }
  }
  if (earliest > 0)
    notes.push('even after the earliest restart, the master did not answer before the election');
  return { notes };
}

const oneRound = { failovers: null, minutes: null, repetitions: 1 };

/** A check of the whole run names no fault. */
function mayHaveFailedIn(trial: Trial, faultName: string): boolean {
  return trial.report.faults.some(
    ({ id, name }) =>
      name === faultName && failuresOf(trial).some(({ faultId = id }) => faultId === id),
  );
}
