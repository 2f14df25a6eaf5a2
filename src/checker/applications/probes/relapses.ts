import { isFailure, type ProbeTry } from '../../../model/application/probes/events.ts';
import type { Span } from '../../../model/duration.ts';
import { type Baseline, isOk, wasTried } from './tries.ts';

/** Failures of a probe that had succeeded again, while Redis was writable. */
export interface Relapses {
  /**
   * `lasting`: they go on beyond the budget. `doubtful`: too few tries to tell. `over`: they ended,
   * or are no more frequent than before the fault.
   */
  readonly kind: 'lasting' | 'doubtful' | 'over';
  /** From the first success to the last failure. */
  readonly span: Span;
  readonly tries: number;
  readonly failures: number;
}

/** This many successes in a row show that a relapse is over. */
const calmTries = 5;
/** Fewer relapses may be single dropped connections, such as when the old master returns. */
const leastRelapses = 3;
const leastLateRelapses = 2;
/** A lower share of failures may have been there all along, unseen in a short baseline. */
const leastShare = 0.1;
/** After this many successes in a row, further failures are an outage with a budget of its own. */
const separateTries = 20;

interface Budget {
  /** When it ran out for the outage that the fault began. */
  readonly dueUs: number;
  readonly budgetUs: number;
}

/**
 * @param tries those that started after Redis was writable again
 * @returns null when no try failed after the first success
 */
export function relapsesOf(
  tries: readonly ProbeTry[],
  { dueUs, budgetUs }: Budget,
  baseline: Baseline,
): Relapses | null {
  const tried = tries.filter(wasTried);
  const firstOk = tried.findIndex(isOk);
  const since = firstOk < 0 ? [] : tried.slice(firstOk);
  const series = failureSeries(since);
  const [first, last] = [since[0], series.at(-1)?.last];
  if (!first || !last) return null;
  const count = since.lastIndexOf(last) + 1;
  const failures = since.filter(isFailure).length;
  const seen = { span: { fromUs: first.startUs, toUs: last.endUs }, tries: count, failures };
  const shareBefore = baseline.failures / (baseline.failures + baseline.successes);
  if (failures / since.length <= 2 * shareBefore) return { ...seen, kind: 'over' };
  const kinds = chainsOf(series).map((chain) => {
    const [{ successesBefore, fromUs }] = chain;
    return kindOf(chain, successesBefore < separateTries ? dueUs : fromUs + budgetUs, shareBefore);
  });
  if (kinds.includes('lasting')) return { ...seen, kind: 'lasting' };
  const isDoubtful = kinds.includes('doubtful') || since.length - count < calmTries;
  return { ...seen, kind: isDoubtful ? 'doubtful' : 'over' };
}

/** Failures in a row. */
interface Series {
  readonly successesBefore: number;
  readonly fromUs: number;
  failures: number;
  last: ProbeTry;
}

type Chain = [Series, ...Series[]];

function kindOf(chain: Chain, dueUs: number, shareBefore: number): Relapses['kind'] {
  const late = chain.filter(({ last }) => last.endUs > dueUs);
  const failures = chain.reduce((sum, one) => sum + one.failures, 0);
  const successes = chain.reduce(
    (sum, one) => sum + Math.min(one.successesBefore, separateTries),
    0,
  );
  const isFrequent = failures / (failures + successes) >= leastShare + 3 * shareBefore;
  if (chain.length >= leastRelapses && late.length >= leastLateRelapses && isFrequent) {
    return 'lasting';
  }
  const isClose = late.some((one) => one !== chain[0] && one.successesBefore < calmTries);
  return late.length >= leastRelapses || isClose ? 'doubtful' : 'over';
}

function chainsOf(series: readonly Series[]): readonly Chain[] {
  const chains: Chain[] = [];
  for (const one of series) {
    const open = one.successesBefore < separateTries ? chains.at(-1) : undefined;
    if (open) open.push(one);
    else chains.push([one]);
  }
  return chains;
}

function failureSeries(tries: readonly ProbeTry[]): readonly Series[] {
  const series: Series[] = [];
  let successes = 0;
  for (const one of tries) {
    if (isOk(one)) {
      successes++;
      continue;
    }
    const open = successes === 0 ? series.at(-1) : undefined;
    if (open) {
      open.last = one;
      open.failures++;
    } else {
      series.push({ successesBefore: successes, fromUs: one.startUs, failures: 1, last: one });
    }
    successes = 0;
  }
  return series;
}
