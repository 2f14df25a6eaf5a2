import { isFailure } from '../../../model/application/probes/events.ts';
import { formatMs, lengthMs } from '../../../model/duration.ts';
import type { FinalState } from '../../../model/verdict/subject.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { concurrentFaults, type RunIndex } from '../../run-index.ts';
import { probeLostPower } from '../powered-off.ts';
import { isNewPod } from './doubts.ts';
import { lastingFailures, overBudget } from './failures.ts';
import { judgeTries, usualGapMs } from './judge-tries.ts';
import { isMeasured, type Measured, measureEnd } from './measure.ts';
import { errorOfTry, isOk } from './tries.ts';

type State = Omit<FinalState, 'subject'>;

const worstFirst = ['fails', 'unknown', 'works'] as const;
/** Failures that come and go have not ended while one is among so many of the last tries. */
const lastTries = 10;

/** The state at the end of each probe that worked before the first fault: that of its worst pod. */
export function finalProbeStates(
  run: RunIndex,
  perFault: readonly FaultAccount[],
): readonly FinalState[] {
  return (run.plan.probes ?? []).flatMap((probe) =>
    measureEnd({ run, perFault }, probe)
      .map((one): FinalState => {
        const state: State = isMeasured(one)
          ? stateOf(run, one)
          : { state: 'unknown', text: one.because };
        const text = one.pod ? `in pod ${one.pod.name} ${state.text}` : state.text;
        return { subject: { kind: 'probe', name: probe.name }, ...state, text };
      })
      .sort((a, b) => worstFirst.indexOf(a.state) - worstFirst.indexOf(b.state))
      .slice(0, 1),
  );
}

function stateOf(run: RunIndex, measured: Measured): State {
  const { probe, account, tries, redis, outages, lastError } = measured;
  const { fault } = account;
  const end = outages.at(-1) ?? measured.worst;
  const bad = end.untried ?? end.failures.at(-1);
  const silence = `had no success in the last ${formatMs(lengthMs(end.between))}${bad ? `; last error: ${errorOfTry(bad)}` : ''}`;
  const out = overBudget(judgeTries(run, { ...measured, outages: [end] }));
  const failure =
    out ?? (tries.slice(-lastTries).some(isFailure) ? lastingFailures(measured) : null);
  if (failure) {
    const { symptoms = [], dependsOnHost = [], missingEvidence } = failure;
    const text = out ? silence : `kept failing between successes; last error: ${lastError}`;
    const doubt = missingEvidence ?? probeLostPower(run, fault, probe.target);
    return doubt === null
      ? { state: 'fails', text, symptoms, dependsOnHost }
      : { state: 'unknown', text: `${text}; ${doubt}` };
  }
  // A single failed try may be a dropped connection.
  if (
    end.failures.length > 1 ||
    lengthMs(end.between) > measured.allowance.budgetMs + usualGapMs(measured)
  ) {
    return { state: 'unknown', text: silence };
  }
  const overUs = Math.max(
    redis.writableUs ?? fault.beginUs,
    ...concurrentFaults(run, fault).map(({ releaseUs }) => releaseUs ?? 0),
  );
  return isNewPod(measured) || tries.some((one) => isOk(one) && one.startUs >= overUs)
    ? { state: 'works', text: 'succeeded after the last fault' }
    : { state: 'unknown', text: 'had no success after the last fault was over' };
}
