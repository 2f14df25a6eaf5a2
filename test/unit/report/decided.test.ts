import { expect, test } from 'vitest';
import type { Report } from '../../../src/model/report.ts';
import type { CheckId, Finding } from '../../../src/model/verdict/finding.ts';
import { headline } from '../../../src/report/answers/headline.ts';
import { decidedText } from '../../../src/report/decided.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../src/report/summary-text.ts';
import { clientsRun } from '../checker/clients/script-client.ts';

const healthy = clientsRun([]).report;
const changed = (report: Report, id: CheckId, change: Partial<Finding>): Report => ({
  ...report,
  checks: report.checks.map((check) => (check.id === id ? { ...check, ...change } : check)),
});
const open = (id: CheckId): Report => ({
  ...changed(healthy, id, { verdict: 'inconclusive' }),
  verdict: 'inconclusive',
});
const slow = open('outage-within-budget');
const counted = (change: Partial<Report['operations']>): Report => ({
  ...slow,
  operations: { ...slow.operations, ...change },
});
const kept = 'no acknowledged write was lost or applied twice';

test('an inconclusive run opens with what was decided all the same, and a pass does not', () => {
  const text = `Redis recovered and ${kept}, but there is too little evidence for outage-within-budget. Master`;
  expect(summaryText(slow, 'out')).toContain(`INCONCLUSIVE  ${text}`);
  expect(summaryMarkdown(slow)).toContain(`Inconclusive: ${text}`);
  expect(headline(healthy)).not.toContain('but');
});

test.each<[CheckId, string | null]>([
  ['fault-landed', null],
  ['one-owner', null],
  ['load-sufficient', kept],
  ['replication-restored', kept],
  ['counter-continuity', 'Redis recovered'],
  ['data-kept', 'Redis recovered'],
  ['no-duplicates', 'Redis recovered and no acknowledged write was lost'],
])('with %s inconclusive, what is decided is: %s', (id, text) => {
  expect(decidedText(open(id))).toBe(text);
});

test('a passed check that allowed a loss, or could not count it, is no proof of none', () => {
  expect(decidedText(counted({ lost: 3 }))).toMatch(/was lost outside a loss window$/);
  expect(decidedText(counted({ lostExact: false }))).toBe('Redis recovered');
  expect(decidedText(changed(slow, 'data-kept', { dataLoss: 'allowed' }))).toBe('Redis recovered');
  const excused = changed(slow, 'counter-continuity', { verdict: 'fail', expectedRed: true });
  expect(decidedText(excused)).toBe('Redis recovered');
});

test('a note about the other keys limits the claim to the load, and one about the load ends it', () => {
  expect(decidedText(changed(slow, 'data-kept', { note: 'a risk' }))).toContain(
    'write of the load was lost',
  );
  expect(decidedText(changed(slow, 'counter-continuity', { note: 'evicted' }))).toBe(
    'Redis recovered',
  );
});
