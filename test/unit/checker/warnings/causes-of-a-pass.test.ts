import { expect, test } from 'vitest';
import { wasRaceSeen } from '../../../../src/checker/availability/master-return.ts';
import { replicasLeftBehind } from '../../../../src/checker/causes/replicas-left-behind.ts';
import { inOrder } from '../../../../src/checker/run-index.ts';
import { secondMaster } from '../../../../src/checker/warnings/second-master.ts';
import { topologyOf } from '../../../../src/topology/catalogue.ts';
import { sentinelView, worldOf } from '../../topology/replication-world.ts';
import { eventsOf } from '../causes/role-script.ts';
import { at, indexedFault, noMoments, runIndexOf } from '../small-index.ts';

/** redis-1 is promoted at 15 s, and redis-2 follows it only at `untilS`. */
function warnings({ untilS = 195, stale = ['reconf_sent', 's_down'], findings = [] }) {
  const [replica] = sentinelView(2, 0).sentinel.masters[0].replicas;
  const replicas = [stale, []].map((flags) => ({ ...replica, flags: [...flags, 'slave'] }));
  const events = inOrder([
    ...eventsOf(`10 0 stops, 10 2 dials 0, 15 1 master, ${untilS} 2 follows 1`),
    at(15_000, {
      kind: 'view',
      view: sentinelView(2, 0, { flags: ['failover_in_progress', 'master'], replicas }),
    }),
    at(untilS * 1000, { kind: 'view', view: sentinelView(2, 1) }),
  ]);
  const fault = indexedFault({ beginUs: 9e6, endUs: 220e6, before: worldOf(0), after: worldOf(1) });
  const victims = [{ target: fault.targets[0], moments: { promotedUs: 15e6 }, record: {} }];
  const run = { ...runIndexOf([]), events, faults: [fault] };
  return replicasLeftBehind(run, findings, [{ fault, victims, recovery: { parts: [] } }]);
}

test('a replica that waits behind a stale entry gets a warning with that cause and its fix', () => {
  expect(warnings({})).toMatchObject([
    {
      message: expect.stringMatching(/^redis-2 had no link to the new master for 3m/),
      evidence: expect.arrayContaining(['cause: failover-waits-for-lost-replica']),
      advice: { summary: expect.stringContaining('parallel-syncs') },
    },
  ]);
});

test.each([
  ['the wait is short', { untilS: 23 }],
  ['no cause is shown, as in a long sync', { stale: ['reconf_inprog'] }],
  ['a check has failed', { findings: [{ faultId: 'f1', verdict: 'fail' }] }],
])('there is no warning if %s', (_, change) => {
  expect(warnings(change)).toEqual([]);
});

test.each([
  ['15 1 master, 18 0 new master, 28 0 follows 1', 1],
  ['12 0 new master, 15 1 master, 28 0 follows 1', 1],
  ['15 1 master, 18 0 new follows 1', 0],
  ['15 1 master, 18 0 master, 28 0 follows 1', 0],
  ['12 0 new master', 0],
])('after a stop and %s, there are %i warnings of a second master', (script, count) => {
  const expectation = { shards: [{ members: ['redis-0', 'redis-1', 'redis-2'] }] };
  const faults = [indexedFault({ beginUs: 9e6, endUs: 60e6, before: worldOf(0), expectation })];
  const run = {
    events: eventsOf(`10 0 stops, ${script}`),
    faults,
    topology: topologyOf('sentinel'),
  };
  expect(secondMaster.detect(run, [])).toHaveLength(count);
  expect(secondMaster.detect(run, [{ verdict: 'fail' }])).toEqual([]);
  // The required check counts it as an open race.
  expect(wasRaceSeen(run, faults[0], { pod: 'redis-0' }, noMoments)).toBe(count > 0);
});
