/** How the app and the probes did in the first step of an upgrade. */
import type { Span } from '../../model/duration.ts';
import { isAcknowledged } from '../history.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

type Evidence = Pick<RunIndex, 'events' | 'history'>;

/** A request of the load or a try of a probe. */
interface Attempt {
  readonly startUs: number;
  readonly endUs: number;
  readonly ok: boolean;
  readonly error: string | null;
}

/** The app or a probe, with its attempts before the upgrade and in a period after it. */
interface Client {
  readonly name: string;
  readonly probe: string | null;
  readonly before: readonly Attempt[];
  readonly all: readonly Attempt[];
}

/** How the app or a probe did at the end of a period. */
export interface ClientInStep {
  readonly name: string;
  readonly outcome: 'working' | 'broken' | 'undecided';
  readonly text: string;
}

/** The end of a period is its last attempts: those of this time, and at least this many. */
const lastUs = 3_000_000;
const leastAttempts = 3;
/** The share of failures may exceed that before the upgrade by less than this. */
const toleratedShare = 0.05;
const baselineUs = 10_000_000;

/** Judges the app and each probe that worked before `beginUs`. The run waits on the same answer. */
export function clientsInStep(run: Evidence, beginUs: number, span: Span): readonly ClientInStep[] {
  return clientsOf(run, beginUs, span).map(({ name, before, all }) => ({
    name,
    ...outcomeOf(failedShare(before), all),
  }));
}

/** The periods in which every attempt of one of those clients failed. */
export function clientOutages(
  run: Evidence,
  beginUs: number,
  span: Span,
): readonly (Span & Pick<Client, 'name' | 'probe'>)[] {
  return clientsOf(run, beginUs, span).flatMap(({ name, probe, all }) => {
    const outages: { fromUs: number; toUs: number }[] = [];
    let wasOk = true;
    for (const { startUs, ok } of all.toSorted((a, b) => a.startUs - b.startUs)) {
      if (!ok && wasOk) outages.push({ fromUs: startUs, toUs: startUs });
      const last = outages.at(-1);
      if (!ok && last) last.toUs = startUs;
      wasOk = ok;
    }
    return outages.map((outage) => ({ ...outage, name, probe }));
  });
}

function clientsOf(run: Evidence, beginUs: number, span: Span): readonly Client[] {
  const probes = new Set(ofKind(run.events, 'probe-tries').map(({ probe }) => probe));
  const baseline = requestsIn(run, { fromUs: beginUs - baselineUs, toUs: beginUs });
  return [
    { name: 'the app', probe: null, before: baseline, all: requestsIn(run, span) },
    ...[...probes].map((probe) => {
      const before = lastAttempts(triesIn(run, probe, { fromUs: 0, toUs: beginUs }));
      return { name: `probe ${probe}`, probe, before, all: triesIn(run, probe, span) };
    }),
  ].filter(({ before }) => before.some(({ ok }) => ok));
}

function outcomeOf(shareBefore: number, all: readonly Attempt[]): Omit<ClientInStep, 'name'> {
  if (all.length < 2) return { outcome: 'undecided', text: 'was not tried often enough' };
  const fails = (some: readonly Attempt[]) => failedShare(some) >= shareBefore + toleratedShare;
  if (!fails(lastAttempts(all))) return { outcome: 'working', text: 'worked' };
  const failed = all.filter(({ ok }) => !ok);
  const error = failed.findLast((one) => one.error !== null)?.error;
  return {
    outcome: fails(all) && failed.length >= leastAttempts ? 'broken' : 'undecided',
    text: `failed ${failed.length} of ${all.length} times${error ? ` (${error})` : ''}`,
  };
}

function failedShare(attempts: readonly Attempt[]): number {
  return attempts.filter(({ ok }) => !ok).length / attempts.length;
}

function lastAttempts(attempts: readonly Attempt[]): readonly Attempt[] {
  const sorted = attempts.toSorted((a, b) => b.endUs - a.endUs);
  const fromUs = (sorted[0]?.endUs ?? 0) - lastUs;
  return sorted.filter((one, index) => index < leastAttempts || one.endUs >= fromUs);
}

function requestsIn({ history }: Evidence, { fromUs, toUs }: Span): readonly Attempt[] {
  const requests: Attempt[] = [];
  for (let index = 0; index < history.size; index++) {
    const endedUs = history.endUs[index] ?? 0;
    const startUs = history.startUs[index] ?? 0;
    if (startUs < fromUs || endedUs > toUs) continue;
    const error = history.errors[history.error[index] ?? 0] ?? null;
    requests.push({ startUs, endUs: endedUs, ok: isAcknowledged(history, index), error });
  }
  return requests;
}

function triesIn({ events }: Evidence, name: string, { fromUs, toUs }: Span): readonly Attempt[] {
  let error: string | null = null;
  return ofKind(events, 'probe-tries')
    .flatMap(({ probe, tries }) => (probe === name ? tries : []))
    .flatMap(({ startUs, endUs, outcome, detail }) => {
      if (outcome === 'untried') return [];
      error = detail ?? error; // A detail that repeats is recorded once.
      return startUs >= fromUs && endUs <= toUs
        ? { startUs, endUs, ok: outcome === 'ok', error }
        : [];
    });
}
