import { firstFrom } from '../../model/ascending.ts';
import { momentText } from '../../model/duration.ts';
import { quantity } from '../../model/text/quantity.ts';
import { clockSlackUs } from '../generators.ts';
import { type History, isUnreported } from '../history.ts';
import { type Generators, ofKind, type RunIndex } from '../run-index.ts';
import { isNumbered } from './whole-events.ts';

type Counted = Pick<RunIndex, 'events' | 'history' | 'plan' | 'generators'>;

/**
 * The generator's samples and the history use the same clock, so they cannot differ by more than
 * this, s.
 */
const apartS = 0.05;

/**
 * Why the history cannot be complete. The load follows a schedule, so the number of requests is
 * known, and the generator recorded every second how many it had started. If the history differs, a
 * number that no request received may belong to a missing line, and so may a time without an
 * acknowledgement. Null when everything agrees.
 */
export function missingRequests(run: Counted): string | null {
  const { events, history, plan, generators } = run;
  if (generators !== null) return missingOfPods(run, generators);
  const samples = ofKind(events, 'generator');
  const started = samples.reduce((sum, sample) => sum + sample.started, 0);
  // Only for numbered events, because older versions lack the samples and had requests outside the
  // schedule.
  const numbered = isNumbered(events);
  const wanted = numbered ? Math.max(started, scheduledOf(history, plan.load.rate)) : started;
  if (history.size < wanted) {
    return `the history has ${history.size} of the ${quantity(wanted, 'request')} that were started, so what happened to the others is not known`;
  }
  if (!numbered) return null;
  const slack = Math.max(2, plan.load.rate * apartS);
  let counted = 0;
  for (const sample of samples) {
    counted += sample.started;
    const held = firstFrom(history.startUs, sample.atUs, true);
    if (Math.abs(held - counted) <= slack) continue;
    return `by ${momentText(sample.atUs)} the generator had counted ${counted} started requests and the history has ${held}: lines are missing, or their times come from different clocks`;
  }
  return null;
}

/** The same for each generator pod. Its times are only as exact as its clock. */
function missingOfPods(run: Counted, { pods }: Generators): string | null {
  const rate = run.plan.load.rate / pods.length;
  const slackUs = clockSlackUs(run);
  const samples = ofKind(run.events, 'generator');
  for (const { index, slots, schedule, endsEarly } of pods) {
    if (schedule === null) return `the history has no request of generator ${index}`;
    const own = samples.filter(({ generator }) => generator === index);
    const wanted = Math.max(
      own.reduce((sum, { started }) => sum + started, 0),
      Math.round(((schedule.lastUs - schedule.firstUs - slackUs) * rate) / 1e6) + 1,
    );
    if (slots < wanted) {
      return `the history has ${slots} of the ${quantity(wanted, 'request')} that generator ${index} started, so what happened to the others is not known`;
    }
    if (endsEarly) {
      return `the requests of generator ${index} end at ${momentText(schedule.lastUs)}, before the load did, so what happened to the others is not known`;
    }
  }
  const slack = Math.max(2, rate * apartS);
  const [surely, possibly] = [
    startedCounter(run.history, true),
    startedCounter(run.history, false),
  ];
  const counted = pods.map(() => 0);
  for (const { generator = 0, started, atUs } of samples) {
    const count = (counted[generator] ?? 0) + started;
    counted[generator] = count;
    // The sample's own time has an error too.
    const least = surely(generator, atUs - 1.5 * slackUs);
    const most = possibly(generator, atUs + 0.5 * slackUs);
    if (count >= least - slack && count <= most + slack) continue;
    return `by ${momentText(atUs)} generator ${generator} had counted ${count} started requests and the history has ${count < least ? least : most}: lines are missing, or their times come from different clocks`;
  }
  return null;
}

/** Counts a pod's requests whose intervals begin by a moment. The moments must ascend. */
function startedCounter(history: History, onlyReported: boolean) {
  const counts: number[] = [];
  let next = 0;
  return (generator: number, byUs: number): number => {
    for (; next < history.size && (history.startUs[next] ?? 0) <= byUs; next++) {
      if (onlyReported && isUnreported(history, next)) continue;
      const pod = history.generators?.index[next] ?? 0;
      counts[pod] = (counts[pod] ?? 0) + 1;
    }
    return counts[generator] ?? 0;
  };
}

/** How many requests the schedule has between the first and the last one in the history. */
function scheduledOf({ size, endUs, latencyUs }: History, rate: number): number {
  if (size === 0) return 0;
  let firstUs = Number.POSITIVE_INFINITY;
  let lastUs = Number.NEGATIVE_INFINITY;
  for (let index = 0; index < size; index++) {
    const intendedUs = (endUs[index] ?? 0) - (latencyUs[index] ?? 0);
    if (intendedUs < firstUs) firstUs = intendedUs;
    if (intendedUs > lastUs) lastUs = intendedUs;
  }
  return Math.round(((lastUs - firstUs) * rate) / 1e6) + 1;
}

/** Requests that ended before they started, which no clock can have measured. */
export function impossibleTimes({ history }: Pick<RunIndex, 'history'>): readonly string[] {
  const { size, startUs, endUs } = history;
  let count = 0;
  for (let index = 0; index < size; index++) {
    if ((endUs[index] ?? 0) < (startUs[index] ?? 0)) count++;
  }
  return count === 0
    ? []
    : [`${quantity(count, 'request')} ended before starting, according to the history's own times`];
}
