import { expect, test } from 'vitest';
import type { SetupPlan } from '../../../src/model/plan.ts';
import { runComment } from '../../../src/report/comment.ts';
import { firstScreen } from '../../../src/report/html/first-screen.ts';
import { resultText } from '../../../src/report/result-text.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { reportOf } from '../action/report.ts';

test.each<[Partial<SetupPlan>, boolean]>([
  [{ chart: 'charts/shop' }, true],
  [{ chart: 'charts/shop', set: ['redis.enabled=true'] }, true],
  [{ chart: 'charts/shop', values: ['prod.yaml'] }, false],
  [{ chart: 'apps/release.yaml' }, false],
  [{ chart: null }, false],
])("the first screen for %j names a chart's defaults: %s", (setup, isNamed) => {
  const passed = reportOf({ verdict: 'pass' });
  const report = { ...passed, plan: { ...passed.plan, setup: { ...passed.plan.setup, ...setup } } };
  const screens = [
    resultText(report, 'r'),
    summaryMarkdown(report).split('\n').slice(0, 4).join('\n'),
    runComment(report).split('<details')[0],
    JSON.stringify(firstScreen(report, null)),
  ];
  expect(screens.map((text) => text?.includes('default values'))).toEqual(
    screens.map(() => isNamed),
  );
});
