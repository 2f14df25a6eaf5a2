import { describe, expect, test } from 'vitest';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import { workloadOf } from '../../../../src/model/kube/pod.ts';
import type { AskReply } from '../../../../src/pod/observer/observer-protocol.ts';
import type { ObservedContext } from '../../../../src/run/context.ts';
import {
  answersAs,
  forwardingPods,
  localAddressOf,
  probeOtherPorts,
} from '../../../../src/run/find/ask-servers.ts';
import { podState } from '../../checker/script-cluster.ts';
import { ipOf } from '../../checker/script-plan.ts';
import { workload } from '../../source/select/objects.ts';

/** A server's port is found by its replies, and a proxy is not taken for a server. */
const said = (reply: string): AskReply => ({ ok: true, reply });
const refused = (name: string): AskReply => ({
  ok: false,
  error: { class: name, message: name, outcome: 'rejected' },
});
const info = said('# Server\r\nredis_version:8.0.2\r\nredis_mode:standalone\r\n');

test.each<[string, AskReply, boolean]>([
  ['Redis, Valkey', info, true],
  ['one that wants a login', refused('NOAUTH'), true],
  ['a Sentinel', said('redis_version:8.0.2\r\nredis_mode:sentinel\r\n'), false],
  ["Valkey's Sentinel", said('redis_version:7.2.4\r\nserver_mode:sentinel\r\n'), false],
  ['a closed port', refused('ECONNREFUSED'), false],
  ['a page', refused('unknown'), false],
])('%s is a data server: %s', (_, answer, is) => {
  expect(answersAs('data', answer)).toBe(is);
});

describe('a server that refuses connections on the expected port', () => {
  const row = (port: number) =>
    `   0: 00000000:${port.toString(16).toUpperCase().padStart(4, '0')} 00000000:0000 0A 00000000:00000000 00:00000000\n`;
  async function portAfter(answers: ReadonlyMap<number, AskReply>, waitedMs: number, cat = true) {
    const ports = await portsAfter(answers, waitedMs, cat);
    return [...ports].filter(([name]) => name.includes('/')).map(([, port]) => port);
  }
  async function portsAfter(
    answers: ReadonlyMap<number, AskReply>,
    waitedMs: number,
    cat = true,
    others: readonly object[] = [],
    declared: readonly number[] = [],
    kind = 'data',
  ) {
    let us = 0;
    const pod = podState(0, ipOf(0));
    const redisPorts = new Map([['redis', 6379]]);
    const address = `${ipOf(0)}:6379`;
    const view = { uid: pod.uid, address, status: 'unreachable', error: 'ECONNREFUSED' };
    const sentinelPorts = new Map([[kind === 'data' ? 's' : 'redis', 26_379]]);
    const ofSentinel = { ...view, uid: `${pod.uid}/redis`, address: `${ipOf(0)}:26379` };
    const container = {
      name: 'redis',
      ports: declared.map((containerPort) => ({ containerPort })),
    };
    const objects = [workload('StatefulSet', workloadOf(pod), { container })];
    const context = {
      clock: { nowUs: () => us },
      setup: { objects, redisPorts, sentinelPorts },
      recorder: {
        record: () => {},
        world: {
          pods: new Map([[pod.uid, { pod, part: 'redis' }]]),
          sentinels: new Map([[ofSentinel.uid, ofSentinel]]),
          views: new Map<unknown, object>([
            [pod.uid, view],
            ...others.map((one) => [one, one] as const),
          ]),
        },
      },
      progress: { say: () => {} },
      provider: {
        exec: () =>
          cat
            ? Promise.resolve({
                stdout: Buffer.from(`sl local_address\n${[...answers.keys()].map(row).join('')}`),
              })
            : Promise.reject(new InfrastructureError('no cat')),
      },
      observer: {
        ask: (at: string) =>
          Promise.resolve(answers.get(Number(at.split(':')[1])) ?? refused('ECONNREFUSED')),
      },
    } as unknown as ObservedContext;
    const probe = probeOtherPorts(context);
    await probe();
    us = waitedMs * 1000;
    await probe();
    return kind === 'data' ? redisPorts : sentinelPorts;
  }
  test('is asked on the ports that its container declares, where its sockets cannot be read', async () => {
    const ports = await portsAfter(new Map([[6371, info]]), 3500, false, [], [9121, 6371]);
    expect([...ports.values()]).toEqual([6379, 6371]);
  });
  test('is found on another port if it is a Sentinel too', async () => {
    const answers = new Map([
      [5000, said('redis_version:8.0.2\r\nredis_mode:sentinel\r\n')],
      [5001, info],
    ]);
    const ports = await portsAfter(answers, 3500, true, [], [], 'sentinel');
    expect([...ports.values()]).toEqual([26_379, 5000]);
  });
  test('sets the port for its whole workload, unless another pod answers on the expected one', async () => {
    const answers = new Map([[7001, info]]);
    const { name } = podState(0, ipOf(0));
    const at = (port: number) => ({ uid: 'other', address: `${ipOf(1)}:${port}`, status: 'ok' });
    const alone = await portsAfter(answers, 3500, true, [at(7000)]);
    expect([...alone.keys()]).not.toContain(`${name}/redis`);
    const beside = await portsAfter(answers, 3500, true, [at(6379)]);
    expect(beside.get(`${name}/redis`)).toBe(7001);
  });
  test('is asked on the ports that its pod listens on', async () => {
    const answers = new Map([
      [9121, refused('unknown')],
      [6371, info],
    ]);
    expect(await portAfter(answers, 3500)).toEqual([6371]);
    expect(await portAfter(answers, 2000)).toEqual([]); // it may only be starting
    expect(await portAfter(answers, 3500, false)).toEqual([]);
  });
  test('keeps its port when two others answer, or when that port is open', async () => {
    expect(
      await portAfter(
        new Map([
          [1, info],
          [2, info],
        ]),
        3500,
      ),
    ).toEqual([]);
    expect(
      await portAfter(
        new Map([
          [6379, info],
          [6371, info],
        ]),
        3500,
      ),
    ).toEqual([]);
    expect(await portAfter(new Map([[9121, refused('closed')]]), 3500)).toEqual([]);
  });
});

