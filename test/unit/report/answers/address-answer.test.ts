import { expect, test } from 'vitest';
import { addressAnswer } from '../../../../src/report/answers/address-answer.ts';
import { firstScreen } from '../../../../src/report/html/first-screen.ts';
import { resultText } from '../../../../src/report/result-text.ts';
import { summaryMarkdown } from '../../../../src/report/summary-markdown.ts';
import { faultOf, findingOf, reportOf } from '../../action/report.ts';

const moved = { ...faultOf({}), id: 'f1', oldIp: '10.0.0.1', newIp: '10.0.0.9' };
const passed = findingOf({ id: 'ip-rewrite', faultId: 'f1', verdict: 'pass' });

test('the terminal, the summary and the page show both addresses', () => {
  const report = reportOf({ faults: [moved], checks: [passed] });
  const page = JSON.stringify(firstScreen(report, null));
  for (const text of [resultText(report, 'report'), summaryMarkdown(report), page]) {
    expect(text).toMatch(/Return at a new address.*Healthy.*from 10.0.0.1 to 10.0.0.9/);
  }
});

test.each([
  [{ verdict: 'fail' }, 'Unhealthy', 'bad'],
  [{ verdict: 'fail', expectedRed: true }, 'Unhealthy', 'open'],
  [{ verdict: 'inconclusive' }, 'Inconclusive', 'open'],
] as const)('shows the move whose check has %j', (result, answer, tone) => {
  const faults = [moved, { ...moved, id: 'f2', newIp: '10.0.0.7' }];
  const checks = [passed, findingOf({ id: 'no-ghosts', faultId: 'f2', ...result })];
  const more = expect.stringContaining('10.0.0.7; no-ghosts');
  expect(addressAnswer(reportOf({ faults, checks }))).toEqual({ answer, tone, more });
});

test('takes no credit from the check of another fault', () => {
  const report = reportOf({ faults: [{ ...moved, id: 'f2' }], checks: [passed] });
  expect(addressAnswer(report)?.answer).toBe('Not judged');
});

test.each([moved.oldIp, null])('says nothing of a pod whose address is then %s', (newIp) => {
  expect(addressAnswer(reportOf({ faults: [{ ...moved, newIp }], checks: [passed] }))).toBeNull();
});
