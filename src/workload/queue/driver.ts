import { tokenHeader } from '../../pod/token.ts';
import { authorityOf } from '../../redis/address.ts';
import { streamEntries, streamKey } from '../../redis/queue-keys.ts';
import { keySlot } from '../../redis/slot.ts';
import type { Driver, DriverContext, RunServices } from '../driver.ts';
import { hitCounterProtocol } from '../hit-counter.ts';
import { classifyAnswer } from '../http-answer.ts';
import { watchDeliveries } from './deliveries.ts';

/** Where a queue keeps its jobs in Redis. */
interface Layout {
  /** The stream that has an entry for each job that was added. */
  stream(key: string): string;
  /** The operation id in an entry of that stream; undefined for other entries. */
  opIdOf(fields: ReadonlyMap<string, string>): string | undefined;
  ownKeys(key: string): readonly string[];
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
      protocol: {
        request: hitCounterProtocol(tokenHeader(setup.token)).request,
        // A job has no number.
        answer: (response) => ({ ...classifyAnswer(response, 0), value: null }),
      },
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
        const queued: (readonly string[])[] = [];
        for (const key of keys) {
          queued.push(await readQueued(context, services, layout, key, untilUs));
          // The key only names the queue and has no value, but it shows the queue's owner.
          await services.readThroughEveryPod(key, null, untilUs);
        }
        await deliveries.finish(queued.flat());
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
): Promise<readonly string[]> {
  const queued: string[] = [];
  for (let from = '-'; ; ) {
    const argv = ['XRANGE', layout.stream(key), from, '+', 'COUNT', String(sliceLength + 1)];
    const { owner, answer } = await services.askOwner(key, argv, untilUs);
    if (!owner || !answer?.ok) {
      const why = answer?.ok === false ? answer.error.message : 'the key has no owner';
      recorder.record({ kind: 'note', text: `queue of ${key} from ${from}: ${why}` });
      return queued;
    }
    const slice = streamEntries(answer.reply);
    const next = slice[sliceLength];
    const entries = slice
      .slice(0, sliceLength)
      .flatMap(({ fields }) => layout.opIdOf(fields) ?? []);
    const offset = queued.length;
    recorder.record({ kind: 'ledger', key, owner: owner.node, offset, entries, last: !next });
    queued.push(...entries);
    if (!next) return queued;
    from = next.id;
  }
}