describe('proxy detection', () => {
  const one = { pod: 'kv-0', ips: ['10.0.0.1'], runId: 'a', localAddress: '10.0.0.1' };
  const proxy = { pod: 'proxy-x', ips: ['10.0.0.9'], runId: 'a', localAddress: '10.0.0.1' };
  test('reads laddr from CLIENT INFO', () => {
    expect(localAddressOf('id=3 addr=10.0.0.7:1 laddr=10.0.0.1:6379 fd=8')).toBe('10.0.0.1');
    expect(localAddressOf('laddr=[fd00::1]:6379')).toBe('fd00::1');
    expect(localAddressOf('id=3 addr=10.0.0.7:1')).toBeNull();
    expect(localAddressOf(null)).toBeNull();
  });
  test('distinguishes a proxy from the server behind it', () => {
    expect(forwardingPods([one, proxy])).toEqual([
      'proxy-x (10.0.0.9) forwards connections to kv-0',
    ]);
    expect(forwardingPods([proxy])).toEqual([
      'proxy-x (10.0.0.9) forwards connections to 10.0.0.1',
    ]);
    const old = [one, proxy].map((server) => ({ ...server, localAddress: null }));
    expect(forwardingPods(old)).toEqual(['kv-0 and proxy-x answer as one server (run_id)']);
  });
  test('accepts direct servers, servers behind a sidecar, and those without laddr', () => {
    const other = { pod: 'kv-1', ips: ['10.0.0.2'], runId: 'b', localAddress: '127.0.0.1' };
    expect(
      forwardingPods([one, other, { ...other, pod: 'kv-2', localAddress: null, runId: null }]),
    ).toEqual([]);
  });
});
