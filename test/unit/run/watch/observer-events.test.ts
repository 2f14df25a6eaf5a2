import { expect, test } from 'vitest';
import { systemClock } from '../../../../src/platform/clock.ts';
import { observerEvents } from '../../../../src/run/watch/observer-events.ts';

/** Goal: only the observer's own gaps are blind. Method: lines with their times in ms, all read at 60 s. */
function blindMs(...lines: ('restart' | readonly [kind: string, atMs: number])[]) {
  let nowUs = 0;
  const blind: number[][] = [];
  const events = observerEvents(
    {
      clock: { ...systemClock, nowUs: () => nowUs },
      zeroUs: 0,
      record(body) {
        if (body.kind === 'blind') blind.push([body.fromUs / 1000, body.toUs / 1000]);
      },
    },
    { toRunUs: (atUs) => atUs },
  );
  nowUs = 60e6;
  for (const line of lines) {
    if (line === 'restart') events.reset();
    else events.read(JSON.stringify({ kind: line[0], atUs: line[1] * 1000, looks: [] }));
  }
  return blind;
}

test('a pause of the reader is no silence, also if the heartbeats were lost with its connection', () => {
  expect(blindMs(['beat', 250], ['looks', 1000], ['looks', 2020], ['looks', 3040])).toEqual([]);
});

test('an event with the earlier time of its request does not make a silence', () => {
  expect(blindMs(['beat', 1000], ['beat', 2000], ['client', 100], ['beat', 2250])).toEqual([]);
});

test('a silence of the observer is blind, although its lines arrive together', () => {
  expect(blindMs(['beat', 250], ['beat', 4000], ['beat', 4250])).toEqual([[250, 4000]]);
});

test('a restart is blind, however quick', () => {
  expect(blindMs(['beat', 250], 'restart', ['looks', 700], ['beat', 900])).toEqual([[250, 700]]);
});

test('dropped events are blind', () => {
  expect(blindMs(['looks', 250], ['beat', 500], ['gap', 900])).toEqual([[250, 900]]);
});
