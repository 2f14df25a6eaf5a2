import type { LaneStretch } from '../../model/lane.ts';
import { type CheckId, type Finding, isFailure } from '../../model/verdict/finding.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import { timelinesOf } from '../applications/workloads/timeline.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import { definiteViolations, hidesState } from '../structure/judgement.ts';
import { runsOf, violationSpans } from '../structure/violation-spans.ts';
import { probeLanesOf } from './probe-lanes.ts';

/** What a fault's chart shows of the checks that failed. */
export interface Failures {
  readonly checks: readonly CheckId[];
  /** A lane for each of these checks that the servers' own answers violated, and each failed workload. */
  readonly lanes: ReadonlyMap<string, readonly LaneStretch[]>;
  /** The last stretch of each of these, or of a failed probe, that had not recovered when it was last seen. */
  readonly lasting: readonly LaneStretch[];
}

/** The failures after one fault, and those of the whole run, which may be its effect too. */
export function failuresOf(run: RunIndex, faultId: string, findings: readonly Finding[]): Failures {
  const failed = findings.filter((one) => isFailure(one) && (one.faultId ?? faultId) === faultId);
  const checks = [...new Set(failed.map(({ id }) => id))];
  const fault = run.faults.find(({ id }) => id === faultId);
  if (!fault || checks.length === 0) return { checks, lanes: new Map(), lasting: [] };
  const lanes = new Map([...checkLanes(run, fault, checks), ...workloadLanes(run, fault, failed)]);
  const probes = probeLanesOf(run, { fromUs: fault.beginUs, toUs: fault.endUs });
  const ofProbes = failed.map(({ probe }) => (probe && probes.get(`probe ${probe}`)) || []);
  const lasting = [...lanes.values(), ...new Set(ofProbes)]
    .flatMap((stretches) => stretches.at(-1) ?? [])
    .filter(({ state }) => state === 'violated' || state === 'fails' || state === 'hangs');
  return { checks, lanes, lasting };
}

/** A period in which a server did not answer proves nothing, so it stays blank. */
function checkLanes(
  run: RunIndex,
  fault: IndexedFault,
  checks: readonly CheckId[],
): Failures['lanes'] {
  const whole = { fromUs: fault.beginUs, toUs: fault.endUs };
  const spans = violationSpans(run, whole, fault.before, fault.expectation);
  const lanes = checks.map((lane) => {
    const periods = runsOf(spans, (span) => {
      if (definiteViolations(span, lane).length > 0) return 'violated';
      return span.violations.some(hidesState) ? null : 'holds';
    });
    const stretches = periods.flatMap(({ fromUs, toUs, value: state }): LaneStretch[] => {
      if (state === null) return [];
      const last = spans.findLast((span) => span.fromUs < toUs);
      const [seen] = last ? definiteViolations(last, lane) : [];
      const caption = seen && violationText(seen.violation);
      return [{ lane, fromUs, toUs, state, address: '', ...(caption && { caption }) }];
    });
    return [lane, stretches] as const;
  });
  return new Map(lanes.filter(([, all]) => all.some(({ state }) => state === 'violated')));
}

/** When each workload that did not survive had fewer ready pods than before the fault. */
function workloadLanes(
  { events }: RunIndex,
  { beginUs, endUs }: IndexedFault,
  failed: readonly Finding[],
): Failures['lanes'] {
  const subjects = failed.flatMap(({ id, subjects = [] }) =>
    id === 'app-survives' ? subjects : [],
  );
  const lanes = timelinesOf(events, { fromUs: beginUs, toUs: endUs })
    .filter(({ name, down }) => down.length > 0 && subjects.some((one) => one.name === name))
    .map(({ name: lane, down }) => {
      const edges = [beginUs, ...down.flatMap(({ fromUs, toUs }) => [fromUs, toUs])];
      const stretches = edges.map(
        (fromUs, index): LaneStretch => ({
          lane,
          fromUs,
          toUs: Math.min(endUs, edges[index + 1] ?? endUs),
          address: '',
          ...(index % 2 === 0
            ? { state: 'holds', caption: 'ready' }
            : { state: 'fails', caption: 'not ready' }),
        }),
      );
      return [lane, stretches.filter(({ fromUs, toUs }) => toUs > fromUs)] as const;
    });
  return new Map(lanes);
}
