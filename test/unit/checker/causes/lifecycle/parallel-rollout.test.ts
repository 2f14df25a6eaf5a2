import { expect, test } from 'vitest';
import { deletionsInRollout } from '../../../../../src/checker/availability/rollout-deletions.ts';
import { worldAt } from '../../../../../src/checker/run-index.ts';
import { victimsWere } from '../../../../../src/report/text/fault-text.ts';
import { podState } from '../../script-cluster.ts';
import { ipOf } from '../../script-plan.ts';
import { at, indexedFault } from '../../small-index.ts';
import { explained, failed } from '../build-context.ts';
import { lossIn, scripts } from '../role-script.ts';

const pod = (index, change = {}) => ({
  kind: 'pod',
  part: 'redis',
  pod: { ...podState(index, ipOf(0)), ...change },
});
const deleted = (index) => pod(index, { terminating: true, ready: false });
const replaced = (index) => pod(index, { uid: `new-${index}` });
const link = (index, masterLink) => ({
  kind: 'view',
  view: {
    uid: `uid-${index}`,
    address: `${ipOf(index)}:6379`,
    server: { replication: { masterLink } },
  },
});
/** Ends a list of pods. */
const later = { kind: 'note', text: '' };

const before = worldAt(
  [0, 1, 2].map((index) => at(0, pod(index))),
  0,
);
const fault = indexedFault({ name: 'rolling-restart', before });
const eventsOf = (bodies) => bodies.map((body, index) => at(11_000 + index, body));
const described = (bodies) =>
  victimsWere(
    fault.name,
    deletionsInRollout(fault, eventsOf(bodies)).map(({ podsDown }) => ({
      name: fault.name,
      podsDown,
    })),
  );
const explain = (bodies, more = {}) =>
  explained(failed('counter-continuity'), { fault, events: eventsOf(bodies), loss: null, ...more });

const allAtOnce = [deleted(2), link(0, 'down'), link(1, 'down'), deleted(1), later, deleted(0)];
const oneByOne = [deleted(2), link(1, 'down'), replaced(2), later, deleted(1)];

test('replicas that go while their master is away name the controller and the probe', () => {
  const { cause, explanation, fix } = explain(allAtOnce);
  expect(cause.id).toBe('rollout-deleted-unready-replicas');
  expect(explanation).toMatch(/readiness probe.*StatefulSet controller.*redis-1 and redis-0/);
  expect(fix.snippet.text).toContain('master_link_down_since_seconds');
});

test('in an upgrade the fix is a migration, because the old pods have the probe', () => {
  const { fix } = explain(allAtOnce, { isUpgrade: true });
  expect([fix.remedy, fix.summary]).toEqual([undefined, expect.stringContaining('partition')]);
});

test('in a Cluster it is a guess, because another shard may have failed', () => {
  expect(explain(allAtOnce).cause.confidence).toBe('shown');
  expect(explain(allAtOnce, { topologyVariant: 'inCluster' }).cause.confidence).toBe('guess');
});

test.each([
  ['the master was back first', oneByOne],
  ['maxUnavailable took two pods', [deleted(2), deleted(1), link(1, 'down')]],
  ['the replica had its link again', [deleted(2), link(1, 'down'), link(1, 'up'), deleted(1)]],
  ['a scale-in took the first pod', allAtOnce, { removedPods: ['redis-2'] }],
  [
    'a replica outlived its master',
    allAtOnce,
    { loss: { ...lossIn(scripts.restart, [], true), survivors: [{}] } },
  ],
  ['the fault is no rollout', allAtOnce, { fault: { ...fault, name: 'all-delete' } }],
])('the probe is not blamed when %s', (_, bodies, more) => {
  expect(explain(bodies, more).cause?.id).not.toBe('rollout-deleted-unready-replicas');
});

test.each([
  ['restarted, 3 at once', allAtOnce],
  ['restarted one by one', oneByOne],
  // One list shows both changes.
  ['restarted one by one', [deleted(2), later, deleted(1), replaced(2)]],
  ['restarted', [deleted(2)]],
])('a rollout is described from its deletions: %s', (text, bodies) => {
  expect(described(bodies)).toBe(text);
});
