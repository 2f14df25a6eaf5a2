import type { Address } from '../../redis/address.ts';
import type { Connection } from '../../redis/connection.ts';
import { NotSentError } from '../../redis/outcome.ts';
import type { LinkOptions } from '../node-link.ts';
import { ClusterCounter } from './cluster-counter.ts';
import { type Counter, type CounterResult, inBudget, unsent } from './counter.ts';
import type { Increment } from './increment.ts';
import { askAtSeed } from './seed.ts';
import { SingleCounter } from './single-counter.ts';

/**
 * Counts in a cluster or in a single master, as the first server that answers says of itself.
 * Manifests do not tell: a start script, an image or an operator may turn cluster mode on.
 */
export class DetectingCounter implements Counter {
  readonly #seed: Address;
  readonly #options: Omit<LinkOptions, 'mode'>;
  #counter: Counter | null = null;
  #detection: Promise<void> | null = null;

  constructor(seed: Address, options: Omit<LinkOptions, 'mode'>) {
    this.#seed = seed;
    this.#options = options;
    void this.#detect();
  }

  async increment(increment: Increment): Promise<CounterResult> {
    if (this.#counter === null) await inBudget(this.#detect());
    if (this.#counter !== null) return this.#counter.increment(increment);
    const cause = Object.assign(new Error('no server has answered INFO'), { code: 'no-server' });
    return unsent(new NotSentError(cause.message, { cause }), []);
  }

  close(): void {
    this.#counter?.close();
  }

  #detect(): Promise<void> {
    this.#detection ??= askAtSeed(this.#seed, this.#options, modeOf).then((mode) => {
      this.#detection = null;
      if (mode === null) return;
      const Kind = mode === 'cluster' ? ClusterCounter : SingleCounter;
      this.#counter = new Kind(this.#seed, { ...this.#options, mode });
    });
    return this.#detection;
  }
}

function modeOf(connection: Connection): Promise<LinkOptions['mode'] | null> {
  return connection.send(['INFO', 'cluster']).then(
    (info) => (String(info).includes('cluster_enabled:1') ? 'cluster' : 'single'),
    () => null,
  );
}
