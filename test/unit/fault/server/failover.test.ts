import { afterEach, expect, test, vi } from 'vitest';
import { worldAt } from '../../../../src/checker/run-index.ts';
import { promotionAfter } from '../../../../src/fault/catalogue.ts';
import type { Choice, Injection, Servers } from '../../../../src/fault/fault.ts';
import { failover } from '../../../../src/fault/server/failover.ts';
import { InfrastructureError, UnfitTargetError } from '../../../../src/model/errors.ts';
import type { FaultTarget } from '../../../../src/model/fault.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import { topologyOf } from '../../../../src/topology/catalogue.ts';
import { scriptRun } from '../../checker/script.ts';
import {
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from '../../topology/replication-world.ts';

const sentinel = topologyOf('sentinel');
const watched: Servers = { topology: sentinel, world: worldOf() };
const cluster: Servers = {
  topology: topologyOf('cluster'),
  world: worldAt(scriptRun().events, 19e6),
};

const choose = (servers: Servers) =>
  failover.choose({ ...servers, key: 'hits', target: null } as Choice);

/** Injects the fault; the first commands get these refusals. Returns what was sent to whom. */
async function commandsTo(servers: Servers, refusals: readonly string[] = []): Promise<string[]> {
  vi.spyOn(systemClock, 'sleep').mockResolvedValue();
  const sent: string[] = [];
  const ask = async ({ pod, role }: FaultTarget, argv: readonly string[]) => {
    const refusal = refusals[sent.length];
    sent.push(`${pod} ${role}: ${argv.join(' ')}`);
    if (refusal) throw new InfrastructureError(refusal);
  };
  await failover.inject({
    targets: choose(servers),
    servers: () => servers,
    ask,
  } as unknown as Injection);
  return sent;
}

afterEach(() => vi.restoreAllMocks());

test('in a cluster, the command goes to a replica of the master', async () => {
  expect(await commandsTo(cluster)).toEqual(['redis-3 slave: CLUSTER FAILOVER']);
});

test('with Sentinels, it goes to one that watches the master and is not in TILT mode', async () => {
  expect(await commandsTo(watched)).toEqual(['redis-0 sentinel: SENTINEL FAILOVER mymaster']);
  const first = sentinelView(0, 0);
  const sentinels = [
    { ...first, ...(first.sentinel && { sentinel: { ...first.sentinel, tilt: true as const } }) },
    unreachable(sentinelView(1, 0)),
  ];
  expect(await commandsTo({ topology: sentinel, world: worldOf(0, { sentinels }) })).toEqual([
    'redis-2 sentinel: SENTINEL FAILOVER mymaster',
  ]);
});

test('a refusal that may pass is retried, but not for ever', async () => {
  expect(await commandsTo(watched, ['INPROG', 'NOGOODSLAVE'])).toHaveLength(3);
  const always = Array.from({ length: 100 }, () => 'NOGOODSLAVE No suitable replica');
  await expect(commandsTo(watched, always)).rejects.toThrow('No suitable replica');
});

test('any other refusal ends the fault with the server’s words', async () => {
  await expect(commandsTo(watched, ['NOPERM no permissions'])).rejects.toThrow('NOPERM');
});

test('a master without a replica is no target', () => {
  const views = [1, 2].map((index) => unreachable(serverView(index, 0)));
  const alone = () => choose({ topology: sentinel, world: worldOf(0, { views }) });
  expect(alone).toThrow(UnfitTargetError);
  expect(alone).toThrow('redis-0 has no replica');
});

test('a master without a Sentinel is no target', () => {
  const world = { ...worldOf(), sentinels: new Map() };
  expect(() => choose({ topology: sentinel, world })).toThrow('redis-0 has no Sentinel');
});

test('no detection time is predicted', () => {
  const timing = sentinel.timing(sentinel.defaults);
  expect(promotionAfter({ name: 'failover' }, choose(watched), timing)).toBeNull();
  expect(promotionAfter({ name: 'partition' }, choose(watched), timing)).not.toBeNull();
});
