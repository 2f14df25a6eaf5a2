import { type Concentration, concentrations } from '../../topology/concentration.ts';
import { ofKind, type RunIndex, worldAt } from '../run-index.ts';

const messages: Readonly<Record<Concentration['of'], string>> = {
  shard:
    'A master and all its replicas share one node or zone, although there are several. Losing it takes the shard down with no replica to promote',
  masters:
    'Half of the masters or more share one node or zone, although there are several. Losing it leaves no majority to promote a replica, and the cluster stops',
  sentinels:
    'Too many Sentinels share one node or zone, although there are several. Losing it leaves too few to start a failover',
};

/** Looks at the set-up as it formed: where the run's own faults move masters is not its doing. */
export function notSpread(of: Concentration['of']) {
  return ({ events, topology }: RunIndex) => {
    const [placement] = ofKind(events, 'placement');
    if (placement === undefined) return [];
    const world = worldAt(events, placement.atUs);
    const evidence = concentrations(world, topology.expect(world))
      .filter((one) => one.of === of)
      .map(({ text }) => text);
    return evidence.length > 0 ? [{ message: messages[of], evidence }] : [];
  };
}
