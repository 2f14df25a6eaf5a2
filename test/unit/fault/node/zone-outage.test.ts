import { describe, expect, test } from 'vitest';
import { findFault } from '../../../../src/fault/catalogue.ts';
import type { Choice, Injection } from '../../../../src/fault/fault.ts';
import type { FaultName, HoldMode } from '../../../../src/model/fault.ts';
import { type Placement, zoneLabel } from '../../../../src/model/kube/placement.ts';
import { clusterTopology as topology } from '../../../../src/topology/cluster/cluster.ts';
import { well } from '../../topology/cluster-world.ts';

/**
 * The victims of a fault aimed at redis-0, whose replica is redis-3. Pod N is on the node with the
 * Nth letter of `nodes`, in the zone with the Nth letter of `zones`.
 */
function victims(name: FaultName, nodes: string, zones: string, change: Partial<Placement> = {}) {
  const pods = new Map(
    [...well.pods].map(([uid, { pod, part }]) => {
      const nodeName = nodes[Number(pod.name.at(-1))] ?? null;
      return [uid, { part, pod: { ...pod, nodeName } }];
    }),
  );
  const placement: Placement = {
    pairedBy: 'set-up',
    available: { node: new Set(nodes).size, zone: new Set(zones).size },
    nodes: [...zones].map((zone, index) => ({ name: nodes[index] ?? '', zone })),
    ...change,
  };
  const target = { kind: 'pod', name: 'redis-0' };
  const choice = { topology, world: { ...well, pods, placement }, target } as unknown as Choice;
  return () =>
    findFault(name)
      .choose(choice)
      .map(({ pod }) => pod.at(-1))
      .join('');
}

describe('the victims', () => {
  test("are the servers on every node of the master's zone", () => {
    expect(victims('zone-outage', 'abcdef', 'xyzyzx')()).toBe('05');
  });

  test('include a whole shard that the set-up could have spread', () => {
    expect(victims('node-stop', 'abcabc', '')()).toBe('03');
    expect(victims('zone-outage', 'abcdef', 'xyzxyz')()).toBe('03');
    expect(victims('node-stop', 'aaaaaa', '', { available: { node: 3, zone: 0 } })()).toBe(
      '012345',
    );
  });

  test.each<[string, Parameters<typeof victims>, string]>([
    [
      'we paired',
      ['node-stop', 'abcabc', '', { pairedBy: 'tool' }],
      'redis-0 and all its replicas',
    ],
    ['the node is only drained', ['node-drain', 'abcabc', ''], 'redis-0 and all its replicas'],
    ['there is one worker', ['node-stop', 'aaaaaa', ''], 'node a carries 3 of 3 masters'],
    ['two zones hold three masters', ['zone-outage', 'abcdef', 'xyxxyy'], 'zone x carries 2 of 3'],
    ['only the majority is lost', ['node-stop', 'aabbcc', ''], 'carries 2 of 3 masters'],
    ['the node has no zone', ['zone-outage', 'abcdef', ''], 'the zone of redis-0 is unknown'],
  ])('are refused when %s', (_, given, message) => {
    expect(victims(...given)).toThrow(message);
  });
});

describe('zone-outage', () => {
  async function inject(hold: HoldMode) {
    const calls: string[] = [];
    const zones = { a: 'x', b: 'y', 'without-redis': 'x' };
    const provider = {
      list: async () =>
        Object.entries(zones).map(([name, zone]) => ({
          metadata: { name, labels: { [zoneLabel]: zone } },
        })),
      breakNode: async (node: string) => calls.push(`off ${node}`),
      healNode: async (node: string) => calls.push(`on ${node}`),
    };
    const injection = { provider, hold, targets: [{}], nodeOf: () => 'a' } as unknown as Injection;
    return { calls, holds: await findFault('zone-outage').inject(injection) };
  }
  const off = ['off a', 'off without-redis'];
  const offAndOn = [...off, 'on a', 'on without-redis'];

  test('keeps every node of the zone off until the release', async () => {
    const { calls, holds } = await inject('auto');
    expect(calls).toEqual(off);
    await holds[0]?.release(new AbortController().signal);
    expect(calls).toEqual(offAndOn);
  });

  test('boots them again at once without a hold', async () => {
    expect(await inject('none')).toEqual({ calls: offAndOn, holds: [] });
  });
});
