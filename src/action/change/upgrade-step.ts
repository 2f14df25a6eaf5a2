import { reasonsOf } from '../../checker/compose.ts';
import { evaluate } from '../../checker/evaluate.ts';
import type { IgnoreEntry } from '../../kube/ignore-annotation.ts';
import { ImageGoneError, UsageError } from '../../model/errors.ts';
import { upgradeFault } from '../../model/fault.ts';
import type { Plan } from '../../model/plan.ts';
import { notTestedPrefix, type Report } from '../../model/report.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { answers, answersMarkdown } from '../../report/answers/answers.ts';
import { escapedCell } from '../../report/markdown.ts';
import { markedTitle } from '../../report/verdict-marks.ts';
import { upgradeFromBase } from '../../run/upgrade-from-base.ts';
import { readEvidence } from '../../stored/stored-evidence.ts';
import { annotate, annotationsOf } from '../annotations.ts';
import { commentPart } from '../comment.ts';
import type { ActionInputs } from '../inputs.ts';
import { setOutputs } from '../outputs.ts';
import { conclude, hasNoWarnings, type runStep, type StepResult } from '../run-step.ts';
import { logText } from '../step-log.ts';
import { addToSummary } from '../summary.ts';
import { type BaseSetup, planFile, settingsOf } from './compare-with-base.ts';
import { type LintedChange, predictingRules } from './lint-change.ts';
import type { NotTested } from './not-tested.ts';
import { unreadSettings } from './unread-settings.ts';
import { showWaiverLines, showWayThrough, wayAfter } from './waiver-line.ts';
import { entriesFor, type Review, reviewUpgrade, wholeOf } from './waivers.ts';

type Outcome = StepResult['outcome'];

export interface Upgrade {
  readonly base: string;
  readonly from: BaseSetup;
  readonly plan: Plan;
  readonly inputs: ActionInputs;
  /** The result of the plan's own run. */
  readonly first: StepResult;
  readonly linted: LintedChange | null;
  readonly waivers: readonly IgnoreEntry[];
  readonly notTested: NotTested;
  readonly run: typeof runStep;
}

/** Runs the upgrade from the base, and judges it with the pull request's waivers. */
export async function upgradeStep(step: Upgrade, signal: AbortSignal): Promise<Outcome> {
  const { base, from, plan, inputs, first, waivers, notTested, run } = step;
  const skip = async (why: string): Promise<Outcome> => {
    setOutputs({ verdict: first.verdict, 'upgrade-verdict': 'skipped' });
    await notTested.skipped(upgradeFault, why);
    return 'success';
  };
  // The embedded provider refuses such a set-up before any pod could fail to pull.
  const unknown = from.droppedImages.find((image) => from.imagesForKind.includes(image));
  if (plan.provider.name === 'embedded' && unknown !== undefined) {
    return skip(`the embedded provider cannot pull the base's image ${unknown}`);
  }
  const settings = settingsOf(await planFile(inputs.planPath, signal), inputs);
  const upgrade = await upgradeFromBase({ base, from: from.plan, to: plan, settings }, signal);
  if (typeof upgrade === 'string') return skip(upgrade);
  if (upgrade.note) logText(upgrade.note);
  const { reportDir } = upgrade.plan;
  const { undecided: untestable = [], assumed = [] } = upgrade.hidden ?? {};
  for (const line of [...untestable, ...assumed]) await notTested.part(withoutFlags(line));
  const { head, base: old } = step.linted?.sides ?? {};
  const unread = head && old ? unreadSettings(head.objects, old.objects) : [];
  for (const line of unread) await notTested.part(line);

  logText('testing the upgrade from the base');
  // These stay if the step is killed.
  setOutputs({ verdict: 'error', 'upgrade-verdict': 'error' });
  const seen: { report?: Report; defect?: string | null; review?: Review } = {};
  const isSetAside = (report: Report, failure: unknown): boolean => {
    seen.report = report;
    seen.defect = defectOfBase(from, report, failure);
    if (seen.defect !== null || failure !== null) return seen.defect !== null;
    const withLossAllowed = () => findingsWithLossAllowed(reportDir, report);
    seen.review = reviewUpgrade(report, { waivers, untestable, withLossAllowed });
    return seen.review.verdict !== report.verdict;
  };
  let result: StepResult;
  try {
    const ownInputs = { ...inputs, baseline: null, verifyFix: false };
    result = await run(upgrade.plan, ownInputs, signal, { freshRun: plan.reportDir, isSetAside });
  } catch (error) {
    if (error instanceof UsageError && !seen.report) return skip(error.message);
    throw error;
  }
  const { report, defect, review } = seen;
  if (defect) return skip(`${defect}; see ${reportDir}`);
  for (const line of report ? gapsOfRun(from, report) : []) await notTested.part(line);
  const { outcome, verdict } =
    report && review && review.verdict !== report.verdict
      ? await publishReview(report, review, reportDir, step)
      : result;
  setOutputs({ verdict: verdict === 'pass' ? first.verdict : verdict, 'upgrade-verdict': verdict });
  if (outcome === 'failure' && review) await showWayAfter(review, step);
  return outcome;
}

