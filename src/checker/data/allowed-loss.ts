import type { Finding } from '../../model/verdict/finding.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { dataExemption } from './exemptions.ts';

/** What a finding says when `--loss any` is why it passes. */
export const allowedByPlan = '--loss any allows that';

export const allowedLoss = dataExemption('loss-allowed', 'lost data', allowedByPlan);

/** What a finding says when missing data may be no fault of the set-up. */
export const howToAllow = 'if this data may be lost, as in a cache, add --loss any';

/** Whether the plan declares that the data may go (`--loss any`). */
export function allowsAnyLoss({ plan }: Pick<RunIndex, 'plan'>): boolean {
  return plan.assert.loss === 'any';
}

/** A finding that saw nothing but a loss, as a pass that says what was lost. */
export function asAllowedLoss({ id, observed, evidence }: Finding, expected: string): Finding {
  const note = `${observed}; ${allowedByPlan}`;
  return {
    id,
    verdict: 'pass',
    expected,
    observed,
    evidence,
    note,
    dataLoss: 'allowed',
    exemptions: [allowedLoss],
  };
}

/**
 * `data-kept` under `--loss any`: keys may be missing, but none may have a value that nobody wrote.
 * Without the flag, a finding that it would decide names it.
 */
export function withAllowedLoss(finding: Finding, run: RunIndex): Finding {
  const isUnexplained = finding.dataLoss === 'unexplained';
  if (!allowsAnyLoss(run)) {
    return isUnexplained ? { ...finding, observed: `${finding.observed}; ${howToAllow}` } : finding;
  }
  const expected = 'keys may be missing (--loss any); those that remain have their values';
  if (finding.verdict === 'fail') {
    if (!hasChangedValues(run)) return asAllowedLoss(finding, expected);
    const observed = `${finding.observed}; --loss any allows missing keys, but no changed values`;
    return { ...finding, expected, observed, contradiction: 'sure' };
  }
  return isUnexplained ? asAllowedLoss(finding, expected) : { ...finding, expected };
}

function hasChangedValues({ events }: RunIndex): boolean {
  const canaries = ofKind(events, 'canary').filter(
    ({ purpose, error, value }) => purpose === 'canary' && error === null && value !== null,
  );
  const values = Map.groupBy(canaries, ({ key }) => key);
  return (
    [...values.values()].some((reads) => new Set(reads.map(({ value }) => value)).size > 1) ||
    ofKind(events, 'data-verified').some(({ changed }) => changed > 0)
  );
}
