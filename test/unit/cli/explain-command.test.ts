import { expect, test } from 'vitest';
import { causes } from '../../../src/checker/causes/catalogue.ts';
import { warningCatalogue } from '../../../src/checker/warnings/catalogue.ts';
import { explainText } from '../../../src/cli/explain-command.ts';
import { checkLimits, ruleLimits, warningLimits } from '../../../src/cli/limits.ts';
import { builtFaults } from '../../../src/fault/catalogue.ts';
import { faultLimits } from '../../../src/fault/limits.ts';
import { lintRules } from '../../../src/lint/catalogue.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { batteryIds } from '../../../src/model/suite.ts';
import { checkIds } from '../../../src/model/verdict/finding.ts';

test('every cause and warning is explained with its fix, and every check with its rule', () => {
  for (const id of [...causes.map(({ id }) => id), ...Object.keys(warningCatalogue)]) {
    expect(explainText(id), id).toMatch(/^fix: \S/m);
  }
  for (const id of checkIds) expect(explainText(id), id).toContain('Passes when ');
});

test('every lint rule is explained with its fix', () => {
  for (const { id, fix } of lintRules) {
    expect(explainText(id).split(`${id} (lint rule)`)[1], id).toContain(`fix: ${fix.summary}`);
  }
});

test('a cause has the snippet of each topology', () => {
  expect(explainText('slow-failure-detection')).toMatch(
    /cluster-node-timeout 5000\n\nWith Sentinels:\n.*\n +sentinel down-after-milliseconds/,
  );
});

test('a fix without a snippet says so', () => {
  expect(explainText('request-retried')).toContain('There is no snippet');
});

test('a fault is explained with its providers and the loss that it allows', () => {
  for (const id of builtFaults) expect(explainText(id)).toContain(`${id} (fault)`);
  expect(explainText('partition')).toContain('Providers: embedded, kind\n');
  expect(explainText('partition')).toContain('Allowed loss: while isolated');
  expect(explainText('scale')).toContain('Fails by design: no-ghosts');
  expect(explainText('noop')).not.toMatch(/Class|Limits/);
});

test.each([
  ['fault', faultLimits],
  ['check', checkLimits],
  ['warning', warningLimits],
  ['lint rule', ruleLimits],
])('every limit of a %s is printed with its owner', (kind, table) => {
  for (const [id, limits] of Object.entries(table)) {
    const [, text = ''] = explainText(id).split(`${id} (${kind})`);
    for (const limit of limits) expect(text, id).toContain(`  - ${limit}\n`);
  }
});

test('a step that changed a finding is explained', () => {
  expect(explainText('host-stall')).toContain('more CPU');
});

test('a check lists its causes', () => {
  expect(explainText('ip-rewrite')).toContain('  address-not-rewritten\n    fix: ');
});

test('an id that is both a cause and a warning gets both', () => {
  expect(explainText('app-restarted')).toMatch(/\(cause\)[\s\S]*\(warning\)/);
});

test.each([
  ['nodes-conf-lots', 'did you mean nodes-conf-lost?'],
  ['TILT', 'did you mean sentinel-tilt, sentinel-tilt-stale-replica,'],
  ['zzzzzz', 'a report has the ids'],
  ['', 'a report has the ids'],
  ['constructor', 'is no fault, check, cause, warning or lint rule'],
])('the unknown id %j is a usage error', (id, message) => {
  expect(() => explainText(id)).toThrow(UsageError);
  expect(() => explainText(id)).toThrow(message);
});

test.each(batteryIds)('explains the row %s', (id) => {
  expect(explainText(id)).toContain('Class, for --claims');
});
