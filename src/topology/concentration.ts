import { domainOf, type FailureDomain, failureDomains } from '../model/kube/placement.ts';
import type { PodState } from '../model/kube/pod.ts';
import { votesNeeded } from '../model/server-facts.ts';
import { quantity } from '../model/text/quantity.ts';
import { livePods, podUidOf, type WorldState } from './state.ts';
import type { Expectation } from './topology.ts';

/** Servers that share a node or zone, and that the set-up cannot lose together. */
export interface Concentration {
  readonly of: 'shard' | 'masters' | 'sentinels';
  readonly level: FailureDomain;
  readonly pods: readonly PodState[];
  /** For people: `node worker2 holds all of shard 0-5460 (redis-0, redis-3)`. */
  readonly text: string;
}

/** Servers of which too few are left once `fatal` of them are lost. */
interface Group {
  readonly of: Concentration['of'];
  readonly pods: readonly PodState[];
  readonly fatal: number;
  describe(count: number): string;
}

/** Every concentration on a node or in a zone, where there are several to choose from. */
export function concentrations(world: WorldState, expectation: Expectation): Concentration[] {
  const { placement } = world;
  if (placement === undefined) return [];
  const groups = [...serverGroups(world, expectation), ...sentinelGroups(world)];
  return failureDomains
    .filter((level) => placement.available[level] > 1)
    .flatMap((level) =>
      groups.flatMap(({ of, pods: all, fatal, describe }) =>
        [...Map.groupBy(all, ({ nodeName }) => domainOf(placement, level, nodeName))].flatMap(
          ([domain, pods]) => {
            // A single pod cannot be spread, and pods on one node are reported for that node.
            const places = new Set(pods.map((pod) => (level === 'node' ? pod.uid : pod.nodeName)));
            if (domain === null || pods.length < fatal || places.size < 2) return [];
            const names = pods.map(({ name }) => name).toSorted();
            const text = `${level} ${domain} holds ${describe(pods.length)} (${names.join(', ')})`;
            return { of, level, pods, text };
          },
        ),
      ),
    );
}

function serverGroups(world: WorldState, { shards, ids }: Expectation): Group[] {
  const podsOf = (wanted: readonly string[]) =>
    livePods(world).filter(({ name }) => wanted.some((id) => id === ids.get(name)));
  const whole = shards.map(
    ({ name, members }): Group => ({
      of: 'shard',
      pods: podsOf(members),
      fatal: members.length,
      describe: () => `all of shard ${name}`,
    }),
  );
  // Only in a Redis Cluster do the masters vote.
  const isCluster = [...world.views.values()].some(({ server }) => server?.nodes.length);
  const masters: Group = {
    of: 'masters',
    pods: podsOf(shards.map(({ masterId }) => masterId)),
    fatal: Math.ceil(shards.length / 2),
    describe: (count) => `${count} of ${quantity(shards.length, 'master')}`,
  };
  return isCluster ? [...whole, masters] : whole;
}

/** An election needs the quorum and the majority of the Sentinels that watch the master. */
function sentinelGroups({ sentinels, pods }: WorldState): Group[] {
  const watchers = [...sentinels.values()].flatMap(({ uid, sentinel }) => {
    const pod = pods.get(podUidOf(uid))?.pod;
    return pod ? (sentinel?.masters ?? []).map(({ name, quorum }) => ({ name, quorum, pod })) : [];
  });
  return [...Map.groupBy(watchers, ({ name }) => name)].map(([name, all]) => {
    const quorum = Math.min(...all.map((one) => one.quorum));
    const votes = votesNeeded(all.length, quorum);
    return {
      of: 'sentinels',
      pods: all.map(({ pod }) => pod),
      fatal: all.length - votes + 1,
      describe: (count) =>
        `${count} of the ${quantity(all.length, 'Sentinel')} of ${name}, whose failover needs ${quantity(votes, 'vote')}`,
    };
  });
}
