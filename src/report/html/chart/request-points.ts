import { type History, isUnreported, type OpIndex } from '../../../checker/history.ts';
import { firstFrom } from '../../../model/ascending.ts';
import type { Span } from '../../../model/duration.ts';
import { secondsOf } from '../../rate-slices.ts';

/** A request in a chart: when it was scheduled (s since run start) and how long it took (ms). */
export type Point = readonly [seconds: number, ms: number];

export interface RequestPoints {
  readonly ok: readonly Point[];
  readonly rejected: readonly Point[];
  readonly unknown: readonly Point[];
  /** The number of requests in the period, of which a dot may stand for several. */
  readonly total: number;
  readonly drawn: number;
}

/** With more columns the dots would be indistinguishable. */
const columns = 900;
const rowsPerDecade = 40;

/**
 * The requests of a period as dots, one for each raster cell and outcome, because further dots
 * would only cover it. The raster is as fine as `most` dots allow, and the same for the whole
 * period. Do not use the result where single requests matter.
 */
export function requestPoints(history: History, span: Span, most: number): RequestPoints {
  const from = firstFrom(history.startUs, span.fromUs);
  const to = firstFrom(history.startUs, span.toUs, true);
  const drawn = new Uint32Array(most);
  let count: number | null = null;
  for (let coarse = 1; count === null; coarse *= 1.5) {
    count = rasterise(history, { from, to, span, coarse }, drawn);
  }
  const points: [Point[], Point[], Point[]] = [[], [], []];
  for (const index of drawn.subarray(0, count)) {
    points[history.outcome[index] ?? 0]?.push(pointOf(history, index));
  }
  const [ok, rejected, unknown] = points;
  return { ok, rejected, unknown, total: to - from, drawn: count };
}

/**
 * Writes the first request of each cell into `drawn`, and returns how many there are; null when
 * there is no room for all.
 */
function rasterise(
  history: History,
  at: {
    readonly from: OpIndex;
    readonly to: OpIndex;
    readonly span: Span;
    readonly coarse: number;
  },
  drawn: Uint32Array,
): number | null {
  const { startUs, outcome, latencyUs } = history;
  const { from, to, span, coarse } = at;
  const columnUs = (Math.max(1, span.toUs - span.fromUs) / columns) * coarse;
  const taken = new Set<number>();
  for (let index = from; index < to; index++) {
    if (isUnreported(history, index)) continue;
    const column = Math.floor(((startUs[index] ?? 0) - span.fromUs) / columnUs);
    const row = Math.round(
      ((Math.log10(latencyMs(latencyUs[index])) + 1) * rowsPerDecade) / coarse,
    );
    const cell = (column * 1000 + row) * 3 + (outcome[index] ?? 0);
    if (taken.has(cell)) continue;
    if (taken.size === drawn.length) return null;
    drawn[taken.size] = index;
    taken.add(cell);
  }
  return taken.size;
}

/** One request as a dot. */
export function pointOf(history: History, index: OpIndex): Point {
  const ms = latencyMs(history.latencyUs[index]);
  return [secondsOf(history.startUs[index] ?? 0), Number(ms.toPrecision(3))];
}

/** A logarithmic axis cannot show 0, so the least value is a tenth. */
function latencyMs(us: number | undefined): number {
  return Math.max(0.1, (us ?? 0) / 1000);
}
