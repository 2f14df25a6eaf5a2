import type { StaleKeys } from '../../model/event/data.ts';
import type { BlockState } from '../../pod/data/data-protocol.ts';
import { type Block, stringsPerBlock } from '../../pod/data/data-set.ts';
import type { TopologyContext } from '../context.ts';
import { askData, batching, type ShardData } from './fill.ts';
import { serversOf } from './servers.ts';

interface Rewrite extends Omit<StaleKeys, 'keys'> {
  readonly version: number;
}

/** The rewrites of each block that were acknowledged, to tell when a lost one was written. */
export class RewriteLog {
  readonly #byBlock = new Map<number, Rewrite[]>();
  /** A rewrite without an answer may be applied at any later time, over a newer one too. */
  readonly #unanswered = new Set<number>();

  acknowledge(blocks: readonly Block[], rewrite: Rewrite): void {
    for (const { number } of blocks) {
      const rewrites = this.#byBlock.get(number) ?? [];
      rewrites.push(rewrite);
      this.#byBlock.set(number, rewrites);
    }
  }

  /** The version of the block's last acknowledged rewrite; 0 without one. */
  versionOf({ number }: Block): number {
    return this.#byBlock.get(number)?.at(-1)?.version ?? 0;
  }

  fail(version: number): void {
    this.#unanswered.add(version);
  }

  /** The keys of a block that lack an acknowledged rewrite. */
  staleIn({ number }: Block, { versions }: BlockState): StaleKeys[] {
    return versions.flatMap(([version, keys]) => {
      const lost = this.#byBlock.get(number)?.find((rewrite) => rewrite.version > version);
      if (!lost || this.#unanswered.has(version)) return [];
      return { keys, fromUs: lost.fromUs, toUs: lost.toUs };
    });
  }

  /** Keeps only the newest rewrite that all keys have, so that a loss is reported once. */
  settle({ number }: Block, { versions }: BlockState): void {
    const oldest = Math.min(...versions.map(([version]) => version));
    const kept = this.#byBlock.get(number)?.findLast(({ version }) => version <= oldest);
    this.#byBlock.set(number, kept ? [kept] : []);
  }
}

export interface Churn extends AsyncDisposable {
  readonly log: RewriteLog;
  /** Runs an action while no rewrite is under way. */
  paused(action: () => Promise<void>): Promise<void>;
}

const tickMs = 100;

/**
 * Rewrites the data set's strings in turn at the rate of `--data-churn`, until it is disposed. A block
 * that lost a rewrite is left alone until it is verified, or the next one would hide the loss.
 */
export function startChurn(context: TopologyContext, shards: readonly ShardData[]): Churn {
  const { plan, recorder, clock } = context;
  const log = new RewriteLog();
  const filled = plan.load.dataChurn ? shards.filter(({ blocks }) => blocks.length > 0) : [];
  const blocksPerSecond = (plan.load.dataChurn ?? 0) / stringsPerBlock / filled.length;
  const positions = new Map<ShardData, number>();
  let lastVersion = 0;
  let rewrittenKeys = 0;

  const rewrite = async (data: ShardData, count: number) => {
    const from = positions.get(data) ?? 0;
    const blocks = data.blocks.slice(from, from + count);
    positions.set(data, (from + blocks.length) % data.blocks.length);
    const version = ++lastVersion;
    const fromUs = recorder.nowUs();
    const address = serversOf(context, data.key)?.master.address;
    const acknowledged = blocks.map((block) => log.versionOf(block));
    const request = { action: 'churn', blocks, version, acknowledged } as const;
    const { error, behind = [] } = await askData(context, address, request);
    if (error === null) {
      const rewritten = blocks.filter(({ number }) => !behind.includes(number));
      log.acknowledge(rewritten, { version, fromUs, toUs: recorder.nowUs() });
      rewrittenKeys += rewritten.length * stringsPerBlock;
    } else if (address !== undefined) log.fail(version);
    return blocks.length;
  };
  const churnShard = async (data: ShardData, until: AbortSignal) => {
    let due = 0;
    for (let lastUs = clock.nowUs(); !until.aborted;) {
      const nowUs = clock.nowUs();
      // What an outage left undone is not made up for in a burst.
      due = Math.min(due + (blocksPerSecond * (nowUs - lastUs)) / 1e6, 1 + blocksPerSecond);
      lastUs = nowUs;
      if (due < 1) await clock.sleep(tickMs, until);
      else due -= await rewrite(data, Math.min(Math.floor(due), batching.requested.blocks));
    }
  };
  const start = () => {
    const stopping = new AbortController();
    const until = AbortSignal.any([context.signal, stopping.signal]);
    const running = Promise.allSettled(filled.map((data) => churnShard(data, until)));
    return async () => {
      stopping.abort();
      await running;
    };
  };

  let stop = start();
  return {
    log,
    async paused(action) {
      await stop();
      await action();
      stop = start();
    },
    async [Symbol.asyncDispose]() {
      await stop();
      if (filled.length > 0) recorder.record({ kind: 'data-churned', keys: rewrittenKeys });
    },
  };
}
