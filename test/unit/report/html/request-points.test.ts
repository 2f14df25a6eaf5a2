import { expect, test } from 'vitest';
import { historyOf } from '../../../../src/checker/history.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { requestPoints } from '../../../../src/report/html/chart/request-points.ts';

const seconds = 20;
const operations = Array.from({ length: 40_000 }, (_, index): Operation => {
  const startUs = Math.round((index / 40_000) * seconds * 1e6);
  return {
    id: `o${index}`,
    key: 'hits',
    worker: 0,
    intendedUs: startUs,
    startUs,
    ...{
      endUs: startUs + 1000 + ((index * 7919) % 90_000),
      value: index + 1,
      error: null,
      node: null,
    },
    outcome: 'ok',
  };
});
const span = { fromUs: 0, toUs: seconds * 1e6 };

test('few dots are as many at the end of a span as at its begin', () => {
  const { ok, drawn, total } = requestPoints(historyOf(operations), span, 1000);
  expect(total).toBe(40_000);
  expect(drawn).toBe(ok.length);
  expect(drawn).toBeLessThanOrEqual(1000);
  const within = (from: number, to: number) => ok.filter(([at]) => at >= from && at < to).length;
  expect(within(0, 5)).toBeGreaterThan(50);
  expect(within(15, 20)).toBeGreaterThan(0.8 * within(0, 5));
});

test('every point is drawn when all fit', () => {
  const few = operations.filter((_, index) => index % 4000 === 0);
  expect(requestPoints(historyOf(few), span, 1000)).toMatchObject({ total: 10, drawn: 10 });
});
