import { expect, test } from 'vitest';
import { redundant } from '../../../src/checker/availability/recovery-moments.ts';
import { stageSamples, stageStatistics } from '../../../src/checker/availability/stages.ts';
import type { ViolationSpan } from '../../../src/checker/structure/violation-spans.ts';
import type { FaultName } from '../../../src/model/fault.ts';
import { headline } from '../../../src/report/answers/headline.ts';
import { modeName } from '../../../src/report/text/fault-text.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

test('each pod of a rollout is in sync at its own time', () => {
  const short = [{ check: 'replication-restored' }] as unknown as ViolationSpan['violations'];
  const parts = [0, 10, 20, 30, 40].map((fromUs, at) => ({
    fromUs,
    toUs: fromUs + 10,
    violations: at % 2 === 1 ? short : [],
    blind: false,
  }));
  expect([10, 30].map((stoppedUs) => redundant(parts, stoppedUs))).toEqual([20, 40]);
  expect(redundant(parts, null)).toBe(20);
  expect(redundant(parts.slice(0, 4), 30)).toBeNull();
});

test('a stalled master was not restarted, and a killed one was', () => {
  expect(modeName({ name: 'stall', mode: 'restarted' })).toBe('kept its role');
  expect(modeName({ name: 'process-kill', mode: 'restarted' })).toBe('restarted');
});

test('only repetitions of one fault have a trend', () => {
  const trendMs = (...names: FaultName[]) => {
    const faults = names.map((name, at) => ({
      ...faultOf({ lastAckMs: 0, firstAckMs: 1000 * (at + 1) }),
      id: `f${at + 1}`,
      name,
    }));
    return stageStatistics([stageSamples(faults)]).map((stage) => stage.trendMs);
  };
  expect(trendMs('stall', 'stall', 'stall')).toEqual([1000]);
  expect(trendMs('master-delete', 'blackhole', 'stall')).toEqual([null]);
});

test('an upgrade that stopped no pod was applied, unless it was refused', () => {
  const accepted = findingOf({ id: 'upgrade-accepted', faultId: 'f1' });
  const refused = {
    ...accepted,
    verdict: 'fail',
    cause: { id: 'change-refused' },
    headline: 'Helm refused the upgrade',
  } as const;
  expect(headline(reportOf({ checks: [accepted] }))).toContain('applied without stopping a pod');
  expect(headline(reportOf({ verdict: 'fail', checks: [findingOf(refused)] }))).toContain(
    'refused',
  );
});
