import { expect, test } from 'vitest';
import { crashText, onlyStopped } from '../../../../../src/checker/structure/pod-trouble.ts';
import { containerOf, endedWith, podAt } from './bare-story.ts';

test('of two containers that crash the first is told', () => {
  expect(crashText(podAt(0, 0, endedWith(1, 2), endedWith(1, 2, 'exporter')).pod)).toMatch(
    /^redis-0: redis /,
  );
});

test.each([
  ['has not ended yet', true, containerOf({ ready: false })],
  ['crashed and is ready again', true, { ...endedWith(1), ready: true }],
  ['crashed once and is not ready', false, endedWith(1)],
])('a pod that is killed again and again, and whose other container %s, was only stopped: %s', (_, stopped, other) => {
  expect(onlyStopped([podAt(0, 0, endedWith(137, 2), { ...other, name: 'exporter' }).pod])).toBe(
    stopped,
  );
});
