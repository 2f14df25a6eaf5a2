import { describe, expect, test } from 'vitest';
import { worldAt } from '../../../src/checker/run-index.ts';
import { promotionAfter } from '../../../src/fault/catalogue.ts';
import { randomOfFault } from '../../../src/fault/draw.ts';
import type { Choice, Fault } from '../../../src/fault/fault.ts';
import { majorityRefusal } from '../../../src/fault/majority.ts';
import { dns } from '../../../src/fault/node/dns.ts';
import { loss } from '../../../src/fault/node/loss.ts';
import { partition } from '../../../src/fault/node/partition.ts';
import { processKill } from '../../../src/fault/node/process-kill.ts';
import { masterDelete } from '../../../src/fault/pods/master-delete.ts';
import { proxyDelete } from '../../../src/fault/pods/proxy-delete.ts';
import { replicaDelete } from '../../../src/fault/pods/replica-delete.ts';
import { overlapRefusal } from '../../../src/fault/together.ts';
import { type Draw, parseTarget, targetForms, targetText } from '../../../src/model/target.ts';
import { topologyOf } from '../../../src/topology/catalogue.ts';
import { scriptRun } from '../checker/script.ts';
import { ranges, victim } from '../checker/script-plan.ts';
import { podOf, worldOf } from '../topology/replication-world.ts';

const cluster = topologyOf('cluster');
/** redis-0 to redis-2 are masters, redis-3 to redis-5 their replicas in turn; right before the fault. */
const whole = worldAt(scriptRun().events, 19e6);

function aimed(target: string, change: Partial<Choice> & { seed?: number } = {}) {
  const draws: Draw[] = [];
  const { seed = 7, number = 1, ...rest } = change;
  const choice: Choice = {
    topology: cluster,
    world: whole,
    proxy: null,
    key: 'hits',
    target: parseTarget(target) ?? null,
    number,
    turn: number,
    random: randomOfFault(seed, number),
    recordDraw: (draw) => draws.push(draw),
    ...rest,
  };
  return { choice, draws };
}
const pods = (targets: readonly { readonly pod: string }[]) => targets.map(({ pod }) => pod);

describe('target selection', () => {
  test.each([
    ['master-of-slot:0', 'redis-0'],
    ['master-of-slot:5460', 'redis-0'],
    ['master-of-slot:5461', 'redis-1'],
    ['master-of-slot:16383', 'redis-2'],
    ['pod:redis-2', 'redis-2'],
  ])('%s is %s', (target, pod) => {
    const { choice, draws } = aimed(target);
    expect(pods(masterDelete.choose(choice))).toEqual([pod]);
    expect(draws).toEqual([]);
  });

  test('of a key: its master, and a replica of it', () => {
    const [master] = masterDelete.choose(aimed('master-of:hits').choice);
    const [replica] = replicaDelete.choose(aimed('replica-of:hits').choice);
    expect(replica?.role).toBe('slave');
    expect(replica?.shard).toBe(master?.shard);
    expect(processKill.choose(aimed('replica-of:hits').choice)[0]?.pod).toBe(replica?.pod);
  });

  test('each-master goes round all shards, from the key’s on', () => {
    const first = masterDelete.choose(aimed('master-of:hits').choice)[0]?.pod;
    const round = [1, 2, 3, 4].map(
      (number) => masterDelete.choose(aimed('each-master', { number }).choice)[0]?.pod,
    );
    expect(round[0]).toBe(first);
    expect(new Set(round.slice(0, 3))).toEqual(new Set(['redis-0', 'redis-1', 'redis-2']));
    expect(round[3]).toBe(first);
  });

  test('refuses a wrong role, an unknown pod, and slots outside a cluster', () => {
    const choose = (target: string, change: Partial<Choice> = {}) =>
      masterDelete.choose(aimed(target, change).choice);
    expect(() => choose('pod:redis-4')).toThrow('redis-4, which is pod:redis-4, is a replica now');
    expect(() => choose('pod:redis-9')).toThrow(
      'no reachable server is pod:redis-9; expected one after forming, there are redis-0 (master)',
    );
    expect(() =>
      choose('master-of-slot:3', { topology: topologyOf('sentinel'), world: worldOf() }),
    ).toThrow('has no slots, so no server is master-of-slot:3; use master-of:KEY or any-master');
  });
});

