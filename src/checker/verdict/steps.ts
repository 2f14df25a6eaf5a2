/** The steps that may change a finding's verdict, in their order. */
import {
  type Adjustment,
  type Finding,
  isFailure,
  type VerdictStepId,
  verdictStepIds,
} from '../../model/verdict/finding.ts';
import type { FinalState } from '../../model/verdict/subject.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { withEarlierDamage } from '../earlier-damage.ts';
import { isByDesign, withClaims, withoutIdleExcuses } from '../expectations.ts';
import { withExpectedFailure } from '../expected-failure.ts';
import {
  applyEvidenceSteps,
  withHostStall,
  withMissingEvidence,
} from '../guards/evidence-steps.ts';
import { requireCoverage } from '../guards/require-coverage.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { withDoubts } from './doubts.ts';
import { hasEnded, unprovenFindings } from './final-proof.ts';
import { withRepeats } from './repeats.ts';

export interface StepContext {
  readonly run: RunIndex;
  readonly perFault: readonly FaultAccount[];
  /** The fault that a finding is attributed to; undefined in a run without faults. */
  readonly faultOf: (finding: Finding) => FaultAccount | undefined;
  /** The ids of the faults that are known to have lost data. */
  readonly lossyFaultIds: readonly string[];
  readonly finalStates: readonly FinalState[];
  /** This step needs the causes, and the refusals that are read at the end of a run. */
  readonly withRefusals?: (findings: readonly Finding[]) => readonly Finding[];
}

/** A step returns the findings in their order, and may append one. */
type Step = (findings: readonly Finding[], context: StepContext) => readonly Finding[];

/** Everything that may change what a check returned. `verdictStepIds` has the same order. */
const steps: Readonly<Record<VerdictStepId, Step>> = {
  // A failure that a stalled host explains is inconclusive.
  'host-stall': (findings, { run }) => findings.map((finding) => withHostStall(run, finding)),
  // A result that depends on something that was not observed is inconclusive.
  'missing-evidence': (findings, { run }) =>
    withDoubts(
      run,
      findings.map((finding) => requireCoverage(run, withMissingEvidence(finding))),
    ),
  // Unavailability after a fault that the plan does not require Redis to survive is excused.
  claims: applyClaims,
  // A failure that follows from an excused one, before any recovery, is inconclusive.
  'earlier-damage': (findings, { perFault }) => withEarlierDamage(findings, perFault),
  // A failure that the snapshot's own changes may explain is inconclusive.
  'snapshot-changes': applySnapshotChanges,
  // So is a failure that a connection explains which the run itself prevented.
  'refused-connection': (findings, { withRefusals }) => withRefusals?.(findings) ?? findings,
  // An undecided result is superseded when another attempt at its fault passed that check.
  repeat: (findings, context) =>
    withRepeats(findings, { ...context, hasEnded: (one) => hasEnded(context.finalStates, one) }),
  // A failure that the plan asks for is excused, and its absence is a failure.
  'expected-failure': (findings, { run, lossyFaultIds }) => {
    const injected = run.faults.filter(({ injectedUs }) => injectedUs !== null);
    return withExpectedFailure(
      run.plan,
      injected.map(({ id }) => id),
      findings,
      lossyFaultIds,
    );
  },
};

/** The findings after each step. A finding keeps its index throughout. */
type AfterStep = Readonly<Record<VerdictStepId, readonly Finding[]>>;

/** Applies the steps, and adds a finding for each subject that they would let pass without proof. */
export function decide(observed: readonly Finding[], context: StepContext): AfterStep {
  const { run, finalStates } = context;
  const after = applyVerdictSteps(observed, context);
  const injected = run.faults.filter(({ injectedUs }) => injectedUs !== null);
  const weigh = (finding: Finding) => applyEvidenceSteps(run, finding);
  const unproven = unprovenFindings(finalStates, after.repeat, injected, weigh).filter(
    ({ id }) => !run.notApplicable.includes(id),
  );
  return unproven.length === 0 ? after : applyVerdictSteps([...observed, ...unproven], context);
}

/** Applies the steps in order, and records on each finding which of them changed it. */
export function applyVerdictSteps(observed: readonly Finding[], context: StepContext): AfterStep {
  let findings = observed;
  const results = verdictStepIds.map((step) => {
    const before = findings;
    findings = steps[step](before, context).map((finding, index) =>
      withAdjustment(step, before[index] ?? finding, finding),
    );
    return [step, findings] as const;
  });
  return Object.fromEntries(results) as AfterStep;
}

function withAdjustment(step: VerdictStepId, before: Finding, after: Finding): Finding {
  const [from, to] = [standingOf(before), standingOf(after)];
  if (from === to) return after;
  return { ...after, adjustments: [...(after.adjustments ?? []), { step, from, to }] };
}

function standingOf({ verdict, expectedRed, decidedBy }: Finding): Adjustment['to'] {
  if (decidedBy !== undefined) return 'superseded';
  return expectedRed ? 'excused' : verdict;
}

function applyClaims(
  findings: readonly Finding[],
  { run, faultOf }: StepContext,
): readonly Finding[] {
  const byDesign = new Set<Finding>();
  const claimed = findings.map((finding) => {
    const fault = faultOf(finding)?.fault ?? run.plan.faults.name;
    const result = withClaims(finding, fault, run.plan.faults.claims);
    if (finding.verdict !== 'fail' && isByDesign(finding.id, fault)) byDesign.add(result);
    return result;
  });
  return withoutIdleExcuses(claimed, byDesign);
}

/** A missing container may have done anything for Redis, so no check is exempt. */
function applySnapshotChanges(
  findings: readonly Finding[],
  { run }: StepContext,
): readonly Finding[] {
  const [changes] = ofKind(run.events, 'snapshot-changes');
  if (changes === undefined) return findings;
  return findings.map((finding) =>
    isFailure(finding)
      ? withMissingEvidence({
          ...finding,
          doubt: 'ambiguous',
          missingEvidence: `but ${changes.message}`,
        })
      : finding,
  );
}
