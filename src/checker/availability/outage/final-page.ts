import { servedAgainMs } from '../../../expectations/outage-budget.ts';
import { isTimeout } from '../../../model/operation.ts';
import type { FinalState } from '../../../model/verdict/subject.ts';
import { withGeneratorStalls } from '../../guards/generator-stalls.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import type { FaultAccount } from '../fault-account.ts';
import { failures, isFailure, requestsIn } from './failed-requests.ts';
import { openEnd } from './open-end.ts';
import { withPersistentErrors } from './persistent-errors.ts';

/** This many errors at the very end may be those of a moment. */
const maxStrayFailures = 30;

/**
 * Whether the page under load works after the last fault. It is left out if Redis did not recover
 * from that fault: the checks of the structure say so, and no app can work then.
 */
export function finalPageStates(
  run: RunIndex,
  perFault: readonly FaultAccount[],
): readonly FinalState[] {
  const last = perFault.findLast(({ fault }) => fault.injectedUs !== null);
  const recoveredUs = last?.recovery.recoveredUs ?? null;
  const firstUs = run.faults[0]?.beginUs ?? 0;
  const worked = run.keys.some((key) => (run.acknowledgedUs(key)[0] ?? firstUs) < firstUs);
  if (!last || recoveredUs === null || !worked) return [];
  const app = ofKind(run.events, 'app').at(-1);
  const name = `${app?.service ?? ''}${app?.page?.path.replace('POST ', '').split('?')[0] ?? '/'}`;
  return [{ subject: { kind: 'page', name }, ...stateAfter(run, last, recoveredUs) }];
}

function stateAfter(
  run: RunIndex,
  { fault, recovery }: FaultAccount,
  recoveredUs: number,
): Omit<FinalState, 'subject'> {
  const end = openEnd(run, fault);
  if (end) {
    const text = `was not served: ${end.text}`;
    if (end.refusal) return { state: 'fails', text, symptoms: [end.refusal.symptom] };
    const period = { fromUs: Math.max(end.gap.fromUs, recoveredUs), toUs: end.gap.toUs };
    const allowedMs = Math.max(servedAgainMs, run.plan.assert.outageBudgetMs ?? 0);
    const slackMs = (period.toUs - period.fromUs) / 1000 - allowedMs;
    if (slackMs < 0) return { state: 'unknown', text };
    const dependsOnHost = [{ kind: 'deadline', period, slackMs }] as const;
    return { state: 'fails', text, symptoms: [{ kind: 'outage-after-return' }], dependsOnHost };
  }
  const failing = withGeneratorStalls(run, fault, (one) =>
    withPersistentErrors(one, fault, recovery, null),
  );
  if (failing) {
    const { observed, missingEvidence, symptoms = [], dependsOnHost = [] } = failing;
    const text = `kept failing: ${observed}`;
    return missingEvidence === undefined
      ? { state: 'fails', text, symptoms, dependsOnHost }
      : { state: 'unknown', text: `${text}; ${missingEvidence}` };
  }
  const servedUs = Math.max(...run.keys.map((key) => run.acknowledgedUs(key).at(-1) ?? 0));
  const last = requestsIn(run.history, servedUs, run.load?.toUs ?? servedUs);
  const failed = failures(last, (error) => isFailure(error) && !isTimeout(error));
  if (failed > maxStrayFailures)
    return { state: 'unknown', text: `failed its last ${failed} requests` };
  const unserved = run.keys.filter((key) => (run.acknowledgedUs(key).at(-1) ?? 0) < recoveredUs);
  return unserved.length > 0
    ? { state: 'unknown', text: `served no request for ${unserved.join(', ')} after the recovery` }
    : { state: 'works', text: 'was served until the load ended' };
}
