import { expect, test } from 'vitest';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { sentinelView, worldOf } from '../../topology/replication-world.ts';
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
