import { findFault } from '../../fault/catalogue.ts';
import { firstFrom } from '../../model/ascending.ts';
import type { FaultRecord } from '../../model/fault.ts';
import { type History, isAcknowledged, isUnreported } from '../history.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import { latenciesOf } from './latencies.ts';

/** A fault's dose, and the load during it beside the load before the first fault. No check judges them. */
export function doseFigures(
  { history, faults }: Pick<RunIndex, 'history' | 'faults'>,
  { name, dose, beginUs, injectedUs, releaseUs, endUs }: IndexedFault,
): Pick<FaultRecord, 'dose'> {
  if (!dose || injectedUs === null) return {};
  const unit = findFault(name).dosing?.strength?.unit ?? '';
  return {
    dose: {
      durationMs: dose.durationMs,
      ...(dose.strength !== undefined && { strength: `${dose.strength}${unit}` }),
      baseline: requestsIn(history, 0, faults[0]?.beginUs ?? beginUs),
      during: requestsIn(history, injectedUs, releaseUs ?? endUs),
    },
  };
}

function requestsIn(
  history: History,
  fromUs: number,
  toUs: number,
): NonNullable<FaultRecord['dose']>['during'] {
  const from = firstFrom(history.startUs, fromUs);
  const to = firstFrom(history.startUs, toUs);
  let requests = 0;
  let acknowledged = 0;
  for (let index = from; index < to; index++) {
    if (!isUnreported(history, index)) requests++;
    if (isAcknowledged(history, index)) acknowledged++;
  }
  const { p50, p99 } = latenciesOf(history, { from, to });
  return { requests, acknowledged, p50Us: p50, p99Us: p99 };
}
