import { describe, expect, test, vi } from 'vitest';
import { findFault } from '../../../src/fault/catalogue.ts';
import type { Injection } from '../../../src/fault/fault.ts';
import type { FaultName, FaultTarget } from '../../../src/model/fault.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import type { Disturbance } from '../../../src/provider/disturbance.ts';
import type { EvictionAnswer } from '../../../src/provider/provider.ts';

/** Goal: what is done around servers that stay where they are, or leave as their budget lets them. */
const target = (pod: string): FaultTarget => ({
  pod,
  uid: `uid-${pod}`,
  nodeId: 'n',
  ip: '10.0.0.1',
  role: 'master',
  slots: ['0-5460'],
});
const signal = AbortSignal.timeout(10_000);

async function strike(name: FaultName, provider: object) {
  const done: (Disturbance | string)[] = [];
  const given = {
    provider: {
      disturb: async (_: unknown, disturbance: Disturbance) => {
        done.push(disturbance);
        return {
          proof: async () => ({ hit: true, detail: '' }),
          heal: async () => done.push('healed') > 0,
        };
      },
      ...provider,
    },
    targets: [target('a'), target('b')],
    workloads: [
      {
        apiVersion: 'apps/v1',
        kind: 'StatefulSet',
        metadata: { name: 'redis' },
        spec: { replicas: 6, selector: { matchLabels: { app: 'redis', tier: 'x' } } },
      },
    ],
    containerOf: () => 'redis',
    portOf: () => 6379,
    dose: { durationMs: 1000, strength: 30 },
    peersOf: () => [{ pod: { name: 'c', uid: 'uid-c' }, ip: '10.0.0.3' }],
    signal,
  } as unknown as Injection;
  const holds = findFault(name).inject(given);
  return { done, holds: (await holds?.catch((error: Error) => error.message)) ?? [] };
}

describe('dns', () => {
  const answer = (stdout: string) => ({
    exec: async () => ({ exitCode: 0, stdout: Buffer.from(stdout), stderr: Buffer.from('') }),
  });
  test('blocks port 53, verified from the pod against its nameserver', async () => {
    const { done } = await strike('dns', answer('search x\nnameserver 10.96.0.10\n'));
    const witness = { pod: { name: 'a', uid: 'uid-a' }, ip: '10.96.0.10', port: 53 };
    expect(done[0]).toEqual({
      witnessName: 'its connection to the DNS server',
      how: 'cut',
      from: null,
      ports: [53],
      inboundOnly: true,
      witness,
    });
  });
  test('injects nothing when a pod has no nameserver', async () => {
    const { done, holds } = await strike('dns', answer(''));
    expect(holds).toContain('a has no known nameserver');
    expect(done).toEqual([]);
  });
});

test('loss: drops a share of the packets from any sender', async () => {
  const { done } = await strike('loss', {});
  expect(done[0]).toMatchObject({ how: 'cut', from: null, ports: null, percent: 30 });
});

describe('node-drain', () => {
  const evicting = (answers: readonly EvictionAnswer[]) => {
    const left = [...answers];
    return { evictPod: async () => left.shift() ?? { evicted: true } };
  };
  test('cordons, evicts as the disruption budget allows, and uncordons', async () => {
    const no = { evicted: false, reason: 'budget' } as const;
    const { done, holds } = await strike('node-drain', evicting([{ evicted: true }, no]));
    if (typeof holds === 'string') throw new Error(holds);
    expect(done).toEqual([{ how: 'cordon' }]);
    expect(holds.map(({ answer }) => answer)).toEqual([undefined, undefined]);
    for (const hold of holds) expect(await hold.release(signal)).toBeNull();
    expect(done).toEqual([{ how: 'cordon' }, 'healed']);
  });
  test.each([
    ['the master went: the others may be kept', [{ evicted: true }], [undefined, true]],
    ['the master is kept: nobody was hit', [], [false, false]],
  ] as const)('a budget that never lets a pod go; %s', async (_, first, hit) => {
    vi.useFakeTimers();
    try {
      const left: EvictionAnswer[] = [...first];
      const evictPod = async () => left.shift() ?? { evicted: false, reason: 'budget' };
      const struck = strike('node-drain', { evictPod });
      await vi.advanceTimersByTimeAsync(130_000);
      const { holds } = await struck;
      if (typeof holds === 'string') throw new Error(holds);
      expect(holds.map(({ answer }) => answer?.hit)).toEqual(hit);
    } finally {
      vi.useRealTimers();
    }
  });
});

describe('scale', () => {
  const pod = (ready: string) => ({ status: { conditions: [{ type: 'Ready', status: ready }] } });
  const cluster = (ready: number) => {
    const applied: unknown[] = [];
    const asked: unknown[] = [];
    const provider = {
      apply: async (objects: readonly KubeObject[]) =>
        applied.push(...objects.map(({ spec }) => (spec as { replicas: number }).replicas)),
      list: async (_: string, selector: string) => {
        asked.push(selector);
        return [...Array(ready).fill(pod('True')), pod('False')];
      },
    };
    return { applied, asked, provider };
  };
  test('adds a pod, confirms that it is ready, and scales back', async () => {
    const { applied, asked, provider } = cluster(7);
    const { holds } = await strike('scale', provider);
    if (typeof holds === 'string') throw new Error(holds);
    expect(await holds[0]?.proof?.(signal)).toEqual({ hit: true, detail: '7 of 7 pods are ready' });
    expect(asked).toEqual(['app=redis,tier=x']);
    expect(await holds[0]?.release(signal)).toBeNull();
    expect(applied).toEqual([7, 6]);
  });
  test('misses when the new pod never becomes ready', async () => {
    const { holds } = await strike('scale', cluster(6).provider);
    if (typeof holds === 'string') throw new Error(holds);
    expect((await holds[0]?.proof?.(signal))?.hit).toBe(false);
  });
});
