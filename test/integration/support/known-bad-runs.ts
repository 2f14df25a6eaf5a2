import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Row, startSuite } from '../../../scripts/known-bad/run.ts';

/**
 * Runs these known-bad set-ups and their controls on the embedded provider, with a test for each.
 * @returns a set-up's row, for further tests
 */
export function testKnownBad(names: readonly string[]): (name: string) => Promise<Row> {
  const stop = new AbortController();
  let rows: ReadonlyMap<string, Promise<Row>>;
  const rowOf = (name: string) => rows.get(name) ?? Promise.reject(new Error(`no run of ${name}`));
  beforeAll(() => {
    rows = startSuite({
      provider: 'embedded',
      jobs: Number.POSITIVE_INFINITY, // test/support/machine decides how many run at a time
      seed: 1,
      only: names,
      flags: [],
      keepDir: null,
      signal: stop.signal,
      moreRoom: true,
    });
  });
  afterAll(async () => {
    stop.abort();
    await Promise.allSettled(rows.values());
  });
  test.each(names)('%s fails its check, and its control passes', async (name) => {
    expect((await rowOf(name)).mismatches).toEqual([]);
  });
  return rowOf;
}