describe('seeded draws', () => {
  const drawn = (seed: number, number: number, target = 'any-master') => {
    const { choice, draws } = aimed(target, { seed, number });
    return { pods: pods(processKill.choose(choice)), draws };
  };

  test('records the group, the sorted candidates and the result', () => {
    const one = drawn(7, 1);
    expect(one.draws).toEqual([
      { of: 'masters', among: ['redis-0', 'redis-1', 'redis-2'], drawn: one.pods[0] },
    ]);
  });

  test('the same seed draws the same for each fault, whatever was drawn before', () => {
    const row = (seed: number) => [1, 2, 3, 4, 5, 6].map((n) => drawn(seed, n, 'random').pods[0]);
    expect(row(7)).toEqual(row(7));
    expect([6, 5, 4, 3, 2, 1].map((n) => drawn(7, n, 'random').pods[0])).toEqual(row(7).reverse());
    expect(row(8)).not.toEqual(row(7));
  });

  test('random draws from the fault’s role and eventually picks every candidate', () => {
    const seeds = Array.from({ length: 60 }, (_, seed) => seed);
    const among = (fault: typeof masterDelete) =>
      new Set(seeds.flatMap((seed) => pods(fault.choose(aimed('random', { seed }).choice))));
    expect([...among(masterDelete)].sort()).toEqual(['redis-0', 'redis-1', 'redis-2']);
    expect([...among(replicaDelete)].sort()).toEqual(['redis-3', 'redis-4', 'redis-5']);
    expect(among(processKill).size).toBe(6);
  });
});

describe('a Sentinel', () => {
  const sentinels = topologyOf('sentinel');
  const given = { topology: sentinels, world: worldOf() };
  test('is drawn among those that answer, and named by its container', () => {
    const { choice, draws } = aimed('sentinel', given);
    const [target] = processKill.choose(choice);
    const among = ['redis-0', 'redis-1', 'redis-2'];
    expect(draws).toEqual([{ of: 'Sentinels', among, drawn: target?.pod }]);
    const uid = `uid-${target?.pod.at(-1)}`;
    const server = { container: 'sentinel', server: `${uid}/sentinel`, shard: null };
    expect(target).toMatchObject({ uid, role: 'sentinel', ...server });
    const timing = sentinels.timing(sentinels.defaults);
    expect(promotionAfter({ name: 'process-kill' }, [target ?? victim], timing)).toBeNull();
  });
  test('is not there in a cluster', () => {
    expect(() => processKill.choose(aimed('sentinel').choice)).toThrow('server is sentinel;');
  });
});

describe('the majority guard', () => {
  const victims = masterDelete.choose(aimed('master-of-slot:0').choice);
  const without = (shards: readonly string[]) => ({
    ...cluster,
    served: (_: unknown, shard: string) => !shards.includes(shard),
  });

  test('allows any fault while all masters are up', () => {
    expect(majorityRefusal(cluster, whole, ranges, victims)).toBeNull();
  });
  test('refuses another master while one of three is down', () => {
    expect(majorityRefusal(without([ranges[1]]), whole, ranges, victims)).toContain(
      'only 1 of 3 masters would be left',
    );
  });
  test('allows a replica, which has no vote', () => {
    const replica = replicaDelete.choose(aimed('replica-of-slot:0').choice);
    expect(majorityRefusal(without([ranges[1]]), whole, ranges, replica)).toBeNull();
  });
});

