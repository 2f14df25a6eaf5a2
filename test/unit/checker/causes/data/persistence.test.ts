import { expect, test } from 'vitest';
import type { FaultAccount } from '../../../../../src/checker/availability/fault-account.ts';
import type { CauseContext } from '../../../../../src/checker/causes/context.ts';
import {
  missingPersistence,
  racedLastSave,
  type VictimDisk,
  victimDiskOf,
} from '../../../../../src/checker/causes/data/persistence.ts';
import { persistenceWithAnyLoss } from '../../../../../src/checker/warnings/detectors.ts';
import { replacementBeforeSave } from '../../../../../src/checker/warnings/last-save.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { victim } from '../../script-plan.ts';
import { indexedFault, runIndexOf } from '../../small-index.ts';
import { explained, failed } from '../build-context.ts';
import { scripts } from '../role-script.ts';

const lost = { kind: 'lost', copied: false, atUs: 8e6 } as const;
const snapshots: VictimDisk = { appendOnly: false, hasClaim: true, lostPower: false };

test.each([true, false])(
  'older files explain missing keys only after a restart: %s',
  (restarted) => {
    const keys = failed('data-kept', { kind: 'key-missing' });
    const findings = [failed('counter-continuity', lost), keys];
    const { cause } = explained(keys, {
      findings,
      roles: restarted ? scripts.restart : scripts.failover,
    });
    expect(cause?.id === 'restarted-from-older-files').toBe(restarted);
  },
);

test.each([
  [lost, 'restarted-from-older-files'],
  [{ kind: 'rolled-back', atUs: 8e6, seenUs: 20e6 }, 'counter-rolled-back'],
] as const)('WAIT is offered for %j only after a failover', (symptom, id) => {
  const finding = failed('counter-continuity', symptom);
  const of = (change: Partial<CauseContext>) =>
    explained(finding, { findings: [finding], ...change });
  const { cause, fix } = of({ roles: scripts.restart, persistence: snapshots });
  expect(cause?.id).toBe(id);
  expect(fix?.snippet?.text).toBe('appendonly yes');
  expect(of({ roles: scripts.restart }).why).not.toContain('WAIT');
  expect(of({ persistence: snapshots }).why).toContain('WAIT');
});

test.each([
  [{ hasClaim: false }, true, 'volumeClaimTemplates'],
  [{ hasClaim: true }, true, 'deletes or replaces'],
  [{ lostPower: true }, false, 'appendfsync always'],
])('appendonly is not offered where it is on: %j', (change, wiped, remedy) => {
  const persistence = { ...snapshots, appendOnly: true, ...change };
  const finding = failed('counter-continuity', lost);
  const text = JSON.stringify(
    explained(finding, { roles: scripts.restart, wiped, persistence }).fix,
  );
  expect(text).toContain(remedy);
  expect(text).not.toMatch(/turn on appendonly|appendonly yes/i);
});

test("the fix of a queue's lost jobs speaks of jobs, and not of the counter", () => {
  const { fix } = explained(failed('jobs-processed', lost), { hasJobs: true });
  expect(fix?.summary).toContain('job');
  expect(JSON.stringify(fix)).not.toContain('INCR');
  expect(explained(failed('counter-continuity', lost)).fix?.snippet?.text).toContain('INCR');
});

test('--loss any is offered only for lost data, and only if the plan lacks it', () => {
  const finding = failed('counter-continuity', lost);
  expect(explained(finding).failsForLoss).toBe(true);
  expect(explained(finding).why).not.toContain('--loss');
  expect(explained(finding, { allowsAnyLoss: true }).failsForLoss).toBeUndefined();
  expect(explained(failed('linearizable')).failsForLoss).toBeUndefined();
});

function replaced({
  save = '900 1',
  dataClaim = 'disk' as string | null,
  goneUs = 4,
  owner = 'ReplicaSet',
  appendonly = 'no',
  loss = 'any' as 'any' | 'window',
}) {
  const profile = {
    kind: 'server-profile',
    faultId: 'f1',
    shard: victim.shard,
    master: true,
    settings: { save, appendonly },
    container: { dataClaim },
  };
  const events = [
    { ...profile, atUs: 0, stage: 'before', pod: victim.pod },
    { kind: 'pod', atUs: 1, pod: { uid: victim.uid, graceSeconds: 30 } },
    {
      kind: 'pod',
      atUs: 3,
      pod: { name: 'next', uid: 'next', phase: 'Running', owner: { kind: owner } },
    },
    { kind: 'pod-gone', atUs: goneUs, uid: victim.uid },
    { ...profile, atUs: 5, stage: 'after', pod: 'next' },
  ] as unknown as RunEvent[];
  const run = runIndexOf([]);
  return { ...run, events, plan: { ...run.plan, assert: { ...run.plan.assert, loss } } };
}

test.each([
  [{}, true],
  [{ save: '' }, false],
  [{ dataClaim: null }, false],
  [{ goneUs: 2 }, false],
])('a replacement with %j raced the last save: %s', (change, expected) => {
  const pods = new Map([[victim.uid, { pod: { owner: { kind: 'ReplicaSet' } } }]]);
  const fault = { id: 'f1', beginUs: 0, endUs: 9, before: { pods } };
  const account = { fault, victims: [{ target: victim, record: { mode: 'wiped' } }] };
  expect(racedLastSave(replaced(change), account as unknown as FaultAccount)).toBe(expected);
});

test.each([
  [{}, true],
  [{ save: '' }, false],
  [{ dataClaim: null }, false],
  [{ loss: 'window' }, false],
] as const)('a run with %j warns of persistence under --loss any: %s', (change, expected) => {
  expect(persistenceWithAnyLoss(replaced(change)).length > 0).toBe(expected);
});

test.each([
  [{}, true],
  [{ owner: 'StatefulSet' }, false],
  [{ appendonly: 'yes' }, false],
  [{ save: '' }, false],
  [{ dataClaim: null }, false],
  [{ loss: 'any' }, false],
] as const)('a run with %j warns of a replacement before the save: %s', (change, expected) => {
  const run = replaced({ loss: 'window', ...change });
  expect(replacementBeforeSave.detect(run, []).length > 0).toBe(expected);
  expect(replacementBeforeSave.detect(run, [failed('data-kept')])).toEqual([]);
});

test('a loss that took the claim gets no advice to turn on appendonly', () => {
  const advice = (lostClaim) =>
    missingPersistence({ persistence: { ...snapshots, lostClaim }, wiped: false });
  expect(advice(false).remedy.id).toBe('append-only');
  expect(advice(true).remedy).toBeUndefined();
  expect(advice(true).summary).toContain('a copy outside this volume');
});

test.each([
  ['process-kill', 'disk', /^Turn on appendonly(?!.*volume)/],
  ['node-stop', 'disk', /^Turn on appendonly(?!.*volume)/],
  ['container-restart', null, /^Turn on appendonly.*cannot save.*volume/],
  ['master-delete', 'disk', /^Turn on.*save when it stops/],
  ['master-delete', null, /^Mount a volume/],
])('a master that is empty after %s, with the claim %s, gets %s', (name, dataClaim, advice) => {
  const account = { fault: indexedFault({ name }), victims: [{ target: victim }] };
  const persistence = victimDiskOf(replaced({ dataClaim }), account);
  const { fix } = explained(failed('counter-continuity', lost), { wiped: true, persistence });
  expect(fix.summary).toMatch(advice);
});
