import { expect, test } from 'vitest';
import { unanswered } from '../../../../src/checker/counter/unread.ts';
import { storyOf } from '../small-story.ts';
import { finalRead } from './page/page-story.ts';

const unread = 'the final value of hits could not be read';

test.each<[string, number | null, string[], true | undefined]>([
  ['if its owner did not answer', null, [unread], true],
  [
    'not if only its ledger is missing',
    1,
    ['the ledger of hits could not be read completely'],
    undefined,
  ],
  ['not if something else is unknown too', null, [unread, 'the clocks'], undefined],
  ['not if nothing is unknown', null, [], undefined],
])('a check of a counter is unanswered: %s', (_, final, unknown, expected) => {
  expect(unanswered(storyOf([finalRead(final)]), unknown).unanswered).toBe(expected);
});
