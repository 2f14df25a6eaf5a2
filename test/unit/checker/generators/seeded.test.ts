import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import { seededRandom } from '../../../../src/platform/random.ts';
import { failedChecks, inconclusiveChecks } from '../judging.ts';
import { type GeneratedOptions, generatedRun } from './generated-run.ts';

const seeds = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
/** As short as a run may be that passes. */
const loadMs = { from: 15_000, to: 45_000 };
const windowFromMs = 19_200;

/** With 2 or 4 generators each key has one of them; with the other counts they share keys. */
function drawn(seed: number) {
  const random = seededRandom(seed * 7919);
  const count = 2 + random.below(7);
  const echoMs = random.pick([1, 40, 200, 200]);
  return { random, base: { seed, count, loadMs, echoMs, page: random.below(4) === 0 } };
}

const judged = (options: GeneratedOptions) => evaluate(generatedRun(options));

test('no sound history fails, whatever the clocks of its generators', () => {
  for (const seed of seeds(200)) {
    const { base } = drawn(seed);
    // Every other one is at a limit: an outage as long as the budget, or a loss as old as the window.
    const limit = [{}, { budgetMs: (ms: number) => ms }, {}, { lostFromMs: windowFromMs }][
      seed % 4
    ];
    const evaluation = judged({ ...base, ...limit });
    expect(failedChecks(evaluation), `seed ${seed}`).toEqual([]);
    if (seed % 2 === 0) expect(evaluation.verdict, `seed ${seed}`).toBe('pass');
  }
});

test('damage that is larger than the clock error is found', () => {
  for (const seed of seeds(200)) {
    const { base, random } = drawn(seed);
    const atMs = random.pick([15_500 + random.below(2000), 30_000 + random.below(10_000)]);
    // A time may be off by the error and is widened by it, and two requests of a key are 100 ms apart.
    const [oneEndMs, bothEndsMs] = [2 * base.echoMs + 125, 4 * base.echoMs + 125];
    const damages: readonly (readonly [CheckId, Partial<GeneratedOptions>])[] = [
      ['counter-continuity', { damage: { kind: 'dropped', atMs } }],
      ['no-duplicates', { damage: { kind: 'applied-twice', atMs }, page: false }],
      ['linearizable', { damage: { kind: 'applied-late', atMs, byMs: bothEndsMs } }],
      ['counter-continuity', { lostFromMs: windowFromMs - oneEndMs, page: false }],
      ['outage-within-budget', { budgetMs: (ms) => ms - 4 * base.echoMs - 1 }],
    ];
    const [id, damage] = damages[seed % damages.length] ?? [];
    expect(failedChecks(judged({ ...base, ...damage })), `seed ${seed}`).toContain(id);
  }
});

function withDeath(seed: number) {
  const { base, random } = drawn(seed);
  const death = {
    generator: random.below(base.count),
    atMs: loadMs.from + random.below(loadMs.to - loadMs.from - 500),
    goesOn: random.below(3) === 0,
  };
  return { death, options: { ...base, deaths: [death] } };
}

test('a generator that dies at any time fails no check, and a key without load passes none', () => {
  const verdicts = seeds(30).map((seed) => {
    const { options } = withDeath(seed);
    const evaluation = judged({ ...options, ...(seed % 4 === 0 && { lostFromMs: windowFromMs }) });
    expect(failedChecks(evaluation), `seed ${seed}`).toEqual([]);
    expect(evaluation.warnings.map(({ id }) => id)).toContain('generator-lost');
    if (4 % options.count === 0) {
      expect(inconclusiveChecks(evaluation), `seed ${seed}`).toEqual(
        expect.arrayContaining(['load-sufficient', 'outage-within-budget', 'counter-continuity']),
      );
    }
    return evaluation.verdict;
  });
  expect(new Set(verdicts)).toEqual(new Set(['pass', 'inconclusive']));
});

test('a write that was reported and lost fails the run, although a generator died later', () => {
  for (const seed of seeds(10)) {
    const { options, death } = withDeath(seed);
    const deaths = [{ ...death, atMs: Math.max(death.atMs, 18_000) }];
    const evaluation = judged({ ...options, deaths, damage: { kind: 'dropped', atMs: 16_000 } });
    expect(evaluation.verdict, `seed ${seed}`).toBe('fail');
  }
});
