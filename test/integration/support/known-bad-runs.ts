import { expect, test } from 'vitest';
import { runEntry, type SuiteOptions, startSuite } from '../../../scripts/known-bad/run.ts';

/** How the tests run known-bad set-ups and controls. */
export function onEmbedded(signal: AbortSignal, only: readonly string[] = []): SuiteOptions {
  return {
    provider: 'embedded',
    jobs: Number.POSITIVE_INFINITY, // test/support/machine decides how many run at a time
    seed: 1,
    only,
    flags: [],
    keepDir: null,
    signal,
    moreRoom: true,
  };
}

/** Runs these known-bad set-ups and their controls, with a test for each. */
export function testKnownBad(names: readonly string[]): void {
  test.concurrent.for(names)(
    '%s fails its check, and its control passes',
    async (name, { signal }) => {
      const row = await startSuite(onEmbedded(signal, [name])).get(name);
      expect(row?.mismatches).toEqual([]);
    },
  );
}

/** Runs these known-bad set-ups without their controls, with a test for each. */
export function testFailing(names: readonly string[]): void {
  test.concurrent.for(names)('%s fails its check', async (name, { signal }) => {
    expect((await runEntry(name, onEmbedded(signal))).mismatch).toBeNull();
  });
}
