import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { overBudget } from './scripts/test/budget.ts';
import { slowUnit } from './scripts/test/slow-unit.ts';
import { nightlyTag } from './scripts/test/tiers.ts';

/**
 * One project for each kind of test; scripts/test/tiers.ts assigns them to the tiers. No retries.
 *
 * Files that run the product run in parallel, because a run mostly waits. A scheduler
 * (test/support/machine) admits each run, so a test's duration includes its time in the queue.
 * Timeouts are therefore set on each wait and each run, not on the test.
 */
const scheduler = 'test/support/machine/scheduler.ts';
const builtTool = 'test/support/built-tool.ts';
/** The last test in the queue waits for nearly the whole tier, and the nightly's job has two hours. */
const timeoutWithQueueMs = 2 * 3_600_000;
/** Only catches hangs: vitest's default of 1 s is too short on a slow machine. Set per project. */
const expect = { poll: { timeout: 30_000 } };
/** The first uses both cores, which would starve the runs beside it. The others start servers outside the queue. */
const alone = [
  'test/integration/workload/open-loop-rate.test.ts',
  'test/integration/redis/*.test.ts',
];

const unit = {
  expect,
  // only catches hangs: a test's duration depends on the machine
  testTimeout: 180_000,
  hookTimeout: 180_000,
  // reloading the source for each file would take more than half of the time; stubs are
  // restored after each test
  isolate: false,
  // vitest's default leaves one core idle, and the tests also wait for I/O
  maxWorkers: availableParallelism() + 1,
  // helm spends a quarter of a short call on collecting garbage
  env: { GOGC: '800' },
  unstubEnvs: true,
  restoreMocks: true,
};

const slow = [...slowUnit, ...overBudget];

/** What `npm test` runs on real Redis. */
const smoke = ['test/integration/default-run.test.ts'];
const bundle = { expect, testTimeout: 300_000, sequence: { groupOrder: 1 } };
const onEmbedded = {
  expect,
  globalSetup: [builtTool, scheduler],
  // one worker for each run that may be admitted: a file mostly waits in the queue
  maxWorkers: 4 * availableParallelism(),
  maxConcurrency: 30,
  testTimeout: timeoutWithQueueMs,
  hookTimeout: timeoutWithQueueMs,
};

/** No verdict depends on how busy their clusters are, so the two run in parallel. */
const clusters = ['test/e2e/kind-provider.test.ts', 'test/contract/kind.test.ts'];

/** Long files start first, so that none runs alone at the end. Exclusive ones start last. */
const long = [
  'known-bad',
  'cases',
  'faults',
  'replication',
  'tutorials',
  'fresh-clone',
  'existing',
  'campaign',
  'contract/embedded',
  'checker-scale',
  'source/variations',
  'git-base',
];
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const others = await super.sort(files);
    const rank = ({ moduleId }: TestSpecification) => {
      const at = long.findIndex((name) => moduleId.includes(`${name}.test.ts`));
      return at >= 0 ? at : long.length + Number(moduleId.includes('starvation.test.ts'));
    };
    return others.toSorted((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  test: {
    // vitest reads this only at the top level, and silently ignores it in a project
    sequence: { sequencer: LongestFirst },
    // the tool does not wrap its output there, and tests must see the same everywhere
    env: { GITHUB_ACTIONS: '' },
    tags: [{ name: nightlyTag }],
    projects: [
      {
        test: {
          ...unit,
          name: 'unit',
          include: ['test/unit/**/*.test.ts'],
          exclude: slow,
          // each worker loads the source, which costs more than these tests
          maxWorkers: availableParallelism(),
          sequence: { groupOrder: 8 },
        },
      },
      { test: { ...unit, name: 'unit-slow', include: slow, globalSetup: [builtTool] } },
      { test: { ...bundle, name: 'bundle', include: ['test/bundle/*.test.ts'] } },
      {
        test: {
          ...onEmbedded,
          name: 'smoke',
          include: smoke,
          // `npm test` ends with these tests, which only read the run's report or edit a copy
          sequence: { groupOrder: 7, concurrent: true },
        },
      },
      {
        test: {
          ...onEmbedded,
          name: 'integration',
          include: ['test/integration/**/*.test.ts', 'test/contract/embedded.test.ts'],
          exclude: [...smoke, ...alone],
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          name: 'integration-alone',
          expect,
          include: alone,
          testTimeout: 180_000,
          hookTimeout: 120_000,
          fileParallelism: false,
          sequence: { groupOrder: 3 },
        },
      },
      {
        test: {
          name: 'e2e-clusters',
          expect,
          include: clusters,
          maxWorkers: 2,
          maxConcurrency: 30,
          testTimeout: 900_000,
          hookTimeout: 600_000,
          sequence: { groupOrder: 4 },
        },
      },
      {
        test: {
          name: 'browser',
          expect,
          include: ['test/browser/*.test.ts'],
          // one file works while the other waits for a run of the product
          maxWorkers: 2,
          testTimeout: 60_000,
          hookTimeout: 180_000,
          sequence: { groupOrder: 6 },
        },
      },
      {
        test: {
          name: 'e2e',
          expect,
          include: ['test/e2e/**/*.test.ts'],
          exclude: clusters,
          testTimeout: 900_000,
          hookTimeout: 600_000,
          fileParallelism: false,
          sequence: { groupOrder: 5 },
        },
      },
    ],
  },
});
