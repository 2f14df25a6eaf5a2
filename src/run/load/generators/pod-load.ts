import type { Orders, Schedule } from '../../../generator/generator-protocol.ts';
import { describeError, InfrastructureError, UsageError } from '../../../model/errors.ts';
import type { Operation } from '../../../model/operation.ts';
import { systemClock } from '../../../platform/clock.ts';
import { openNdjson } from '../../../platform/ndjson/writer.ts';
import type { Load, RecordedLoadOptions } from '../recorded-load.ts';
import { connectGenerator, type GeneratorPod, type RunTime } from './generator-client.ts';
import { type GeneratorStream, type StreamContext, streamGenerator } from './generator-stream.ts';

export interface PodLoadOptions
  extends Omit<RecordedLoadOptions, 'onSample'>,
    RunTime,
    Pick<StreamContext, 'record'> {
  readonly pods: readonly GeneratorPod[];
  readonly token: string;
  /** The app as the pods reach it. */
  readonly appOrigin: string;
  /** Gets the slots of a lost generator, which say nothing about the app. */
  readonly onUnreported: (operation: Operation) => void;
  readonly say: (text: string) => void;
  readonly limits?: typeof defaultLimits;
}

/**
 * A generator may send `leaseMs` ahead of the run's last poll, so it stops by itself when the run
 * is killed or cut off. One that is silent for `silenceMs` is lost.
 */
const defaultLimits = { leaseMs: 5000, silenceMs: 10_000 };
/** The time for the start and the first poll to reach every pod, beyond their round trips. */
const startDelayUs = 500_000;
/** The time for the end to reach every pod. If one is past it by then, the end moves. */
const endDelayUs = 150_000;

/**
 * The load of `startRecordedLoad`, sent by pods: pod i has slots i, i + N, … of one schedule.
 * After the drain none of them can write any more.
 * @throws InfrastructureError when a pod cannot be started; then none has sent anything
 */
export async function startPodLoad(options: PodLoadOptions): Promise<Load> {
  const { pods, load, keys, nowUs, signal } = options;
  const { leaseMs, silenceMs } = options.limits ?? defaultLimits;
  const count = pods.length;
  const schedule: Schedule = {
    count,
    ratePerSecond: load.rate,
    keys,
    idPrefix: options.idPrefix,
    origin: options.origin,
    appOrigin: options.appOrigin,
    protocol: options.protocol.spec,
    requestTimeoutMs: load.requestTimeoutMs,
    maxInFlight: Math.max(1, Math.floor(load.maxInFlight / count)),
  };
  const { started, startUs } = await startAll(options, schedule);
  options.record({ kind: 'generators', count, maxInFlight: schedule.maxInFlight });

  const history = openNdjson(options.historyPath, options.onWriteFailure);
  const acknowledged = new Map(keys.map((key) => [key, 0]));
  const starved = new Set<string>();
  const streams: GeneratorStream[] = [];
  let wantedEndSlot: number | null = null;
  let invalid: string | null = null;

  const slotAt = (atUs: number) => Math.max(0, Math.ceil(((atUs - startUs) * load.rate) / 1e6));
  // The history has every slot up to the last that any generator may have sent.
  const endFrom = (wanted: number) => Math.max(wanted, ...streams.map((one) => one.limitSlot ?? 0));
  const orders = (): Orders => {
    if (wantedEndSlot === null) {
      return { leaseSlot: slotAt(nowUs() + leaseMs * 1000), endSlot: null, stop: false };
    }
    wantedEndSlot = endFrom(wantedEndSlot);
    const endSlot = wantedEndSlot;
    return { leaseSlot: endSlot, endSlot, stop: streams.every((one) => one.hasReached(endSlot)) };
  };
  const context: StreamContext = {
    ...options,
    schedule,
    startUs,
    silenceMs,
    orders,
    onOperation(operation) {
      const { key, outcome } = operation;
      if (outcome === 'ok') acknowledged.set(key, (acknowledged.get(key) ?? 0) + 1);
      options.onOperation(operation);
      history.write(operation);
    },
    onLost(index, reason) {
      const live = pods.filter((_, at) => !streams[at]?.isLost).map((pod) => pod.index);
      const unserved = starvedKeys(keys, count, live).filter((key) => !starved.has(key));
      for (const key of unserved) starved.add(key);
      const rest =
        unserved.length > 0 ? `, and no generator is left for ${unserved.join(', ')}` : '';
      options.say(
        `generator ${index} of ${count} is lost: ${reason}; its unreported requests count as indeterminate${rest}`,
      );
    },
    onInvalid(message) {
      invalid ??= message;
    },
  };
  for (const { pod, client } of started) streams.push(streamGenerator(context, pod.index, client));

  const writeUnreported = (endSlot: number) => {
    for (const stream of streams) {
      for (const operation of stream.unreported(endSlot)) {
        options.onUnreported(operation);
        history.write(operation);
      }
    }
  };
  const writing = setInterval(() => writeUnreported(slotAt(nowUs())), 1000);
  const finish = async () => {
    clearInterval(writing);
    wantedEndSlot = slotAt(nowUs() + endDelayUs);
    const results = await Promise.allSettled(streams.map(({ ended }) => ended));
    writeUnreported(endFrom(wantedEndSlot));
    await history.close();
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    const waitMs = (Math.max(...streams.map((one) => one.quietUs())) - nowUs()) / 1000;
    // An interrupted run reads no final state.
    if (waitMs > 0) await systemClock.sleep(waitMs, signal).catch(() => {});
  };
  let drained: Promise<void> | null = null;
  const drain = () => {
    drained ??= finish();
    return drained;
  };
  return {
    acknowledged,
    starved,
    invalid: () => (invalid === null ? null : new UsageError(invalid)),
    drain,
    [Symbol.asyncDispose]: drain,
  };
}

/** Measures every pod's clock, and gives them all one start instant. */
async function startAll(options: PodLoadOptions, schedule: Schedule) {
  const { pods, token, signal } = options;
  const failed =
    ({ name }: GeneratorPod) =>
    (cause: unknown): never => {
      signal.throwIfAborted();
      const text = `cannot start the load in pod ${name}: ${describeError(cause)}`;
      throw new InfrastructureError(text, { cause });
    };
  const rate = schedule.ratePerSecond / schedule.count;
  const started = await Promise.all(
    pods.map(async (pod) => ({
      pod,
      client: await connectGenerator(pod, token, rate, options).catch(failed(pod)),
    })),
  );
  const roundTripUs = 2 * Math.max(...started.map(({ client }) => client.clock().errorUs));
  const startUs = Math.round(options.nowUs() + startDelayUs + 3 * roundTripUs);
  await Promise.all(
    started.map(({ pod, client }) => client.start(schedule, startUs).catch(failed(pod))),
  );
  return { started, startUs };
}

/** The keys that none of the `live` generators ever sends; with 4 keys and 4 pods each has one. */
function starvedKeys(keys: readonly string[], count: number, live: readonly number[]): string[] {
  const served = new Set(
    live.flatMap((index) => keys.map((_, turn) => (index + turn * count) % keys.length)),
  );
  return keys.filter((_, at) => !served.has(at));
}
