import { UsageError } from './errors.ts';
import type { SuiteReport, SuiteRow } from './suite.ts';

/** `--part 2/3`. The index begins at 1. */
export interface Part {
  readonly index: number;
  readonly count: number;
}

export interface AssignedRow extends Pick<SuiteRow, 'id' | 'fault' | 'hold' | 'claimed'> {
  /** The index of the part that runs it; null for a row that cannot run, which every part lists. */
  readonly part: number | null;
}

/** What a part records of the whole suite, so that `merge` can tell what belongs and what is missing. */
export interface StoredPart extends Part {
  /** The rows of all parts, in the order of the whole suite. */
  readonly rows: readonly AssignedRow[];
  readonly settingsSha256: string;
  readonly setupSha256: string;
}

/** The parts from which a suite was merged. */
export interface MergedParts {
  readonly count: number;
  /** Those that were given; each ran with a seed of its own unless `--seed` named one. */
  readonly parts: readonly { readonly index: number; readonly seed: number }[];
}

/** `suite` in suite.json. A suite that ran as a whole has neither of these fields. */
export type SuiteHead = SuiteReport['suite'] & {
  readonly part?: StoredPart;
  readonly merged?: MergedParts;
};

/**
 * @param prefix stands before the option's name in messages: `--` or `input `
 * @throws UsageError unless the text is I/N with I from 1 to N
 */
export function parsePart(prefix: string, text: string): Part {
  const [, index = 0, count = 0] = /^(\d{1,6})\/(\d{1,6})$/.exec(text.trim())?.map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw new UsageError(
    `${prefix}part: expected I/N with I from 1 to N, e.g. 2/3, got ${JSON.stringify(text)}`,
  );
}

export function partText({ index, count }: Part): string {
  return `part ${index} of ${count}`;
}

export function missingParts({ count, parts }: MergedParts): readonly Part[] {
  const all = Array.from({ length: count }, (_, at) => ({ index: at + 1, count }));
  return all.filter(({ index }) => !parts.some((given) => given.index === index));
}

/** One job of a check that a pipeline spreads over several. */
export interface Spread {
  /** Has the runs of the earlier jobs. */
  readonly folder: string | null;
  /** The share of the wanted runs that it makes. `count` only counts them, and null decides. */
  readonly part: Part | 'count' | null;
}

/**
 * @returns null for a check in one job
 * @throws UsageError for options that do not go together
 */
export function parseSpread(
  prefix: string,
  given: { readonly part: string | null; readonly folder: string | null; readonly counts: boolean },
): Spread | null {
  const { folder, counts } = given;
  if (counts && given.part !== null)
    throw new UsageError(`${prefix}count-parts makes no run; leave out ${prefix}part`);
  const part = counts ? 'count' : given.part === null ? null : parsePart(prefix, given.part);
  return part === null && folder === null ? null : { folder, part };
}
