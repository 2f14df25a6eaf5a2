import type { Snippet } from '../../model/verdict/fix.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';

/** A table about the user's application, for every format. Its text is not escaped. */
export interface Section {
  /** The anchor on the page. */
  readonly id: 'clients' | 'workloads' | 'routes' | 'probes' | 'event-lines';
  readonly title: string;
  /** The heads of all columns, from that of the rows' names. */
  readonly heads: readonly string[];
  readonly rows: readonly Row[];
  /** Stands above the table on the page. */
  readonly caption: string;
  /** Stands below the table in the other formats, and in place of an empty table in all. */
  readonly note?: string;
  readonly totals?: readonly string[];
  /** Matches the cells that the page colours as failures. */
  readonly failedCell?: RegExp;
}

export interface Row {
  readonly name: string;
  /** Null when the row is not judged, and absent when the table has no column for results. */
  readonly verdict?: Verdict | null;
  /** Whether the plan expects the failure. */
  readonly isExcused?: boolean;
  readonly cells: readonly string[];
  /** Why the row did not pass. A terminal leaves the reason to the row's check. */
  readonly reason?: string;
  readonly remark?: Remark;
}

/** What explains a row, below the table. */
export interface Remark {
  readonly summary: string;
  readonly details: readonly string[];
  readonly code: readonly { readonly title: string; readonly snippet: Snippet }[];
}

/** The row's cell in the column for results; none when the table lacks that column. */
export function resultCells(
  { verdict, isExcused }: Row,
  verdictText: (verdict: Verdict) => string = String,
): readonly string[] {
  if (verdict === undefined) return [];
  if (verdict === null) return ['not judged'];
  return [`${verdictText(verdict)}${isExcused ? ' (expected)' : ''}`];
}
