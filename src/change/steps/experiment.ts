/** Asks for the runs that the rule needs, and gates the change by its decision. */

import { reasonsOf } from '../../checker/compose.ts';
import { ImageGoneError, UnsuitableFaultError, UsageError } from '../../model/errors.ts';
import { firstAttemptOf } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import {
  failuresIn,
  gapsIn,
  isSameFailure,
  passesIn,
  type StepOf,
  withOpenRaces,
} from '../../trials/failures.ts';
import type { Deployment, Need, Planning } from '../../trials/planner.ts';
import type { Trial } from '../../trials/trial.ts';
import { observationsOf } from '../before-after.ts';
import type { Change } from '../change.ts';
import { blame, type Decision } from '../compare/blame.ts';
import { disputedRank, endedAt, type Outcome, type Side } from '../compare/outcome.ts';
import type { Block, RunningContext } from '../context.ts';
import type { ChangeRun, UnblockingAdvice } from '../result.ts';
import { gapTexts } from '../standing.ts';
import { blockAfter, gateRun, isBlocking } from './gate.ts';
import type { LintedChange } from './lint-change.ts';
import { reviewed } from './reviewed-report.ts';
import { waiverLines, waysAfter } from './waiver-line.ts';
import { entriesFor, mayWaiveOpen, type Ruling } from './waivers.ts';

/**
 * The deployment of a side's run with this number, from 1.
 * @param disputed the rank of the last step that it must decide; left out: all
 * @throws UsageError for a base that cannot be deployed
 */
export type Attempts = (number: number, disputed?: number) => Attempt;

/** It has a `lastRank` if it may end after that step. */
type Attempt = Deployment & { readonly lastRank?: number | undefined };

export const numbered = (name: string, number: number): string =>
  number === 1 ? name : `${name}-${number}`;

/** One deployment of the change, with the means to repeat it and to make its control. */
export interface Experiment {
  readonly stage: ChangeRun['stage'];
  readonly first: Trial;
  /** The one step that this deployment is for, if it is for one. */
  readonly onlyStep?: string;
  readonly again: Attempts;
  /** The runs of the base; or why they would show nothing. */
  readonly control: Attempts | string;
  /** The run of the base that may have begun early, if that is another than its first control. */
  readonly earlyControl?: Experiment['control'] | null;
  /** Learns from a further run that counts. */
  learn?(trial: Trial, side: Side): void;
  /**
   * A further run as it counts.
   * @throws UsageError for a run of the base that is no control
   */
  read(trial: Trial, side: Side): Trial;
  stepsOf(trial: Trial): StepOf;
  rulingOn(trial: Trial): Ruling;
  /** The warnings of a run that are news. */
  warningsOf(trial: Trial): Report['warnings'];
}

export interface ExperimentContext extends RunningContext<Change> {
  readonly linted: LintedChange | null;
  /** Asked while an experiment is undecided, because a steady fact needs no further run. */
  readonly steadyBlock?: (() => Promise<Block | null>) | undefined;
}

/** The context of the steps behind one that waits for a run. Nothing that they find is kept. */
export function tentative<Context extends ExperimentContext>(context: Context): Context {
  return { ...context, state: context.state.copy(), steadyBlock: undefined };
}

/** A base that cannot be deployed says so when its run is asked for. */
export function expectRun(runs: Planning, need: Need, deployment: () => Deployment): void {
  try {
    runs.expect(deployment(), need);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
  }
}

interface Sample extends Outcome {
  readonly trial: Trial;
  readonly ruling: Ruling;
}

export interface Judged {
  readonly block: Block | null;
  /** The run of the change that shows the verdict. */
  readonly trial: Trial;
  /** The least rank that no run of the base got past. */
  readonly baseFailsAt: number;
}

interface Sampled {
  readonly samples: Readonly<Record<Side, readonly Sample[]>>;
  readonly decision: Decision;
  readonly whyNoControl: string | null;
  /** A steady fact that made further runs needless. */
  readonly steady: Block | null;
}

export async function judgeExperiment(
  experiment: Experiment,
  context: ExperimentContext,
): Promise<Judged> {
  return gateExperiment(experiment, await runExperiment(experiment, context), context);
}

type Ran = Trial & Pick<Attempt, 'lastRank'>;

