import { expect, test } from 'vitest';
import { hasOverlapped } from '../../../../src/checker/availability/terminations.ts';
import type { NodeView } from '../../../../src/model/view.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { deployedMaster } from '../deployed-master.ts';
import { at, runIndexOf } from '../small-index.ts';

/** Goal: a successor that served long before its predecessor had ended is told from one that waited. */
test.each<[stoppedMs: number | null, overlapped: boolean]>([
  [17_000, true],
  [14_001, true],
  [14_000, false],
  [12_700, false],
  [11_000, false],
  [null, false],
])('the next server answers at 12 s, the old one ends at %s ms: %s', (stoppedMs, overlapped) => {
  const { fault, again } = deployedMaster;
  const events = [at(12_000, { kind: 'view', view: again })];
  const run = { ...runIndexOf(events), topology: sentinelTopology };
  const stoppedUs = stoppedMs === null ? null : stoppedMs * 1000;
  const victims = fault.targets.map((target) => ({ target, moments: { stoppedUs } }));
  expect(hasOverlapped(run, fault, victims)).toBe(overlapped);
});

/** The old server ends at 17 s; of a second victim no end was seen. */
function overlaps(
  views: readonly [ms: number, change: Partial<NodeView>][],
  after = deployedMaster.fault.after,
) {
  const { fault, again } = deployedMaster;
  const events = views.map(([ms, change]) =>
    at(ms, { kind: 'view', view: { ...again, ...change } }),
  );
  const victims = fault.targets.flatMap((target) => [
    { target, moments: { stoppedUs: 17e6 } },
    { target: { ...target, pod: 'redis-1', uid: 'uid-1' }, moments: { stoppedUs: null } },
  ]);
  return hasOverlapped(
    { ...runIndexOf(events), topology: sentinelTopology },
    { ...fault, after },
    victims,
  );
}

test('the first answer of the successor of any victim counts', () => {
  expect(
    overlaps([
      [12_000, {}],
      [20_000, {}],
    ]),
  ).toBe(true);
  expect(overlaps([[12_000, { status: 'unreachable', server: null }]])).toBe(false);
  expect(overlaps([[12_000, { uid: 'uid-2' }]])).toBe(false);
});

test('a pod that stayed does not overlap with itself', () => {
  expect(overlaps([[12_000, { uid: 'uid-0' }]], deployedMaster.fault.before)).toBe(false);
});
