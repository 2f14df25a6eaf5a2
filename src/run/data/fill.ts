import {
  defaultDataLimit,
  doesNotFit,
  largestShareMib,
  limitsOf,
  type ShardMemory,
} from '../../expectations/capacity.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { formatBytes, sizeArgument } from '../../model/size.ts';
import type { DataReply, DataRequest } from '../../pod/data/data-protocol.ts';
import { type Block, bytesPerBlock, keysPerBlock } from '../../pod/data/data-set.ts';
import { keyOfCounter } from '../../redis/counter.ts';
import { keySlot } from '../../redis/slot.ts';
import type { TopologyContext } from '../context.ts';
import type { RunKeys } from '../keys.ts';
import { reasonToStop } from './memory-watch.ts';
import { shardMemoryOf } from './read-memory.ts';
import { catchesUp, positionOf, serversOf } from './servers.ts';

/** One shard's part of the data set. */
export interface ShardData {
  readonly shard: string;
  /** A key that leads to the shard's master. */
  readonly key: string;
  /** The blocks that were written completely. */
  readonly blocks: Block[];
  /** The complete blocks, plus any that may be partly written. */
  readonly touched: Block[];
}

const defaultBytes = 10 * 2 ** 20;
/** The default set takes no further batch after this long, which keeps it within 2 s. */
const defaultBudgetMs = 1500;
/** A replica's output buffer holds at most the batches in flight: 8 MiB, or 512 KiB by default. */
export const batching = {
  requested: { blocks: 32, inFlight: 2 },
  default: { blocks: 4, inFlight: 1 },
} as const;
const maxAttempts = 5;
const retryAfterMs = 1000;
/** Errors that another attempt does not cure. */
const lasting: ReadonlySet<string> = new Set(['NOPERM', 'NOAUTH', 'OOM', 'ERR']);

/** The data set before anything is written. */
export function emptyDataSet({ topology, recorder, runId }: TopologyContext): readonly ShardData[] {
  return topology.shards(recorder.world).map(({ name }) => ({
    shard: name,
    key: topology.keyFor(`rkc:${runId}:data:`, name),
    blocks: [],
    touched: [],
  }));
}

/**
 * Writes the data set and records how much that was. The default set never ends a run: it is
 * smaller, or left out, where it does not fit or cannot be written.
 * @throws UsageError when the size of `--data` cannot fit; InfrastructureError when it cannot be
 * written, or when a server evicts keys meanwhile
 */
export async function fillDataSet(
  context: TopologyContext,
  shards: readonly ShardData[],
  keys: RunKeys,
): Promise<void> {
  const { plan, clock, recorder, progress } = context;
  const startUs = clock.nowUs();
  const requested = plan.load.dataBytes !== undefined;
  const memory = await memoryBefore(context, shards);
  const size = chooseSize(context, memory);
  const total = size.blocksPerShard * shards.length;
  const written = () => shards.reduce((sum, { blocks }) => sum + blocks.length, 0);
  const { blocks: perBatch, inFlight } = batching[requested ? 'requested' : 'default'];
  let stopped: string | null = null;

  const fillShard = async (data: ShardData, index: number) => {
    const planned = plannedBlocks(context, data, keys, index, size.blocksPerShard);
    const queue = batchesOf(planned, perBatch).values();
    const work = async () => {
      for (const blocks of queue) {
        if (!requested && clock.nowUs() - startUs > defaultBudgetMs * 1000) {
          stopped ??= 'as much as could be written in 2 s; --data sets a size';
        }
        if (stopped !== null) return;
        const error = await writeBatch(context, data, blocks, requested ? maxAttempts : 1);
        const full = error === null ? await reasonToStop(context, memory[index] ?? []) : null;
        stopped ??= error ?? full;
        progress.status(progressBar(written(), total));
      }
    };
    await Promise.all(Array.from({ length: inFlight }, work));
  };
  await Promise.all(shards.map(fillShard));

  const bytes = written() * bytesPerBlock;
  if (requested && stopped !== null) {
    throw new InfrastructureError(
      `--data ${sizeArgument(plan.load.dataBytes ?? 0)} stopped after ${formatBytes(bytes)}: ${stopped}`,
    );
  }
  const reason = stopped ?? size.reason;
  recorder.record({
    kind: 'data-filled',
    requested,
    keys: written() * keysPerBlock,
    bytes,
    tookMs: Math.round((clock.nowUs() - startUs) / 1000),
    ...(reason === null ? {} : { reason }),
  });
}

/** The memory of each shard; null where it is not known, or where no data will be written. */
async function memoryBefore(
  context: TopologyContext,
  shards: readonly ShardData[],
): Promise<readonly (ShardMemory | null)[]> {
  const { load, setup } = context.plan;
  const isWanted = load.dataBytes === undefined ? !setup.existing : load.dataBytes > 0;
  return await Promise.all(
    shards.map(({ key }) => {
      const servers = isWanted ? serversOf(context, key) : null;
      return servers && shardMemoryOf(context, servers);
    }),
  );
}

