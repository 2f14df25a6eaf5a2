import { describe, expect, test } from 'vitest';
import { doseFigures } from '../../../src/checker/availability/dose-figures.ts';
import { refusedBy } from '../../../src/checker/availability/outage/longest-gaps.ts';
import { momentsOf } from '../../../src/checker/availability/timeline.ts';
import { withEarlyRestart } from '../../../src/checker/availability/tolerated.ts';
import { lossWindow } from '../../../src/checker/data/loss-window.ts';
import { landedFinding } from '../../../src/checker/guards/landed.ts';
import { fatalSilenceMs } from '../../../src/expectations/liveness.ts';
import { traitsOf } from '../../../src/fault/catalogue.ts';
import { resolveDose } from '../../../src/fault/dose.ts';
import { busyScript } from '../../../src/fault/server/busy-script.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import { stepsOf } from '../../../src/model/fault-step.ts';
import { doseRows } from '../../../src/report/tables/dose-rows.ts';
import { sentinelTiming } from '../../../src/topology/replication/timing.ts';
import { advance, emptyWorld } from '../../../src/topology/state.ts';
import { plan, victim } from './script-plan.ts';
import { at, indexedFault, request, runIndexOf } from './small-index.ts';
import { promotionFinding } from './verdict/weighed-checks.ts';

const timing = sentinelTiming({ silenceMs: 5000, known: true });
const run = { ...runIndexOf([]), timing, timingKnown: true };
const moments = momentsOf(run, indexedFault({ targets: [] }), []);
const dosage = (durationMs: number) =>
  resolveDose(busyScript, { ...stepsOf(plan.faults)[0], durationMs }, timing);
const weak = indexedFault({ name: 'busy-script', ...dosage(2500) });
const strong = indexedFault({ name: 'busy-script', ...dosage(15_000) });
const measured = (reached: boolean) =>
  at(12_000, { kind: 'dose', faultId: 'f1', reached, detail: 'it took 4s' });

test('a fault is judged by its stored traits, and without them by the released ones', () => {
  const takeoverWith = (stored: object) => {
    const { name, hold, targets } = weak;
    const event = { kind: 'fault', faultId: 'f1', stage: 'inject', predicted: null } as const;
    const { faults } = runIndexOf([
      at(10_000, { ...event, name, hold, targets, detail: '', ...stored }),
    ]);
    return faults.map((fault) => traitsOf(fault).takeover);
  };
  expect(takeoverWith(dosage(2500))).toEqual(['none']);
  expect(takeoverWith({})).toEqual(['free']);
});

test.each([
  ['reached', [measured(true)], 'pass'],
  ['missed by one hold', [measured(true), measured(false)], 'inconclusive'],
  ['not measured', [], 'inconclusive'],
])('a dose that was %s', (_, events, verdict) => {
  expect(landedFinding(runIndexOf(events), { ...weak, targets: [] }).verdict).toBe(verdict);
});

describe('the fair rules', () => {
  const stalls = [{ fromUs: 11e6, toUs: 14e6, share: 1 }];
  test.each([
    ['no failover after a weak dose', weak, null, {}, 'pass'],
    ['a failover after a weak dose', weak, 15e6, {}, 'fail'],
    ['that on a stalled host', weak, 15e6, { stalls }, 'inconclusive'],
    ['that after an overdose', weak, 15e6, { events: [measured(false)] }, 'inconclusive'],
    ['no failover after a strong dose', strong, null, {}, 'pass'],
    ['a failover after a strong dose', strong, 15e6, {}, 'pass'],
  ])('%s', (_, fault, promotedUs, change, verdict) => {
    const hit = { target: victim, moments: { ...moments, promotedUs } };
    expect(promotionFinding({ ...run, ...change }, fault, hit)?.verdict).toBe(verdict);
  });

  test('the budget counts from a takeover only where the run can wait for the clients', () => {
    const fault = { ...strong, releaseUs: 25e6, releasedUs: 25e6 };
    const takeover = { lastAckUs: 10e6, promotedUs: 17e6, firstAckUs: 17e6 };
    expect(refusedBy(run, fault, takeover)?.toUs).toBe(25e6);
    expect(refusedBy(run, { ...fault, name: 'disk-full' }, takeover)?.toUs).toBe(17e6);
  });

  test('only a strong dose may lose writes', () => {
    expect(lossWindow(run, weak, { target: victim, moments })).toBeNull();
    expect(lossWindow(run, strong, { target: victim, moments })).toMatchObject({ fromUs: 10e6 });
  });

  test.each([
    [{ periodSeconds: 1, failureThreshold: 2 }, 1, 'fail'],
    [{ periodSeconds: 1, failureThreshold: 2 }, 0, 'pass'],
    [{ periodSeconds: 1, failureThreshold: 2, timeoutSeconds: 3 }, 1, 'pass'],
    [{}, 1, 'pass'],
  ])('the liveness probe %j with %i restarts: %s', (probe, count, verdict) => {
    const podAt = (atUs: number, restarts: number) => {
      const containers = [
        { name: 'redis', restarts, lastExit: { reason: 'Error', exitCode: 137 } },
      ];
      return {
        kind: 'pod',
        part: 'redis',
        atUs,
        pod: { uid: victim.uid, containers },
      } as unknown as RunEvent;
    };
    const container = { livenessProbe: { silenceMs: fatalSilenceMs(probe) } };
    const profile = { kind: 'server-profile', atUs: 0, pod: victim.pod, container } as RunEvent;
    const fault = {
      ...strong,
      targets: [{ ...victim, container: 'redis' }],
      before: advance(emptyWorld, podAt(0, 0)),
    };
    const converged = {
      id: 'topology-converged',
      verdict: 'pass',
      expected: '',
      observed: '',
      evidence: [],
      faultId: 'f1',
    } as const;
    const events = [profile, podAt(26e6, count)];
    expect(withEarlyRestart({ ...run, events }, fault, converged).verdict).toBe(verdict);
  });
});

test('the report shows the requests during the fault beside those before it', () => {
  const loaded = runIndexOf(
    [],
    [
      request({ id: 'a', startUs: 9e6, endUs: 9.002e6 }),
      request({ id: 'b', startUs: 11e6, endUs: 11.8e6 }),
      request({ id: 'c', startUs: 12e6, outcome: 'rejected', value: null, error: 'BUSY' }),
      request({ id: 'd', startUs: 26e6 }),
    ],
  );
  expect(doseRows(doseFigures(loaded, { ...strong, releaseUs: 25e6 }))).toEqual([
    ['baseline', '100 % of 1', '2.0ms', '2.0ms'],
    ['in the fault (15.0s)', '50 % of 2', '800.0ms', '800.0ms'],
  ]);
});
