import { quantity } from '../../model/text/quantity.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

export function leftOutText(done: number, planned: number): string {
  const left = planned - done;
  const [were, them] = left === 1 ? ['was', 'it'] : ['were', 'them'];
  return `${left} of the ${quantity(planned, 'default failover')} ${were} left out, because a check had failed and the set-up had not recovered; --keep-going runs ${them}`;
}

/** What the report says about default failovers that were left out; null when none was. */
export function leftOutFailovers({ events }: Pick<RunIndex, 'events'>): string | null {
  const [event] = ofKind(events, 'left-out');
  return event ? leftOutText(event.done, event.planned) : null;
}
