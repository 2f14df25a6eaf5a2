/** Compares the failover of the fresh install with that of the base. */

import { type FailoverFacts, failoverFacts } from '../../checker/failover-facts.ts';
import { indexEvidence } from '../../checker/index-evidence.ts';
import { regressionRule, safeguardRule } from '../../lint/rules/upgrade.ts';
import { readEvidence } from '../../stored/stored-evidence.ts';
import { oncePerRun } from '../../trials/trial.ts';
import type { ComparedChange } from '../change.ts';
import { hidesSaveRules, mayHaveRunNewScript } from '../compare/regressions.ts';
import { regressionsOf } from '../compare/steady-facts.ts';
import type { Block, RunningContext } from '../context.ts';
import type { Difference, Regression } from '../result.ts';
import type { LintedChange } from './lint-change.ts';
import { repeats, stopOfBase, withRepeats } from './repeated-facts.ts';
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
  const seen = state.failover ? null : state.factsOfBase;
  const now = seen && state.fresh && factsOf(state.fresh);
  if (!seen || !now) return null;
  const old = await withOwnStops(context, seen, hasControl);
  for (const text of uncompared(old, now))
    state.notes.push({ level: 'notice', title: 'not compared with the base', text });
  // Lint has blocked, or waived, the removal of a safeguard that it can read.
  const isLinted = linted.result.suppressed.some(({ id }) => id === safeguardRule.id);
  const { id } = regressionRule;
  const { base, head } = change;
  const waiver = newWaivers(entriesOf(head), entriesOf(base), [id]).find((one) => one.id === id);
  const { regressions: found, isOpen } = await withRepeats(context, {
    facts: { base: old, change: now },
    mayRepeat: hasControl && !waiver,
    regressionsOf: (facts) =>
      regressionsBetween(change, [facts.base, facts.change], differences).filter(
        ({ kind }) => kind !== 'safeguard-removed' || !isLinted,
      ),
    factsOf,
  });
  // What would be a regression in the other direction is a cure.
  for (const one of regressionsBetween({ base: head, head: base }, [now, old], differences))
    if (one.isSure && !repeats[one.kind]) state.curedFacts.add(one.rule ?? one.kind);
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
  state.hasOpenRegression = isOpen;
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

/** A stop that may have run the change's script says nothing of the base, which then gets a run. */
async function withOwnStops(
  context: RunningContext,
  facts: FailoverFacts,
  hasControl: boolean,
): Promise<FailoverFacts> {
  const { base, head } = context.change;
  if (!mayHaveRunNewScript(facts, base.source, head.source)) return facts;
  const trial = hasControl ? await stopOfBase(context) : null;
  return { ...facts, stops: (trial && factsOf(trial)?.stops) ?? [] };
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
    ...([old, now].some(hidesSaveRules)
      ? ['save rules that the files do not spell out, because the server did not tell its own']
      : []),
  ];
}
