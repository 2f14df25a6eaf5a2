/** Whether a run blocks the change, and what to do then where no waiver applies. */

import { describeError, UsageError } from '../../model/errors.ts';
import { isFailure } from '../../model/verdict/finding.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { afterDecided } from '../../report/decided.ts';
import { withStalledHost } from '../../report/text/host-text.ts';
import { isInterrupted } from '../../run/run.ts';
import type { Block, ChangeContext } from '../context.ts';
import type { ChangeRun, UnblockingAdvice } from '../result.ts';

const wayAfter: Readonly<Record<Exclude<Verdict, 'fail'>, string>> = {
  inconclusive:
    'An inconclusive run cannot be waived. Run the check again. If the result stays, follow the advice in the report.',
  pass: 'Fix what the warnings name, or set fail-on to error.',
  error: 'Correct what the log names, and run the check again.',
};

export function blockAfter(verdict: Verdict, reason: string): Block {
  return { reason, waysThrough: verdict === 'fail' ? [] : [{ text: wayAfter[verdict] }] };
}

export function isBlocking(verdict: Verdict, { failOnInconclusive }: ChangeContext): boolean {
  return verdict === 'inconclusive' ? failOnInconclusive : verdict !== 'pass';
}

const subjects = {
  'fresh-install': 'a fresh install',
  upgrade: 'the upgrade from the base',
  'hidden-step': 'a fault behind a failure',
  'hard-start': 'a hard start',
};
const outcomes = {
  fail: 'fails',
  inconclusive: 'is inconclusive',
  error: 'could not be completed',
};

/** The budget that would accept each outage of a fresh install that ended too late, with no other failure to cause it. */
function budgetAdvice(
  { stage, report }: ChangeRun,
  { failures }: ChangeContext['state'],
): readonly UnblockingAdvice[] {
  const late = report.checks.filter((one) => isFailure(one) && one.neededBudgetMs !== undefined);
  const needed = late.flatMap((one) => one.neededBudgetMs ?? []);
  const isAlone = failures.every(
    ({ check, change }) => change.failed === 0 || late.some(({ id }) => id === check),
  );
  if (stage !== 'fresh-install' || needed.length === 0 || !isAlone) return [];
  const seconds = Math.ceil(Math.max(...needed) / 1000);
  const text = `To accept this outage for good, set assert.outageBudget in the plan to ${seconds}s, or more to allow for variation.`;
  return [{ text }];
}

/** A report that lacks its waived or old failures would seem to have decided more than the run did. */
export function openingWithDecided(
  { report }: ChangeRun,
  { notes, failures }: ChangeContext['state'],
  text: string,
): string {
  return failures.length > 0 || notes.some(({ isWaiver }) => isWaiver)
    ? text
    : afterDecided(report, text);
}

/**
 * Adds a run to the state.
 * @throws the run's failure, if that is bad input or an interruption
 */
export function gateRun(run: ChangeRun, failure: unknown, context: ChangeContext): Block | null {
  if (failure instanceof UsageError || isInterrupted(failure)) throw failure;
  const { state, failOn } = context;
  const verdict = failure === null ? run.report.verdict : 'error';
  state.runs.push(run);
  state.judged(verdict);
  if (run.stage === 'upgrade') state.upgradeVerdict = verdict;
  if (failure !== null && run.report.verdict !== 'error')
    state.skipped('rest of the run', describeError(failure));
  const { outsideMasters } = run.report;
  // Even a tolerated inconclusive run must end the check here, or the next run would connect again.
  if (outsideMasters) {
    const reason = `the set-up connected to ${outsideMasters.join(', ')}, outside the test cluster`;
    return {
      reason,
      waysThrough: [{ text: 'Confine the pods: run on kind, without provider.confine: false.' }],
    };
  }
  if (verdict !== 'pass' && isBlocking(verdict, context)) {
    const outcome = `the test of ${subjects[run.stage]} ${outcomes[verdict]}`;
    const block = blockAfter(
      verdict,
      verdict === 'inconclusive'
        ? openingWithDecided(run, state, outcome)
        : withStalledHost(run.report, outcome),
    );
    return {
      ...block,
      waysThrough: [...block.waysThrough, ...budgetAdvice(run, state)],
    };
  }
  const ids = run.report.warnings?.map(({ id }) => id).join(', ');
  return failOn === 'warning' && ids
    ? blockAfter('pass', `fail-on is warning, and the report has warnings: ${ids}`)
    : null;
}
