import { describe, expect, test } from 'vitest';
import { detectionShares, falseAlarmShare, sources } from '../../../../bench/trend-series.ts';
import { findSteps } from '../../../../src/report/trend/moves.ts';

const rule = { thresholdPercent: 20, floor: 500, spread: 2500 };
const level = (ms: number, nights: number) =>
  Array.from({ length: nights }, (_, night) => ms + ([0, 200, -200][night % 3] ?? 0));
const stepsOf = (...levels: number[][]) =>
  findSteps(levels.flat(), rule).steps.map(({ at, confirmedAt }) => [at, confirmedAt]);

describe('a step', () => {
  test('is confirmed by its third night and marked on its first', () => {
    expect(stepsOf(level(4000, 12), level(6000, 2))).toEqual([]);
    expect(findSteps([...level(4000, 12), ...level(6000, 3)], rule).steps).toEqual([
      { at: 12, confirmedAt: 14, from: 4000, to: 6000 },
    ]);
  });

  test('is reported once, and so is a prompt revert', () => {
    expect(stepsOf(level(4000, 12), level(6000, 40))).toEqual([[12, 14]]);
    expect(stepsOf(level(4000, 12), level(6000, 3), level(4000, 9))).toEqual([
      [12, 14],
      [15, 17],
    ]);
  });

  test('is marked on its first night although noise hid that night', () => {
    expect(stepsOf(level(4000, 30), [4750], level(5200, 3))).toEqual([[30, 33]]);
  });

  test('needs a baseline of five nights', () => {
    expect(findSteps(level(4000, 4), rule).band).toBeNull();
    expect(stepsOf(level(4000, 4), level(9000, 3))).toEqual([]);
    expect(stepsOf(level(4000, 5), level(9000, 3))).toEqual([[5, 7]]);
  });

  test('is found in a slow drift', () => {
    expect(stepsOf(level(4000, 90).map((ms, night) => ms + 20 * night))).toHaveLength(1);
  });

  test('is not a short time that doubles', () => {
    const values = [...Array(12).fill(200), 400, 400, 400];
    expect(findSteps(values, { ...rule, spread: 0 }).steps).toEqual([]);
  });
});

test('a night that is far worse is unconfirmed until the next one is usual', () => {
  const spiked = [...level(4000, 12), 9000];
  expect(findSteps(spiked, rule)).toMatchObject({ steps: [], isUnconfirmed: true });
  expect(findSteps([...spiked, 9000], rule)).toMatchObject({ steps: [], isUnconfirmed: true });
  expect(findSteps([...spiked, 4000], rule)).toMatchObject({ steps: [], isUnconfirmed: false });
  expect(findSteps([...spiked, 9000, 9000], rule).isUnconfirmed).toBe(false);
});

describe.each(Object.entries(sources).slice(0, 4))('seeded series of %s', (_, source) => {
  test('rarely move by chance in 90 nights', () => {
    expect(falseAlarmShare({ source, failovers: 1, series: 200 })).toBeLessThanOrEqual(0.05);
    expect(falseAlarmShare({ source, failovers: 5, series: 200 })).toBeLessThanOrEqual(0.01);
  });

  test('show a step of 50 % on the right night', () => {
    const { found, exact } = detectionShares({ source, failovers: 5, series: 200 }, 50);
    expect(found).toBeGreaterThanOrEqual(0.98);
    expect(exact).toBeGreaterThanOrEqual(0.93);
  });
});
