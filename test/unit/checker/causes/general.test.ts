/** Goal: no violation is left without a cause, and that cause says how the roles changed. */
import { describe, expect, test } from 'vitest';
import { withGeneralCause } from '../../../../src/checker/causes/catalogue.ts';
import { causeOfKind } from '../../../../src/checker/causes/general.ts';
import { causesOf } from '../../../../src/report/causes.ts';
import { reportOf } from '../../action/report.ts';
import { podOf, serverView, unreachable, worldOf } from '../../topology/replication-world.ts';
import { contextOf, explained, failed } from './build-context.ts';

const before = worldOf();
const general = (finding, change) => withGeneralCause(finding, contextOf(finding, change));
const after = (kind, world, change = {}) =>
  general(failed('topology-converged', { kind }), { before, world, ...change });

describe.each([
  ['at the start', 'topology-formed', {}],
  ['in a run without faults', 'topology-converged', { fault: null }],
  ['after a fault', 'topology-converged', { before }],
  ['after an upgrade', 'replication-restored', { before, isUpgrade: true }],
  ['under a check that has no other cause', 'fault-landed', { before }],
])('%s', (_, check, phase) => {
  test('every kind of violation has a cause with advice', () => {
    for (const [kind, id] of Object.entries(causeOfKind)) {
      const { cause, fix } = general(failed(check, { kind }), { ...phase, world: before });
      expect([kind, cause?.id, fix?.withheld]).toEqual([kind, id, undefined]);
    }
  });
});

test('a ring names its members, and not a replica that only follows it', () => {
  const world = worldOf(0, { views: [serverView(0, 1)] });
  expect(after('no-master', world).explanation).toMatch(
    /ring.*: redis-0 follows redis-1, redis-1 follows redis-0$/,
  );
});

test('an added master is named, with the advice to join it as a replica', () => {
  const { cause, why } = after('lonely-master', worldOf(0, { views: [serverView(2, null)] }));
  expect(cause.id).toBe('master-added');
  expect(why).toMatch(/redis-2 was a replica of redis-0 and is a master.*join it as a replica/);
  expect(why).not.toContain('came back');
});

test('of several masters, the one that came back is named', () => {
  const view = serverView(0, null);
  const views = [{ ...view, server: { ...view.server, runId: 'new' } }];
  expect(after('too-many-masters', worldOf(1, { views })).explanation).toContain(
    ': 2 in place of 1. redis-0 came back as a master. Since the fault, redis-1 was a replica',
  );
});

test.each([
  ['a failover', worldOf(1), /redis-0 was a master and is a replica of redis-1/],
  ['a scale-out', worldOf(0, { pods: [podOf(3)], views: [serverView(3, null)] }), /was absent/],
  ['a silent server', worldOf(0, { views: [unreachable(serverView(2, 0))] }), /and is absent/],
  ['no change', before, /has the role that it had before/],
])('%s is no added master', (_, world, text) => {
  const { cause, explanation } = after('link-down', world);
  expect([cause.id, explanation]).toEqual(['wrong-roles', expect.stringMatching(text)]);
});

test('a known cause stays and comes first, and a failure without a violation gets none', () => {
  const known = explained(failed('topology-formed', { kind: 'no-replicas' }, { kind: 'tilt' }));
  expect(general(known, {})).toBe(known);
  const checks = [after('link-down', before), known];
  const causes = causesOf(reportOf({ verdict: 'fail', checks, reasons: [] }));
  expect(causes.map((one) => one.checks[0].cause.id)).toEqual(['no-replicas', 'wrong-roles']);
  expect(general(failed('data-kept', { kind: 'sample-missing' }), {}).cause).toBeUndefined();
});
