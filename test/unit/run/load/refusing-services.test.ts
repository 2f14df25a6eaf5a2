import { expect, test } from 'vitest';
import { warningsOf } from '../../../../src/checker/warnings/warnings.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import { SetupBroken, type TopologyContext } from '../../../../src/run/context.ts';
import {
  recordDeadServices,
  throwIfClientsRefused,
  throwIfLoadRefused,
} from '../../../../src/run/load/refusing-services.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { at, indexedFault, runIndexOf } from '../../checker/small-index.ts';

const workload = (kind: string, name: string, container: object, labels = {}) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name },
  spec: {
    template: { metadata: { labels: { app: name, ...labels } }, spec: { containers: [container] } },
  },
});
const labels = { 'redis-k8s-chaos/part': 'redis' };
const server = workload('StatefulSet', 'kv', { name: 'redis', image: 'redis:8' }, labels);
const front = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'front' },
  spec: {
    selector: { app: 'kv' },
    ports: [{ port: 6379, targetPort: 1 }, { port: 6380 }, { name: 'metrics', port: 9121 }],
  },
};
const pod = {
  uid: 'u',
  name: 'kv-0',
  ip: '10.0.0.1',
  ips: ['10.0.0.1'],
  labels,
  containers: [{ name: 'redis', image: 'redis:8' }],
};

/** A server behind the Service `front`, and a deployed client of `host`. Addresses answer with these errors. */
function asked(
  errors: Record<string, string>,
  host = 'front',
  listed = pod.ips,
  selector = front.spec.selector,
) {
  const events: EventBody[] = [];
  const client = workload('Deployment', 'shop', {
    name: 'shop',
    image: 'shop:1',
    env: [{ name: 'REDIS_HOST', value: host }],
  });
  const context = {
    signal: new AbortController().signal,
    clock: { sleep: async () => {} },
    setup: {
      objects: [server, { ...front, spec: { ...front.spec, selector } }, client],
      selector: null,
      redisPorts: new Map([['redis', 6379]]),
      redisService: { name: 'front', port: 6379 },
    },
    recorder: {
      record: (event: EventBody) => events.push(event),
      world: {
        pods: new Map([['u', { pod, part: 'redis' }]]),
        views: new Map([['u', { server: { replication: { role: 'master' } } }]]),
        endpoints: new Map([['front', listed]]),
      },
    },
    observer: {
      ask: async (address: string) =>
        errors[address] ? { ok: false, error: { class: errors[address] } } : { ok: true },
    },
  } as unknown as TopologyContext;
  return { events, context };
}

const dead = { 'front:6379': 'ECONNREFUSED', 'front:6380': 'ECONNREFUSED' };

test.each([
  [throwIfClientsRefused, /front:6379 and front:6380 refused.*Deployment\/shop/],
  [throwIfLoadRefused, /front:6379 refused.*the load/],
])(
  'a Service that refuses what the server accepts is a broken set-up (%#)',
  async (check, text) => {
    const { events, context } = asked(dead);
    await expect(check(context)).rejects.toThrow(SetupBroken);
    expect(events).toEqual([
      { kind: 'service-refuses', service: 'front', message: expect.stringMatching(text) },
    ]);
  },
);

test.each([
  ['one port answers', asked({ 'front:6379': 'ECONNREFUSED' })],
  ['the connections time out', asked({ 'front:6379': 'timeout', 'front:6380': 'timeout' })],
  ['the server refuses too', asked({ ...dead, '10.0.0.1:6379': 'ECONNREFUSED' })],
  ['its pods are those of others', asked(dead, 'front', ['10.0.0.9'], { app: 'other' })],
  ['no workload names it', asked(dead, 'elsewhere')],
  ['it waits for a role label', asked(dead, 'front', [], { app: 'kv', role: 'replica' })],
])('a Service is not blamed if %s', async (_, { events, context }) => {
  await throwIfClientsRefused(context);
  expect(events).toEqual([]);
});

