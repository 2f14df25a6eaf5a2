import { expect, test } from 'vitest';
import type { FaultAccount } from '../../../../../src/checker/availability/fault-account.ts';
import type { CauseContext } from '../../../../../src/checker/causes/context.ts';
import {
  type Persistence,
  restartedFromDisk,
} from '../../../../../src/checker/causes/data/persistence.ts';
import type { FaultName } from '../../../../../src/model/fault.ts';
import { victim } from '../../script-plan.ts';
import { indexedFault } from '../../small-index.ts';
import { explained, failed } from '../build-context.ts';

const lost = { kind: 'lost', copied: false, atUs: 8e6 } as const;
const snapshots: Persistence = { appendOnly: false, hasClaim: true, lostPower: false };

test.each<[FaultName, number | null, boolean]>([
  ['all-delete', 12e6, true],
  ['master-delete', null, true],
  ['master-delete', 12e6, false],
  ['rolling-restart', 12e6, false],
  ['partition', null, false],
])('after %s with a promotion at %s the data comes from disk: %s', (name, promotedUs, expected) => {
  const moments = { stoppedUs: 10e6, promotedUs, firstAckUs: 12e6 };
  const account = { fault: indexedFault({ name }), victims: [{ target: victim, moments }] };
  expect(restartedFromDisk(account as unknown as FaultAccount)).toBe(expected);
});

test.each([
  [lost, 'restarted-from-older-files'],
  [{ kind: 'rolled-back', atUs: 8e6, seenUs: 20e6 }, 'counter-rolled-back'],
] as const)('WAIT is offered for %j only after a failover', (symptom, id) => {
  const finding = failed('counter-continuity', symptom);
  const of = (change: Partial<CauseContext>) =>
    explained(finding, { findings: [finding], ...change });
  const { cause, fix } = of({ restartedFromDisk: true, persistence: snapshots });
  expect(cause?.id).toBe(id);
  expect(fix?.snippet?.text).toBe('appendonly yes');
  expect(of({ restartedFromDisk: true }).why).not.toContain('WAIT');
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
    explained(finding, { restartedFromDisk: true, wiped, persistence }).fix,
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
