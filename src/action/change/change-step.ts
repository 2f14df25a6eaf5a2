import type { IgnoreEntry } from '../../kube/ignore-annotation.ts';
import { isComparison } from '../../lint/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import { upgradeFault } from '../../model/fault.ts';
import type { Plan } from '../../model/plan.ts';
import { escapedCell } from '../../report/markdown.ts';
import { hasUpgrade } from '../../source/upgrade/upgraded-plan.ts';
import { commentNote, commentVerdict } from '../comment.ts';
import type { ActionInputs } from '../inputs.ts';
import { annotateFindings } from '../lint-step.ts';
import { setOutputs } from '../outputs.ts';
import { installStep, maskPassword, runStep, type StepResult } from '../run-step.ts';
import { logFolded, logText } from '../step-log.ts';
import { announce } from '../summary.ts';
import { requireBase } from './base-checkout.ts';
import { haveRoutesChanged } from './changed-routes.ts';
import { compareWithBase } from './compare-with-base.ts';
import {
  gateChange,
  gateClients,
  type LintedChange,
  lintChange,
  predictingRules,
  waiversOf,
} from './lint-change.ts';
import { NotTested } from './not-tested.ts';
import { routesStep } from './routes-step.ts';
import { secondRedis } from './second-redis.ts';
import { type Upgrade, upgradeStep } from './upgrade-step.ts';
import { showWayThrough, wayAfter } from './waiver-line.ts';

type Outcome = StepResult['outcome'];

/**
 * The Action with `base`: no fault for a change that leaves Redis as it is; otherwise lint, the
 * plan's run, the clients' routes and the upgrade from the base, until one of them fails.
 */
export async function changeStep(
  base: string,
  plan: Plan,
  inputs: ActionInputs,
  signal: AbortSignal,
  run: typeof runStep = runStep,
  install: typeof installStep = installStep,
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
  const notTested = new NotTested();
  const routes = baseSettings && { base, baseSettings, plan, inputs, notTested, install };
  if (whyRun === null) {
    const linted = await lintChange({ base, baseSettings, plan, inputs, notTested }, signal);
    if ((await gateClients(linted, inputs)) === 'failure') return 'failure';
    if (routes && changesRoutes(linted, plan)) {
      const { outcome, verdict } = await routesStep(routes, null, signal);
      setOutputs({ verdict });
      if (outcome === 'failure') return 'failure';
      if (verdict === 'pass')
        commentVerdict('pass', 'Redis is unchanged', "Only its clients' routes were tested.");
      return notTested.conclude(inputs.failOn);
    }
    if ((await notTested.conclude(inputs.failOn)) === 'failure') return 'failure';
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
  const linted = await lintChange({ base, baseSettings, plan, inputs, notTested }, signal);
  try {
    if (linted && (await gateChange(linted, inputs)) === 'failure') return 'failure';
    const waivers = await announceWaivers(linted);
    const tested = await withOneRedis({ plan, inputs }, linted, notTested);
    const first = await run(tested.plan, tested.inputs, signal);
    if (first.outcome === 'failure') {
      await showWayThrough(wayAfter[first.verdict]);
      return 'failure';
    }
    const isSameRedis = 'why' in from && from.level === 'notice';
    const compared =
      routes && first.events && (!isSameRedis || changesRoutes(linted, plan))
        ? await routesStep(routes, first.events(), signal)
        : first;
    if (compared.outcome === 'failure') return 'failure';
    if ('why' in from) {
      await notTested.skipped(upgradeFault, from.why, from.level);
    } else {
      const soFar = compared.verdict === 'pass' ? first : compared;
      const upgrade = { ...tested, base, from, first: soFar, linted, waivers, notTested, run };
      if ((await upgradeStep(upgrade, signal)) === 'failure') return 'failure';
    }
    return await notTested.conclude(inputs.failOn);
  } finally {
    // The runner keeps the first ten annotations of a level, so lint's come after the runs'.
    const findings = linted?.findings ?? [];
    const sorted = findings.toSorted((a, b) => Number(isComparison(b)) - Number(isComparison(a)));
    if (sorted.length > 0) logFolded("lint's annotations", () => annotateFindings(sorted));
  }
}

function changesRoutes(linted: LintedChange | null, { setup, faults }: Plan): boolean {
  if (!linted?.sides.base || faults.assertOnly) return false;
  return haveRoutesChanged(linted.sides.head, linted.sides.base, setup);
}

/** Reviewers see each new waiver, also one that no run needs. */
async function announceWaivers(linted: LintedChange | null): Promise<readonly IgnoreEntry[]> {
  if (!linted?.sides.base) return [];
  const rules = linted.suppressed.filter(isComparison).map(({ id }) => id);
  const predicting = predictingRules(linted.suppressed, linted.sides.head);
  const isForRun = ({ id }: IgnoreEntry): boolean => !rules.includes(id) || predicting.includes(id);
  const waivers = waiversOf(linted);
  for (const waiver of waivers) {
    const { id, reason } = waiver;
    const what = rules.includes(id) ? `what the rule ${id} predicts` : `a failure of ${id}`;
    const where = isForRun(waiver) ? 'in its upgrade' : 'for a workload that the run leaves out';
    const text = `this change accepts ${what} ${where}${reason === null ? '' : `: ${reason}`}`;
    await announce('warning', 'waiver', text);
    commentNote(`⚠️ **Waiver:** ${escapedCell(text)}`);
  }
  return waivers.filter(isForRun);
}

type Tested = Pick<Upgrade, 'plan' | 'inputs'>;

/** A run tests one Redis, so beside a new one the step goes on with that of the base. */
async function withOneRedis(
  { plan, inputs }: Tested,
  linted: LintedChange | null,
  notTested: NotTested,
): Promise<Tested> {
  const { head, base } = linted?.sides ?? {};
  const second =
    head && base && plan.setup.selector === null && secondRedis(head.objects, base.objects);
  if (!second) return { plan, inputs };
  const { selector, warning } = second;
  await notTested.part(warning);
  const source = { ...inputs.source, values: { ...inputs.source.values, selector } };
  return { plan: { ...plan, setup: { ...plan.setup, selector } }, inputs: { ...inputs, source } };
}
