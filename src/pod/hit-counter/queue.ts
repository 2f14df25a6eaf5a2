import { randomUUID } from 'node:crypto';
import type { Clock } from '../../platform/clock.ts';
import { queueName, streamEntries, streamKey } from '../../redis/queue-keys.ts';
import { sendCommand } from './command.ts';
import type { Counter, CounterResult } from './counter.ts';
import type { Increment } from './increment.ts';

/** The answer to `GET /deliveries` (docs/reference/workloads.md). */
export interface DeliveryReport {
  /** Differs for each process of the app. */
  readonly instance: string;
  /** How many deliveries this process had before the first one that is listed. */
  readonly first: number;
  /** Each delivery's operation id, and how many ms ago it was. */
  readonly jobs: readonly (readonly [opId: string, ageMs: number])[];
}

const consumersPerKey = 2;
/** Well below the command timeout, by which a consumer notices a silent server, ms. */
const blockMs = 250;
const retryMs = 50;

/** Adds a job to the key's stream. */
export function enqueue(counter: Counter, { key, opId, wait }: Increment): Promise<CounterResult> {
  return sendCommand(counter, key, ['XADD', streamKey(key), '*', 'op', opId], wait);
}

/**
 * The consumers of the queues. What they process is kept in this process and not in Redis, where a
 * failover could undo it.
 */
export class Consumers {
  readonly #open: () => Counter;
  readonly #clock: Clock;
  readonly #instance = randomUUID();
  readonly #running = new Map<string, AbortController>();
  #first = 0;
  #log: (readonly [opId: string, atUs: number])[] = [];

  /** @param open makes new connections, because a blocking read occupies its own */
  constructor(open: () => Counter, clock: Clock) {
    this.#open = open;
    this.#clock = clock;
  }

  /** Runs consumers for exactly these keys. */
  serve(keys: readonly string[]): void {
    for (const [key, running] of this.#running) {
      if (keys.includes(key)) continue;
      running.abort();
      this.#running.delete(key);
    }
    for (const key of keys) {
      if (this.#running.has(key)) continue;
      const running = new AbortController();
      this.#running.set(key, running);
      for (let n = 0; n < consumersPerKey; n++) void this.#consume(key, `c${n}`, running.signal);
    }
  }

  /** The deliveries after the first `after`, which the caller has and which are dropped. */
  report(after: number): DeliveryReport {
    this.#first += this.#log.splice(0, Math.max(0, after - this.#first)).length;
    const nowUs = this.#clock.nowUs();
    const jobs = this.#log.map(([id, atUs]) => [id, Math.round((nowUs - atUs) / 1000)] as const);
    return { instance: this.#instance, first: this.#first, jobs };
  }

  async #consume(key: string, name: string, signal: AbortSignal): Promise<void> {
    const counter = this.#open();
    const stream = streamKey(key);
    const send = (...argv: string[]) => sendCommand(counter, key, argv);
    const group = ['GROUP', queueName, name, 'COUNT', '200', 'BLOCK', String(blockMs)];
    // A reply or an XACK may have been lost with the connection or the master, so after an error
    // and on another server the consumer first reads what is pending for it.
    let hasPending = true;
    let node: string | null = null;
    while (!signal.aborted) {
      const read = await send('XREADGROUP', ...group, 'STREAMS', stream, hasPending ? '0' : '>');
      const entries = streamEntries((read.reply as readonly unknown[][] | null)?.[0]?.[1]);
      for (const { fields } of entries) {
        const opId = fields.get('op');
        if (opId !== undefined) this.#log.push([opId, this.#clock.nowUs()]);
      }
      const ids = entries.map(({ id }) => id);
      const last = ids.length > 0 ? await send('XACK', stream, queueName, ...ids) : read;
      hasPending = last.outcome !== 'ok' || read.node !== node || (hasPending && ids.length > 0);
      node = read.node;
      if (last.outcome === 'ok') continue;
      // Without MKSTREAM, so that a stream that the run has deleted stays deleted.
      if (last.errorClass === 'NOGROUP') await send('XGROUP', 'CREATE', stream, queueName, '0');
      await this.#clock.sleep(retryMs);
    }
    counter.close();
  }
}
