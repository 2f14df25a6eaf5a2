import { howToAllow } from '../../model/text/flag-advice.ts';
import type { Exemption } from '../../model/verdict/exemption.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { dataExemption } from './exemptions.ts';

/** What lets a run lose any data. */
export interface AnyLoss {
  /** For the brackets in what a check expects. */
  readonly name: string;
  /** Its reason is what a finding says of a loss. */
  readonly exemption: Exemption;
}

const byPlan: AnyLoss = {
  name: '--loss any',
  exemption: dataExemption('loss-allowed', 'lost data', '--loss any allows that'),
};

const byBase: AnyLoss = {
  name: "the base's data ends with its pod",
  exemption: dataExemption(
    'loss-of-base',
    'lost data',
    'the base loses its data whenever its pod is replaced',
  ),
};

type Evidence = Pick<RunIndex, 'plan' | 'events'>;

/** The only server of a pull request's base, if its data ends with its pod and the upgrade replaced that. */
export function replacedOnlyCopy({ plan, events }: Evidence): string | null {
  if (!plan.faults.fromBase) return null;
  const snapshots = ofKind(events, 'snapshot').filter(({ faultId }) => faultId === 'f1');
  const [only, ...others] = snapshots.filter(({ stage }) => stage === 'before');
  if (!only?.endsWithPod || others.length > 0) return null;
  return snapshots.some(({ stage, uid }) => stage === 'after' && uid === only.uid)
    ? null
    : only.pod;
}

/** Null when the data must be kept. */
export function anyLossOf(run: Evidence): AnyLoss | null {
  if (run.plan.assert.loss === 'any') return byPlan;
  return replacedOnlyCopy(run) === null ? null : byBase;
}

export function allowsAnyLoss(run: Evidence): boolean {
  return anyLossOf(run) !== null;
}

/** A finding that saw nothing but a loss, as a pass that says what was lost. */
export function asAllowedLoss(
  { id, observed, evidence }: Finding,
  expected: string,
  { exemption }: AnyLoss,
): Finding {
  const note = `${observed}; ${exemption.reason}`;
  return {
    id,
    verdict: 'pass',
    expected,
    observed,
    evidence,
    note,
    dataLoss: 'allowed',
    exemptions: [exemption],
  };
}

/**
 * `data-kept` under `--loss any`: keys may be missing, but none may have a value that nobody wrote.
 * Without the flag, a finding that it would decide names it.
 */
export function withAllowedLoss(finding: Finding, run: RunIndex): Finding {
  const isUnexplained = finding.dataLoss === 'unexplained';
  const anyLoss = anyLossOf(run);
  if (anyLoss === null) {
    return isUnexplained ? { ...finding, observed: `${finding.observed}; ${howToAllow}` } : finding;
  }
  const expected = `keys may be missing (${anyLoss.name}); those that remain have their values`;
  if (finding.verdict === 'fail') {
    if (!hasChangedValues(run)) return asAllowedLoss(finding, expected, anyLoss);
    const allows = anyLoss === byPlan ? '--loss any allows' : 'the base explains';
    const observed = `${finding.observed}; ${allows} missing keys, but no changed values`;
    return { ...finding, expected, observed, contradiction: 'sure' };
  }
  return isUnexplained ? asAllowedLoss(finding, expected, anyLoss) : { ...finding, expected };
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