describe('a fault that overlaps another one', () => {
  const of = (fault: Fault, target: string) => ({
    fault,
    targets: fault.choose(aimed(target).choice),
  });
  const joins = (first: ReturnType<typeof of>, second: ReturnType<typeof of>) =>
    overlapRefusal(cluster, whole, ranges, [first], second);

  test('may hit a master that is without DNS', () => {
    const master = of(masterDelete, 'master-of-slot:0');
    expect(joins({ ...master, fault: dns }, master)).toBeNull();
    expect(joins({ ...master, fault: loss }, master)).toContain('has hit redis-0 already');
  });
  test('never draws a current victim', () => {
    const alreadyHit = new Set(['uid-0', 'uid-1']);
    for (const seed of [1, 2, 3, 4, 5]) {
      const { choice } = aimed('any-master', { alreadyHit, seed });
      expect(pods(masterDelete.choose(choice))).toEqual(['redis-2']);
    }
  });
  test('may hit another shard, or one whose master only has packet loss', () => {
    const replica = of(replicaDelete, 'replica-of-slot:0');
    expect(joins(of(masterDelete, 'master-of-slot:6000'), replica)).toBeNull();
    expect(joins(of(loss, 'master-of-slot:0'), replica)).toBeNull();
    expect(joins(of(loss, 'master-of-slot:0'), of(masterDelete, 'pod:redis-1'))).toBeNull();
  });
  test.each([
    ['the same server', loss, 'pod:redis-0', 'partition has hit redis-0 already'],
    ['its only replica', replicaDelete, 'replica-of-slot:0', 'nothing would be left of 0-5460'],
    ['a second master', masterDelete, 'pod:redis-1', 'only 1 of 3 masters would be left'],
  ])('while a master is down, refuses %s', (_, fault, target, why) => {
    // cut off from the others, it still seems to serve
    expect(joins(of(partition, 'master-of-slot:0'), of(fault, target))).toContain(why);
  });
  test('leaves a majority of the Sentinels', () => {
    const world = worldOf();
    const server = (index: number) => ({ ...victim, uid: `uid-${index}`, shard: `s${index}` });
    const first = { fault: masterDelete, targets: [server(0)] };
    const second = { fault: replicaDelete, targets: [server(1)] };
    const why = overlapRefusal(topologyOf('sentinel'), world, [], [first], second);
    expect(why).toContain('of 3 Sentinels only 1 would be sure to vote');
  });
});

test('a target is written as it is read', () => {
  const samples = targetForms.map((form) =>
    form.replace('KEY', 'hits').replace(/:N$|:NAME$/, ':1'),
  );
  for (const text of samples) {
    const spec = parseTarget(text);
    expect(spec, text).toBeDefined();
    if (spec) expect(targetText(spec)).toBe(text);
  }
  for (const text of ['', 'master-of:', 'master-of', 'pod:', 'master-of-slot:x', 'any-masters']) {
    expect(parseTarget(text), text).toBeUndefined();
  }
});

describe('proxy-delete', () => {
  const proxies = ['a', 'b'].map((name, index) => ({
    ...podOf(index),
    name: `proxy-${name}`,
    uid: `proxy-${name}`,
    ips: [`10.9.0.${index}`],
  }));
  const pods = new Map(
    [...proxies, podOf(0)].map((pod) => [pod.uid, { pod, part: 'other' as const }]),
  );
  const world = { ...worldOf(), pods, endpoints: new Map([['proxy', ['10.9.0.0', '10.9.0.1']]]) };
  test('hits one of those that the proxies’ Service leads to, by the seed', () => {
    const { choice, draws } = aimed('', { world, proxy: 'proxy' });
    const [target] = proxyDelete.choose(choice);
    expect(target).toMatchObject({ role: 'proxy', shard: null });
    expect(draws).toEqual([{ of: 'proxies', among: ['proxy-a', 'proxy-b'], drawn: target?.pod }]);
  });
  test.each([
    [null, 'there is no proxy'],
    ['other', 'no pod is ready behind the Service other'],
  ])('is refused where there is none (%s)', (proxy, message) => {
    expect(() => proxyDelete.choose(aimed('', { world, proxy }).choice)).toThrow(message);
  });
});

test('dns hits the pods of a proxy, and spares those of an app', () => {
  const others = ['proxy', 'app'].map((name) =>
    podOf(0, { name: `${name}-0`, uid: name, owner: { kind: 'StatefulSet', name } }),
  );
  const placed = others.map((pod) => [pod.uid, { pod, part: 'other' }] as const);
  const world = { ...whole, pods: new Map([...whole.pods, ...placed]) };
  const companions = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'proxy' } }];
  expect(pods(dns.choose(aimed('', { world, companions }).choice)).slice(6)).toEqual(['proxy-0']);
});
