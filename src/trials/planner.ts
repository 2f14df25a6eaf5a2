/**
 * Turns a judgement that reads as one run after the other into a function of the finished runs. It is
 * made anew whenever a run ends, so its result depends neither on the room nor on which run ends first.
 */
import type { Plan } from '../model/plan.ts';
import type { Installed } from '../run/run-options.ts';
import type { RunHead, RunPlan, Trial } from './trial.ts';

/** One run to make, as plain data. A finished run stands only for an equal deployment. */
export interface Deployment {
  readonly head: RunHead;
  readonly plan: Plan;
}

export interface Finished {
  /**
   * Null until the deployment has its last result.
   * @throws the error that kept it from running
   */
  trialOf(deployment: Deployment): Promise<Trial | null>;
  /** What the first run has learnt by its first fault; null until then, and with one job. */
  readonly installed: Installed | null;
}

/** The base's side of a stage and a repeat help only if something fails. */
export type Need = 'needed' | 'control' | 'repeat';

/** What a judgement may do. */
export interface Planning extends Pick<Finished, 'installed'> {
  /** Ends the judgement with `Unfinished` if the run is still to be made. */
  readonly run: RunPlan;
  /** Lets a run begin early. It counts only if `run` asks for it. */
  expect(deployment: Deployment, need: Need): void;
  /** The run, if it happens to have ended. Nothing waits for it, so no verdict may depend on it. */
  peek(deployment: Deployment): Promise<Trial | null>;
  say(text: string): void;
}

/** Each list has the most telling deployment first. */
export interface Wanted {
  /** The judgement cannot go on without it. */
  readonly awaited: Deployment;
  readonly needed: readonly Deployment[];
  readonly helpful: readonly Deployment[];
}

export type Planned<Result> = {
  readonly said: readonly string[];
  /** What `peek` has not found. */
  readonly optional: readonly Deployment[];
} & ({ readonly result: Result } | Wanted);

export class Unfinished extends Error {
  readonly deployment: Deployment;
  constructor(deployment: Deployment) {
    super(`${deployment.head.name} has not ended`);
    this.deployment = deployment;
  }
}

export type Judgement<Result> = (runs: Planning) => Promise<Result>;

export async function planned<Result>(
  judge: Judgement<Result>,
  finished: Finished,
): Promise<Planned<Result>> {
  const wanted: Record<Need, Deployment[]> = { needed: [], control: [], repeat: [] };
  const said: string[] = [];
  const optional: Deployment[] = [];
  try {
    const result = await judge({
      installed: finished.installed,
      async run(head, plan) {
        const trial = await finished.trialOf({ head, plan });
        if (trial) return trial;
        wanted.needed.push({ head, plan });
        throw new Unfinished({ head, plan });
      },
      expect: (deployment, need) => void wanted[need].push(deployment),
      async peek(deployment) {
        const trial = await finished.trialOf(deployment).catch(() => null);
        if (!trial) optional.push(deployment);
        return trial;
      },
      say: (text) => void said.push(text),
    });
    return { said, optional, result };
  } catch (error) {
    if (!(error instanceof Unfinished)) throw error;
    const { needed, control, repeat } = wanted;
    return { said, optional, awaited: error.deployment, needed, helpful: [...control, ...repeat] };
  }
}

/**
 * The first answer of the steps, in their order. Behind a step that waits for a run, the others go on
 * with a `tentative` context, only to name the runs that they will probably need.
 */
export async function firstAnswer<Context, Answer>(
  steps: readonly ((context: Context) => Promise<Answer | null>)[],
  context: Context,
  tentative: (context: Context) => Context,
): Promise<Answer | null> {
  for (const [at, step] of steps.entries()) {
    const answer = await step(context).catch(async (error: unknown) => {
      // What they find or throw comes again when it is their turn.
      if (error instanceof Unfinished)
        await firstAnswer(steps.slice(at + 1), tentative(context), tentative).catch(() => null);
      throw error;
    });
    if (answer) return answer;
  }
  return null;
}
