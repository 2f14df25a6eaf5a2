import { lagStalls, maxLagMs } from '../expectations/host-stall.ts';
import type { RunEvent } from '../model/event.ts';
import { notReported } from '../model/operation.ts';
import type { OperationTotals } from '../model/report.ts';
import { generatorClockSteps } from './guards/clock-steps.ts';
import { type History, isAcknowledged, type OpIndex } from './history.ts';
import {
  type Generator,
  type GeneratorStall,
  type Generators,
  ofKind,
  type RunIndex,
} from './run-index.ts';
import { networkErrors } from './structure/judgement.ts';

type WithGenerators = Pick<RunIndex, 'generators'>;

/** A pod's last slot may be due this long before the drain, beyond its interval, µs. */
const maxEarlyUs = 2_000_000;

/**
 * Widens every interval by the largest step of a generator's clock. It is unknown which requests a
 * step has moved, and one amount for all keeps their order.
 */
export function withClockSteps(history: History, events: readonly RunEvent[]): History {
  const { generators, startUs, endUs } = history;
  const steps = generatorClockSteps({ events }).filter(({ toUs }) => toUs > (startUs[0] ?? 0));
  if (generators === null || steps.length === 0) return history;
  const stepUs = Math.ceil(steps.reduce((most, { errorUs }) => Math.max(most, errorUs), 0));
  const clockErrorUs = generators.clockErrorUs.map((us) => Math.min(0xffff_ffff, us + stepUs));
  return {
    ...history,
    // An unsigned column would wrap around below zero and after 71 minutes.
    startUs: new Float64Array(startUs).map((us) => us - stepUs),
    endUs: new Float64Array(endUs).map((us) => us + stepUs),
    generators: { ...generators, clockErrorUs },
  };
}

/** Null when the run sent the load itself. */
export function indexGenerators({
  events,
  history,
  plan,
  load,
}: Pick<RunIndex, 'events' | 'history' | 'plan' | 'load'>): Generators | null {
  const { tallies, clockErrorUs, stalls } = tally(history);
  const count = Math.max(tallies.length, ofKind(events, 'generators')[0]?.count ?? 0);
  if (count === 0) return null;
  const intervalUs = (1e6 * count) / plan.load.rate;
  const pods = Array.from({ length: count }, (_, index): Generator => {
    const { slots, unreported, firstUs, lastUs, unreportedUs, keys } = tallies[index] ?? noTally();
    const nextUs = slots === 0 ? (load?.fromUs ?? 0) : lastUs + intervalUs;
    const event = ofKind(events, 'generator-lost').find(({ generator }) => generator === index);
    return {
      index,
      slots,
      unreported,
      schedule: slots === 0 ? null : { firstUs, lastUs },
      reportedUntilUs: Math.min(unreportedUs, nextUs),
      lost: event?.reason ?? (unreported > 0 ? 'the reason was not recorded' : null),
      endsEarly: load !== null && nextUs + clockErrorUs + maxEarlyUs < load.toUs,
      keys: new Set(history.keys.filter((_, code) => keys[code])),
    };
  });
  const samples = Map.groupBy(ofKind(events, 'generator'), ({ generator }) => generator ?? 0);
  const sampled = [...samples].flatMap(([generator, own]) =>
    lagStalls(own).map((stall) => ({ ...stall, generator, cause: 'late' as const })),
  );
  const cutOff = cutOffs(history, Math.max(1_000_000, 2 * intervalUs));
  return { pods, clockErrorUs, stalls: [...stalls, ...sampled, ...cutOff] };
}

/**
 * The periods in which no packet came back to any request of one pod, while others were served.
 * @param steadyUs acknowledgements that are further apart had an outage between them
 */
function cutOffs(history: History, steadyUs: number): readonly GeneratorStall[] {
  const { generators, size, startUs, error, errors } = history;
  const isNetwork = errors.map((name) => networkErrors.has(name));
  if (generators === null || !isNetwork.includes(true)) return [];
  const found: { generator: number; fromUs: number; toUs: number }[] = [];
  // The pods whose last request had a network error, each with its latest period.
  const failing = new Map<number, (typeof found)[number] | null>();
  for (let index = 0; index < size; index++) {
    const pod = generators.index[index] ?? 0;
    if (!isNetwork[error[index] ?? 0]) failing.delete(pod);
    else if (!failing.has(pod)) failing.set(pod, null);
    if (!isAcknowledged(history, index)) continue;
    const atUs = startUs[index] ?? 0;
    for (const [generator, period] of failing) {
      if (period && atUs - period.toUs <= steadyUs) period.toUs = atUs;
      else {
        const next = { generator, fromUs: atUs, toUs: atUs };
        failing.set(generator, next);
        found.push(next);
      }
    }
  }
  return found
    .filter(({ fromUs, toUs }) => toUs > fromUs)
    .map((period) => ({ ...period, share: 1, cause: 'cut-off' }));
}

