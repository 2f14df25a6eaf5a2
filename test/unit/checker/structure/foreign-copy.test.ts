import { describe, expect, test } from 'vitest';
import { landedFinding } from '../../../../src/checker/guards/landed.ts';
import { worldAt } from '../../../../src/checker/run-index.ts';
import { withForeignCopy } from '../../../../src/checker/structure/foreign-copy.ts';
import { clusterTopology } from '../../../../src/topology/cluster/cluster.ts';
import { causeOf, explained, failed } from '../causes/build-context.ts';
import { podState, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf } from '../script-plan.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';

const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const pod = (ms: number, index: number, change = {}) =>
  at(ms, { kind: 'pod', part: 'redis', pod: { ...podState(index, ipOf(0)), ...change } });
const before = worldAt(
  [0, 1, 2, 3, 4, 5].flatMap((index) => [
    pod(0, index),
    at(0, viewEvent(index, 0, now, undefined)),
  ]),
  0,
);
const fault = indexedFault({
  name: 'reused-address',
  targets: clusterTopology.targets(before),
  before,
  expectation: clusterTopology.expect(before),
  releaseUs: 60e6,
  releasedUs: 61e6,
});

/** The answer of a server at the old address of another. */
function answer(ms: number, index: number, addressOf: number, replication = {}, more = (s) => s) {
  const { view } = viewEvent(index, 0, now, (_pod, _ms, server) =>
    more({ ...server, replication: { ...server.replication, ...replication } }),
  );
  return at(ms, { kind: 'view', view: { ...view, address: `${ipOf(addressOf)}:6379` } });
}

const dialling = answer(20_000, 3, 3, { masterLink: 'down' });
const neighbour = answer(30_000, 4, 0);
const linked = answer(31_000, 3, 3);
const listing = (state: string) =>
  answer(31_000, 4, 0, { connectedReplicas: [{ ip: ipOf(3), port: 6379, state }] });
const migrated = answer(31_000, 3, 3, { masterHost: ipOf(1) }, (server) => ({
  ...server,
  nodes: server.nodes.map((one) => (one.id === idOf(3) ? { ...one, masterId: idOf(1) } : one)),
}));
const elected = answer(40_000, 3, 3, { role: 'master', masterHost: null });
const copy = 'redis-3, a replica of slots 0-5460, copied slots 5461-10922 from redis-4 at 10.0.0.1';
const restored = { ...failed('replication-restored'), verdict: 'pass' };

describe('a replica that copies another shard', () => {
  test.each([
    ['the replica says so', [dialling, neighbour, linked]],
    ['the neighbour is seen later', [linked, answer(32_000, 4, 0)]],
    ['only the neighbour says so', [dialling, listing('online')]],
  ])('fails the fault and is the cause, when %s', (_, events) => {
    const findings = withForeignCopy(runIndexOf(events), fault, [restored]);
    expect(findings).toMatchObject([{ verdict: 'fail', observed: copy }]);
    expect(causeOf(findings[0], { fault, events, findings })).toBe('replica-copied-other-shard');
    expect(causeOf(failed('replication-restored'), { fault, events })).toBeNull();
    expect(causeOf(failed('data-kept'), { fault, events })).toBeNull();
    expect(explained(failed('data-kept'), { fault, events: [...events, elected] })).toMatchObject({
      cause: { id: 'replica-copied-other-shard', confidence: 'shown' },
      explanation: expect.stringContaining(copy),
    });
  });

  test.each([
    ['the link stays down', [dialling, neighbour]],
    ['the sync has not ended', [dialling, listing('wait_bgsave')]],
    ['its own master has the address', [answer(30_000, 0, 0), linked]],
    ['it has migrated', [answer(30_000, 1, 1), migrated]],
    ['the neighbour has gone', [neighbour, at(30_500, { kind: 'pod-gone', uid: 'uid-4' }), linked]],
  ])('is not found when %s', (_, events) => {
    expect(withForeignCopy(runIndexOf(events), fault, [restored])).toEqual([restored]);
    expect(causeOf(failed('data-kept'), { fault, events: [...events, elected] })).toBeNull();
  });

  test('is allowed where any loss is', () => {
    const run = runIndexOf([neighbour, linked], [], (plan) => ({
      ...plan,
      assert: { ...plan.assert, loss: 'any' },
    }));
    expect(withForeignCopy(run, fault, [restored])).toEqual([restored]);
  });

  test('does not by itself fail another fault', () => {
    const reboot = { ...fault, name: 'all-reboot' };
    expect(withForeignCopy(runIndexOf([neighbour, linked]), reboot, [restored])).toEqual([
      restored,
    ]);
  });
});

describe('the proof of reused-address', () => {
  const judged = (ms: number, index: number, addressOf: number) =>
    landedFinding(runIndexOf([pod(ms, index, { uid: 'new', ips: [ipOf(addressOf)] })]), fault);

  test('is a pod of another shard at the old address', () => {
    expect(judged(30_000, 4, 0)).toMatchObject({
      verdict: 'pass',
      observed: expect.stringContaining(
        'redis-4, of another shard, got 10.0.0.1, the old address of redis-0',
      ),
    });
  });

  test.each([
    ['another address', 30_000, 4, 9],
    ['the address of a third shard', 30_000, 4, 2],
    ['a pod of the same shard', 30_000, 3, 0],
    ['a pod that is no server', 30_000, 7, 0],
    ["a pod after the master's release", 70_000, 4, 0],
  ])('is not %s', (_, ms, index, addressOf) => {
    expect(judged(ms, index, addressOf)).toMatchObject({
      verdict: 'inconclusive',
      observed: "no server of another shard got the master's old address",
    });
  });
});
