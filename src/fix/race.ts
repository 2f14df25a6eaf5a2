/** A cure of a crash or a deletion must hold whenever the master comes back. */
import { defaultFault, type FaultRecord } from '../model/fault.ts';
import { crashStep, stepOfFault, stepsOf, withReturn } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { returnTimes } from '../model/schema/names.ts';
import { capabilitiesOf } from '../provider/capabilities.ts';
import { openReturnText } from '../report/text/return-text.ts';
import {
  failuresOf,
  type Review,
  type RunPlan,
  requirePass,
  reviewWithObjection,
  type Trial,
} from '../trials/trial.ts';

export interface RaceReview extends Review {
  /** The run that did not pass. */
  readonly failed?: Trial;
}

/** An election can be shorter than a server's start, so a return may miss it. */
const attempts = ['', '-again'];

/** Each return gets a fresh install, because often only the first master restarts as a master. */
export async function reviewRace(
  earlier: readonly Trial[],
  passed: Trial,
  patched: Plan,
  run: RunPlan,
): Promise<RaceReview> {
  const ofDeletion = await reviewDeletion(earlier, passed, patched, run);
  return ofDeletion.objections ? ofDeletion : reviewCrash(earlier, passed, patched, run);
}

/** A pass answers a master that returned too early to be held off only if the pass closed that race. */
async function reviewDeletion(
  earlier: readonly Trial[],
  passed: Trial,
  patched: Plan,
  run: RunPlan,
): Promise<RaceReview> {
  const isRaced = ({ name, return: returned }: FaultRecord): boolean =>
    name === defaultFault && returned?.asMaster === true;
  const lost = earlier.flatMap(failedFaults).find(isRaced);
  if (!lost) return {};
  const when =
    lost.return?.planned ?? (lost.hold === 'none' ? 'before-election' : 'after-election');
  const wasAimed = passed.report.faults.some((one) => one.return?.aim);
  if (openReturnText(passed.report.faults) === null && (wasAimed || when !== 'during-election'))
    return {};
  const head = {
    name: `deletion-${when}`,
    purpose: `the cure with a deleted master that returns ${when.replace('-', ' the ')}`,
  };
  const own = { ...stepsOf(patched.faults)[0], fault: defaultFault, mustFail: [] };
  const faults = { ...patched.faults, ...oneRound, steps: [withReturn(own, when)] };
  const trial = await run(head, { ...patched, faults });
  if (trial.report.verdict !== 'pass') return { ...requirePass(trial), failed: trial };
  const open = openReturnText(trial.report.faults);
  return open === null
    ? {}
    : reviewWithObjection('inconclusive', `${head.name} passed, but ${open}`);
}

async function reviewCrash(
  earlier: readonly Trial[],
  { report }: Trial,
  patched: Plan,
  run: RunPlan,
): Promise<RaceReview> {
  const crash = report.faults.find((one) => one.name !== defaultFault && one.return?.isRaceOpen);
  if (!crash || !earlier.flatMap(failedFaults).some(({ name }) => name === crash.name)) return {};
  const untested = (why: string): string =>
    `the race between the master's restart and the election was not tested: ${why}`;
  const { provider } = report.environment;
  if (!capabilitiesOf[provider].has('restart-timing'))
    return { notes: [untested(`${provider} cannot time a restart; --provider embedded can`)] };
  const killed = stepOfFault(report.faultList, crash.id);
  if (!killed?.crash && !killed?.return) return { notes: [untested('add --crash')] };
  const notes: string[] = [];
  // A server whose start waits for the election has no earlier return.
  let earliest = 0;
  for (const [index, when] of returnTimes.entries()) {
    for (const attempt of attempts) {
      const head = {
        name: `return-${when}${attempt}`,
        purpose: `the cure with a master that restarts ${when.replace('-', ' the ')}`,
      };
      const step = { ...crashStep, crash: killed.crash ?? false, return: when };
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

/** The faults in which a run may have failed. A check of the whole run names no fault. */
function failedFaults(trial: Trial): readonly FaultRecord[] {
  return trial.report.faults.filter(({ id }) =>
    failuresOf(trial).some(({ faultId = id }) => faultId === id),
  );
}