/** What the provider could not do as production would. */
function gapsOfRun({ needsHelm }: BaseSetup, { environment }: Report): readonly string[] {
  const gaps = environment.fidelity
    .filter((line) => line.startsWith(notTestedPrefix))
    .map((line) => line.slice(notTestedPrefix.length));
  const ofChart =
    'the change reaches a template with lookup or IsUpgrade, for which the embedded provider has only the chart’s own Secrets and ConfigMaps; the provider kind tests it';
  return needsHelm && environment.provider === 'embedded' ? [...gaps, ofChart] : gaps;
}

/** The advice of a run names flags that a step with a base does not take. */
function withoutFlags(line: string): string {
  return line.replace(/; [^;]*--[^;]*$/, '');
}

/** Why the base cannot start, if that is its own defect. It must not block its repair. */
function defectOfBase(
  from: BaseSetup,
  { faults, checks }: Report,
  failure: unknown,
): string | null {
  if (faults.length > 0) return null;
  if (failure instanceof ImageGoneError && from.droppedImages.includes(failure.image)) {
    return `the base's image ${failure.image} cannot be pulled`;
  }
  if (failure instanceof UsageError) return failure.message;
  const neverFormed = checks.some(
    ({ id, verdict }) => id === 'topology-formed' && verdict === 'fail',
  );
  return failure === null && neverFormed ? "the base's set-up does not become healthy" : null;
}

function findingsWithLossAllowed(reportDir: string, report: Report): readonly Finding[] {
  const { plan, ...evidence } = readEvidence(reportDir, report);
  return evaluate({ ...evidence, plan: { ...plan, assert: { ...plan.assert, loss: 'any' } } })
    .findings;
}

/** Takes the place of the report's summary and comment, whose verdict is not the step's. */
async function publishReview(
  report: Report,
  { verdict, waived, unreached, undecided }: Review,
  reportDir: string,
  { inputs, notTested }: Upgrade,
): Promise<StepResult> {
  const caveat =
    waived.length > 0 ? 'The upgrade has waived failures' : 'A part of the upgrade was not tested';
  const reasons = [...reasonsOf(undecided), ...(report.leftovers ?? [])];
  const lines = [
    ...reasons,
    ...waived.map(({ id, headline }) => `Waived ${id}: ${headline ?? checkTraits[id].failure}`),
    ...(report.warnings ?? []).map(({ id, message }) => `Warning ${id}: ${message}`),
    `The report in ${reportDir} keeps the run's own verdict, ${report.verdict}`,
  ];
  const markdown = [
    `## ${markedTitle(verdict)}: ${caveat}\n`,
    answersMarkdown(answers(report, null).filter(({ topic }) => topic !== 'verdict')),
    ...lines.map((line) => `- ${escapedCell(line)}`),
  ].join('\n');
  logText([`${verdict}: ${caveat}`, ...lines].join('\n  '));
  await addToSummary(`${markdown}\n`);
  commentPart({ verdict, markdown, label: 'Upgrade from the base', loss: caveat });
  if (waived.some(({ cause }) => cause?.id === 'change-refused')) {
    await notTested.part(
      'the whole rollout, because the waived refusal stopped it. Nothing shows that the rest of this change reaches the servers or keeps their data; put that into a pull request of its own',
    );
  } else if (unreached.length > 0) {
    await notTested.part(
      `the upgrade after its waived failure, which left ${idsOf(unreached)} undecided`,
    );
  }
  annotate(annotationsOf(undecided, undefined, report.warnings));
  const concluded = conclude({ ...report, verdict, reasons }, inputs.failOnInconclusive);
  const isTolerated = inputs.failOn !== 'warning' || hasNoWarnings(report);
  return { outcome: isTolerated ? concluded : 'failure', verdict };
}

function showWayAfter(
  { verdict, violations, unwaived }: Review,
  { linted }: Upgrade,
): Promise<void> {
  if (verdict !== 'fail') return showWayThrough(wayAfter[verdict]);
  if (violations.length > 0) {
    return showWayThrough(
      `A consistency violation (${idsOf(violations)}) cannot be waived. Apply the fix that the report names, or split the change into steps that each pass.`,
    );
  }
  if (!linted?.sides.base) {
    return showWayThrough(
      'Fix the change. To waive the failure, first correct what lint could not read.',
    );
  }
  const rules = predictingRules([...linted.findings, ...linted.suppressed], linted.sides.head);
  const entries = entriesFor(unwaived, rules, wholeOf(linted.sides.base));
  return showWaiverLines(entries, wholeOf(linted.sides.head), linted);
}

function idsOf(findings: readonly Finding[]): string {
  return [...new Set(findings.map(({ id }) => id))].join(', ');
}
