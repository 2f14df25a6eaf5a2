import { isComparison } from '../../lint/catalogue.ts';
import { ImageGoneError, UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import type { Report } from '../../model/report.ts';
import { matchImage } from '../../provider/embedded/agent/image/image-match.ts';
import { escapedCell } from '../../report/markdown.ts';
import { hasUpgrade } from '../../source/upgrade/upgraded-plan.ts';
import { commentNote, commentVerdict } from '../comment.ts';
import type { ActionInputs } from '../inputs.ts';
import { annotateFindings } from '../lint-step.ts';
import { setOutputs } from '../outputs.ts';
import { maskPassword, runStep, type StepResult } from '../run-step.ts';
import { logFolded, logText } from '../step-log.ts';
import { announce, announceSkip } from '../summary.ts';
import { requireBase } from './base-checkout.ts';
import {
  type BaseSetup,
  type Comparison,
  compareWithBase,
  planFile,
  settingsOf,
} from './compare-with-base.ts';
import { gateChange, gateClients, lintChange } from './lint-change.ts';
import { upgradeFromBase } from './upgrade-from-base.ts';

type Outcome = StepResult['outcome'];

/**
 * The Action with `base`: nothing for a change that leaves Redis as it is; otherwise lint, the
 * plan's run and the upgrade from the base, until one of them fails.
 */
export async function changeStep(
  base: string,
  plan: Plan,
  inputs: ActionInputs,
  signal: AbortSignal,
  run: typeof runStep = runStep,
): Promise<Outcome> {
  if (hasUpgrade(plan)) {
    throw new UsageError('input base: it adds the upgrade itself, so the plan must not name one');
  }
  await requireBase(base);
  maskPassword(plan);
  const {
    whyRun,
    from,
    baseSettings,
    weakened = [],
  } = await compareWithBase(base, plan, inputs, signal);
  setOutputs({ changed: String(whyRun !== null), 'upgrade-verdict': 'skipped' });
  if (whyRun === null) {
    const ofClients = await gateClients({ base, baseSettings, plan, inputs }, signal);
    if (ofClients === 'failure') return 'failure';
    const why = 'the set-up, the plan and the workflow are the same as in the base';
    await announce('notice', 'no run', why);
    commentVerdict('pass', 'Redis is unchanged', `Nothing was tested, because ${why}.`);
    setOutputs({ verdict: 'pass' });
    return 'success';
  }
  logText(`testing, because ${whyRun}`);
  if (weakened.length > 0) {
    // This fails no step, because a required check would then forbid any such change to the plan.
    const why = `this change is judged by its own plan, which may allow more than the base's: ${weakened.join('; ')}`;
    await announce('warning', 'assertions changed', why, inputs.planPath);
    commentNote(`⚠️ **Assertions changed:** ${escapedCell(why)}`);
  }
  const linted = await lintChange({ base, baseSettings, plan, inputs }, signal);
  try {
    if (linted && (await gateChange(linted, inputs)) === 'failure') return 'failure';
    return await runAndUpgrade({ base, from, plan, inputs, run }, signal);
  } finally {
    // The runner keeps the first ten annotations of a level, so lint's come after the runs'.
    const findings = linted?.findings ?? [];
    const sorted = findings.toSorted((a, b) => Number(isComparison(b)) - Number(isComparison(a)));
    if (sorted.length > 0) logFolded("lint's annotations", () => annotateFindings(sorted));
  }
}

interface Runs {
  readonly base: string;
  readonly from: Comparison['from'];
  readonly plan: Plan;
  readonly inputs: ActionInputs;
  readonly run: typeof runStep;
}

async function runAndUpgrade(
  { base, from, plan, inputs, run }: Runs,
  signal: AbortSignal,
): Promise<Outcome> {
  const first = await run(plan, inputs, signal);
  if (first.outcome === 'failure') return 'failure';
  if ('why' in from) return skipUpgrade(inputs, from.why, from.level);
  // The embedded provider refuses such a set-up before any pod could fail to pull.
  const unknown = from.droppedImages.find((image) => matchImage(image) === null);
  if (plan.provider.name === 'embedded' && unknown !== undefined) {
    return skipUpgrade(inputs, `the embedded provider cannot pull the base's image ${unknown}`);
  }

  const settings = settingsOf(await planFile(inputs.planPath, signal), inputs);
  const upgrade = await upgradeFromBase({ base, from: from.plan, to: plan, settings }, signal);
  if (typeof upgrade === 'string') return skipUpgrade(inputs, upgrade);
  logText('testing the upgrade from the base');
  // These stay if the step is killed.
  setOutputs({ verdict: 'error', 'upgrade-verdict': 'error' });
  let baseDefect: string | null = null;
  const { outcome, verdict } = await run(
    upgrade,
    { ...inputs, baseline: null, verifyFix: false },
    signal,
    {
      freshRun: plan.reportDir,
      isSetAside(report, failure) {
        baseDefect = defectOfBase(from, report, failure);
        return baseDefect !== null;
      },
    },
  );
  if (baseDefect !== null) {
    setOutputs({ verdict: first.verdict, 'upgrade-verdict': 'skipped' });
    return skipUpgrade(inputs, `${baseDefect}; see ${upgrade.reportDir}`);
  }
  setOutputs({ verdict: verdict === 'pass' ? first.verdict : verdict, 'upgrade-verdict': verdict });
  return outcome;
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
  const neverFormed = checks.some(
    ({ id, verdict }) => id === 'topology-formed' && verdict === 'fail',
  );
  return failure === null && neverFormed ? "the base's set-up does not become healthy" : null;
}

async function skipUpgrade(
  { failOn }: ActionInputs,
  why: string,
  level: 'notice' | 'warning' = 'warning',
): Promise<Outcome> {
  await announceSkip(level, 'upgrade skipped', why);
  if (level === 'notice' || failOn !== 'warning') return 'success';
  const failure = 'fail-on is warning, and the upgrade was skipped';
  await announce('error', 'warnings', failure);
  commentVerdict('fail', failure);
  return 'failure';
}
