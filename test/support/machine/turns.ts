import { clock } from '../../../scripts/test/summary.ts';
import { type Concurrency, concurrencies } from './admission.ts';

/** One run of the product on the machine that the tests share; ms since its scheduler began. */
export interface Turn {
  readonly concurrency: Concurrency;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The file that the line goes to; absent: nobody wants it. */
export const turnsVariable = 'RKC_TEST_TURNS';

const named: Readonly<Record<Concurrency, string>> = {
  many: 'side by side',
  few: 'again with more room',
  none: 'alone',
};

/**
 * Where the time went, in a line: how many runs of each kind, how many at a time, and when the last one ended.
 * @param idle share of the processors' time that nobody used until the last of those side by side had ended
 */
export function tellTurns(turns: readonly Turn[], idle: number | null = null): string {
  const told = concurrencies.flatMap((concurrency) => {
    const own = turns.filter((turn) => turn.concurrency === concurrency);
    if (own.length === 0) return [];
    const from = Math.min(...own.map(({ fromMs }) => fromMs));
    const to = Math.max(...own.map(({ toMs }) => toMs));
    const ran = own.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    const atATime = (ran / Math.max(1, to - from)).toFixed(1);
    return `${own.length} ${named[concurrency]} from ${clock(from / 1000)} to ${clock(to / 1000)}, ${atATime} at a time`;
  });
  const unused =
    idle === null ? [] : [`${Math.round(100 * idle)} % of the processors idle meanwhile`];
  return `runs of the product: ${[...told.slice(0, 1), ...unused, ...told.slice(1)].join('; ')}`;
}
