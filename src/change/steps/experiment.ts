/** Makes the runs that the rule asks for, and gates the change by its decision. */

import { reasonsOf } from '../../checker/compose.ts';
import { ImageGoneError, UnsuitableFaultError, UsageError } from '../../model/errors.ts';
import type { Report } from '../../model/report.ts';
import { type Finding, isStalled } from '../../model/verdict/finding.ts';
import { failuresIn, isSameFailure, type StepOf, withOpenRaces } from '../../trials/failures.ts';
import type { RunHead, Trial } from '../../trials/trial.ts';
import type { Change } from '../change.ts';
import { blame, type Decision, endedAt, type Outcome, type Side } from '../compare/blame.ts';
import type { Block, RunningContext } from '../context.ts';
import type { ChangeRun } from '../result.ts';
import { blockAfter, gateRun, isBlocking } from './gate.ts';
import type { LintedChange } from './lint-change.ts';
import { reviewed } from './reviewed-report.ts';
import { waysAfter } from './waiver-line.ts';
import type { Ruling } from './waivers.ts';

type Run = (head: Pick<RunHead, 'name' | 'isBeside'>) => Promise<Trial>;

/** One deployment of the change, with the means to repeat it and to make its control. */
export interface Experiment {
  readonly stage: ChangeRun['stage'];
  readonly first: Trial;
  readonly again: Run;
  /** A run of the base; or why it would show nothing. */
  readonly control: Run | string;
  readonly controlName: string;
  stepsOf(trial: Trial): StepOf;
  rulingOn(trial: Trial): Ruling;
  /** The warnings of a run that are news. */
  warningsOf(trial: Trial): Report['warnings'];
}

export interface ExperimentContext extends RunningContext<Change> {
  readonly linted: LintedChange | null;
  /** Whether two runs may go side by side. */
  readonly hasRoom?: boolean;
  /** Asked before each repeat, because a steady fact needs none. */
  readonly steadyBlock?: () => Promise<Block | null>;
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

/** @returns the run of the change that ends the check, if there is one */
export async function runExperiment(
  experiment: Experiment,
  context: ExperimentContext,
): Promise<Sampled | Trial> {
  const { first } = experiment;
  const samples: Record<Side, Sample[]> = { change: [], base: [] };
  let { control } = experiment;

  function add(side: Side, given: Trial): void {
    const stepOf = experiment.stepsOf(given);
    const hasVerdict = given.failure === null && given.report.verdict !== 'error';
    const seesRaces = hasVerdict && typeof control !== 'string';
    const trial = seesRaces ? { ...given, report: withOpenRaces(given.report, stepOf) } : given;
    const ruling = experiment.rulingOn(trial);
    // The change's waivers say nothing of the base.
    const { verdict } = side === 'base' ? trial.report : ruling;
    const { violations, unwaived, undecided } = ruling;
    const checks =
      side === 'base' ? trial.report.checks : [...violations, ...unwaived, ...undecided];
    const open = checks.filter((one) => one.verdict === 'inconclusive' && !one.expectedRed);
    const failures = hasVerdict ? failuresIn({ ...trial.report, checks }, stepOf) : [];
    samples[side].push({
      trial,
      ruling,
      failures,
      open: open.map(({ id }) => id),
      isDecided: hasVerdict && (verdict === 'pass' || failures.length > 0) && !open.some(isStalled),
      reached: Math.max(0, ...trial.report.faults.map(({ id }) => stepOf(id)?.rank ?? 0)),
      isRepeat: trial.report.environment.secondRun !== undefined,
    });
  }

  async function runOnce(side: Side, number: number, isBeside: boolean): Promise<Trial | null> {
    const own = side === 'base' ? experiment.controlName : first.name;
    const head = { name: number === 1 ? own : `${own}-${number}`, isBeside };
    if (side === 'change') return experiment.again(head);
    if (typeof control === 'string') return null;
    const trial = await control(head).catch((failure: unknown) => ({ failure, report: null }));
    const why = whyNoControl(trial.failure, trial.report);
    if (why !== null) control = why;
    else if (trial.report === null) throw trial.failure;
    return trial.report && why === null ? trial : null;
  }

  let ran: readonly (readonly [Side, Trial | null])[] = [['change', first]];
  for (;;) {
    for (const [side, trial] of ran) {
      if (trial === null) continue;
      if (side === 'change' && endsCheck(trial)) return trial;
      add(side, trial);
    }
    const why = typeof control === 'string' ? control : null;
    const decision = blame(samples.change, why === null ? samples.base : null);
    const steady = (decision.next.length > 0 && (await context.steadyBlock?.())) || null;
    if (steady || decision.next.length === 0)
      return { samples, decision, whyNoControl: why, steady };
    const sides = decision.next.slice(0, context.hasRoom ? 2 : 1);
    const made = { change: samples.change.length, base: samples.base.length };
    const started = sides.map(
      async (side) => [side, await runOnce(side, ++made[side], sides.length > 1)] as const,
    );
    // An error in one run must not leave the other behind.
    await Promise.allSettled(started);
    ran = await Promise.all(started);
  }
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
  for (const { id } of samples.base.flatMap((one) => one.trial.report.warnings ?? []))
    state.warningsOfBase.add(id);
  const isShown = (one: Finding): boolean =>
    verdict === 'fail'
      ? failures.some(
          (own) => own.finding === one && suspects.some((other) => isSameFailure(own, other)),
        )
      : verdict === 'inconclusive' && one.verdict === verdict;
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
  const controls = samples.base.filter(({ isDecided }) => isDecided);
  const baseFailsAt = controls.length > 0 ? Math.max(...controls.map(endedAt)) : Infinity;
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
  return { block, trial, baseFailsAt };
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
