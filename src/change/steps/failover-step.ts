/** Compares the failover of the fresh install with that of the base, from runs that were made anyway. */
import { indexEvidence } from '../../checker/index-evidence.ts';
import { reasonPlaceholder } from '../../kube/ignore-annotation.ts';
import { regressionRule } from '../../lint/rules/upgrade.ts';
import { yaml } from '../../model/verdict/fix.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { readEvidence } from '../../stored/stored-evidence.ts';
import type { Trial } from '../../trials/trial.ts';
import type { ComparedChange } from '../change.ts';
import { type FailoverFacts, failoverFacts } from '../compare/failover-facts.ts';
import { regressionsOf } from '../compare/regressions.ts';
import type { Block, RunningContext } from '../context.ts';
import type { Difference, Regression, UnblockingAdvice } from '../result.ts';
import type { LintedChange } from './lint-change.ts';
import { waiverLines } from './waiver-line.ts';
import { entryOfRule, newWaivers } from './waivers.ts';

/** To be read when the run has ended, because a later run may take its folder. Null after an error. */
export function factsOf({ report, reportDir, failure }: Trial): FailoverFacts | null {
  if (failure !== null || report.verdict === 'error' || report.faults.length === 0) return null;
  return failoverFacts(indexEvidence(readEvidence(reportDir, report)), report);
}

export function regressionsBetween(
  { base, head }: ComparedChange,
  [old, now]: readonly [FailoverFacts, FailoverFacts],
  differences: readonly Difference[] = [],
): readonly Regression[] {
  return regressionsOf(
    { facts: old, source: base.source, assert: base.plan.assert },
    { facts: now, source: head.source, assert: head.plan.assert },
    differences,
  );
}

/** Does nothing until a run of the base is there, and nothing a second time. */
export async function failoverStep(
  context: RunningContext,
  linted: LintedChange,
  differences: readonly Difference[],
): Promise<Block | null> {
  const { state, change, failOn } = context;
  const old = state.failover ? null : state.factsOfBase;
  const now = old && state.fresh && factsOf(state.fresh);
  if (!old || !now) return null;
  for (const text of uncompared(old, now))
    state.notes.push({ level: 'notice', title: 'not compared with the base', text });
  const found = regressionsBetween(change, [old, now], differences);
  const waiver = found.length > 0 ? waiverOf(change) : null;
  if (waiver !== null) {
    const text = `this change accepts ${waiver}: ${found.map(({ message }) => message).join('; ')}`;
    state.warn('waiver', text, { isWaiver: true });
  }
  // A change cannot turn the blocks off for itself.
  const isOn = [change.base, change.head].some(({ plan }) => plan.assert.blockRegressions);
  const regressions = found.map((one) => ({
    ...one,
    blocks: waiver === null && ((isOn && one.isSure) || failOn === 'warning'),
    isWaived: waiver !== null,
  }));
  state.failover = { baseOutageMs: old.outageMs, outageMs: now.outageMs, regressions };
  if (!regressions.some(({ blocks }) => blocks)) return null;
  state.judged('fail');
  const isSure = isOn && found.some((one) => one.isSure);
  return {
    reason: isSure
      ? 'this change makes the failover worse'
      : 'fail-on is warning, and the failover was worse than in the base',
    waysThrough: await waysThrough(context, linted),
  };
}

function uncompared(old: FailoverFacts, now: FailoverFacts): readonly string[] {
  const lacks = (has: (facts: FailoverFacts) => unknown): string | null =>
    has(old) ? (has(now) ? null : 'the fresh install') : 'the base';
  const [stops, timers] = [lacks(({ stops }) => stops.length), lacks(({ timers }) => timers)];
  return [
    ...(stops
      ? [`the handover and the grace period, because ${stops} had no decided deletion of a master`]
      : []),
    ...(timers && (old.timers || now.timers)
      ? [`the predicted outage, because no timeout of ${timers} is known`]
      : []),
  ];
}

/** The entry or the reason by which this change, and not an earlier one, accepts a worse failover. */
function waiverOf({ base, head }: ComparedChange): string | null {
  const { id } = regressionRule;
  const entry = newWaivers(allObjects(head.source), allObjects(base.source), [id]).find(
    (one) => one.id === id,
  );
  const { acceptRegression } = head.plan.assert;
  const isNew = ![undefined, reasonPlaceholder, base.plan.assert.acceptRegression].includes(
    acceptRegression,
  );
  const reason = entry ? entry.reason : acceptRegression;
  return entry || isNew ? `${id}${reason ? ` (${reason})` : ''}` : null;
}

async function waysThrough(
  { change: { base, head }, planPath }: RunningContext,
  { result }: LintedChange,
): Promise<readonly UnblockingAdvice[]> {
  const entry = entryOfRule(regressionRule.id, allObjects(base.source));
  const ways = await waiverLines([entry], allObjects(head.source), result);
  if (ways.some(({ snippet }) => snippet)) return ways;
  const text = `Fix the change. No value of the chart can carry a waiver, so if you accept its effect, set this in ${planPath ?? 'a plan file'}, with a new reason in place of ${reasonPlaceholder}.`;
  return [{ text, snippet: yaml('assert:', `  acceptRegression: ${reasonPlaceholder}`) }];
}
