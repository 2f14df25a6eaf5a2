import { expect, test } from 'vitest';
import { successorsOf } from '../../../src/expectations/channel-successors.ts';

test.each([
  ['inbox:web-7d9f8b6c5-xkcbz', 'inbox:web-7d9f8b6c5-2m4qp', true],
  [
    '0b1e4c1e-aaaa-4bcd-8123-0123456789ab.reply',
    '91c2d7f0-12ab-4ef0-beef-ba9876543210.reply',
    true,
  ],
  ['web-5c4becd90e-ewqdz', 'web-f84b8812bf-yacyw', true],
  ['reply.V1StGXR8_Z5jdHi6B-myT', 'reply.-ab_QkLmPzuEwYtRnAo3c', true],
  ['reply-V1StGXR8_Z5jdHi6B-myT', 'result-Uakgb_J5m9g-0JDMbcJqL', false],
  ['app.OrderCreatedEvent', 'app.InvoicePaidEvent', false],
  ['worker7', 'worker12', true],
  ['orders', 'result:1767000000', false],
  ['events:orders', 'events:billing', false],
  ['orders:1', 'result:1', false],
  ['jobs:feed', 'jobs:17', false],
])('%s is like %s: %s', (lost, added, isAlike) => {
  expect(successorsOf([lost], [added])).toHaveLength(Number(isAlike));
});

test('a new channel stands for only one lost channel', () => {
  expect(successorsOf(['pod:1', 'pod:2'], ['pod:3'])).toEqual([{ name: 'pod:1', by: 'pod:3' }]);
});
