import { expect, test } from 'vitest';
import { upgradeFinding } from '../../../../../src/checker/structure/upgrade.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { AskReply } from '../../../../../src/pod/observer/observer-protocol.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import {
  dialServicesAfter,
  dialServicesBefore,
} from '../../../../../src/run/fault/rollout/upgrade-services.ts';
import { plan } from '../../../checker/script-plan.ts';

/**
 * Goal: an upgrade fails exactly when a Service that worked no longer does. Method: a table of what
 * answers at each port of the Service, in place of the observer.
 */
type Listener = 'standalone' | 'sentinel' | 'http' | 'observer';

interface Side {
  /** Null when the set-up does not declare the Service. */
  readonly ports: readonly { readonly name?: string; readonly port: number }[] | null;
  readonly listening: Readonly<Record<number, Listener>>;
  readonly clusterIP?: string;
}

function replyOf(listener: Listener | undefined, command: string | undefined): AskReply {
  const error = (name: string): AskReply => ({
    ok: false,
    error: { class: name, message: name, outcome: 'rejected' },
  });
  if (listener === undefined) return error('ECONNREFUSED');
  if (listener === 'http') return error('closed');
  if (listener === 'observer') return error('observer');
  return command === 'PING' ? error('NOAUTH') : { ok: true, reply: `redis_mode:${listener}\r\n` };
}

async function upgraded(before: Side, after: Side, ready = true) {
  const objectsOf = ({ ports, clusterIP }: Side) =>
    ports ? [{ kind: 'Service', metadata: { name: 'redis' }, spec: { ports, clusterIP } }] : [];
  const events: RunEvent[] = [];
  const withPassword: string[] = [];
  let { listening } = before;
  let nowUs = 0;
  const record = (event: object) => events.push({ ...event, atUs: nowUs } as RunEvent);
  const pods = new Map([['u', { part: 'redis', pod: { uid: 'u', ready } }]]);
  const context = {
    plan: { ...plan, faults: { ...plan.faults, name: 'upgrade' } },
    setup: {
      objects: objectsOf(before),
      upgrade: { objects: objectsOf(after) },
      app: { service: 'hit-counter-lb' },
      redisPorts: new Map([['redis', 6379]]),
    },
    recorder: { events, record, nowUs: () => nowUs, world: { pods, views: new Map() } },
    clock: {
      nowUs: () => nowUs,
      async sleep(ms: number) {
        nowUs += ms * 1000;
      },
    },
    signal: new AbortController().signal,
    observer: {
      async ask(address: string, [command]: readonly string[], { auth = true } = {}) {
        if (auth) withPassword.push(address);
        return replyOf(listening[Number(address.split(':')[1])], command);
      },
    },
  } as unknown as TopologyContext;
  await dialServicesBefore(context, 'f1');
  record({ kind: 'rollout', faultId: 'f1', refusal: null, changes: [], restarted: [] });
  listening = after.listening;
  await dialServicesAfter(context, 'f1');
  return { ...upgradeFinding({ events }, { id: 'f1' }), withPassword };
}

const data = { name: 'redis', port: 6379 };
const sentinel = { name: 'sentinel', port: 26_379 };
const one: Side = { ports: [data], listening: { 6379: 'standalone' } };
const two: Side = { ports: [data, sentinel], listening: { 6379: 'standalone', 26379: 'sentinel' } };
const headless: Side = { ...one, clusterIP: 'None' };

test.each<[string, Side, Side]>([
  ['is unchanged', two, two],
  [
    'moves to another port',
    one,
    { ports: [{ ...data, port: 7000 }], listening: { 7000: 'standalone' } },
  ],
  [
    'renames and moves its port',
    one,
    { ports: [{ port: 7000 }], listening: { 7000: 'standalone' } },
  ],
  ["drops the Sentinels' port", two, one],
  ['is not in the new set-up', one, { ports: null, listening: {} }],
  ['did not work before', { ...one, listening: {} }, { ...one, listening: {} }],
  ['is headless and lists another port', headless, { ...headless, ports: [{ ...data, port: 1 }] }],
])('passes when the Service %s', async (_, before, after) => {
  expect(await upgraded(before, after)).toMatchObject({ verdict: 'pass' });
});

test.each<[string, Side, Side, string]>([
  ['leads nowhere', one, { ...one, listening: {} }, 'no longer does: ECONNREFUSED'],
  [
    'leads nowhere at its new port',
    one,
    { ...one, ports: [{ ...data, port: 7000 }] },
    'no longer does at port 7000',
  ],
  [
    'keeps only one of two ports working',
    two,
    { ...two, listening: { 26379: 'sentinel' } },
    'at port 6379 before',
  ],
  [
    'leads to a Sentinel now',
    one,
    { ...one, listening: { 6379: 'sentinel' } },
    'a Sentinel answers in place of a data server',
  ],
  ['leads to an exporter now', one, { ...one, listening: { 6379: 'http' } }, 'closed'],
])('fails when the Service %s', async (_, before, after, text) => {
  expect(await upgraded(before, after)).toMatchObject({
    verdict: 'fail',
    observed: expect.stringContaining(text),
    symptoms: [{ kind: 'service-broken' }],
  });
});

test('the Service is not blamed while a server is down, or the observer', async () => {
  const unobserved: Side = { ...one, listening: { 6379: 'observer' } };
  expect((await upgraded(one, { ...one, listening: {} }, false)).verdict).toBe('inconclusive');
  expect((await upgraded(one, unobserved)).verdict).toBe('inconclusive');
  expect((await upgraded(unobserved, one)).verdict).toBe('inconclusive');
});

test('only a port that answered as Redis gets the password', async () => {
  const side: Side = {
    ports: [data, { port: 9121 }],
    listening: { 6379: 'standalone', 9121: 'http' },
  };
  expect(new Set((await upgraded(side, side)).withPassword)).toEqual(new Set(['redis:6379']));
});
