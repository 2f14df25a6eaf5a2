import { expect, test } from 'vitest';
import type { FaultAccount } from '../../../../../src/checker/availability/fault-account.ts';
import { rescuedByRelease } from '../../../../../src/checker/availability/outage/rescued.ts';
import { listOf } from '../../../topology/listed-faults.ts';
import { plan, victim } from '../../script-plan.ts';

/** A fault at 10 s with `--away`, whose victim is replaced at 14 s and released at 18 s. */
function reason(
  fromS: number,
  recoveredS: number,
  { name = 'blackhole', target = victim, promotedUs = 14e6 as number | null } = {},
): string | null {
  const fault = {
    id: 'f1',
    name,
    held: true,
    targets: [target],
    injectedUs: 10e6,
    releaseUs: 18e6,
  };
  const account = { fault, victims: [{ target, moments: { promotedUs } }] };
  return rescuedByRelease(
    { plan, faultList: listOf(plan), events: [] },
    account as unknown as FaultAccount,
    {
      fromUs: fromS * 1e6,
      recoveredUs: recoveredS * 1e6,
    },
  );
}

test('an outage that lasted until the release proves no recovery', () => {
  expect(reason(10, 18.2)).toBe(
    'it recovered only after redis-0 came back, 8.0s into the outage, so that return may have ended it; run again without --away',
  );
  expect(
    reason(10, 18.2, { target: { ...victim, role: 'slave' }, promotedUs: null }),
  ).not.toBeNull();
});

test('one that ended before the release, or began shortly before it, was not rescued', () => {
  expect(reason(10, 17.9)).toBeNull();
  expect(reason(17.5, 18.5)).toBeNull();
});

test('where no replica took over, an application may wait for the victim', () => {
  expect(reason(10, 19, { promotedUs: null })).toBeNull();
  expect(reason(10, 19, { name: 'all-delete' })).toBeNull();
});
