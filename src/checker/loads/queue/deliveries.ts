import type { Span } from '../../../model/duration.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';

/** What the consumers processed, joined with the history. */
export interface Deliveries {
  /** How often each operation's job was processed. */
  readonly times: Uint32Array;
  /** When a key's jobs were processed for the first time, ascending; µs since run start. */
  processedUs(key: string): Float64Array;
  /** The last time that the app told its deliveries; null when it never did. */
  readonly observedUs: number | null;
  /** The run's last wait for missing jobs, in which none came; null when it did not get that far. */
  readonly idle: Span | null;
  /** The periods of which deliveries may be missing, in order. */
  readonly unobserved: readonly Span[];
  /** Why deliveries may be missing from the evidence; null when none can be. */
  readonly incomplete: string | null;
}

export function deliveriesOf({ events, history }: RunIndex): Deliveries {
  const reports = ofKind(events, 'deliveries');
  const times = new Uint32Array(history.size);
  const byKey = history.keys.map((): number[] => []);
  let count = 0;
  const unobserved: Span[] = [];
  for (const [place, { atUs, instance, first, jobs }] of reports.entries()) {
    const before = reports[place - 1];
    if (first !== count || (before && before.instance !== instance)) {
      unobserved.push({ fromUs: before?.atUs ?? 0, toUs: atUs });
    }
    count = first + jobs.length;
    for (const [opId, ageMs] of jobs) {
      const index = history.ids.find(opId);
      if (index < 0) continue;
      // A consumer that gets the same job again and again has not resumed.
      if (times[index] === 0) byKey[history.key[index] ?? 0]?.push(atUs - ageMs * 1000);
      times[index] = (times[index] ?? 0) + 1;
    }
  }
  const sorted = byKey.map((moments) => Float64Array.from(moments).sort());
  const last = reports.at(-1);
  const idle =
    last?.idleMs === undefined ? null : { fromUs: last.atUs - last.idleMs * 1000, toUs: last.atUs };
  const reasons = [
    reports.some(({ instance }) => instance !== last?.instance) &&
      "the app's pod was restarted, and its last deliveries went with it",
    unobserved.length > 0 && 'some deliveries were not recorded',
    idle === null && 'the deliveries were not read after the load',
  ];
  if (idle === null) unobserved.push({ fromUs: last?.atUs ?? 0, toUs: Number.POSITIVE_INFINITY });
  return {
    times,
    unobserved,
    processedUs: (key) => sorted[history.keys.indexOf(key)] ?? new Float64Array(0),
    observedUs: last?.atUs ?? null,
    idle,
    incomplete: reasons.find((reason) => reason !== false) ?? null,
  };
}
