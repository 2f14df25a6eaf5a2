import { firstFrom } from '../../../model/ascending.ts';
import type { KeyAccount } from '../../counter/accounting.ts';
import { clockSlackUs } from '../../generators.ts';
import { isAcknowledged, isUnreported } from '../../history.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';

/** Clients connect again within this time of the last failure, µs. */
const settledUs = 1_000_000;

/** So many external requests may always fall into a fault's time. */
const chance = 3;

/**
 * Whether a surplus comes from requests that were applied twice. An app or its client sends one
 * again only when something failed, so it must have been in a fault's time that more numbers went
 * to no request than there were requests without an answer. Otherwise an external client requested the page.
 * `sure` when external traffic, at its rate outside the faults, does not explain so many.
 */
export function mayBeResent(
  run: RunIndex,
  { members, counts, final }: Pick<KeyAccount, 'members' | 'counts' | 'final'>,
): 'no' | 'maybe' | 'sure' {
  const { history, faults } = run;
  const { startUs, endUs, value } = history;
  const disrupted = faults.map((fault) => ({
    fromUs: fault.beginUs,
    toUs: disruptedUntil(run, fault),
  }));
  const acked = [...members]
    .filter((index) => isAcknowledged(history, index))
    .sort((a, b) => (value[a] ?? 0) - (value[b] ?? 0));
  let skipped = 0;
  let skippedElsewhere = 0;
  for (const [place, index] of acked.entries()) {
    const next = acked[place + 1];
    const count = ((next === undefined ? final : value[next]) ?? 0) - (value[index] ?? 0);
    const [fromUs, toUs] = [startUs[index] ?? 0, endUs[next ?? -1] ?? Infinity];
    const isDisrupted = disrupted.some((span) => span.fromUs <= toUs && fromUs <= span.toUs);
    const unclaimed = Math.max(0, next === undefined ? count : count - 1);
    if (isDisrupted) skipped += unclaimed;
    else skippedElsewhere += unclaimed;
  }
  const surplus = skipped - counts.indeterminate;
  if (surplus <= 0) return 'no';
  const disruptedUs = disrupted.reduce(
    (sum, { fromUs, toUs }) => sum + toUs - fromUs + 2 * clockSlackUs(run),
    0,
  );
  const loadUs = (endUs[acked.at(-1) ?? -1] ?? 0) - (startUs[acked[0] ?? -1] ?? 0);
  const share = disruptedUs / Math.max(1, loadUs - disruptedUs);
  const byOthers = Math.ceil((skippedElsewhere + chance) * share);
  return surplus > Math.max(chance, byOthers) ? 'sure' : 'maybe';
}

/** When the last request had failed that a fault may have made fail, µs. */
function disruptedUntil({ history }: RunIndex, fault: IndexedFault): number {
  let lastUs = fault.releasedUs ?? fault.injectedUs ?? fault.beginUs;
  const end = firstFrom(history.startUs, fault.endUs);
  for (let index = firstFrom(history.startUs, fault.beginUs); index < end; index++) {
    if (isAcknowledged(history, index) || isUnreported(history, index)) continue;
    lastUs = Math.max(lastUs, history.endUs[index] ?? 0);
  }
  return lastUs + settledUs;
}
