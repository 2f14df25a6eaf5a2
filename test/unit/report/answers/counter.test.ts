import { expect, test } from 'vitest';
import { counterAcross } from '../../../../src/checker/counter/across-fault.ts';
import { joinEvidence } from '../../../../src/checker/evaluate.ts';
import { answerText, keyAnswers } from '../../../../src/report/answers/answers.ts';
import { headline } from '../../../../src/report/answers/headline.ts';
import { faultSection } from '../../../../src/report/html/fault-section.ts';
import { holdText } from '../../../../src/report/text/return-text.ts';
import { faultOf, findingOf, reportOf } from '../../action/report.ts';
import { checked, evidenceOf, knownBadRun, storedRun } from '../../checker/stored/stored-run.ts';

const shown = (report, topic) => {
  const answer = keyAnswers(report, null).find((one) => one.topic === topic);
  return answer && answerText(answer);
};

test('a counter that went on has its values with the old and the new master', () => {
  const stored = storedRun('cluster');
  const report = checked(stored);
  const [{ counter, target }] = report.faults;
  const values = stored.operations.filter((one) => one.key === counter.key && one.outcome === 'ok');
  const next = values.map(({ value }) => value).filter((value) => value > counter.before.value);
  expect(counter.after.value).toBe(Math.min(...next));
  expect(counter.before.pod).toBe(target.pod);
  expect(shown(report, 'counter')).toContain(
    `went on from ${target.pod} to the new master ${counter.after.pod}`,
  );
});

test('a counter whose master came back empty went back', () => {
  expect(shown(checked(storedRun('wiped-sentinel')), 'counter')).toMatch(/→ \d: .+ went back/);
});

test('beside lost writes, a counter never went on', () => {
  const report = checked(storedRun('cluster'));
  const text = shown({ ...report, operations: { ...report.operations, lost: 5 } }, 'counter');
  expect(text).toMatch(/ rose .*does not show the loss/);
});

test('with lost writes, a later step back replaces the values at the change of master', () => {
  const stored = storedRun('cluster');
  const [record] = checked(stored).faults;
  const { key, after } = record.counter;
  const operations = stored.operations.map((one) =>
    one.key === key && one.value === after.value + 30 ? { ...one, value: after.value } : one,
  );
  const { run } = joinEvidence(evidenceOf({ ...stored, operations }));
  const values = (hasLoss) => {
    const { counter } = counterAcross(run, record, () => undefined, hasLoss);
    return [counter.before.value, counter.after.value];
  };
  expect(values(false)).toEqual([record.counter.before.value, after.value]);
  expect(values(true)[0]).toBeGreaterThan(values(true)[1]);
});

test('there is no counter where no write was acknowledged after the fault', () => {
  const stored = storedRun('cluster');
  const [{ timeline }] = stored.report.faults;
  const operations = stored.operations.filter(
    ({ endUs }) => endUs < timeline.injectedMs * 1000 - 1e5,
  );
  expect(shown(checked({ ...stored, operations }), 'counter')).toBeUndefined();
});

test('a counter that stopped for good did not go on, although it was written as the pods stopped', () => {
  expect(shown(checked(knownBadRun('all-pods')), 'counter')).toBeUndefined();
});

test.each([
  ['control-held', true],
  ['control-natural', false],
])('the outage and the chart of %s tell of a hold: %s', (name, isHeld) => {
  const stored = knownBadRun(name);
  const report = checked(stored);
  const input = { fault: report.faults[0], checks: report.checks, dots: 10 };
  const page = JSON.stringify(
    faultSection({ ...input, evidence: joinEvidence(evidenceOf(stored)) }, 'open'),
  );
  const held = /the run held the pod down for [\d.]+s, until after the promotion/i;
  expect([held.test(shown(report, 'outage')), held.test(page)]).toEqual([isHeld, isHeld]);
});

test('an aimed deletion names the return that the run chose', () => {
  const fault = { ...faultOf({ injectedMs: 1000 }), releasedMs: 4000, return: { aim: 'hit' } };
  expect(holdText(fault)).toBe(
    'the run held the pod down for 3.0s, for a return during the election',
  );
});

test.each([
  ['unrecovered', {}, true],
  ['unrecovered', { asPlanned: true }, false],
  ['restarted', {}, false],
])('the headline of an excused fault that is %s, with %j, says that: %s', (mode, more, isSaid) => {
  const fault = { ...faultOf({}), mode };
  const checks = [findingOf({ verdict: 'fail', expectedRed: true, faultId: fault.id, ...more })];
  const text = headline(reportOf({ verdict: 'pass', faults: [fault], checks }));
  expect(text.includes('the set-up did not recover')).toBe(isSaid);
});
