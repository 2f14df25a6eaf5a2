import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * One project for each kind of test; scripts/test-tiers.ts assigns them to the two tiers. No retries.
 *
 * Files that run the product go side by side: most of a run is waiting. Leave to start one is given by
 * the machine's keeper (test/support/machine), so a test's time holds its wait for its turn: what may
 * last how long is said where the waiting is done, and each run has a limit of its own.
 */
const keeper = 'test/support/machine/keeper.ts';
const builtTool = 'test/support/built-tool.ts';
const withQueueMs = 3_600_000;
/** For what hangs only: vitest's own second is too short on a slow machine. Each project needs it said. */
const expect = { poll: { timeout: 30_000 } };
/** They measure what a processor's idle time is part of: nothing runs beside them. */
const alone = [
  'test/integration/provider/speed.test.ts',
  'test/integration/workload/open-loop-rate.test.ts',
];

/** What `npm test` runs on real Redis and the embedded provider: the contract and eight whole runs. */
const smoke = [
  'test/contract/embedded.test.ts',
  'test/integration/{pod,redis}/*.test.ts',
  'test/integration/{default-run,cluster-tls,interruption,known-bad-smoke}.test.ts',
];
const onEmbedded = {
  expect,
  globalSetup: [builtTool, keeper],
  // as many as runs may go side by side: most of a file is waiting for its turn
  maxWorkers: 4 * availableParallelism(),
  maxConcurrency: 30,
  testTimeout: withQueueMs,
  hookTimeout: withQueueMs,
};

/** No verdict depends on how busy their clusters are: two side by side. */
const clusters = ['test/e2e/kind-provider.test.ts', 'test/contract/kind.test.ts'];

/** Files with much to wait for begin first, so that none is left alone at the end; what wants the machine to itself last. */
const long = [
  'known-bad',
  'known-bad-smoke',
  'cases',
  'faults',
  'replication',
  'tutorials',
  'fresh-clone',
  'existing',
  'campaign',
  'contract/embedded',
  'checker-scale',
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
    // vitest takes it from here only: in a project it is ignored without a word
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          name: 'unit',
          expect,
          include: ['test/unit/**/*.test.ts'],
          // for what hangs only: how long a test takes is the machine's
          testTimeout: 180_000,
          hookTimeout: 180_000,
          // loading the source anew for each file was more than half of the whole time; what a test
          // stubs is put back after it
          isolate: false,
          // vitest leaves one processor idle; what the tests wait for leaves some of it too
          maxWorkers: availableParallelism() + 1,
          unstubEnvs: true,
          restoreMocks: true,
        },
      },
      {
        test: {
          name: 'bundle',
          expect,
          include: ['test/bundle/**/*.test.ts'],
          testTimeout: 300_000,
          sequence: { groupOrder: 1 },
        },
      },
      { test: { ...onEmbedded, name: 'smoke', include: smoke, sequence: { groupOrder: 7 } } },
      {
        test: {
          ...onEmbedded,
          name: 'integration',
          include: ['test/integration/**/*.test.ts'],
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
          // one waits for a run of the product while the other has work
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
