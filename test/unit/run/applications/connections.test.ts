import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { timelinesOf } from '../../../../src/checker/applications/workloads/timeline.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../src/platform/ndjson/writer.ts';
import type { ConnectionsReply } from '../../../../src/pod/observer/observer-protocol.ts';
import { keysWithoutExpiry } from '../../../../src/run/applications/connections/sample-usage.ts';
import { watchConnections } from '../../../../src/run/applications/connections/watch-connections.ts';
import { openRecorder } from '../../../../src/run/watch/recorder.ts';
import { clusterTopology } from '../../../../src/topology/cluster/cluster.ts';
import { scriptRun } from '../../checker/script.ts';
import { podState } from '../../checker/script-cluster.ts';
import { ipOf } from '../../checker/script-plan.ts';

const workerIp = '10.0.5.1';

/** Plays 40 s of the scripted run: redis-0 is lost at 20 s, and redis-3 promoted at 27.6 s. */
async function watched(
  answer: (ip: string, second: number) => ConnectionsReply,
  ips = [workerIp],
  existingPods?: (second: number) => KubeObject[],
) {
  let second = 0;
  const sleepers: (() => void)[] = [];
  const clock: Clock = {
    nowUs: () => second * 1e6,
    wallMs: () => 0,
    sleep: () => new Promise((resolve) => sleepers.push(resolve)),
  };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  for (const [index, ip] of ips.entries()) {
    const pod = { ...podState(1, ''), name: `w${index}`, uid: `w${index}`, owner: null, ips: [ip] };
    recorder.record({ kind: 'pod', part: 'other', pod });
  }
  let asked = 0;
  await using watcher = watchConnections({
    recorder,
    clock,
    signal: new AbortController().signal,
    topology: clusterTopology,
    setup: { shipped: false, existing: existingPods ? {} : null },
    provider: { allPods: async () => existingPods?.(second) ?? [] },
    observer: {
      ask: async () => ({ ok: true, reply: '# Keyspace\ndb0:keys=9,expires=2\n' }),
      connections: async (address) => {
        asked++;
        return answer(address.split(':')[0] ?? '', second);
      },
    },
  });
  const script = scriptRun().events.map(({ seq, ...event }) => event);
  for (; second < 40; second++) {
    for (const event of script) if (Math.ceil(event.atUs / 1e6) === second) recorder.record(event);
    if (second === 15) await watcher?.beforeFault('f1');
    for (const wake of sleepers.splice(0)) wake();
    await setImmediate();
  }
  return {
    asked,
    usage: recorder.events.filter((event) => event.kind === 'usage'),
    ...(existingPods && { events: recorder.events }),
    before: recorder.events.filter((event) => event.kind === 'connections-before'),
    after: recorder.events.filter((event) => event.kind === 'connections-after'),
  };
}

const from = (isConnected: boolean): ConnectionsReply => ({
  addresses: isConnected ? { [workerIp]: 2 } : {},
});

test('the promoted replica is asked until the pods of the old master have reached it', async () => {
  const { before, after } = await watched((ip, second) =>
    from((ip === ipOf(0) && second >= 18) || (ip === ipOf(3) && second >= 31)),
  );
  const workloads = [{ workload: 'Pod/w0', pods: 1, connections: 2 }];
  expect(before.map(({ servers }) => servers[0])).toEqual([
    { pod: 'redis-0', role: 'master', workloads, unknownAddresses: 0 },
  ]);
  expect(after.map(({ server }) => server.workloads)).toEqual([[], [], [], workloads]);
});

test('usage is sampled again after a question that failed', async () => {
  const { usage } = await watched((_, second) => {
    if (second === 22) return { failure: 'did not answer', lasting: false };
    return from(true);
  });
  expect(usage.at(-1)?.servers.find(({ pod }) => pod === 'redis-3')).toMatchObject({
    workloads: [{ workload: 'Pod/w0', connections: 2 }],
    keysWithoutExpiry: 7,
  });
});

test('keys without an expiry are counted in all databases, but not while they load', () => {
  const info = '# Keyspace\ndb0:keys=9,expires=2,avg_ttl=1\ndb3:keys=5,expires=0,avg_ttl=0\n';
  expect(keysWithoutExpiry(info)).toBe(12);
  expect(keysWithoutExpiry(`# Persistence\nloading:1\n${info}`)).toBeNull();
});

test('an address that two pods share belongs to neither', async () => {
  const { before, after } = await watched(() => from(true), [workerIp, workerIp]);
  expect(before[0]?.servers[0]).toMatchObject({ workloads: [], unknownAddresses: 1 });
  expect(after).toEqual([]);
});

test('a server that refuses is asked once', async () => {
  // The run has six servers, and a seventh replaces the victim.
  expect((await watched(() => ({ failure: 'refused', lasting: true }))).asked).toBe(7);
});

test("without a pod of the user's nothing is asked or recorded", async () => {
  expect(await watched(() => from(true), [])).toEqual({
    asked: 0,
    usage: [],
    before: [],
    after: [],
  });
});

test('beside an existing set-up, only the pods that are connected to it are recorded', async () => {
  const pod = (name: string, podIP: string, ready: boolean): KubeObject => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, uid: name },
    status: {
      phase: 'Running',
      podIP,
      podIPs: [{ ip: podIP }],
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
    },
  });
  const { events = [], after } = await watched(
    (ip, second) => from(ip === ipOf(0) || (ip === ipOf(3) && second >= 31)),
    [],
    (second) => [
      pod('worker', workerIp, second < 22 || second >= 30),
      pod('unrelated', '10.0.5.2', true),
    ],
  );
  expect(JSON.stringify(events)).not.toContain('unrelated');
  expect(after.at(-1)?.server.workloads).toMatchObject([{ workload: 'Pod/worker' }]);
  expect(timelinesOf(events, { fromUs: 20e6, toUs: 40e6 })).toMatchObject([
    { name: 'Pod/worker', down: [{ fromUs: 22e6, toUs: 30e6 }] },
  ]);
});

test('a pod whose login the list does not confirm is counted apart', async () => {
  const { before } = await watched(() => ({ ...from(true), unconfirmed: [workerIp] }));
  expect(before[0]?.servers[0]?.workloads).toMatchObject([{ pods: 1, unconfirmedPods: 1 }]);
});