const noTally = () => ({
  slots: 0,
  unreported: 0,
  firstUs: Number.POSITIVE_INFINITY,
  lastUs: Number.NEGATIVE_INFINITY,
  unreportedUs: Number.POSITIVE_INFINITY,
  keys: [] as boolean[],
  stalls: [] as { fromUs: number; toUs: number }[],
});

function tally({ generators, size, startUs, endUs, latencyUs, key, error, errors }: History) {
  const tallies: (ReturnType<typeof noTally> | undefined)[] = [];
  const unreported = errors.indexOf(notReported);
  let clockErrorUs = 0;
  for (let index = 0; generators !== null && index < size; index++) {
    const pod = generators.index[index] ?? 0;
    const of = tallies[pod] ?? noTally();
    tallies[pod] = of;
    const errorUs = generators.clockErrorUs[index] ?? 0;
    const dueUs = (endUs[index] ?? 0) - errorUs - (latencyUs[index] ?? 0);
    clockErrorUs = Math.max(clockErrorUs, errorUs);
    of.slots++;
    of.firstUs = Math.min(of.firstUs, dueUs);
    of.lastUs = Math.max(of.lastUs, dueUs);
    of.keys[key[index] ?? 0] = true;
    if (error[index] === unreported) {
      of.unreported++;
      of.unreportedUs = Math.min(of.unreportedUs, dueUs);
    }
    const sentUs = (startUs[index] ?? 0) + errorUs;
    if (sentUs - dueUs <= maxLagMs * 1000) continue;
    const stall = { fromUs: dueUs - errorUs, toUs: sentUs + errorUs };
    const last = of.stalls.at(-1);
    if (last && stall.fromUs <= last.toUs) {
      last.fromUs = Math.min(last.fromUs, stall.fromUs);
      last.toUs = Math.max(last.toUs, stall.toUs);
    } else of.stalls.push(stall);
  }
  const stalls = tallies.flatMap((of, generator) =>
    (of?.stalls ?? []).map((span) => ({ ...span, share: 1, generator, cause: 'late' as const })),
  );
  return { tallies, clockErrorUs, stalls };
}

/** By how much each end of an operation's interval was widened, µs. */
export function wideningUs({ generators }: History, index: OpIndex): number {
  return generators?.clockErrorUs[index] ?? 0;
}

/**
 * How much longer than it was a time may seem that begins or ends with a request, µs. A failure
 * must exceed its limit by this much.
 */
export function clockSlackUs({ generators }: WithGenerators): number {
  return 2 * (generators?.clockErrorUs ?? 0);
}

export function lostGenerators({ generators }: WithGenerators): readonly Generator[] {
  return generators?.pods.filter(({ lost }) => lost !== null) ?? [];
}

/** Adds the generator pods to the totals. An unreported request may be one more lost write. */
export function withGeneratorTotals(run: WithGenerators, totals: OperationTotals): OperationTotals {
  if (run.generators === null) return totals;
  const { pods, clockErrorUs } = run.generators;
  const unreported = pods.reduce((sum, pod) => sum + pod.unreported, 0);
  const lost = lostGenerators(run).length;
  return {
    ...totals,
    ...(unreported > 0 && { lostExact: false }),
    generators: { count: pods.length, clockErrorMs: clockErrorUs / 1000, lost, unreported },
  };
}

/**
 * Until when a key (null: any key) had a generator that reported all of its requests. Later time
 * without an acknowledgement is no outage.
 */
export function loadedUntilUs(run: WithGenerators, key: string | null): number {
  if (run.generators === null) return Number.POSITIVE_INFINITY;
  return Math.max(...sendersOf(run, key).map(({ reportedUntilUs }) => reportedUntilUs));
}

/** The keys that had no generator left at some time before `toUs`, with the last one. */
export function unloadedKeys(
  run: Pick<RunIndex, 'generators' | 'keys'>,
  toUs = Number.POSITIVE_INFINITY,
): readonly { readonly key: string; readonly last: Generator }[] {
  return run.keys.flatMap((key) => {
    const senders = sendersOf(run, key);
    if (!senders.every(({ unreported, endsEarly }) => unreported > 0 || endsEarly)) return [];
    const last = senders.toSorted((a, b) => a.reportedUntilUs - b.reportedUntilUs).at(-1);
    return last && last.reportedUntilUs < toUs ? [{ key, last }] : [];
  });
}

function sendersOf({ generators }: WithGenerators, key: string | null): readonly Generator[] {
  return generators?.pods.filter(({ keys }) => key === null || keys.has(key)) ?? [];
}
