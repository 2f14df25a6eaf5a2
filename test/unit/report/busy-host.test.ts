import { describe, expect, test } from 'vitest';
import { stallText } from '../../../src/checker/guards/host-stalls.ts';
import { leastFaults } from '../../../src/model/fault-step.ts';
import { moreFaultsAdvice } from '../../../src/model/text/flag-advice.ts';
import { planField } from '../../../src/plan/fields.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { readPlanOptions } from '../../../src/plan/plan-source.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';
import { briefMarkdown } from '../../../src/report/brief.ts';
import { firstScreen } from '../../../src/report/html/first-screen.ts';
import { resultLines } from '../../../src/report/result-text.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { plainText } from '../../../src/report/text/terminal-lines.ts';
import { objectsOf } from '../../../src/source/source.ts';
import { findingOf, reportOf } from '../action/report.ts';
import { listOf } from '../topology/listed-faults.ts';
import { decidedButStalled, stalledHost } from './busy-host.ts';

const outputsOf = (report) => [
  plainText(resultLines(report, 'r'), 'unwrapped'),
  JSON.stringify(firstScreen(report, null)),
  summaryMarkdown(report),
  briefMarkdown(report, { places: [], lint: [], keep: [], command: 'fix' }),
];

test.each([
  ['fail', 0.99, true],
  ['fail', 0.19, false],
  ['inconclusive', 0.99, false],
] as const)('%s with a stalled share of %f names the share: %s', (verdict, share, isNamed) => {
  const report = reportOf({ verdict, checks: [findingOf({ verdict })], ...stalledHost(share) });
  for (const text of outputsOf(report))
    expect(text.includes(`test machine stalled for ${100 * share} % of the time`)).toBe(isNamed);
});

test('every output of an inconclusive run says what was decided', () => {
  for (const text of outputsOf(reportOf(decidedButStalled)))
    expect(text).toContain('No acknowledged write was lost');
});

/** @throws UsageError for a flag that the plan refuses */
function planOf(flags: Record<string, string>, file = '') {
  const options = Object.entries(flags).map(([id, text]) => ({
    id,
    label: `--${planField(id).flag}`,
    texts: [text],
  }));
  const defaults = { seed: 1, provider: 'embedded', traits: {} } as const;
  return resolvePlan(file ? parsePlan(file, 'p.yaml') : null, readPlanOptions(options), defaults);
}

describe('the flags that a stalled run advises', () => {
  const existing = { provider: 'kubeconfig', allowContext: 'test', existing: 'true' };
  test.each([
    [{}, ['rate', 'node-timeout']],
    [{ topology: 'sentinel', rate: '60', nodeTimeoutMs: '300ms' }, ['node-timeout']],
    [{ topology: 'standalone' }, ['rate']],
    [{ assertOnly: 'true' }, ['node-timeout']],
    [{ manifests: 'redis.yaml' }, ['rate']],
    [{ manifests: 'redis.yaml', rate: '60' }, []],
    [{ chart: './chart', rate: '30' }, []],
    [existing, ['rate']],
  ])('are accepted and change the run, for %j', async (given, expected) => {
    const plan = planOf(given);
    const ambiguous = findingOf({ id: 'promotion', verdict: 'inconclusive', doubt: 'ambiguous' });
    const stalled = { verdict: 'inconclusive', doubt: 'stall', observed: stallText(900) } as const;
    const starved = findingOf({ ...stalled, starved: true });
    for (const checks of [[starved], [findingOf(stalled)], [ambiguous, starved]]) {
      const [text] = outputsOf(reportOf({ verdict: 'inconclusive', plan, checks }));
      const advice = text.slice(text.indexOf('INCONCLUSIVE'), text.indexOf('Write outage'));
      const flags = new Map([...advice.matchAll(/--([\w-]+) ?(\w*)/g)].map((one) => one.slice(1)));
      expect([...flags.keys()]).toEqual(expected);
      if (flags.has('rate'))
        expect(planOf({ ...given, rate: flags.get('rate') }).load.rate).toBeLessThan(
          plan.load.rate,
        );
      if (!flags.has('node-timeout')) continue;
      const timeoutOf = async (one) =>
        Number(
          /(?:node-timeout|milliseconds mymaster) (\d+)/.exec(
            JSON.stringify((await objectsOf(one, {}, {})).objects),
          )[1],
        );
      const advised = planOf({ ...given, nodeTimeoutMs: flags.get('node-timeout') });
      expect(await timeoutOf(advised)).toBeGreaterThan(await timeoutOf(plan));
    }
  });
});

describe('the flag that is advised for more faults', () => {
  const steps = 'faults:\n  steps:\n    - fault: partition\n';
  test.each([
    [{}, '', 'failovers'],
    [{ minutes: '1' }, '', 'minutes'],
    [{}, steps, 'repetitions'],
    [{ minutes: '1' }, steps, 'minutes'],
    [{ beside: 'process-kill' }, '', 'failovers'],
  ])('is accepted and adds faults, for %j %j', (given, file, flag) => {
    const amount = (one) => one.faults.minutes ?? leastFaults(listOf(one));
    const plan = planOf(given, file);
    expect(moreFaultsAdvice(plan)).toContain(`--${flag}`);
    expect(amount(planOf({ ...given, [flag]: '9' }, file))).toBeGreaterThan(amount(plan));
  });
});
