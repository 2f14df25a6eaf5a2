import { expect, test } from 'vitest';
import { reachedMaxClients } from '../../../../src/checker/causes/context.ts';
import { at, indexedFault } from '../small-index.ts';

const first = indexedFault({ beginUs: 1e6, endUs: 5e6 });
const last = indexedFault({ beginUs: 5e6, endUs: 9e6 });
const finalRead = (error: string) => ({
  faults: [first, last],
  events: [
    at(10_000, {
      kind: 'counter-read',
      key: 'hits',
      stage: 'after',
      value: null,
      owner: null,
      error,
    }),
  ],
});
const rejected = finalRead('ERR max number of clients + cluster connections reached');

test('a final read rejected for maxclients is evidence for the last fault only', () => {
  expect(reachedMaxClients(rejected, last)).toBe(true);
  expect(reachedMaxClients(rejected, first)).toBe(false);
});

test('another error is no evidence of maxclients', () => {
  expect(reachedMaxClients(finalRead('timeout'), last)).toBe(false);
});
