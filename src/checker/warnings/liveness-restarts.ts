import { quantity } from '../../model/text/quantity.ts';
import { ofKind } from '../run-index.ts';
import type { WarningEntry } from './warning.ts';

export const restartedByLiveness: WarningEntry = {
  summary: 'a liveness probe had a container restarted, at the start or in a fault',
  detect({ events }) {
    const latest = new Map(
      ofKind(events, 'liveness-restarts').map((one) => [`${one.uid}/${one.container}`, one]),
    );
    const restarts = [...latest.values()].map(
      ({ pod, container, count }) => `${pod}/${container} ${quantity(count, 'time')}`,
    );
    if (restarts.length === 0) return [];
    return [{ message: `A liveness probe restarted ${restarts.join(', ')}`, evidence: restarts }];
  },
  fix: {
    summary:
      'Unless that process had hung, let its liveness probe outlast a slow start and a failover, and depend on no other pod',
    at: [],
  },
};
