import { tokenHeader } from '../../pod/token.ts';
import { authorityOf } from '../../redis/address.ts';
import { streamEntries, streamKey } from '../../redis/queue-keys.ts';
import { keySlot } from '../../redis/slot.ts';
import type { Driver, DriverContext, RunServices } from '../driver.ts';
import { jobProtocol } from '../hit-counter.ts';
import { watchDeliveries } from './deliveries.ts';

/** Where a queue keeps its jobs in Redis. */
interface Layout {
  /** The stream that has an entry for each job that was added. */
  stream(key: string): string;
  /** The operation id in an entry of that stream; undefined for other entries. */
  opIdOf(fields: ReadonlyMap<string, string>): string | undefined;
  ownKeys(key: string): readonly string[];
  /** For a queue with a key for each job: that of the job that an entry adds. */
  jobKeyOf?(key: string, fields: ReadonlyMap<string, string>): string;
}

/** A job that was added to a queue; `ownKey` is null if it has no key of its own. */
interface Job {
  readonly opId: string;
  readonly ownKey: string | null;
}

/** Drives producers and consumers on one stream for each shard. */
export const openQueue = driverOf({
  stream: streamKey,
  opIdOf: (fields) => fields.get('op'),
  ownKeys: (key) => [streamKey(key)],
});

const bullmqKeys = ['id', 'meta', 'events', 'wait', 'active', 'marker', 'stalled', 'stalled-check'];

/** The same with BullMQ, whose jobs are named after their operation ids. */
export const openBullmq = driverOf({
  stream: (key) => `${streamKey(key)}:events`,
  opIdOf: (fields) => (fields.get('event') === 'added' ? fields.get('name') : undefined),
  ownKeys: (key) => bullmqKeys.map((name) => `${streamKey(key)}:${name}`),
  jobKeyOf: (key, fields) => `${streamKey(key)}:${fields.get('jobId')}`,
});

function driverOf(layout: Layout): Driver {
  return async (context, services) => {
    const { setup, provider, topology, recorder, runId, signal } = context;
    const keys = topology
      .shards(recorder.world)
      .map(({ name }) => topology.keyFor(`rkc:${runId}:`, name));
    const origin = `http://${authorityOf(await provider.endpoint(setup.app.service, signal))}`;
    const deliveries = watchDeliveries(context, origin, keys);
    return {
      origin,
      protocol: jobProtocol(tokenHeader(setup.token)),
      keys,
      ownKeys: keys.flatMap(layout.ownKeys),
      aim: 'hits',
      async readInitial() {
        // The keys are named after the run, so their queues are new.
        for (const key of keys) {
          recorder.record({ kind: 'initial', key, slot: keySlot(key), value: 0, ledger: 0 });
        }
        await deliveries.start();
      },
      async readFinal() {
        const untilUs = services.readDeadlineUs();
        const queued = new Map<string, readonly Job[]>();
        for (const key of keys) {
          queued.set(key, await readQueued(context, services, layout, key, untilUs));
          // The key only names the queue and has no value, but it shows the queue's owner.
          await services.readThroughEveryPod(key, null, untilUs);
        }
        await deliveries.finish([...queued.values()].flat().map(({ opId }) => opId));
        if (!setup.shipped) await removeJobs(context, services, queued);
      },
      observe() {
        deliveries.tick();
        return null;
      },
      contradiction: () => null,
    };
  };
}

/** Entries per XRANGE; few enough not to block a server. */
const sliceLength = 1000;

/** Records the jobs that were ever added to a queue, as its final owner has them, as its ledger. */
async function readQueued(
  { recorder }: DriverContext,
  services: RunServices,
  layout: Layout,
  key: string,
  untilUs: number,
): Promise<readonly Job[]> {
  const queued: Job[] = [];
  for (let from = '-'; ;) {
    const argv = ['XRANGE', layout.stream(key), from, '+', 'COUNT', String(sliceLength + 1)];
    const { owner, answer } = await services.askOwner(key, argv, untilUs);
    if (!owner || !answer?.ok) {
      const why = answer?.ok === false ? answer.error.message : 'the key has no owner';
      recorder.record({ kind: 'note', text: `queue of ${key} from ${from}: ${why}` });
      return queued;
    }
    const slice = streamEntries(answer.reply);
    const next = slice[sliceLength];
    const jobs = slice.slice(0, sliceLength).flatMap(({ fields }) => {
      const opId = layout.opIdOf(fields);
      return opId === undefined ? [] : { opId, ownKey: layout.jobKeyOf?.(key, fields) ?? null };
    });
    const entries = jobs.map(({ opId }) => opId);
    const offset = queued.length;
    recorder.record({ kind: 'ledger', key, owner: owner.node, offset, entries, last: !next });
    queued.push(...jobs);
    if (!next) return queued;
    from = next.id;
  }
}

/** Keys per UNLINK; few enough for one request to the observer. */
const batchLength = 200;

/** Deletes the jobs' own keys. A job that was processed but not completed still has its key too. */
async function removeJobs(
  { recorder }: DriverContext,
  services: RunServices,
  queued: ReadonlyMap<string, readonly Job[]>,
): Promise<void> {
  const untilUs = services.readDeadlineUs();
  for (const [key, jobs] of queued) {
    const names = jobs.flatMap(({ ownKey }) => ownKey ?? []);
    for (let at = 0; at < names.length; at += batchLength) {
      const argv = ['UNLINK', ...names.slice(at, at + batchLength)];
      const { answer } = await services.askOwner(key, argv, untilUs);
      if (answer?.ok) continue;
      const why = answer?.error.message ?? 'the key has no owner';
      recorder.record({ kind: 'note', text: `not all jobs of ${key} could be deleted: ${why}` });
      break;
    }
  }
}
