import { expect, test } from 'vitest';
import { lossLines } from '../../../../../src/checker/seen/lines.ts';
import { indexedFault } from '../../small-index.ts';
import { causeOf, explained, failed } from '../build-context.ts';
import { lossIn, scripts } from '../role-script.ts';

const lostAt = (seconds) =>
  failed('counter-continuity', { kind: 'lost', copied: false, atUs: seconds * 1e6 });
const topologyVariant = 'withSentinels';
const returns = '10 0 stops, 12 0 new master, 15 1 master, 25 0 follows 1';

test.each([
  [returns, 13, 'returned-during-election'],
  [returns, 20, 'returned-during-election'],
  ['10 0 stops, 15 1 master, 18 0 new master, 25 0 follows 1', 20, 'restarted-as-master'],
  ['10 0 stops, 15 1 master, 18 0 new master', 20, 'restarted-as-master'],
  ['10 0 stops, 15 1 master, 18 0 new master, 25 0 follows 1', 9, 'asynchronous-replication'],
  ['10 0 stops, 15 1 master, 18 0 new follows 1', 9, 'asynchronous-replication'],
  ['10 0 stops, 15 1 master, 18 0 master, 25 0 follows 1', 20, 'writes-to-old-master'],
  [scripts.restart, 9, 'restarted-from-older-files'],
  [scripts.restartOfAll, 9, 'restarted-from-older-files'],
  ['6 1 new dials 0, 9 1 master, 10 0 stops', 7, 'handover-to-unsynced-replica'],
  ['6 1 new follows 0, 9 1 master, 10 0 stops', 9.5, 'handover-without-write-pause'],
  [`${scripts.failover}, 20 1 stops, 25 2 master`, 18, 'replica-of-former-master-promoted'],
  [`${scripts.failover}, 16 2 follows 1, 20 1 stops, 25 2 master`, 19, 'asynchronous-replication'],
  [scripts.failover, 30, null],
])(
  'after %s, a write lost at %d s has the cause %s, whatever the fault',
  (roles, seconds, cause) => {
    for (const name of ['master-delete', 'process-kill', 'partition', 'all-delete'])
      expect(
        causeOf(lostAt(seconds), { roles, topologyVariant, fault: indexedFault({ name }) }),
      ).toBe(cause);
  },
);

test('the events say who acknowledged the writes, how it got its role, and what discarded them', () => {
  expect(lossLines(lossIn(returns, lostAt(13).symptoms))).toEqual([
    '+0.0s   fault f1: master-delete of redis-0',
    '+7.0s   redis-0 started as a master',
    '+8.0s   redis-0 had acknowledged writes that were lost',
    '+10.0s  redis-1 was promoted, without those writes',
    '+20.0s  redis-0 became a replica, and discarded those writes',
  ]);
});

test.each([
  ['single-master', 'old-master-not-fenced'],
  ['endpoint-follows-master', 'routed-to-old-master'],
])('%s blames the start of a master that restarted, and otherwise has %s', (check, otherwise) => {
  const of = (roles, runId) =>
    causeOf(failed(check, { kind: 'wrote-to-old-master', runId, atUs: 22e6 }), {
      roles,
      topologyVariant,
      unfenced: true,
    });
  expect(of(returns, 'run-0-1')).toBe('returned-during-election');
  expect(of(scripts.twoMasters, 'run-0-0')).toBe(otherwise);
});

test.each([
  [false, true, /^Route clients.*refuse writes$/],
  [false, false, /^Route clients.*already/],
  [true, true, /^Set min-replicas-to-write/],
  [true, false, /^Where a write must survive, send WAIT/],
])(
  'with clients that follow the failover (%s) and no fence (%s), the advice is %s',
  (followsFailover, unfenced, advice) => {
    expect(
      explained(lostAt(22), { roles: scripts.twoMasters, followsFailover, unfenced }).fix.summary,
    ).toMatch(advice);
  },
);

test('only a set-up with Sentinels is told to ask them', () => {
  const of = (variant) => explained(lostAt(13), { roles: returns, topologyVariant: variant }).why;
  expect(of(topologyVariant)).toContain('ask the Sentinels');
  expect(of('inCluster')).not.toContain('Sentinel');
});

test.each([
  ['9 1 stops, 10 0 stops, 12 1 new dials 0, 20 1 master', true],
  [scripts.restart, false],
])('after %s, the advice is to wait for the last master: %s', (roles, is) => {
  const persistence = { hasClaim: true, appendOnly: true };
  const { fix } = explained(lostAt(9.5), { roles, topologyVariant, persistence });
  expect(fix.summary.includes('wait for the last master')).toBe(is);
});
