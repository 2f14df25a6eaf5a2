import type { AcknowledgedCounts } from '../../model/acknowledged-tally.ts';
import type { UsageError, WriteError } from '../../model/errors.ts';
import type { Operation } from '../../model/operation.ts';
import type { LoadPlan } from '../../model/plan.ts';
import { openNdjson } from '../../platform/ndjson/writer.ts';
import type { HttpProtocol } from '../../workload/http-target.ts';
import { type GeneratorSample, startOpenLoop } from '../../workload/open-loop.ts';
import { openHttpTarget } from '../../workload/undici-target.ts';
import { warmUp } from '../../workload/warm-up.ts';

/** A load that is running, with its history on disk. */
export interface Load extends AsyncDisposable {
  /** The number of acknowledged requests so far, by key. */
  readonly acknowledged: ReadonlyMap<string, number>;
  readonly acknowledgedByStart?: AcknowledgedCounts;
  /** The same as `acknowledged` for each client library that counts for the verdict. */
  readonly ofClients?: () => readonly ReadonlyMap<string, number>[];
  /** The keys that get no more requests, because their generator pods are lost. */
  readonly starved?: ReadonlySet<string>;
  /** Why the history must not be judged, as a generator pod found; null without a reason. */
  invalid?(): UsageError | null;
  /** Ends the load; resolves when the last request has ended and the history file is complete. */
  drain(): Promise<void>;
}

export interface RecordedLoadOptions {
  readonly origin: string;
  readonly load: Pick<LoadPlan, 'rate' | 'requestTimeoutMs' | 'maxInFlight'>;
  readonly protocol: HttpProtocol;
  readonly keys: readonly string[];
  /** The prefix of the operation ids, unique to the run. */
  readonly idPrefix: string;
  /** The file that gets a line for every operation, in the order in which they end. */
  readonly historyPath: string;
  /** The run's clock: µs since run start. */
  readonly nowUs: () => number;
  readonly onOperation: (operation: Operation) => void;
  /** Called when the history can no longer be written. The load goes on until it is drained. */
  readonly onWriteFailure: (error: WriteError) => void;
  readonly onSample: (sample: GeneratorSample) => void;
}

/** The load generator with its HTTP target and its history, usable without a run. */
export async function startRecordedLoad(options: RecordedLoadOptions): Promise<Load> {
  const { protocol, load } = options;
  await warmUp(load.rate, options.nowUs, openHttpTarget);
  const history = openNdjson(options.historyPath, options.onWriteFailure);
  const target = openHttpTarget({
    origin: options.origin,
    timeoutMs: load.requestTimeoutMs,
    protocol,
  });
  const loop = startOpenLoop({
    target,
    keys: options.keys,
    ratePerSecond: load.rate,
    maxInFlight: load.maxInFlight,
    latestMs: load.requestTimeoutMs,
    idPrefix: options.idPrefix,
    nowUs: options.nowUs,
    onOperation: (operation) => {
      options.onOperation(operation);
      history.write(operation);
    },
    onSample: options.onSample,
  });
  let drained: Promise<void> | null = null;
  const drain = () => {
    drained ??= (async () => {
      await loop.drain();
      await target.close();
      await history.close();
    })();
    return drained;
  };
  return { acknowledged: loop.acknowledged, drain, [Symbol.asyncDispose]: drain };
}
