import { expect, test } from 'vitest';
import type { RunEvent } from '../../../../src/model/event.ts';
import { latestPollTimes } from '../../../../src/run/watch/fresh-polls.ts';
import { scriptRun } from '../../checker/script.ts';

const { events } = scriptRun();

test('takes a server’s latest poll from its views and the observer’s heartbeats', () => {
  const uid = 'u';
  const looks = (atUs: number, agoUs: number): RunEvent => ({
    atUs,
    kind: 'looks',
    looks: [{ uid, turn: 1, agoUs }],
  });
  expect(latestPollTimes([looks(5e6, 100), looks(6e6, 40_000)], 0).get(uid)).toBe(6e6 - 40_000);
  // Out of order: the newest counts, not the last.
  expect(latestPollTimes([looks(6e6, 0), looks(5.5e6, 0)], 0).get(uid)).toBe(6e6);
  expect(latestPollTimes([looks(1e6, 0)], 2e6).get(uid)).toBeUndefined();
  const views = latestPollTimes(
    events.filter(({ kind }) => kind === 'view'),
    0,
  );
  expect(views.size).toBeGreaterThanOrEqual(6);
});
