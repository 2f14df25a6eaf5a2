/** What a result says of the moments at which a killed or deleted master came back. */
import { formatMs } from '../../model/duration.ts';
import { defaultFault, type FaultRecord } from '../../model/fault.ts';
import { firstAttemptOf } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import { returnTimes } from '../../model/schema/names.ts';
import { firstFew } from '../../model/text/quantity.ts';

type Faults = Report['faults'];

/** Whether a fault let its victim return before a promotion was due. */
export function mayReturnEarly({ hold, return: returned }: FaultRecord): boolean {
  return hold === 'none' || returned?.aim !== undefined;
}

function deletions(faults: Faults): Faults {
  return faults.filter(({ name }) => name === defaultFault);
}

/** The last attempt at each aimed deletion of which no attempt met the election. */
function missedReturns(faults: Faults): Faults {
  return [...Map.groupBy(faults, ({ id }) => firstAttemptOf(id)).values()].flatMap((attempts) =>
    attempts.every((one) => one.return?.aim === 'missed') ? attempts.slice(-1) : [],
  );
}

/** What keeps a run without a failure from proving that a deleted master may return at any moment. */
export function openReturnText(faults: Faults): string | null {
  const second = deletions(faults).find((one) => one.return?.isRaceOpen);
  const parts = [
    ...(missedReturns(faults).length > 0 ? ['the return during the election was not tested'] : []),
    ...(second ? [`the race is open: ${second.target.pod} came back as a second master`] : []),
  ];
  return parts.length > 0 ? parts.join('; ') : null;
}

/** What the run did to the victim's return; null if it kept nothing down. */
export function holdText({ releasedMs, timeline, return: chosen }: FaultRecord): string | null {
  if (releasedMs === undefined) return null;
  const { promotedMs, injectedMs } = timeline;
  const held = `the run held the pod down for ${formatMs(releasedMs - (injectedMs ?? 0))}`;
  if (chosen?.aim || chosen?.planned === 'during-election')
    return `${held}, for a return during the election`;
  return promotedMs !== null && promotedMs <= releasedMs
    ? `${held}, until after the promotion`
    : held;
}

/** Why an aimed deletion had no election to meet; said once. */
export function unaimedLines(faults: Faults): readonly string[] {
  const aims = faults.flatMap((one) => one.return?.aim ?? []);
  if (aims.includes('hit') || aims.includes('waited')) return [];
  if (aims.includes('handover')) return ['none was tried, because the master hands over'];
  return aims.includes('too-slow')
    ? ['none is possible here, because the pod takes longer to stop and start than the election']
    : [];
}

/** An election that began and promoted nobody marks a pass that may have been luck. */
export function abortedElections(faults: Faults): Faults {
  return faults.filter(
    ({ target, mode, timeline }) =>
      target.role === 'master' &&
      mode === 'restarted' &&
      timeline.failedMs !== null &&
      timeline.promotedMs === null,
  );
}

export function killReturnLines(faults: Faults): readonly string[] {
  const returns = faults.flatMap(({ name, return: one }) =>
    one && name !== defaultFault ? one : [],
  );
  const stages = Map.groupBy(returns, ({ when, planned = when }) => {
    const stage = when === 'before-election' ? 'before any election' : when.replace('-', ' the ');
    return planned === when ? stage : `${stage}, although the step has return: ${planned}`;
  });
  const lines = [...stages].map(([stage, same]) => {
    const times = same.map(({ afterMs }) => formatMs(afterMs));
    return `the master returned ${stage} (after ${firstFew(times, 3)})`;
  });
  const untried = returnTimes.filter((time) => !returns.some(({ when }) => when === time));
  const next = untried.find((time) => time === 'during-election') ?? untried[0];
  if (!next || !returns.some(({ isRaceOpen }) => isRaceOpen)) return lines;
  const isChosen = returns.some(({ planned }) => planned);
  const advice = isChosen
    ? ''
    : `. On embedded, try the step {fault: process-kill, return: ${next}}`;
  return [
    ...lines,
    `the race is open: this set-up detects a failure about as fast as a kubelet restarts a container, so another crash may end differently${advice}`,
  ];
}
