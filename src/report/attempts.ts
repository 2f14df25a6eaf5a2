import type { FaultRecord } from '../model/fault.ts';
import type { Report } from '../model/report.ts';
import type { Finding } from '../model/verdict/finding.ts';

export const attemptsTitle = 'Repeated faults';

/** The faults whose times describe the set-up. */
export function timedFaults(faults: readonly FaultRecord[]): readonly FaultRecord[] {
  return faults.filter(({ untimed }) => !untimed);
}

/** One line for each repeat, and one for each finding that another attempt decided. */
export function attemptLines({ faults, superseded = [], attempts }: Report): readonly string[] {
  const decided = ({ faultId, id, decidedBy, observed }: Finding): string =>
    `${faultId}: ${id} was inconclusive, and passed in ${decidedBy}. It saw: ${observed}`;
  return [...Map.groupBy(faults, ({ id }) => id)].flatMap(([id, [first]]) => [
    ...(first?.repeats === undefined ? [] : [`${id} repeats ${first.repeats}`]),
    ...superseded.filter(({ faultId }) => faultId === id).map(decided),
    ...(first?.untimed ||
    (superseded.length > 0 && attempts?.marks.some(({ faultId }) => faultId === id))
      ? [`${id}: compare and trend leave its times out`]
      : []),
  ]);
}

/** Says which attempts the RTO leaves out; empty when it has all. */
export function untimedCaveat({ faults }: Report): readonly string[] {
  const ids = [...new Set(faults.filter(({ untimed }) => untimed).map(({ id }) => id))];
  return ids.length === 0 ? [] : [`without the undecided outage of ${ids.join(', ')}`];
}
