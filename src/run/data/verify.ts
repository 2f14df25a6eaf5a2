import { isPassingRefusal } from '../../checker/data/stalled-read.ts';
import { maxExtensionMs } from '../../expectations/observation-windows.ts';
import type { DataVerifiedEvent, StaleKeys } from '../../model/event/data.ts';
import type { BlockState } from '../../pod/data/data-protocol.ts';
import { type Block, keysPerBlock } from '../../pod/data/data-set.ts';
import { isOfServers } from '../../topology/state.ts';
import type { TopologyContext } from '../context.ts';
import { isAnswered } from '../watch/until-answered.ts';
import type { RewriteLog } from './churn.ts';
import {
  askData,
  batchesOf,
  batching,
  byOwner,
  type DataPart,
  progressBar,
  type ShardData,
} from './fill.ts';
import {
  catchesUp,
  type Position,
  positionOf,
  type Server,
  type ShardServers,
  serversOf,
} from './servers.ts';

/** Each block as a server has it, or why the server could not be read. */
type Reading = ReadonlyMap<Block, BlockState> | Unread;
interface Unread {
  readonly error: string;
  /** The server refused in a way that another attempt would not change, as with NOPERM. */
  readonly isFinal?: boolean;
}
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
  // A set-up that has not recovered may have no master to wait for.
  const untilUs = context.clock.nowUs() + (occasion.recovered ? maxExtensionMs * 1000 : 0);
  for (const data of shards) {
    for await (const found of readMasters(context, data, untilUs)) {
      const { part, servers, position, reading: ofMaster } = found;
      const record = (pod: string | null, master: boolean, reading: Reading) =>
        context.recorder.record({
          kind: 'data-verified',
          ...occasion,
          shard: data.shard,
          ...(part.shard !== data.shard && { movedTo: part.shard }),
          pod,
          master,
          keys: part.blocks.length * keysPerBlock,
          ...countsOf(reading, rewrites),
        });
      record(servers?.master.pod ?? null, true, ofMaster);
      if (!occasion.recovered || !servers || !position || 'error' in ofMaster) continue;
      for (const replica of servers.replicas) {
        const reading = (await catchesUp(context, replica, position))
          ? await read(context, replica, part, position)
          : { error: 'it did not catch up with its master' };
        record(replica.pod, false, reading);
      }
      for (const [block, state] of ofMaster) rewrites.settle(block, state);
    }
  }
}

interface MasterReading {
  readonly part: DataPart;
  readonly servers: ShardServers | null;
  readonly position: Position | null;
  readonly reading: Reading;
}

const readAgainAfterMs = 1000;

/**
 * Reads what was written to a shard from the masters that own it now, and again until `untilUs` while
 * that gets no answer or a redirection. A reading that was completed stands, whatever it found.
 */
async function* readMasters(
  context: TopologyContext,
  data: ShardData,
  untilUs: number,
): AsyncGenerator<MasterReading> {
  const pending = [...byOwner(context, data, data.blocks)];
  for (let part = pending.shift(); part; part = pending.shift()) {
    const found = await readMaster(context, part);
    if ('error' in found.reading && (await mayReadAgain(context, found.reading, untilUs))) {
      pending.unshift(...byOwner(context, data, part.blocks));
    } else yield found;
  }
}

/** Waits for the next attempt; false when there is none. */
async function mayReadAgain(
  { clock, signal, progress, topology, recorder }: TopologyContext,
  { error, isFinal }: Unread,
  untilUs: number,
): Promise<boolean> {
  while (!isFinal && clock.nowUs() < untilUs) {
    progress.status(`reading the data set again: ${error}`);
    await clock.sleep(readAgainAfterMs, signal);
    // During a relapse, the server that answers may not be the master that stays.
    const { world } = recorder;
    if (!topology.violations(world, topology.expect(world)).some(isOfServers)) return true;
  }
  return false;
}

async function readMaster(context: TopologyContext, data: DataPart): Promise<MasterReading> {
  const servers = serversOf(context, data.key);
  const position = servers && (await positionOf(context, servers.master));
  const reading =
    servers && position?.master
      ? await read(context, servers.master, data, position)
      : { error: 'no master answers' };
  return { part: data, servers, position, reading };
}

async function read(
  context: TopologyContext,
  server: Server,
  data: DataPart,
  position: Position,
): Promise<Reading> {
  const states = new Map<Block, BlockState>();
  for (const blocks of batchesOf(data.blocks, batching.requested.blocks)) {
    const reply = await askData(context, server.address, { action: 'verify', blocks });
    if (reply.error !== null) {
      const error = reply.error.message;
      const mayPass = isPassingRefusal(error) || ['MOVED', 'ASK'].includes(reply.error.class);
      return { error, isFinal: isAnswered(reply) && !mayPass };
    }
    for (const [index, block] of blocks.entries()) {
      const state = reply.blocks?.[index];
      if (!state) return { error: 'the observer left out a block', isFinal: true };
      states.set(block, state);
    }
    context.progress.status(`${server.pod} ${progressBar(states.size, data.blocks.length)}`);
  }
  // A server that began a full sync meanwhile may have answered from an empty database.
  const after = await positionOf(context, server);
  return after?.id === position.id
    ? states
    : { error: 'its replication changed while it was read' };
}

function countsOf(
  reading: Reading,
  rewrites: RewriteLog,
): Pick<DataVerifiedEvent, 'missing' | 'changed' | 'stale' | 'error'> {
  if ('error' in reading) return { missing: 0, changed: 0, stale: [], error: reading.error };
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