function chooseSize(
  context: TopologyContext,
  shards: readonly (ShardMemory | null)[],
): { readonly blocksPerShard: number; readonly reason: string | null } {
  const existing = Boolean(context.plan.setup.existing);
  const { dataBytes } = context.plan.load;
  const none = (reason: string) => ({ blocksPerShard: 0, reason });
  if (dataBytes === 0) return none('--data 0');
  if (dataBytes === undefined && existing) {
    return none('an existing set-up gets data only with --data');
  }
  const blocksPerShard = Math.ceil((dataBytes ?? defaultBytes) / shards.length / bytesPerBlock);
  const limits = shards.flatMap((shard) => shard ?? []).flatMap((one) => limitsOf(one, existing));
  const unknown = shards.includes(null) ? 'a server does not report its memory' : null;
  if (dataBytes !== undefined) {
    const flag = `--data ${sizeArgument(dataBytes)}`;
    if (unknown !== null && existing) {
      throw new UsageError(
        `${flag} may not fit: ${unknown} (INFO). Nothing was written; run without --data`,
      );
    }
    const why = doesNotFit(limits, blocksPerShard * bytesPerBlock);
    if (why === null) return { blocksPerShard, reason: null };
    const maxMib = largestShareMib(limits) * shards.length;
    const smaller = maxMib > 0 ? `choose at most ${maxMib}Mi` : 'run without --data';
    throw new UsageError(
      `${flag} does not fit: ${why}. Nothing was written; ${smaller}, or raise the limit`,
    );
  }
  if (unknown !== null) return none(unknown);
  const room = defaultDataLimit(limits);
  return room && room.bytes < blocksPerShard * bytesPerBlock
    ? { blocksPerShard: Math.floor(room.bytes / bytesPerBlock), reason: room.reason }
    : { blocksPerShard, reason: null };
}

/** The blocks avoid the slots under load, which `reshard` moves one key at a time. */
function plannedBlocks(
  { topology, runId }: TopologyContext,
  { shard }: ShardData,
  keys: RunKeys,
  shardIndex: number,
  count: number,
): readonly Block[] {
  const busy = new Set([...keys.load.map(keyOfCounter), ...keys.probes].map(keySlot));
  return Array.from({ length: count }, (_, index) => {
    const number = shardIndex * count + index;
    const named = (salt: string) => topology.keyFor(`rkc:${runId}:data:${number}${salt}:`, shard);
    const name = named('');
    return { name: busy.has(keySlot(name)) ? named('b') : name, number };
  });
}

/** Writes some blocks and waits until the replicas have them. Returns what went wrong, or null. */
async function writeBatch(
  context: TopologyContext,
  data: ShardData,
  blocks: readonly Block[],
  attempts: number,
): Promise<string | null> {
  data.touched.push(...blocks);
  for (let attempt = 1; ; attempt++) {
    const servers = serversOf(context, data.key);
    const { error, replicated } = await askData(context, servers?.master.address, {
      action: attempt === 1 ? 'fill' : 'refill',
      blocks,
      replicas: servers?.replicas.length ?? 0,
      removeOnStop: context.setup.observerPod !== null,
    });
    if (error === null && servers) {
      data.blocks.push(...blocks);
      const goal = replicated ? null : await positionOf(context, servers.master);
      for (const replica of servers.replicas) {
        if (goal && !(await catchesUp(context, replica, goal))) {
          return `${replica.pod} does not keep up with its master`;
        }
      }
      return null;
    }
    if (attempt >= attempts || lasting.has(error?.class ?? '')) {
      return `writing to ${servers?.master.pod ?? data.shard} failed: ${error?.message}`;
    }
    await context.clock.sleep(retryAfterMs, context.signal);
  }
}

/** Deletes the data set. Returns the error of each shard that may still have some of it. */
export async function removeDataSet(
  context: TopologyContext,
  shards: readonly ShardData[],
): Promise<readonly string[]> {
  const errors: string[] = [];
  const parts = shards.flatMap((data) => byOwner(context, data, data.touched));
  for (const { shard, key, blocks: touched } of parts) {
    for (const blocks of batchesOf(touched, batching.requested.blocks)) {
      const master = serversOf(context, key)?.master;
      const { error } = await askData(context, master?.address, { action: 'remove', blocks });
      if (error === null) continue;
      errors.push(`the data set on ${master?.pod ?? shard}: ${error.message}`);
      break;
    }
  }
  return errors;
}

/** Blocks that one shard has now. */
export type DataPart = Omit<ShardData, 'touched'>;

/** Groups blocks that were written to one shard by the shards that own their slots now. */
export function byOwner(
  { topology, recorder }: TopologyContext,
  written: Pick<ShardData, 'shard' | 'key'>,
  blocks: readonly Block[],
): readonly DataPart[] {
  const shards = topology.shards(recorder.world).map(({ name }) => name);
  // A shard is named after its slots, so one that keeps its name has all of them.
  const others = shards.includes(written.shard) ? [] : shards;
  const groups = Map.groupBy(blocks, ({ name }) =>
    others.find((one) => topology.covers(one, name)),
  );
  return [...groups].map(([shard = written.shard, own]) => ({
    shard,
    key: own[0]?.name ?? written.key,
    blocks: own,
  }));
}

/** `address` is undefined for a shard without a master. */
export async function askData(
  { observer, plan }: TopologyContext,
  address: string | undefined,
  request: Omit<DataRequest, 'address' | 'seed'>,
): Promise<DataReply> {
  if (address === undefined) return { error: { class: 'no-owner', message: 'it has no master' } };
  return await observer.data({ ...request, address, seed: plan.seed >>> 0 });
}

export function batchesOf<T>(items: readonly T[], size: number): (readonly T[])[] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, index) =>
    items.slice(index * size, (index + 1) * size),
  );
}

export function progressBar(doneBlocks: number, totalBlocks: number): string {
  const width = 20;
  const bar = '#'.repeat(Math.floor((width * doneBlocks) / totalBlocks)).padEnd(width, '-');
  return `[${bar}] ${formatBytes(doneBlocks * bytesPerBlock)} of ${formatBytes(totalBlocks * bytesPerBlock)}`;
}
