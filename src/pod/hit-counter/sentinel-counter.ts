import { type Address, formatAddress } from '../../redis/address.ts';
import { NotSentError } from '../../redis/outcome.ts';
import { type LinkOptions, type NodeConnection, NodeLink } from '../node-link.ts';
import { type Counter, type CounterResult, inBudget, sendBudgetMs, unsent } from './counter.ts';
import { attemptIncrement, type Increment } from './increment.ts';
import type { MasterFinder } from './master-finder.ts';
import { notTheMaster } from './single-counter.ts';

const findEveryMs = 100;
/**
 * How often the Sentinels are asked when everything works, ms, because a demoted master may not say
 * so.
 */
const refreshMs = 1000;

/**
 * Counters in the master that the Sentinels name. They are asked at the start, every second, and
 * whenever the master cannot be reached or says that it is none. Each request is sent once, to the
 * present master.
 */
export class SentinelCounter implements Counter {
  readonly #finder: Pick<MasterFinder, 'find'>;
  readonly #options: LinkOptions;
  #link: NodeLink | null = null;
  #finding: Promise<void> | null = null;
  #foundUs = Number.NEGATIVE_INFINITY;
  readonly #closing = new AbortController();

  constructor(finder: Pick<MasterFinder, 'find'>, options: LinkOptions) {
    this.#finder = finder;
    this.#options = options;
    this.#refresh().catch(() => {}); // only closing ends it
  }

  async increment(increment: Increment): Promise<CounterResult> {
    let node: NodeConnection;
    try {
      node = await this.#acquire();
    } catch (error) {
      void this.#find();
      return unsent(error, []);
    }
    const { redirect: _, ...attempt } = await attemptIncrement(node.connection, increment, false);
    if (attempt.outcome === 'indeterminate' || notTheMaster.has(attempt.errorClass)) {
      this.#link?.retire(node.connection);
      void this.#find();
    }
    return { ...attempt, node: `${node.nodeId}@${node.connection.remoteAddress}`, redirects: [] };
  }

  close(): void {
    this.#closing.abort();
    this.#link?.close();
    this.#link = null;
  }

  /** Also without requests, or an idle pod would send its next ones to a master that was replaced. */
  async #refresh(): Promise<void> {
    for (;;) {
      await this.#find();
      await this.#options.clock.sleep(refreshMs, this.#closing.signal);
    }
  }

  async #acquire(): Promise<NodeConnection> {
    if (this.#link === null) await inBudget(this.#find());
    if (this.#link !== null) return this.#link.acquire(sendBudgetMs);
    const reason = new Error('no Sentinel names a master');
    throw new NotSentError(reason.message, { cause: Object.assign(reason, { code: 'no-master' }) });
  }

  #ageMs(): number {
    return (this.#options.clock.nowUs() - this.#foundUs) / 1000;
  }

  /** Runs only once at a time and not too often. Never rejects. */
  #find(): Promise<void> {
    if (this.#finding === null && this.#ageMs() < findEveryMs) return Promise.resolve();
    this.#finding ??= this.#follow().finally(() => {
      this.#foundUs = this.#options.clock.nowUs();
      this.#finding = null;
    });
    return this.#finding;
  }

  async #follow(): Promise<void> {
    const found = await this.#finder.find();
    if (found === null || this.#closing.signal.aborted || sameAddress(found, this.#link?.address))
      return;
    // Requests that are under way there keep their own deadlines.
    this.#link?.close();
    this.#link = new NodeLink(found, this.#options);
  }
}

function sameAddress(a: Address, b: Address | undefined): boolean {
  return b !== undefined && formatAddress(a) === formatAddress(b);
}
