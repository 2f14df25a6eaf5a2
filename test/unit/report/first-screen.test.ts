import { describe, expect, test } from 'vitest';
import { leftOutFailovers } from '../../../src/checker/verdict/left-out.ts';
import { answers } from '../../../src/report/answers/answers.ts';
import { topologyOf } from '../../../src/topology/catalogue.ts';
import { faultOf, reportOf } from '../action/report.ts';

describe('a pass', () => {
  const predictedMs = { lowMs: 59_000, highMs: 62_000 };
  const back = { mode: 'restarted', timeline: { ...faultOf({}).timeline, promotedMs: null } };
  const outageOf = (faults, verdict = 'pass') =>
    answers(
      reportOf({
        verdict,
        operations: { ...reportOf({}).operations, longestOutageMs: 2000 },
        faults: faults.map((one) => ({ ...faultOf({}), predictedMs, ...one })),
      }),
      null,
    ).find(({ topic }) => topic === 'outage').more;

  test.each([
    ['handovers and a quick return', [{ handover: true }, back]],
    ['a commanded failover', [{ name: 'failover' }]],
  ])('after %s gives the outage that the timers predict', (_, faults) => {
    expect(outageOf(faults)).toMatch(/no election took place.* 59\.0s to 1m2s for a lost node;/);
  });

  test('after a handover and a forced election gives both outages', () => {
    const faults = [
      { ...faultOf({}), handover: true, outageMs: 200 },
      { ...faultOf({}), id: 'f2', name: 'blackhole', outageMs: 8000 },
    ];
    const steps = faults.map(({ name }) => ({ fault: name, byDefault: true }));
    const operations = { ...reportOf({}).operations, longestOutageMs: 8000 };
    const report = reportOf({ verdict: 'pass', operations, faults, faultList: { steps } });
    expect(answers(report, null).find(({ topic }) => topic === 'outage').more).toContain(
      '200ms at a planned stop, and 8.0s at a sudden loss',
    );
  });

  test('predicts nothing where the timers are unknown', () => {
    expect(outageOf([{ handover: true, predictedMs: null }])).toMatch(/^no election took place;/);
  });

  test.each([
    ['one election', [{ handover: true }, {}], 'pass'],
    ['no failover to wait for', [{ ...back, predictedMs: null }], 'pass'],
    ['another verdict', [back], 'fail'],
  ])('has no such remark with %s', (_, faults, verdict) => {
    expect(outageOf(faults, verdict)).not.toContain('election');
  });
});

test.each([
  [
    'sentinel',
    { failovers: 1 },
    /^--failovers 1 drops .* plain deletion.*, and 1 deletion with a hold$/,
  ],
  [
    'sentinel',
    { failovers: 10 },
    /the plain deletion, after which the master may return before a failover$/,
  ],
  ['sentinel', { minutes: 5 }, /^--minutes 5 drops .* before a failover$/],
  [
    'cluster',
    { hold: 'none' },
    /^--hold none drops from the default faults 1 deletion with a hold$/,
  ],
  ['cluster', { failovers: 1 }, null],
  ['sentinel', {}, null],
  ['sentinel', { name: 'partition', failovers: 1 }, null],
])('the default faults that %s loses to %j', (name, change, text) => {
  const { plan } = reportOf({});
  const faults = {
    ...plan.faults,
    name: 'master-delete',
    hold: 'auto',
    failovers: null,
    ...change,
  };
  const run = { plan: { ...plan, faults }, topology: topologyOf(name), events: [] };
  expect(leftOutFailovers(run)).toEqual(text && expect.stringMatching(text));
});
