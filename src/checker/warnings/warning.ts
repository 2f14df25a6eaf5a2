import type { Finding } from '../../model/verdict/finding.ts';
import type { Place } from '../../model/verdict/fix.ts';
import type { Advice } from '../fixes/advice.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';

/** A single observation of a risk. */
export interface Occurrence {
  readonly message: string;
  readonly evidence: readonly string[];
  /** Whom it concerns, such as `Deployment/web`. The warning names those of all its occurrences. */
  readonly subject?: string;
  /** For a fix that belongs in the workload of this fault's victim. */
  readonly fault?: IndexedFault;
  /** The line that the evidence names. */
  readonly place?: Place;
  /** Replaces the entry's fix. */
  readonly advice?: Advice;
}

/** One entry of the catalogue. */
export interface WarningEntry {
  /** What was seen, for the table in docs/warnings.md. */
  readonly summary: string;
  /** Finds the risk in the evidence, oldest first. Left out where a check or the causes report it, and for a retired id. */
  readonly detect?: (run: RunIndex, findings: readonly Finding[]) => readonly Occurrence[];
  readonly fix: Advice;
}
