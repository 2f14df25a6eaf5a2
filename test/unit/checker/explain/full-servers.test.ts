import { expect, test } from 'vitest';
import { hadNoRoom } from '../../../../src/checker/causes/full-servers.ts';
import { at, storyOf } from '../small-story.ts';

test('a server without room for another client says so to whoever reads at the end', () => {
  const read = (error: string | null) =>
    at(1000, {
      kind: 'counter-read',
      key: 'hits',
      stage: 'after',
      value: null,
      owner: null,
      error,
    });
  const refused = 'ERR max number of clients + cluster connections reached';
  expect(hadNoRoom(storyOf([read(null), read(refused)]))).toBe(true);
  expect(hadNoRoom(storyOf([read('timeout'), read(null)]))).toBe(false);
});
