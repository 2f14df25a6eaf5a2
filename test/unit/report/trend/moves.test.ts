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

describe('a regression on some nights', () => {
  /** `H` is a night of `highMs`, any other letter a usual one. */
  const nights = (pattern: string, highMs = 12_900) =>
    [...pattern].map((letter) => (letter === 'H' ? highMs : 5000));
  const twoOfThree = nights('HH-'.repeat(9));

  test.each([5, 12, 40])('is found once on two nights of three, after %i usual nights', (usual) => {
    expect(findSteps([...level(5000, usual), ...twoOfThree], rule).steps).toEqual([
      { at: usual, confirmedAt: usual + 7, from: 5000, to: 12_900, share: { high: 6, of: 8 } },
    ]);
  });

  test('is found although it is small, or the baseline has a spike', () => {
    expect(stepsOf(level(5000, 12), nights('HH-HH-HH', 7000))).toEqual([[12, 19]]);
    expect(stepsOf(nights('--H'), level(5000, 12), twoOfThree)).toEqual([[15, 22]]);
  });

  test('is not a few slow nights', () => {
    expect(stepsOf(level(5000, 12), nights('H--HH---H-H-----HH---'))).toEqual([]);
  });

  test.each(['HH-', 'H-', 'H--'])('never widens the range that is shown: %s', (pattern) => {
    const slow = nights(pattern.repeat(14));
    for (let count = 1; count <= slow.length; count++) {
      const { band, bandBefore } = findSteps([...level(5000, 12), ...slow.slice(0, count)], rule);
      expect((bandBefore ?? band)?.high).toBeLessThan(7000);
    }
  });

  test('ends with nine usual nights', () => {
    const { steps, bandBefore } = findSteps(
      [...level(5000, 12), ...twoOfThree, ...level(5000, 20)],
      rule,
    );
    expect(steps.map(({ at, to }) => [at, to])).toEqual([
      [12, 12_900],
      [38, 5000],
    ]);
    expect(bandBefore).toBeUndefined();
  });

  test('keeps its result when later nights arrive', () => {
    const values = [...level(5000, 12), ...nights('HH-HHH-HH-H---------HH-HH-HH-')];
    const all = findSteps(values, rule).steps;
    for (let count = 0; count < values.length; count++) {
      expect(findSteps(values.slice(0, count), rule).steps).toEqual(
        all.filter(({ confirmedAt }) => confirmedAt < count),
      );
    }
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
