import { UsageError } from '../../model/errors.ts';
import type { AssignedRow, StoredPart } from '../../model/suite-part.ts';
import type { PlannedRow } from './choice.ts';

type CostedRow = Pick<PlannedRow, 'id' | 'fault' | 'hold' | 'claimed' | 'cost' | 'obstacle'>;

/**
 * Gives each row, the longest first, to the part that has least to do so far. Nothing is measured,
 * so every runner arrives at the same split.
 * @throws UsageError when a part would have nothing to run
 */
export function assignRows(rows: readonly CostedRow[], count: number): readonly AssignedRow[] {
  const runnable = rows.filter(({ obstacle }) => obstacle === null);
  if (count > runnable.length) {
    throw new UsageError(
      `--part: ${runnable.length} of the suite's rows can run here, which is too few for N = ${count}; every part needs one`,
    );
  }
  const costs = new Array<number>(count).fill(0);
  const parts = new Map<string, number>();
  for (const { id, cost } of runnable.toSorted((one, other) => other.cost - one.cost)) {
    const least = Math.min(...costs);
    const at = costs.indexOf(least);
    costs[at] = least + cost;
    parts.set(id, at + 1);
  }
  return rows.map(({ id, fault, hold, claimed }) => ({
    id,
    fault,
    hold,
    claimed,
    part: parts.get(id) ?? null,
  }));
}

/** The rows that a part runs, and those that no part can. */
export function rowsOfPart<Row extends Pick<CostedRow, 'id'>>(
  rows: readonly Row[],
  { index, rows: assigned }: Pick<StoredPart, 'index' | 'rows'>,
): readonly Row[] {
  return rows.filter(({ id }) =>
    assigned.some((row) => row.id === id && (row.part ?? index) === index),
  );
}
