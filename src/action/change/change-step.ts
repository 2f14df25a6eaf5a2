import { UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { allowingHelmfile } from '../../model/release-file.ts';
import type { Report } from '../../model/report.ts';
import { escapedCell } from '../../report/markdown.ts';
import { hasUpgrade } from '../../source/upgrade/upgraded-plan.ts';
import type { ActionInputs } from '../inputs.ts';
import { lintStep } from '../lint-step.ts';
import { setOutputs } from '../outputs.ts';
import { maskPassword, runStep, type StepResult } from '../run-step.ts';
import { logAnnotation, logText } from '../step-log.ts';
import { addToSummary } from '../summary.ts';
import { requireBase } from './base-checkout.ts';
import { compareWithBase, planFile } from './compare-with-base.ts';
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
  const { whyRun, from } = await compareWithBase(base, plan, inputs, signal);
  setOutputs({ changed: String(whyRun !== null), 'upgrade-verdict': 'skipped' });
  if (whyRun === null) {
    await notice('no run', 'the set-up, the plan and the workflow are the same as in the base');
    setOutputs({ verdict: 'pass' });
    return 'success';
  }
  logText(`testing, because ${whyRun}`);
  if ((await lintFirst(plan, inputs, signal)) === 'failure') return 'failure';
  const first = await run(plan, inputs, signal);
  if (first.outcome === 'failure') return 'failure';
  if (typeof from === 'string') return skipUpgrade(from);

  const file = await planFile(inputs.planPath, signal);
  const settings = {
    values: { ...file?.values, ...inputs.source.values },
    origins: { ...file?.origins, ...inputs.source.origins },
  };
  const upgrade = await upgradeFromBase({ base, from, to: plan, settings }, signal);
  if (typeof upgrade === 'string') return skipUpgrade(upgrade);
  logText('testing the upgrade from the base');
  // These stay if the step is killed.
  setOutputs({ verdict: 'error', 'upgrade-verdict': 'error' });
  let isBaseBroken = false;
  const { outcome, verdict } = await run(
    upgrade,
    { ...inputs, baseline: null, verifyFix: false },
    signal,
    {
      isSetAside(report) {
        isBaseBroken = neverFormed(report);
        return isBaseBroken;
      },
    },
  );
  if (isBaseBroken) {
    setOutputs({ verdict: first.verdict, 'upgrade-verdict': 'skipped' });
    return skipUpgrade(`the base's set-up does not become healthy; see ${upgrade.reportDir}`);
  }
  setOutputs({ verdict: verdict === 'pass' ? first.verdict : verdict, 'upgrade-verdict': verdict });
  return outcome;
}

/** Such a failure is the base's, and would block the pull request that repairs it. */
function neverFormed({ faults, checks }: Report): boolean {
  return (
    faults.length === 0 &&
    checks.some(({ id, verdict }) => id === 'topology-formed' && verdict === 'fail')
  );
}

/** What lint cannot read is left to the run, which knows the cluster and fails if it cannot either. */
async function lintFirst(plan: Plan, inputs: ActionInputs, signal: AbortSignal): Promise<Outcome> {
  const { runHelmfile } = allowingHelmfile(plan).setup;
  const values = { ...inputs.source.values, ...(runHelmfile && { runHelmfile }) };
  try {
    return await lintStep({ ...inputs, source: { ...inputs.source, values } }, signal);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    await notice('lint skipped', error.message);
    return 'success';
  }
}

async function skipUpgrade(why: string): Promise<Outcome> {
  await notice('upgrade skipped', why);
  return 'success';
}

async function notice(what: string, why: string): Promise<void> {
  logAnnotation('notice', why, { title: `redis-k8s-chaos: ${what}` });
  await addToSummary(`### redis-k8s-chaos: ${what}\n\n${escapedCell(why)}\n`);
}