function sampleOf(experiment: Experiment, side: Side, given: Ran, hasControl: boolean): Sample {
  const stepOf = experiment.stepsOf(given);
  const isJudged = given.failure === null && given.report.verdict !== 'error';
  const report = isJudged && hasControl ? withOpenRaces(given.report, stepOf) : given.report;
  const trial = { ...given, report };
  const ruling = experiment.rulingOn(trial);
  const { violations, unwaived, undecided } = ruling;
  // The change's waivers say nothing of the base.
  const { verdict, checks } =
    side === 'base' ? report : { ...ruling, checks: [...violations, ...unwaived, ...undecided] };
  const failures = isJudged ? failuresIn({ ...report, checks }, stepOf) : [];
  const gaps = gapsIn({ ...report, checks }, stepOf);
  const { faults, faultList } = report;
  const met = new Set(faults.map(({ id }) => firstAttemptOf(id)));
  const isCut = met.size < faultList.steps.length * faultList.repetitions;
  return {
    trial,
    ruling,
    failures,
    gaps,
    passes: passesIn(report, stepOf),
    hasVerdict:
      isJudged &&
      (verdict === 'pass' ||
        failures.length > 0 ||
        (verdict === 'inconclusive' && gaps.length > 0)),
    reached: Math.max(0, ...faults.map(({ id }) => stepOf(id)?.rank ?? 0)),
    isCut,
    lastRank: side === 'base' || isCut ? given.lastRank : undefined,
    isRepeat: report.environment.secondRun !== undefined,
  };
}

/** What a block needs after the first run of the base, if that does not clear the failure. */
const afterControl: readonly Side[] = ['base', 'change', 'base', 'base'];

/**
 * The runs count in the order in which the rule asks for them, and only as many as it asks for.
 * @returns the run of the change that ends the check, if there is one
 */
export async function runExperiment(
  experiment: Experiment,
  context: ExperimentContext,
): Promise<Sampled | Trial> {
  const { runs } = context;
  const samples: Record<Side, Sample[]> = { change: [], base: [] };
  let { control } = experiment;

  function expect(sides: readonly Side[], need: Need): void {
    const made = { change: samples.change.length, base: samples.base.length };
    for (const side of sides) {
      const attempts = side === 'change' ? experiment.again : control;
      if (typeof attempts !== 'string')
        expectRun(runs, need, () => attempts(++made[side], disputedRank(samples.change, side)));
    }
  }

  async function runOnce(side: Side): Promise<Ran | null> {
    const run = async (attempts: Attempts): Promise<Ran> => {
      const disputed = disputedRank(samples.change, side);
      const { head, plan, lastRank } = attempts(samples[side].length + 1, disputed);
      const trial = await runs.run(head, plan);
      experiment.learn?.(trial, side);
      return { ...experiment.read(trial, side), lastRank };
    };
    if (side === 'change') return run(experiment.again);
    if (typeof control === 'string') return null;
    const trial = await run(control).catch((failure: unknown) => ({ failure, report: null }));
    const why = whyNoControl(trial.failure, trial.report);
    if (why !== null) control = why;
    else if (trial.report === null) throw trial.failure;
    return trial.report && why === null ? trial : null;
  }

  let side: Side = 'change';
  let trial: Ran | null = experiment.first;
  for (;;) {
    const why = typeof control === 'string' ? control : null;
    if (trial && side === 'change' && endsCheck(trial)) return trial;
    if (trial) samples[side].push(sampleOf(experiment, side, trial, why === null));
    const decision = blame(samples.change, why === null ? samples.base : null);
    const [next] = decision.next;
    const isOpen = next !== undefined || decision.verdict === 'inconclusive';
    const steady = (isOpen && (await context.steadyBlock?.())) || null;
    if (steady || !next) {
      await observe({ ...experiment, control }, samples, context);
      return { samples, decision, whyNoControl: why, steady };
    }
    side = next;
    // A run that has ended may make the later ones needless, so only an unfinished one names them.
    trial = await runOnce(side).catch((error: unknown) => {
      expect(decision.next, 'needed');
      if (samples.base.length === 0 && next === 'base')
        expect(afterControl.slice(0, decision.suspects.length > 0 ? Infinity : 2), 'repeat');
      throw error;
    });
  }
}

/** Keeps what both sides did, for the table. A control that has run although none was needed shows cures. */
async function observe(
  experiment: Experiment,
  samples: Sampled['samples'],
  { runs, state }: ExperimentContext,
): Promise<void> {
  const spare = samples.base.length === 0 ? await spareControl(experiment, runs) : [];
  const isOwn = ({ step }: { step: string }) => [undefined, step].includes(experiment.onlyStep);
  const { compared } = blame(samples.change, spare);
  state.cures.push(...compared.filter((one) => one.state === 'cured' && isOwn(one)));
  const sides = { change: samples.change, base: [...samples.base, ...spare] };
  for (const side of ['change', 'base'] as const)
    for (const { trial } of sides[side].filter(({ hasVerdict }) => hasVerdict))
      state.observations.push(
        ...observationsOf(side, trial.report, experiment.stepsOf(trial)).filter(isOwn),
      );
}

