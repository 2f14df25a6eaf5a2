import { describe, expect, test } from 'vitest';
import { rolesOf } from '../../../../../src/checker/availability/master-periods.ts';
import { causeContext } from '../../../../../src/checker/causes/context.ts';
import { joinEvidence } from '../../../../../src/checker/evaluate.ts';
import { finalInput } from '../../../../../src/checker/families.ts';
import { lossLines } from '../../../../../src/checker/seen/lines.ts';
import { lossEvidence } from '../../../../../src/checker/seen/loss.ts';
import { topologyOf } from '../../../../../src/topology/catalogue.ts';
import { worldOf } from '../../../topology/replication-world.ts';
import { indexedFault } from '../../small-index.ts';
import { evidenceOf, storedRun } from '../../stored/stored-run.ts';
import { causeOf, explained, failed } from '../build-context.ts';
import { eventsOf, lossIn, scripts } from '../role-script.ts';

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
    '+0.0s   fault: master-delete of redis-0',
    '+7.0s   redis-0 started as a master',
    '+8.0s   redis-0 had acknowledged writes that were lost',
    '+10.0s  redis-1 was promoted',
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

test('a cause that the events show outranks a guess', () => {
  const repeated = failed('linearizable', { kind: 'duplicate-value' }, ...lostAt(13).symptoms);
  const change = { topologyVariant, writableReplica: true };
  expect(causeOf(repeated, { ...change, roles: returns })).toBe('returned-during-election');
  expect(causeOf(repeated, { ...change, loss: null })).toBe('writable-replica');
});

test.each([
  [null, 'restarted-as-master'],
  [19e6, 'returned-during-election'],
])('an election lasts until clients are switched (%s µs)', (switchedUs, cause) => {
  const roles = '10 0 stops, 15 1 master, 18 0 new master';
  const failovers = [{ promotedUs: 15e6, switchedUs }];
  expect(causeOf(lostAt(20), { roles, topologyVariant, failovers })).toBe(cause);
});

test.each([
  [null, 'handover-without-write-pause'],
  [6e6, 'writes-to-old-master'],
])('a master that was given up (%s µs) handed nothing over', (suspectedUs, cause) => {
  const loss = lossIn(scripts.handover, lostAt(9).symptoms);
  const fault = { ...loss.fault, after: worldOf() };
  const failovers = [{ promotedUs: 7e6, suspectedUs }];
  expect(causeOf(lostAt(9), { loss: { ...loss, fault }, failovers })).toBe(cause);
});

test('a replica that stopped before the next master began is no survivor', () => {
  const survivors = (roles) => lossIn(roles, lostAt(9).symptoms).survivors.map(({ pod }) => pod);
  expect(survivors(scripts.restart)).toEqual(['redis-1', 'redis-2']);
  expect(survivors(`10 1 stops, ${scripts.restart}`)).toEqual(['redis-2']);
});

test('a master that serves no slots has no period', () => {
  const periods = (serves) =>
    rolesOf({ events: eventsOf(scripts.failover), topology: { serves } }).periods;
  expect(periods(({ pod }) => pod !== 'redis-1').map(({ server }) => server.pod)).toEqual([
    'redis-0',
  ]);
  expect(periods(() => true)).toHaveLength(2);
});

describe('with ledgers and two failovers', () => {
  const events = eventsOf(`${scripts.failover}, 16 2 follows 1, 20 1 stops, 25 2 master`);
  const history = { nodes: ['run-0-0', 'run-1-0'], node: [0, 1, 1], endUs: [9e6, 18e6, 19e6] };
  const writes = (...failing) =>
    lossEvidence(
      { events, history, topology: topologyOf('sentinel') },
      { lost: [0, 1, 2], witnesses: (id) => (id === 'counter-continuity' ? failing : []) },
    ).writes.map(({ writer, count }) => [writer.server.pod, count]);

  test('the greatest loss comes first', () => {
    expect(writes(0, 1, 2)).toEqual([
      ['redis-1', 2],
      ['redis-0', 1],
    ]);
  });

  test('an allowed loss does not count', () => {
    expect(writes(0)).toEqual([['redis-0', 1]]);
  });
});

test.each([
  [scripts.twoMasters, 'shown'],
  ['10 0 stops, 10 1 stops, 12 0 new master, 12 1 new master', 'guess'],
])('a second master after %s is a %s cause', (roles, confidence) => {
  const finding = failed('single-master', { kind: 'too-many-masters' });
  const { cause } = explained(finding, { loss: null, events: eventsOf(roles) });
  expect(cause).toMatchObject({ id: 'old-master-not-demoted', confidence });
});

test('a wipe in another fault explains only a finding of the whole run', () => {
  const { run, ...analysis } = joinEvidence(evidenceOf(storedRun('wiped-sentinel')));
  const wiping = finalInput(run, analysis, []).perFault;
  const account = { ...wiping[0], victims: [] };
  const wiped = (more) =>
    causeContext(
      { ...lostAt(9), ...more },
      { run, account, perFault: [account, ...wiping], findings: [] },
    ).wiped;
  expect([wiped({}), wiped({ faultId: account.fault.id })]).toEqual([true, false]);
});
