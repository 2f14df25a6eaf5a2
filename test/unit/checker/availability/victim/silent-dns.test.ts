import { expect, test } from 'vitest';
import { budgetOf } from '../../../../../src/checker/availability/outage/budget.ts';
import type { IndexedFault, RunIndex } from '../../../../../src/checker/run-index.ts';
import { recoveryMs } from '../../../../../src/checker/structure/convergence.ts';
import { tiltWithoutDns } from '../../../../../src/checker/warnings/tilt.ts';
import { findFault } from '../../../../../src/fault/catalogue.ts';
import { resolveDose } from '../../../../../src/fault/dose.ts';
import { stepsOf } from '../../../../../src/model/fault-step.ts';
import { sentinelView } from '../../../topology/replication-world.ts';
import { at } from '../../small-index.ts';
import { promotionFinding } from '../../verdict/weighed-checks.ts';
import {
  masterAt,
  noPromotion,
  seenAt,
  sentinelFault,
  sentinelIndex,
  unseenMoments,
} from './sentinel-index.ts';

const base = sentinelIndex();
const [step] = stepsOf(base.plan.faults);
/** DNS is silent from 10 s to 20 s. */
const dosage = resolveDose(findFault('dns'), step, base.timing);
const dns = sentinelFault({ name: 'dns', releasedUs: 20e6, ...dosage });
const deletedUntil = (releaseUs: number) => sentinelFault({ id: 'f2', held: true, releaseUs });

function runWith(
  deleted: IndexedFault,
  overlap: boolean,
  outageBudgetMs: number | null = null,
): RunIndex {
  const steps = [
    { ...step, fault: 'dns' as const },
    { ...step, ...(overlap && { overlap }) },
  ];
  const { plan } = base;
  return {
    ...base,
    gaps: { servers: new Map(), pods: [], observer: [] },
    faults: [dns, deleted],
    plan: {
      ...plan,
      faults: { ...plan.faults, steps },
      assert: { ...plan.assert, outageBudgetMs },
    },
  };
}

test.each([
  [false, 60, 'fail'],
  [true, 60, 'inconclusive'],
  [true, 90, 'fail'],
])('with overlap %s, no promotion until %d s is %s', (overlap, untilS, verdict) => {
  const deleted = deletedUntil(untilS * 1e6);
  const victim = { target: masterAt(0), moments: { ...unseenMoments, stoppedUs: 10e6 } };
  expect(promotionFinding(runWith(deleted, overlap), deleted, victim)?.verdict).toBe(verdict);
});

test('a failover without DNS has only the user’s outage budget', () => {
  const deleted = deletedUntil(60e6);
  const runs = [runWith(deleted, true), runWith(deleted, true, 9000), runWith(deleted, false)];
  expect(runs.map((run) => budgetOf(run, deleted, unseenMoments))).toEqual([null, 9000, 10_000]);
});

test('a single server must serve without DNS, except in a report without a dose', () => {
  const single = { ...base, ...noPromotion };
  expect(budgetOf(single, dns, unseenMoments)).toBe(3000);
  expect(budgetOf(single, sentinelFault({ name: 'dns' }), unseenMoments)).toBeNull();
});

test('TILT gives a warning, and 35 s more to recover', () => {
  const calm = sentinelView(0, 0);
  const tilted = {
    ...calm,
    sentinel: { ...(calm.sentinel ?? expect.fail()), tilt: true as const },
  };
  const { name, hold, targets } = dns;
  const fault = {
    kind: 'fault',
    faultId: 'f1',
    name,
    hold,
    targets,
    predicted: null,
    detail: '',
  } as const;
  const inject = at(10_000, { ...fault, stage: 'inject', ...dosage });
  const control = { ...base, faults: [dns], events: [inject, seenAt(52_000, calm)] };
  const run = { ...control, events: [inject, seenAt(22_000, tilted), seenAt(52_000, calm)] };
  expect(recoveryMs(run, dns) - recoveryMs(control, dns)).toBe(35_000);
  expect([run, control].map((one) => tiltWithoutDns.detect?.(one, []).length)).toEqual([1, 0]);
});
