import { expect, test } from 'vitest';
import { allowedLossText, lossAllowedBy } from '../../../src/model/save-rules.ts';

test('a rule that another always precedes bounds nothing', () => {
  expect(lossAllowedBy('60 10000 900 50 300 1 600 1')).toEqual([
    { changes: 1, seconds: 300 },
    { changes: 10000, seconds: 60 },
  ]);
});

test.each([
  ['', ''],
  ['1 0', 'up to 1s of writes'],
  ['86400 1', 'up to 24h of writes'],
  ['300 100', 'fewer than 100 writes of any age or 5m of writes once 100 are unsaved'],
  [
    '3600 1 300 100 60 10000',
    'up to 1h of writes, 5m once 100 are unsaved, or 1m once 10,000 are unsaved',
  ],
])('save "%s" allows the loss of %j', (save, text) => {
  expect(allowedLossText(lossAllowedBy(save))).toBe(text);
});
