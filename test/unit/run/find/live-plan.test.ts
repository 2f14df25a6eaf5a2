import { expect, test } from 'vitest';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import { linesOf } from '../../../../src/run/find/live-plan.ts';
import { emptyWorld, type WorldState } from '../../../../src/topology/state.ts';
import { plan } from '../../checker/script-plan.ts';
import { podOf, serverView } from '../../topology/replication-world.ts';

const container: ContainerState = {
  name: 'redis',
  image: 'redis:8',
  state: 'running',
  reason: null,
  message: null,
  exitCode: null,
  restarts: 0,
  ready: true,
  lastExit: null,
};
/** A master and two replicas without Sentinels. */
const world: WorldState = {
  ...emptyWorld,
  pods: new Map(
    [0, 1, 2].map((index) => [
      `uid-${index}`,
      { pod: podOf(index, { containers: [container] }), part: 'redis' as const },
    ]),
  ),
  views: new Map(
    [0, 1, 2].map((index) => [`uid-${index}`, serverView(index, index === 0 ? null : 0)]),
  ),
};
const setup = {
  app: { service: 'web', own: true },
  objects: [],
  redisPorts: new Map([['redis', 6379]]),
  sentinelPorts: new Map(),
};
const given = (change: Partial<typeof plan.faults>) => ({
  ...plan,
  setup: { ...plan.setup, topology: null },
  faults: { ...plan.faults, ...change },
});

test('lists the roles, the first target, the keys and the undos of an existing set-up', () => {
  const lines = linesOf(given({}), setup, world);
  expect(lines[0]).toContain('redis-0 (redis:6379 8.0.0 master)');
  expect(lines[1]).toContain('would begin with master-delete of redis-0 (master of ');
  expect(lines[2]).toBe('would write keys that begin with rkc:');
  expect(lines[3]).toContain('redis-k8s-chaos/run');
  const theirs = { ...setup, app: { ...setup.app, own: false } };
  expect(linesOf(given({}), theirs, world)[2]).toContain('request the page of Service web');
});

test('says when the run may refuse to delete the master', () => {
  const lineOf = (change: Partial<typeof plan.faults>, loss = plan.assert.loss) => {
    const asked = { ...given(change), assert: { ...plan.assert, loss } };
    return linesOf({ ...asked, setup: { ...asked.setup, existing: true } }, setup, world)[1];
  };
  expect(lineOf({})).toContain('no Sentinel to promote a replica, so the run refuses unless');
  expect(lineOf({ named: true })).toContain('refuses');
  expect(lineOf({}, 'any')).not.toContain('refuses');
});

test('writes nothing with --assert-only, and reports a fault without a target', () => {
  expect(linesOf(given({ assertOnly: true }), setup, world)[1]).toContain('write no key');
  const target = { kind: 'pod', name: 'redis-7' } as const;
  expect(linesOf(given({ target }), setup, world)[1]).toMatch(/^could not begin .*redis-7/);
  expect(linesOf(given({}), setup, emptyWorld)).toEqual([
    'the running servers match no supported topology',
  ]);
});