test.each([
  ['has no other address', [], {}, ['service-refuses']],
  ['has another address', [{ name: 'REDIS_URL', value: 'redis://kv.example.com' }], {}, []],
  ['does not use its address', [], { 'redis-k8s-chaos/lint-ignore': 'routes-kept (unused)' }, []],
])('a refusing Service of a left-out app that %s', async (_, more, annotations, kinds) => {
  const { context, events } = asked(dead);
  const env = [{ name: 'REDIS_HOST', value: 'front' }, ...more];
  const app = workload('Deployment', 'shop', { name: 'shop', image: 'shop:1', env });
  const leftOut = [{ ...app, metadata: { name: 'shop', annotations } }];
  const setup = { ...context.setup, objects: [server, front], leftOut };
  const error = await throwIfClientsRefused({ ...context, setup }).catch((thrown) => thrown);
  expect(events.map(({ kind }) => kind)).toEqual(kinds);
  expect(error).toEqual(kinds.length > 0 ? expect.any(SetupBroken) : undefined);
});

test('a selector that fits no pod is a broken set-up', async () => {
  const { context } = asked(dead, 'front', [], { app: 'typo' });
  await expect(throwIfClientsRefused(context)).rejects.toThrow(SetupBroken);
});

test('closed connections show a fault only in a proxy, because a server may want TLS', async () => {
  const { context } = asked({ 'front:6379': 'closed' });
  await throwIfLoadRefused(context);
  const redisService = { name: 'front', port: 6379, overSentinels: true };
  const throughProxy = { ...context, setup: { ...context.setup, redisService } };
  await expect(throwIfLoadRefused(throughProxy)).rejects.toThrow('refused or closed');
});

test.each([
  ['refuses on every port', dead, true],
  ["refuses only on Redis's port", { 'front:6379': 'ECONNREFUSED' }, true],
  ['refuses only on another port', { 'front:6380': 'ECONNREFUSED' }, false],
  ['refuses like its server', { ...dead, '10.0.0.1:6379': 'ECONNREFUSED' }, false],
])('the warning for an unused Service that %s', async (_, errors, warns) => {
  const { context, events } = asked(errors, 'elsewhere');
  await recordDeadServices(context);
  const warnings = warningsOf(
    runIndexOf(
      events.map((one) => at(0, one)),
      [],
    ),
    [],
  );
  const warning = warnings.find(({ id }) => id === 'service-without-listener');
  expect(warning?.fix.place?.object).toBe(warns ? 'Service front' : undefined);
});

test.each([
  ['selects no pod', { app: 'typo' }, [], 'elsewhere', ['service-without-endpoint']],
  [
    'waits for a label in vain',
    { app: 'kv', role: 'master' },
    [],
    'elsewhere',
    ['service-without-endpoint'],
  ],
  ['has an endpoint', { app: 'kv' }, ['10.0.0.1'], 'elsewhere', []],
  ['selects an app', { app: 'shop' }, [], 'elsewhere', []],
])('the warning for a Service without a client that %s', async (_, selector, ips, host, ids) => {
  const { context, events } = asked({}, host, ips, selector);
  await recordDeadServices(context);
  const before = { ...emptyWorld, endpoints: new Map([['front', ips]]) };
  const run = {
    ...runIndexOf(events.map((one) => at(0, one))),
    faults: [indexedFault({ before })],
  };
  const found = warningsOf(run, []).map(({ id }) => id);
  expect(found.filter((id) => id.includes('service'))).toEqual(ids);
});

test.each([
  ['follows a role', { app: 'kv', role: 'master' }, []],
  ['fits no pod', { app: 'typo' }, ['redis-services']],
])(
  'a left-out Service that %s is recorded only if that is a defect',
  async (_, selector, kinds) => {
    const { context, events } = asked({}, 'elsewhere', []);
    const leftOut = [{ ...front, spec: { selector, ports: [{ port: 6379 }] } }];
    await recordDeadServices({
      ...context,
      setup: { ...context.setup, objects: [server], leftOut },
    });
    expect(events.map(({ kind }) => kind)).toEqual(kinds);
  },
);
