import { join } from 'node:path';
import { expect, test } from 'vitest';
import { reportsDir } from '../../../scripts/docs/excerpts.ts';
import { resultText } from '../../../src/report/result-text.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { readStoredReport } from '../../../src/stored/stored-reports.ts';
import { topologyOf } from '../../../src/topology/catalogue.ts';
import { expandFaults } from '../../../src/topology/fault-list.ts';

const stored = (name) => readStoredReport(join(reportsDir, name));

test.each(['first-run', 'shop'])(
  "the guide's report %s has today's default faults; otherwise record it again",
  async (name) => {
    const plan = await planFrom(null, { values: {}, origins: {} }, 'auto');
    const today = expandFaults(plan, { topology: topologyOf('cluster'), mayForget: false });
    expect(stored(name).faultList).toEqual(today);
  },
);

test('the result of the default run fits in 14 lines, and names no fault by its id', () => {
  const text = resultText(stored('first-run'), 'report').trim();
  expect(text.split('\n').length).toBeLessThanOrEqual(14);
  expect(text).not.toMatch(/\bf\d\b/);
  expect(text).toMatch(/budget \S+ \(\S+ predicted \+ 3\.0s margin\)/);
});
