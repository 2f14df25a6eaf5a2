import { notHeard } from '../../model/operation.ts';
import { afterSockets } from '../../platform/after-sockets.ts';
import { parseAddress } from '../../redis/address.ts';
import type { Connection, ConnectionOptions } from '../../redis/connection.ts';
import { openConnection } from '../../redis/open-connection.ts';
import { sendCommand } from './command.ts';
import type { Counter, CounterResult } from './counter.ts';
import type { Increment } from './increment.ts';

/** A message that takes longer counts as missed. The answer must come within the caller's second. */
const defaultHearWithinMs = 500;

interface Subscription {
  /** The server, as `NODE_ID@IP:PORT`. */
  readonly node: string;
  readonly opening: Promise<Connection | null>;
  /** Null until the server has confirmed the subscription. */
  connection: Connection | null;
}

/**
 * `--workload pubsub`: each increment also publishes its id on the channel named like its key, and is
 * acknowledged once this process has heard it. The subscriber follows the server that takes the
 * key's writes. Only a channel's first message waits for it, so others are missed while it reconnects.
 */
export class PubSubCounter implements Counter {
  readonly #counter: Counter;
  readonly #options: Omit<ConnectionOptions, 'address'>;
  readonly #hearWithinMs: number;
  readonly #subscriptions = new Map<string, Subscription>();
  /** The channels that have had a message. */
  readonly #started = new Set<string>();
  readonly #waiting = new Map<string, (heard: boolean) => void>();

  constructor(
    counter: Counter,
    options: Omit<ConnectionOptions, 'address'>,
    hearWithinMs = defaultHearWithinMs,
  ) {
    this.#counter = counter;
    this.#options = options;
    this.#hearWithinMs = hearWithinMs;
  }

  async increment(increment: Increment): Promise<CounterResult> {
    const { key, opId } = increment;
    const result = await this.#counter.increment(increment);
    if (result.outcome !== 'ok' || result.node === null) return result;
    const subscription = this.#follow(key, result.node);
    if (!this.#started.has(key)) await subscription.opening;
    this.#started.add(key);
    const listening = subscription.connection;
    // The increment is applied, so the request can no longer count as rejected.
    const failed = (errorClass: string | null) =>
      ({ ...result, outcome: 'indeterminate', value: null, errorClass }) as const;
    // The message may arrive before the reply to PUBLISH.
    const { promise: heard, resolve } = Promise.withResolvers<boolean>();
    this.#waiting.set(opId, resolve);
    let timer: NodeJS.Timeout | undefined;
    try {
      const published = await sendCommand(this.#counter, key, ['PUBLISH', key, opId]);
      if (published.outcome !== 'ok') return failed(published.errorClass);
      timer = setTimeout(afterSockets, this.#hearWithinMs, resolve, false);
      if (await heard) return result;
      // If it was subscribed before PUBLISH, its connection is dead. The next request opens another.
      listening?.close();
      return failed(notHeard);
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(opId);
    }
  }

  close(): void {
    for (const { opening } of this.#subscriptions.values())
      void opening.then((one) => one?.close());
    this.#counter.close();
  }

  #follow(channel: string, node: string): Subscription {
    const old = this.#subscriptions.get(channel);
    if (old?.node === node) return old;
    void old?.opening.then((connection) => connection?.close());
    const forget = () => {
      if (this.#subscriptions.get(channel) === subscription) this.#subscriptions.delete(channel);
      return null;
    };
    const opening = this.#subscribe(channel, node).then((connection) => {
      subscription.connection = connection;
      connection.onClose(forget);
      return connection;
    }, forget);
    const subscription: Subscription = { node, opening, connection: null };
    this.#subscriptions.set(channel, subscription);
    return subscription;
  }

  async #subscribe(channel: string, node: string): Promise<Connection> {
    const address = parseAddress(node.slice(node.indexOf('@') + 1));
    const connection = await openConnection({ ...this.#options, address });
    connection.onPush((reply) => {
      if (Array.isArray(reply)) this.#waiting.get(String(reply[2]))?.(true);
    });
    try {
      await connection.send(['SUBSCRIBE', channel]);
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }
}
