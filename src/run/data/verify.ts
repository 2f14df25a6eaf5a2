import type { DataVerifiedEvent, StaleKeys } from '../../model/event/data.ts';
import type { BlockState } from '../../pod/data/data-protocol.ts';
import { type Block, keysPerBlock } from '../../pod/data/data-set.ts';
import type { TopologyContext } from '../context.ts';
import type { RewriteLog } from './churn.ts';
import { askData, batchesOf, batching, progressBar, type ShardData } from './fill.ts';
import { catchesUp, type Position, positionOf, type Server, serversOf } from './servers.ts';

/** Each block as a server has it, or why the server could not be read. */
type Reading = ReadonlyMap<Block, BlockState> | string;
type Occasion = Pick<DataVerifiedEvent, 'faultId' | 'recovered'>;

/**
 * Reads the whole data set from each master, and after a recovery from each replica once it has
 * caught up. One server is read at a time, so that the load hardly notices.
 */
export async function verifyDataSet(
  context: TopologyContext,
  shards: readonly ShardData[],
  rewrites: RewriteLog,
  occasion: Occasion,
): Promise<void> {
  for (const data of shards.filter(({ blocks }) => blocks.length > 0)) {
    const record = (pod: string | null, master: boolean, reading: Reading) =>
      context.recorder.record({
        kind: 'data-verified',
        ...occasion,
        shard: data.shard,
        pod,
        master,
        keys: data.blocks.length * keysPerBlock,
        ...countsOf(reading, rewrites),
      });
    const servers = serversOf(context, data.key);
    const position = servers && (await positionOf(context, servers.master));
    if (!servers || !position?.master) {
      record(servers?.master.pod ?? null, true, 'no master answers');
      continue;
    }
    const ofMaster = await read(context, servers.master, data, position);
    record(servers.master.pod, true, ofMaster);
    if (!occasion.recovered || typeof ofMaster === 'string') continue;
    for (const replica of servers.replicas) {
      const reading = (await catchesUp(context, replica, position))
        ? await read(context, replica, data, position)
        : 'it did not catch up with its master';
      record(replica.pod, false, reading);
    }
    for (const [block, state] of ofMaster) rewrites.settle(block, state);
  }
}

async function read(
  context: TopologyContext,
  server: Server,
  data: ShardData,
  position: Position,
): Promise<Reading> {
  const states = new Map<Block, BlockState>();
  for (const blocks of batchesOf(data.blocks, batching.requested.blocks)) {
    const reply = await askData(context, server.address, { action: 'verify', blocks });
    if (reply.error !== null) return reply.error.message;
    for (const [index, block] of blocks.entries()) {
      const state = reply.blocks?.[index];
      if (!state) return 'the observer left out a block';
      states.set(block, state);
    }
    context.progress.status(`${server.pod} ${progressBar(states.size, data.blocks.length)}`);
  }
  // A server that began a full sync meanwhile may have answered from an empty database.
  const after = await positionOf(context, server);
  return after?.id === position.id ? states : 'its replication changed while it was read';
}

function countsOf(
  reading: Reading,
  rewrites: RewriteLog,
): Pick<DataVerifiedEvent, 'missing' | 'changed' | 'stale' | 'error'> {
  if (typeof reading === 'string') return { missing: 0, changed: 0, stale: [], error: reading };
  const counts = { missing: 0, changed: 0 };
  const stale = new Map<number, StaleKeys>();
  for (const [block, state] of reading) {
    counts.missing += state.missing;
    counts.changed += state.changed;
    for (const one of rewrites.staleIn(block, state)) {
      stale.set(one.fromUs, { ...one, keys: one.keys + (stale.get(one.fromUs)?.keys ?? 0) });
    }
  }
  return { ...counts, stale: [...stale.values()], error: null };
}
