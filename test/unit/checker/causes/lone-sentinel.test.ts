import { expect, test } from 'vitest';
import { withSharedCause } from '../../../../src/checker/causes/catalogue.ts';
import { withHeadline } from '../../../../src/checker/headline.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { podOf, sentinelView, worldOf } from '../../topology/replication-world.ts';
import { causeOf, explained, failed } from './build-context.ts';

const lone = sentinelView(2, 0, { ip: '10.9.9.9', replicas: [], sentinels: [] });
const found = sentinelTopology.violations(
  worldOf(0, { sentinels: [lone] }),
  sentinelTopology.expect(worldOf()),
);
const violations = found.map(({ violation }) => violation);

test.each(['sentinels-agree', 'no-ghosts', 'one-owner'] as const)(
  "one Sentinel's dead address explains %s",
  (id) => {
    const symptoms = found.flatMap(({ check, violation }) => (check === id ? violation : []));
    expect(explained(failed(id, ...symptoms), { violations })).toMatchObject({
      cause: { id: 'sentinel-names-old-address' },
      why: expect.stringMatching(
        /redis-2.* monitors the dead address 10.9.9.9.* start script wait/,
      ),
    });
  },
);

test("it does not explain another Sentinel's list", () => {
  const others = violations.flatMap((one) =>
    one.kind === 'replica-count' ? { ...one, sentinel: 'redis-1/sentinel' } : [],
  );
  expect(causeOf(failed('no-ghosts', ...others), { violations })).toBe(
    'replica-unknown-to-sentinel',
  );
});

test.each([
  ['an init container', 'Pending', 'container-crashes', 'Container other of redis-1 kept failing'],
  ['a sidecar', 'Running', 'replica-unknown-to-sentinel', 'listed 0 replicas'],
])('the cause of an unknown replica beside the crash of %s', (_, phase, cause, headline) => {
  const reason = 'CrashLoopBackOff';
  const containers = [
    { name: 'other', reason, restarts: 3, lastExit: { reason: 'Error', exitCode: 1 } },
  ];
  const world = worldOf(0, { pods: [podOf(1, { phase, ready: false, containers })] });
  const unready = { kind: 'pod-not-ready', pod: 'redis-1', phase, reason };
  const all = [
    failed('no-ghosts', ...violations.filter(({ kind }) => kind === 'replica-count')),
    failed('topology-converged', unready),
  ].map((one) => explained({ ...one, faultId: 'f1' }, { world, violations: [unready] }));
  const run = { faults: [{ id: 'f1', before: world, after: world }] };
  expect(withHeadline(run, withSharedCause(all[0], all))).toMatchObject({
    cause: { id: cause },
    headline: expect.stringContaining(headline),
  });
});

test.each([
  ['sentinel-monitors-nothing', { ...lone, sentinel: { ...lone.sentinel, masters: [] } }],
  ['sentinel-names-replica', sentinelView(2, 1)],
])('%s explains a Sentinel that came back so', (id, view) => {
  const world = worldOf(0, { sentinels: [view] });
  const all = sentinelTopology.violations(world, sentinelTopology.expect(worldOf()));
  const own = all.map(({ violation }) => violation);
  const before = { ...world, sentinels: new Map() };
  const after = (change) =>
    explained(failed('sentinels-agree', ...own), { violations: own, world, ...change });
  expect(after({ before })).toMatchObject({ cause: { id, confidence: 'shown' }, fix: {} });
  expect(after({ violations: [] }).cause?.id).not.toBe(id);
});
