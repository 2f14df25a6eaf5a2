/** Compares the failover of the fresh install with that of the base, from runs that were made anyway. */

import { type FailoverFacts, failoverFacts, type Stop } from '../../checker/failover-facts.ts';
import { indexEvidence } from '../../checker/index-evidence.ts';
import { regressionRule, safeguardRule } from '../../lint/rules/upgrade.ts';
import { UsageError } from '../../model/errors.ts';
import { defaultFault } from '../../model/fault.ts';
import { readEvidence } from '../../stored/stored-evidence.ts';
import type { Deployment, Planning } from '../../trials/planner.ts';
import { oncePerRun } from '../../trials/trial.ts';
import type { ComparedChange } from '../change.ts';
import { runsNeeded } from '../compare/blame.ts';
import { regressionsOf } from '../compare/steady-facts.ts';
import type { Block, RunningContext } from '../context.ts';
import type { Difference, Regression } from '../result.ts';
import { expectRun } from './experiment.ts';
import type { LintedChange } from './lint-change.ts';
import { runsWith } from './listed-runs.ts';
import { waiverLines } from './waiver-line.ts';
import { entriesOf, entryOfRule, newWaivers } from './waivers.ts';

/** Null after an error. */
export const factsOf = oncePerRun(({ report, reportDir, failure }): FailoverFacts | null => {
  if (failure !== null || report.verdict === 'error' || report.faults.length === 0) return null;
  return failoverFacts(indexEvidence(readEvidence(reportDir, report)), report);
});

export function regressionsBetween(
  { base, head }: Pick<ComparedChange, 'base' | 'head'>,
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
  hasControl: boolean,
): Promise<Block | null> {
  const { state, change, failOn } = context;
  const old = state.failover ? null : state.factsOfBase;
  const now = old && state.fresh && factsOf(state.fresh);
  if (!old || !now) return null;
  for (const text of uncompared(old, now))
    state.notes.push({ level: 'notice', title: 'not compared with the base', text });
  // Lint has blocked, or waived, the removal of a safeguard that it can read.
  const isLinted = linted.result.suppressed.some(({ id }) => id === safeguardRule.id);
  const found = (await withRepeats(context, [old, now], differences, hasControl)).filter(
    ({ kind }) => kind !== 'safeguard-removed' || !isLinted,
  );
  const { id } = regressionRule;
  const { base, head } = change;
  // What would be a regression in the other direction is a cure.
  for (const one of regressionsBetween({ base: head, head: base }, [now, old], differences))
    if (one.isSure && !one.needsRepeats) state.curedFacts.add(one.rule ?? one.kind);
  const waiver = newWaivers(entriesOf(head), entriesOf(base), [id]).find((one) => one.id === id);
  if (waiver && found.length > 0) {
    const entry = waiver.reason ? `${id} (${waiver.reason})` : id;
    const text = `this change accepts ${entry}: ${found.map(({ message }) => message).join('; ')}`;
    state.warn('waiver', text, { isWaiver: true });
  }
  const regressions = found.map((one) => ({
    ...one,
    blocks: !waiver && (one.isSure || failOn === 'warning'),
    isWaived: waiver !== undefined,
  }));
  state.failover = { baseOutageMs: old.outageMs, outageMs: now.outageMs, regressions };
  if (!regressions.some(({ blocks }) => blocks)) return null;
  state.judged('fail');
  const isBlamed = found.some((one) => one.isSure);
  return {
    reason: isBlamed
      ? 'this change makes the failover worse'
      : 'fail-on is warning, and the failover was worse than in the base',
    isBlamed,
    waysThrough: await waiverLines([entryOfRule(id, base)], head, linted.result, isBlamed),
  };
}

/** A fact that timing can decide is sure only after as many runs of each side as a failure needs. */
async function withRepeats(
  context: RunningContext,
  [old, now]: readonly [FailoverFacts, FailoverFacts],
  differences: readonly Difference[],
  hasControl: boolean,
): Promise<readonly Regression[]> {
  const { change, state, runs } = context;
  const first = regressionsBetween(change, [old, now], differences);
  if (!first.some(({ isSure, needsRepeats }) => isSure && needsRepeats)) return first;
  const deletion = state.fresh?.report.faultList.steps.findLast(
    (one) => one.fault === defaultFault,
  );
  const attempts = deletion && hasControl && runsWith(context, [deletion], 'hook', 'one deletion');
  const further = (['base', 'change'] as const).flatMap((side) =>
    Array.from({ length: runsNeeded[side] - 1 }, (_, at) => ({ side, number: at + 1 })),
  );
  const stops = { base: [...old.stops], change: [...now.stops] };
  let isWhole = Boolean(attempts);
  if (attempts) {
    for (const { side, number } of further) expectRun(runs, 'needed', () => attempts[side](number));
    for (const { side, number } of further) {
      const own = await stopsIn(runs, () => attempts[side](number));
      stops[side].push(...own);
      isWhole &&= own.length > 0;
    }
  }
  const repeated = regressionsBetween(
    change,
    [
      { ...old, stops: stops.base },
      { ...now, stops: stops.change },
    ],
    differences,
  );
  return [
    ...first.filter(({ needsRepeats }) => !needsRepeats),
    ...repeated.flatMap((one) =>
      one.needsRepeats ? { ...one, isSure: one.isSure && isWhole } : [],
    ),
  ];
}

/** None if the run cannot be made, or ends with an error. */
async function stopsIn(runs: Planning, deployment: () => Deployment): Promise<readonly Stop[]> {
  try {
    const { head, plan } = deployment();
    return factsOf(await runs.run(head, plan))?.stops ?? [];
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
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
