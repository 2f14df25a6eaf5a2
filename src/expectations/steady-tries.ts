/** When a probe's tries show that it works. */

import type { ProbeTry } from '../model/application/probes/events.ts';

/** One success proves little: only some of an app's connections may be stuck. */
export const steadyTries = 3;
export const triesAfterRelapse = 5;
/** A slow probe needs only two successes in a row if they took this long. */
const steadyUs = 10_000_000;
/** How long a probe that can be tried may take to work for the first time, µs. */
export const firstSuccessUs = 30_000_000;

export const isOk = ({ outcome }: ProbeTry): boolean => outcome === 'ok';

/** The tries that pass a test of their time. It reads only those, because a run may last hours. */
export function latest(
  tries: readonly ProbeTry[],
  test: (one: ProbeTry) => boolean,
): readonly ProbeTry[] {
  return tries.slice(tries.findLastIndex((one) => !test(one)) + 1);
}

/** Whether the tries that began since a moment end with enough successes in a row. */
export function endsWell(tries: readonly ProbeTry[], sinceUs: number, leastTries: number): boolean {
  const since = latest(tries, ({ startUs }) => startUs >= sinceUs).filter(
    ({ outcome }) => outcome !== 'untried',
  );
  const row = latest(since, isOk);
  const hasRelapsed = since.findIndex(isOk) < since.length - row.length;
  const spanUs = (row.at(-1)?.endUs ?? 0) - (row[0]?.startUs ?? 0);
  return (
    row.length >= (hasRelapsed ? triesAfterRelapse : leastTries) ||
    (row.length >= 2 && spanUs >= steadyUs)
  );
}
