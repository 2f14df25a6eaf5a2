import { describeError } from '../../model/errors.ts';
import type { ConsumerSample, GroupSample } from '../../model/event/consumers.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { baselineSamples, stateAfter, steadyConsumers } from '../../rules/app-consumers.ts';
import type { TopologyContext } from '../context.ts';
import {
  type DataServer,
  findStreams,
  type Observer,
  positionAfter,
  readStreams,
  readSubscriptions,
  type Stream,
  type StreamPosition,
} from './read-consumers.ts';

const everyMs = 1000;
/** Bounds the events. A fault that stops consumers rarely spares the first hundred. */
const maxConsumers = 100;

/** After the recovery: polls until every consumer has resumed or the time is up, and records that. */
export type AwaitConsumers = (targets: readonly FaultTarget[], timeoutMs: number) => Promise<void>;

/**
 * Finds the consumer groups and subscribers of a user's set-up that keep up right before a fault.
 * Null when there are none. Only their names are recorded.
 */
export async function watchConsumers(
  context: TopologyContext,
  faultId: string,
): Promise<AwaitConsumers | null> {
  const { setup, plan, recorder, clock, signal, progress } = context;
  if (setup.shipped) return null;
  const gaps = new Set<string>();
  const streams = await allStreams(context, gaps);
  const groupsBefore = new Map(streams.map((stream) => [stream, new Set<string>()]));
  const channelsBefore = new Set<string>();

  const poll = async (stage: 'before' | 'after'): Promise<ConsumerSample> => {
    const servers = dataServers(context);
    const [positions, { subscriptions, gap }] = await Promise.all([
      readPositions(context, servers, streams, gaps),
      readSubscriptions(tolerant(context), servers),
    ]);
    if (gap !== null) gaps.add(gap);
    if (stage === 'before') for (const { name } of subscriptions) channelsBefore.add(name);
    const groups = [...positions].flatMap(([stream, position]): GroupSample[] => {
      const known = groupsBefore.get(stream) ?? new Set<string>();
      const name = (group: string) => groupName(group, stream, streams);
      if (stage === 'after') {
        return [...known].map((one) => ({
          name: name(one),
          ...positionAfter(position, one, known),
        }));
      }
      const { lastEntry } = position;
      for (const group of position.delivered.keys()) known.add(group);
      return [...position.delivered].map(([one, id]) => ({
        name: name(one),
        lastEntry,
        delivered: id,
      }));
    });
    const isNew = subscriptions.some(({ name }) => !channelsBefore.has(name));
    const allListed = gap === null && servers.length > 0;
    return {
      atUs: recorder.nowUs(),
      groups,
      subscriptions,
      allListed,
      ...(isNew && { newChannel: true }),
    };
  };

  const first = await poll('before');
  const baseline = [first];
  while (
    first.groups.length + first.subscriptions.length > 0 &&
    baseline.length < baselineSamples
  ) {
    progress.status('watching the consumer groups and subscribers');
    await clock.sleep(everyMs, signal);
    baseline.push(await poll('before'));
  }
  for (const gap of gaps) {
    const text = `some consumer groups or subscribers may go unchecked: ${gap}`;
    if (recorder.events.some((event) => event.kind === 'note' && event.text === text)) continue;
    recorder.record({ kind: 'note', text });
    progress.say(text);
  }
  const consumers = steadyConsumers(baseline, plan).slice(0, maxConsumers);
  if (consumers.length === 0) return null;
  const names = new Set(consumers.map(({ name }) => name));
  const steadyOnly = (sample: ConsumerSample): ConsumerSample => ({
    ...sample,
    groups: sample.groups.filter(({ name }) => names.has(name)),
    subscriptions: sample.subscriptions.filter(({ name }) => names.has(name)),
  });
  const event = { kind: 'app-consumers', faultId } as const;
  recorder.record({ ...event, stage: 'before', samples: baseline.map(steadyOnly) });

  return async (targets, timeoutMs) => {
    const samples: ConsumerSample[] = [];
    for (;;) {
      const sample = steadyOnly(await poll('after'));
      samples.push(sample);
      const absent = consumers.find((one) => stateAfter(one, samples, targets).state === 'absent');
      if (!absent || sample.atUs - (samples[0]?.atUs ?? 0) >= timeoutMs * 1000) break;
      progress.status(`waiting for ${absent.name} to resume`);
      await clock.sleep(everyMs, signal);
    }
    recorder.record({ ...event, stage: 'after', samples, timeoutMs });
  };
}

function dataServers({ topology, recorder: { world } }: TopologyContext): readonly DataServer[] {
  const shards = topology.shards(world);
  return [...world.views.values()].flatMap((view) => {
    const id = topology.identityOf(view);
    const shard = shards.find(({ members }) => id !== null && members.includes(id));
    const { pod, address } = view;
    return shard ? [{ pod, address, shard: shard.name, master: shard.masterId === id }] : [];
  });
}

/** An observer that does not answer leaves a gap in one poll; it does not end the run. */
function tolerant({ observer, signal }: TopologyContext): Observer {
  return {
    askAll: (address, argvs) =>
      observer.askAll(address, argvs).catch((cause: unknown) => {
        signal.throwIfAborted();
        const error = { class: 'observer', message: describeError(cause) };
        return argvs.map(() => ({ ok: false, error: { ...error, outcome: 'indeterminate' } }));
      }),
  };
}

async function allStreams(context: TopologyContext, gaps: Set<string>): Promise<readonly Stream[]> {
  const masters = dataServers(context).filter(({ master }) => master);
  const filled = context.recorder.events.find((event) => event.kind === 'data-filled');
  const ownKeys = (filled?.keys ?? 0) / masters.length;
  const found = await Promise.all(
    masters.map((one) => findStreams(tolerant(context), one, ownKeys)),
  );
  for (const { gap } of found) if (gap !== null) gaps.add(gap);
  return found.flatMap(({ streams }) => streams);
}

async function readPositions(
  context: TopologyContext,
  servers: readonly DataServer[],
  streams: readonly Stream[],
  gaps: Set<string>,
): Promise<ReadonlyMap<Stream, StreamPosition>> {
  const { topology, recorder } = context;
  // A cluster may move a key to another shard. Masters under Sentinel each have their own keys.
  const addressOf = ({ shard, key }: Stream) =>
    topology.names.includes('cluster')
      ? topology.ownerOf(recorder.world, key)?.address
      : servers.find((one) => one.master && one.shard === shard)?.address;
  const positions = new Map<Stream, StreamPosition>();
  const batches = Map.groupBy(streams, (stream) => `${addressOf(stream)} ${stream.database}`);
  await Promise.all(
    [...batches.values()].map(async (batch) => {
      const address = batch[0] && addressOf(batch[0]);
      if (!batch[0] || address === undefined) return;
      const keys = batch.map(({ key }) => key);
      const read = await readStreams(tolerant(context), address, batch[0].database, keys);
      batch.forEach((stream, at) => {
        const position = read[at] ?? 'no answer';
        if (typeof position === 'string') gaps.add(`XINFO: ${position}`);
        else positions.set(stream, position);
      });
    }),
  );
  return positions;
}

function groupName(
  group: string,
  { key, database, shard }: Stream,
  all: readonly Stream[],
): string {
  const isAmbiguous = all.some((other) => other.key === key && other.shard !== shard);
  const where = `${database === '0' ? '' : ` in database ${database}`}${isAmbiguous ? ` on ${shard}` : ''}`;
  return `group ${group} of stream ${key}${where}`;
}
