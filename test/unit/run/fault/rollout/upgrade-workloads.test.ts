import { expect, test } from 'vitest';
import { upgradeFinding } from '../../../../../src/checker/structure/upgrade.ts';
import { rolledOut } from '../../../../../src/fault/pods/upgrade.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import {
  awaitOtherWorkloads,
  recordOtherWorkloads,
} from '../../../../../src/run/fault/rollout/upgrade-workloads.ts';
import { causeOf, failed } from '../../../checker/causes/build-context.ts';
import { plan } from '../../../checker/script-plan.ts';

/**
 * Goal: an upgrade fails exactly when a proxy that worked does not start in the new set-up. Method:
 * the pods that the API server lists, where the old pod stays ready beside the new one.
 */
const proxy = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'proxy' },
  spec: { template: { metadata: {}, spec: { containers: [{ name: 'haproxy' }] } } },
};
const resize = { addedServers: [], addedSentinels: [], removed: [] };
const rollout = { objects: [proxy], rolled: [], rolledOthers: [proxy], resize };

function status(ready: boolean, container: object = { state: { running: {} } }) {
  return {
    phase: 'Running',
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
    containerStatuses: [{ name: 'haproxy', ready, ...container }],
  };
}

const crashing = (exitCode: number) =>
  status(false, {
    restartCount: 2,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { reason: 'Error', exitCode } },
  });

function pod(hash: string, state: object, annotations = {}) {
  const ownerReferences = [{ kind: 'ReplicaSet', name: `proxy-${hash}` }];
  const labels = { 'pod-template-hash': hash };
  return {
    metadata: { name: `proxy-${hash}-x`, uid: hash, labels, annotations, ownerReferences },
    status: state,
  };
}

/** The new pod has one status at each poll, and keeps the last. */
async function upgraded(polls: object[], { wasReady = true, serversReady = true } = {}) {
  const events: RunEvent[] = [];
  let nowUs = 0;
  const record = (event: object) => events.push({ ...event, atUs: nowUs } as RunEvent);
  const old = pod('old', status(wasReady));
  let list = async () => [old];
  const pods = new Map([['u', { part: 'redis', pod: { uid: 'u', ready: serversReady } }]]);
  const context = {
    plan: { ...plan, faults: { ...plan.faults, name: 'upgrade' } },
    setup: { objects: [proxy], upgrade: rollout },
    provider: { list: () => list() },
    recorder: { events, record, nowUs: () => nowUs, world: { pods, views: new Map() } },
    clock: {
      nowUs: () => nowUs,
      async sleep(ms: number) {
        nowUs += ms * 1000;
      },
    },
    progress: { status() {} },
    signal: new AbortController().signal,
  } as unknown as TopologyContext;
  await recordOtherWorkloads(context, 'f1');
  record({ kind: 'rollout', faultId: 'f1', refusal: null, changes: ['x'], restarted: [], resize });
  const { annotations } = rolledOut(rollout, [], 'f1')[0].spec.template.metadata;
  list = async () => [old, pod('new', polls.length > 1 ? polls.shift() : polls[0], annotations)];
  await awaitOtherWorkloads(context, 'f1');
  return upgradeFinding({ events }, { id: 'f1' });
}

test('a proxy whose new pod becomes ready passes', async () => {
  const finding = await upgraded([status(false), status(true)]);
  expect(finding?.verdict).toBe('pass');
  expect(finding?.evidence).toContain('Deployment proxy rolled out');
});

test('a proxy may take longer than the deadline while it makes progress', async () => {
  const slowly = [{ phase: 'Pending' }, status(false)].flatMap((one) => Array(50).fill(one));
  expect((await upgraded([...slowly, status(true)]))?.verdict).toBe('pass');
});

test('a proxy whose new pod crashes fails, although its old pod is ready', async () => {
  const finding = await upgraded([crashing(1)]);
  expect(finding).toMatchObject({ verdict: 'fail', symptoms: [{ kind: 'rollout-stuck' }] });
  expect(finding?.observed).toMatch(/^Deployment proxy .*proxy-new-x: haproxy .*code 1/);
});

test('a pod that is ready only between two crashes has not rolled out', async () => {
  expect((await upgraded([status(true), crashing(1)]))?.verdict).toBe('fail');
});

test('a new pod that runs and never becomes ready fails', async () => {
  expect((await upgraded([status(false)]))?.verdict).toBe('fail');
});

test.each([
  ['is not scheduled', { phase: 'Pending' }, {}],
  ['was only stopped by its probe', crashing(137), {}],
  ['crashes while a server is not ready', crashing(1), { serversReady: false }],
])('a new pod that %s is inconclusive', async (_, state, options) => {
  expect((await upgraded([state], options))?.verdict).toBe('inconclusive');
});

test('a workload that was not ready before is not judged, and the pass says so', async () => {
  const finding = await upgraded([crashing(1)], { wasReady: false });
  expect(finding).toMatchObject({ verdict: 'pass', note: expect.stringContaining('not judged') });
});

test('the cause names the upgrade', () => {
  const finding = failed('upgrade-accepted', { kind: 'rollout-stuck' });
  expect(causeOf(finding)).toBe('workload-broken-by-upgrade');
});
