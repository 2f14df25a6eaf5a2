import { type Random, seededRandom } from '../src/platform/random.ts';
import { findSteps, median } from '../src/report/trend/moves.ts';

/** A kind of failover time, with the width of its predicted range. */
interface Source {
  readonly spreadMs: number;
  drawMs(random: Random): number;
}

/** Draws a measured time, with up to 50 ms of jitter so that no two are equal. */
const measured = (spreadMs: number, timesMs: readonly [number, ...number[]]): Source => ({
  spreadMs,
  drawMs: (random) => random.pick(timesMs) + 100 * (random.next() - 0.5),
});

/** The measured times are of passed embedded runs on a busy two-core machine. */
export const sources = {
  'Cluster promotion, node timeout 2 s': measured(
    2500,
    [
      3729, 4813, 4740, 3830, 4310, 3181, 4099, 4476, 4794, 4092, 4000, 4027, 3296, 3734, 4840,
      4409, 4532, 4716, 4014, 4047, 4149, 4140, 4682, 3758, 4749, 4487, 4215, 4364, 3665, 3708,
      3589, 3857, 3458, 4037,
    ],
  ),
  'Cluster outage, node timeout 2 s': measured(
    2500,
    [
      4331, 5462, 6862, 4380, 5251, 4094, 7870, 5061, 5062, 4229, 4801, 4889, 4377, 4636, 5434,
      4754, 5222, 4950, 4950, 4535, 4804, 4390, 5268, 4024, 5251, 5138, 4801, 5105, 4319, 4039,
      4473, 4922, 4604, 4591,
    ],
  ),
  'Sentinel promotion, down-after 1 s': measured(
    3000,
    [2272, 2145, 2154, 2238, 2436, 2234, 2387, 2306, 2113, 2164, 2247, 2379],
  ),
  // Wider than was measured: anywhere in the predicted range.
  'uniform from 6 to 10 s': { spreadMs: 4000, drawMs: (random) => 6000 + 4000 * random.next() },
  // A plain delete, where the restart usually beats the promotion.
  'two modes, 3 s or (30 %) 5 s': {
    spreadMs: 2500,
    drawMs: (random) => (random.next() < 0.3 ? 4500 : 2700) + 800 * random.next(),
  },
} satisfies Record<string, Source>;

interface Trial {
  readonly source: Source;
  readonly failovers: number;
  readonly series: number;
}

const nightOf = ({ source, failovers }: Trial, random: Random) =>
  median(Array.from({ length: failovers }, () => source.drawMs(random)));

const stepsOf = (values: readonly number[], { spreadMs }: Source) =>
  findSteps(values, { thresholdPercent: 20, floor: 500, spread: spreadMs }).steps;

/** The share of unchanged series of 90 nights in which a figure is said to move, either way. */
export function falseAlarmShare(trial: Trial): number {
  const random = seededRandom(1);
  const alarmed = Array.from({ length: trial.series }).filter(() => {
    const values = Array.from({ length: 90 }, () => nightOf(trial, random));
    return stepsOf(values, trial.source).length > 0;
  });
  return alarmed.length / trial.series;
}

/**
 * Series that are slower by `percent` from night 21 on: the share in which that is found within a
 * week, and the share in which exactly that night is marked.
 */
export function detectionShares(trial: Trial, percent: number) {
  const random = seededRandom(2);
  const marked = Array.from({ length: trial.series }, () => {
    const values = Array.from(
      { length: 27 },
      (_, night) => nightOf(trial, random) * (night < 20 ? 1 : 1 + percent / 100),
    );
    return stepsOf(values, trial.source).find(
      (step) => step.confirmedAt >= 20 && step.to > step.from,
    )?.at;
  });
  const share = (some: readonly unknown[]) => some.length / trial.series;
  return {
    found: share(marked.filter((at) => at !== undefined)),
    exact: share(marked.filter((at) => at === 20)),
  };
}

/**
 * Series that are slower by `percent` on two nights of three from night 21 on: the share in which
 * that is found within two weeks.
 */
export function intermittentShare(trial: Trial, percent: number): number {
  const random = seededRandom(3);
  const found = Array.from({ length: trial.series }).filter(() => {
    const values = Array.from({ length: 34 }, (_, night) => {
      const isSlow = night >= 20 && (night - 20) % 3 < 2;
      return nightOf(trial, random) * (isSlow ? 1 + percent / 100 : 1);
    });
    return stepsOf(values, trial.source).some(
      (step) => step.confirmedAt >= 20 && step.to > step.from,
    );
  });
  return found.length / trial.series;
}
