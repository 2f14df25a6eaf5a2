import type { ProbeTry } from '../../model/application/probes/events.ts';
import type { Span } from '../../model/duration.ts';
import type { LaneStretch, ProbeState } from '../../model/lane.ts';
import { hasHung } from '../applications/probes/outages.ts';
import { baselineOf, triesOf } from '../applications/probes/tries.ts';
import type { RunIndex } from '../run-index.ts';

type ProbeEvidence = Pick<RunIndex, 'plan' | 'events' | 'faults'>;

/** A failure is drawn at least this share of the chart wide, which also limits the number of bars. */
const leastShare = 1 / 300;
/** A longer wait for a try than its schedule asks for is left blank, µs. */
const lateUs = 1_000_000;

function statesOf(run: ProbeEvidence, name: string): readonly (ProbeTry & { state: ProbeState })[] {
  const tries = triesOf(run, name);
  const baseline = baselineOf(tries, run.faults[0]?.beginUs ?? 0);
  const states = { ok: 'succeeds', failed: 'fails', timeout: 'hangs', untried: 'untried' } as const;
  return tries.map((one) => ({
    ...one,
    state: baseline && hasHung(one, baseline) ? 'hangs' : states[one.outcome],
  }));
}

/** When the last try of any probe that failed or hung in a fault ended; 0 when none did. */
export function lastProbeTroubleUs(run: ProbeEvidence, faultId: string): number {
  const fault = run.faults.find(({ id }) => id === faultId);
  if (!fault) return 0;
  const endsUs = (run.plan.probes ?? []).map(
    ({ name }) =>
      statesOf(run, name).findLast(
        ({ state, endUs }) =>
          (state === 'fails' || state === 'hangs') && endUs > fault.beginUs && endUs <= fault.endUs,
      )?.endUs ?? 0,
  );
  return Math.max(0, ...endsUs);
}

/** One lane for each probe. The outcome of a try is drawn until the next try starts. */
export function probeLanesOf(
  run: ProbeEvidence,
  span: Span,
): ReadonlyMap<string, readonly LaneStretch[]> {
  const leastUs = leastShare * (span.toUs - span.fromUs);
  return new Map(
    (run.plan.probes ?? []).map(({ name, everyMs }) => {
      const lane = `probe ${name}`;
      const tries = statesOf(run, name);
      const stretches: LaneStretch[] = [];
      for (const [index, { startUs, endUs, state }] of tries.entries()) {
        const nextUs = tries[index + 1]?.startUs ?? Number.POSITIVE_INFINITY;
        const isOnTime = nextUs <= Math.max(endUs, startUs + everyMs * 1000) + lateUs;
        const last = stretches.at(-1);
        const fromUs = Math.max(startUs, span.fromUs, last?.toUs ?? 0);
        const drawnUs = state === 'succeeds' ? 0 : startUs + leastUs;
        const toUs = Math.min(span.toUs, Math.max(isOnTime ? nextUs : endUs, drawnUs));
        if (toUs <= fromUs) continue;
        if (last?.state === state && last.toUs === fromUs)
          stretches.splice(-1, 1, { ...last, toUs });
        else stretches.push({ lane, fromUs, toUs, state, address: '' });
      }
      return [lane, stretches];
    }),
  );
}
