import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type ControlName, controls, entries } from '../../../scripts/known-bad/entries.ts';
import {
  controlMismatch,
  entryMismatch,
  failedChecks,
} from '../../../scripts/known-bad/expectations.ts';
import { controlRunName, recordingsFolder, replay } from '../../../scripts/known-bad/recordings.ts';
import type { Report } from '../../../src/model/report.ts';
import { resultText } from '../../../src/report/result-text.ts';
import { summaryText } from '../../../src/report/summary-text.ts';

/**
 * Today's checker judges the recorded evidence of every known-bad set-up and control.
 * To record one again: `npm run test:known-bad -- --record --only NAME`.
 */
const controlNames = Object.keys(controls) as ControlName[];

/** The report of today's checker, which must have the verdict and the failed checks of the run. */
function judgedAgain(name: string): Report {
  const { recorded, judged } = replay(name);
  expect(judged.reasons.join('\n')).not.toContain('the evidence was changed');
  expect(judged.verdict, judged.reasons.join('\n')).toBe(recorded.verdict);
  expect(failedChecks(judged).toSorted()).toEqual(failedChecks(recorded).toSorted());
  return judged;
}

test.each(entries)('$name fails $failingCheck for its own reason, with a fix', (entry) => {
  const report = judgedAgain(entry.name);
  expect(entryMismatch(entry, report)).toBeNull();
  const { fix } = report.checks.find(({ cause }) => cause?.id === entry.cause) ?? {};
  expect(summaryText(report, 'report')).toContain(`fix: ${fix?.summary}\n`);
  const result = resultText(report, 'report');
  const lines = result.trim().split('\n');
  expect(lines[0]).toMatch(/^FAIL/);
  // The warnings and notes between the figures and the paths do not count.
  const figures = lines.findIndex((line) => line.startsWith('  Result '));
  const notes = lines.lastIndexOf('') - lines.indexOf('', figures);
  // A patch that needs a migration takes further lines to say so.
  const limit = report.patch?.migrations ? 42 : 40;
  expect(lines.length - notes, lines.join('\n')).toBeLessThanOrEqual(limit);
  const unwrapped = lines.map((line) => line.trim()).join(' ');
  expect(unwrapped).toContain(`[${entry.cause}]`);
  expect(unwrapped.split(`${fix?.summary}`)).toHaveLength(2);
});

test.each(controlNames)('the control "%s" passes', (name) => {
  expect(controlMismatch(name, judgedAgain(controlRunName(name)))).toBeNull();
});

test('a passed run, another cause and a failed control are mismatches', () => {
  const entry = entries.find(({ name }) => name === 'no-rewrite');
  if (!entry) throw new Error('there is no entry no-rewrite');
  const [bad, healthy] = [replay(entry.name).judged, replay(controlRunName('held')).judged];
  expect(entryMismatch(entry, healthy)).toContain('ip-rewrite did not fail');
  expect(entryMismatch(entry, replay('three-octets').judged)).toContain('for another reason');
  expect(controlMismatch('held', bad)).toContain('verdict fail');
});

test('every recording belongs to an entry or a control, and together they stay below 6 MB', () => {
  const names = [...entries.map(({ name }) => name), ...controlNames.map(controlRunName)];
  const files = readdirSync(recordingsFolder);
  expect(files.filter((file) => !names.includes(file.replace('.json.br', '')))).toEqual([]);
  const bytes = files.reduce((sum, file) => sum + statSync(join(recordingsFolder, file)).size, 0);
  expect(bytes).toBeLessThan(6e6);
});