async function spareControl(experiment: Experiment, runs: Planning): Promise<readonly Sample[]> {
  const { control, earlyControl } = experiment;
  if (typeof control === 'string') return [];
  try {
    const early = typeof earlyControl === 'function' ? earlyControl : control;
    const trial = (await runs.peek(control(1))) ?? (await runs.peek(early(1)));
    if (!trial || endsCheck(trial)) return [];
    return [sampleOf(experiment, 'base', experiment.read(trial, 'base'), true)];
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

/** Names the checks that neither side decides. An old failure has a note of its own. */
export function noteUntested({ decision, samples }: Sampled, { state }: ExperimentContext): void {
  const { verdict, untested, shownBy } = decision;
  if (verdict === 'pass' && untested.length > 0 && !samples.change[shownBy]?.failures.length)
    state.notTested(`${gapTexts(untested)}, which the base does not pass either`);
}

export async function gateExperiment(
  experiment: Experiment,
  sampled: Sampled | Trial,
  context: ExperimentContext,
): Promise<Judged> {
  const { stage } = experiment;
  const { state } = context;
  const gate = ({ reportDir, failure }: Trial, report: Report) =>
    gateRun({ stage, reportDir, report }, failure, context);
  if ('report' in sampled)
    return { block: gate(sampled, sampled.report), trial: sampled, baseFailsAt: Infinity };
  const { samples, decision, whyNoControl: why, steady } = sampled;
  const { suspects, compared, shownBy } = decision;
  const verdict = steady && suspects.length > 0 ? 'fail' : decision.verdict;
  const { trial, ruling, failures } = samples.change[shownBy] as Sample;
  state.failures.push(...compared);
  noteUntested(sampled, context);
  for (const { id } of samples.base.flatMap((one) => one.trial.report.warnings ?? []))
    state.warningsOfBase.add(id);
  const isShown = (one: Finding): boolean =>
    verdict === 'fail'
      ? failures.some(
          (own) => own.finding === one && suspects.some((other) => isSameFailure(own, other)),
        )
      : verdict === 'inconclusive' &&
        one.verdict === verdict &&
        !decision.untested.some(({ finding }) => finding === one);
  const all = reviewed(trial.report, ruling, state, stage);
  const checks = all.checks.filter(
    (one) => one.verdict === 'pass' || one.expectedRed || isShown(one),
  );
  const isAsRun = verdict === all.verdict && checks.length === all.checks.length;
  const warnings = experiment.warningsOf(trial);
  const report = {
    ...(isAsRun ? all : { ...all, verdict, checks, reasons: reasonsOf(checks) }),
    ...(warnings && { warnings }),
  };
  const controls = samples.base.filter(({ hasVerdict }) => hasVerdict);
  const ends = controls.map((one) => Math.min(endedAt(one), one.lastRank ?? Infinity));
  const baseFailsAt = ends.length > 0 ? Math.max(...ends) : Infinity;
  let block = gate(trial, report);
  if (steady) {
    state.judged('fail');
    block =
      verdict === 'fail' ? { ...steady, reason: `${steady.reason}, and ${block?.reason}` } : steady;
  } else if (block && verdict === 'fail') {
    const isBlamed = why === null;
    if (why !== null && context.change.base)
      state.skipped(
        'control',
        `no run of the base could show that the failure is old: ${why}`,
        'notice',
      );
    const violations = samples.change.flatMap((one) => one.ruling.violations);
    const findings = suspects.map(({ finding }) => finding);
    const ways = await waysAfter(
      { findings, violations, stage, isBlamed },
      context.change,
      context.linted?.result,
    );
    block = { ...block, isBlamed, waysThrough: [...ways, ...block.waysThrough] };
  } else if (verdict === 'inconclusive' && suspects.length > 0 && isBlocking(verdict, context))
    block = blockAfter(verdict, 'the runs that should tell whose failure this is are inconclusive');
  else if (block && verdict === 'inconclusive')
    block = { ...block, waysThrough: (await waiverOfGaps(decision, context)) ?? block.waysThrough };
  return { block, trial, baseFailsAt };
}

/** Null where no waiver would let the change pass, or another check may decide. */
async function waiverOfGaps(
  { undecided, isStalled }: Decision,
  { change: { head, base }, linted }: ExperimentContext,
): Promise<readonly UnblockingAdvice[] | null> {
  const findings = undecided.map(({ finding }) => finding);
  if (isStalled || findings.length === 0 || !findings.every(mayWaiveOpen)) return null;
  if (!linted || 'error' in head) return null;
  return waiverLines(entriesFor(findings, [], base), head, linted.result, false);
}

/** No run may follow an error, nor a connection to a master outside the test. */
function endsCheck({ failure, report }: Trial): boolean {
  return failure !== null || report.verdict === 'error' || report.outsideMasters !== undefined;
}

function whyNoControl(failure: unknown, report: Report | null): string | null {
  if (report?.outsideMasters) return 'the base connected to a master outside the test cluster';
  const kinds = [UsageError, ImageGoneError, UnsuitableFaultError];
  return kinds.some((kind) => failure instanceof kind) ? (failure as Error).message : null;
}
