import { loadCheckerFor } from '../../checker/loads/catalogue.ts';
import { tunedOptions, unknownOptionText } from '../../model/client/catalogue.ts';
import { clientModes } from '../../model/client/library.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { clientFiles } from '../../model/event/client.ts';
import { historyFile, type Operation } from '../../model/operation.ts';
import { hasJobs } from '../../model/schema/workloads.ts';
import { emptyNdjson, openNdjson } from '../../platform/ndjson/writer.ts';
import { waitFor } from '../../platform/wait.ts';
import type { Session } from '../../workload/driver.ts';
import { drivers } from '../../workload/drivers.ts';
import type { HttpAnswer } from '../../workload/http-answer.ts';
import type { HttpProtocol } from '../../workload/http-target.ts';
import { openHttpTarget } from '../../workload/undici-target.ts';
import type { TopologyContext } from '../context.ts';
import { readServices } from '../evidence/audit.ts';
import { armKeyCleanup, type RunKeys } from '../keys.ts';
import { type Load, startRecordedLoad } from '../load/recorded-load.ts';
import { openRecorder, type Recorder } from '../watch/recorder.ts';
import { clientObjects, type PackedClient } from './client-objects.ts';
import { clientPod } from './client-pod.ts';
import { probeAfterTimeouts } from './health-probe.ts';

/** One client library in a run: its pod, its load and its evidence. */
export interface LibraryClient {
  readonly id: string;
  readonly informational: boolean;
  /** Starts its pod and waits for a first write to every shard. */
  start(): Promise<void>;
  /** Reads its initial state and starts its load. */
  startLoad(): Promise<void>;
  acknowledged(): ReadonlyMap<string, number>;
  /** Whether the latest requests of every key began after this time and were all acknowledged. */
  isSteady(sinceUs: number): boolean;
  /** Replaces its pod while the load goes on. */
  restart(): Promise<void>;
  drain(): Promise<void>;
  /** For a client that has dropped out, so `signal` is the run's. */
  removePod(signal: AbortSignal): Promise<void>;
  /** Stops its pod, so that no queued write arrives later, and reads its final state. */
  readFinal(): Promise<void>;
  note(text: string): void;
  /** Completes its files. `signal` is the run's, because the client's own is aborted by then. */
  close(signal: AbortSignal): Promise<void>;
}

/**
 * Five requests a second measure a key's outage to 0.2 s, against budgets of several seconds. Twelve
 * clients on three shards then send 180 a second, less than the app's default load.
 */
const ratePerKey = 5;
const leastRate = 10;
/** So many acknowledged requests in a row show that a key is served. */
const steadyRequests = 10;
/** For a library's first connections, which a JVM on a busy machine makes slowly. */
const firstWriteTimeoutMs = 45_000;
const logTimeoutMs = 1000;

/**
 * Declares a client and opens its files; starts nothing.
 * @throws UsageError for an option that the detected topology does not have
 */
export function openLibraryClient(
  context: TopologyContext,
  client: PackedClient,
  keys: RunKeys,
): LibraryClient {
  const { plan, runId, folder, clock } = context;
  const { id, name, app, informational = false } = client;
  const { shards, mode, options, objects } = configure(context, client, keys.aim);
  const rate = Math.max(leastRate, ratePerKey * shards.length);
  const preset = client.options ? 'custom' : client.tuned ? 'tuned' : 'defaults';
  const declared = {
    id,
    name,
    version: app.version,
    preset,
    options,
    informational,
    rate,
  } as const;
  const files = clientFiles(id);
  const history = historyFile(plan, files.history);
  folder.write(history, emptyNdjson(history));
  const eventsFile = openNdjson(`${folder.path}/${files.events}`, context.onWriteFailure);
  const { nowUs } = context.recorder;
  const { record } = openRecorder({ ...clock, nowUs }, 0, eventsFile, context.redact);
  context.recorder.record({ kind: 'client-library', ...declared, mode });
  const pod = clientPod(context, objects);
  const streaks = new Map<string, readonly number[]>();
  const probing = new AbortController();
  let session: Session | null = null;
  let load: Load | null = null;

  /** The app's driver, with other keys, this client's Service and another place for its reads. */
  const openSession = async (keyPart: string, recordTo: Recorder['record']) => {
    const recorder = {
      get world() {
        return context.recorder.world;
      },
      events: context.recorder.events,
      record: recordTo,
    };
    const opened = await drivers[loadCheckerFor({ own: true }, plan).name](
      {
        ...context,
        runId: `${runId}:${keyPart}`,
        topology: { ...context.topology, shards: () => shards },
        setup: { ...context.setup, shipped: false, app: { service: pod.service } },
        recorder,
      },
      // Reads through every pod judge Redis, which is the reference client's job.
      { ...readServices(context), readThroughEveryPod: async () => {}, restartApp: null },
    );
    keys.own.push(...opened.ownKeys);
    return opened;
  };

  const follow = ({ key, outcome, startUs }: Operation) => {
    const streak = outcome === 'ok' ? [...(streaks.get(key) ?? []), startUs] : [];
    streaks.set(key, streak.slice(-steadyRequests));
  };

  return {
    id,
    informational,
    async start() {
      await pod.start();
      session = await openSession(id, record);
      // On other keys, because a first request that times out may be applied after the initial read.
      const trial = await openSession(`${id}:trial`, () => {});
      await armKeyCleanup(context, keys);
      await awaitFirstWrites(context, trial);
    },
    async startLoad() {
      if (session === null) return;
      await session.readInitial();
      context.signal.throwIfAborted();
      const { observe } = session;
      const seen = new Set<string>();
      const probe = probeAfterTimeouts(session.origin, probing.signal, () =>
        record({ kind: 'client-alive' }),
      );
      load = await startRecordedLoad({
        origin: session.origin,
        load: { ...plan.load, rate },
        protocol: withErrorText(context, session.protocol, (error, message) => {
          if (!seen.has(error)) record({ kind: 'client-error', error, message });
          seen.add(error);
        }),
        keys: session.keys,
        idPrefix: `${runId.slice(-5)}:`,
        historyPath: `${folder.path}/${history}`,
        onWriteFailure: context.onWriteFailure,
        nowUs,
        onOperation: (operation) => {
          observe(operation);
          follow(operation);
          void probe(operation);
        },
        onSample: (sample) => record({ kind: 'generator', ...sample }),
      });
    },
    acknowledged: () => load?.acknowledged ?? new Map(),
    isSteady: (sinceUs) =>
      (session?.keys ?? []).every(
        (key) => streaks.get(key)?.filter((atUs) => atUs >= sinceUs).length === steadyRequests,
      ),
    async restart() {
      record({ kind: 'client-restarted' });
      await pod.stop();
      await pod.start();
    },
    drain: async () => load?.drain(),
    removePod: pod.stop,
    async readFinal() {
      // A queue's consumers must live to finish their jobs and to report them.
      if (!hasJobs(plan.load.workload)) await pod.stop();
      if (load) await session?.readFinal(load.acknowledged);
    },
    note: (text) => record({ kind: 'note', text }),
    async close(signal) {
      probing.abort();
      await load?.drain();
      await pod.saveLog(AbortSignal.timeout(logTimeoutMs)).catch(() => {}); // reported by the folder
      // Its queued writes would create our keys again after they were deleted from the user's Redis.
      if (!context.setup.shipped) await pod.stop(signal).catch(() => {});
      await eventsFile.close();
    },
  };
}

/** What depends on the topology, which for the user's manifests is known only now. */
function configure(context: TopologyContext, client: PackedClient, aim: string) {
  const { plan, runId, setup, topology, recorder } = context;
  const access = setup.clientAccess;
  if (!access) throw new InfrastructureError('the set-up was prepared without clients');
  const isCluster = topology.names.includes('cluster');
  const mode =
    clientModes.find((one) => one === access.connection.REDIS_MODE) ??
    (isCluster ? 'cluster' : 'single');
  const all = topology.shards(recorder.world);
  // Outside a cluster a library connects to one master: the one that the faults aim at.
  const shards = isCluster ? all : all.filter(({ name }) => topology.covers(name, aim)).slice(0, 1);
  const unknown = unknownOptionText(client.name, mode, client.options ?? {});
  if (unknown !== null) throw new UsageError(unknown);
  const options = { ...(client.tuned && tunedOptions(client.name, mode)), ...client.options };
  const variables = {
    ...access.connection,
    REDIS_MODE: mode,
    ...(mode === 'sentinel' && { REDIS_MASTER_NAME: shards[0]?.name ?? '' }),
    ...(plan.load.workload && { RKC_WORKLOAD: plan.load.workload }),
    CLIENT_OPTIONS: JSON.stringify(options),
  };
  const place = { plan, runId, setup, access, provider: context.provider.name };
  return { shards, mode, options, objects: clientObjects(client, variables, place) };
}

const maxMessageLength = 300;

/** Also reports the body of each error that the app answers with: the library's own words. */
function withErrorText(
  { redact }: Pick<TopologyContext, 'redact'>,
  protocol: HttpProtocol,
  report: (error: string, message: string) => void,
): HttpProtocol {
  return {
    ...protocol,
    answer(response, body) {
      const answer = protocol.answer(response, body);
      if (answer.error !== null) {
        report(answer.error, redact(String(body)).trim().slice(0, maxMessageLength));
      }
      return answer;
    },
  };
}

/** @throws DeadlineError with the library's last error */
async function awaitFirstWrites(context: TopologyContext, trial: Session): Promise<void> {
  const { signal, clock } = context;
  let words = '';
  const protocol = withErrorText(context, trial.protocol, (_, message) => {
    words = `: ${message}`;
  });
  const target = openHttpTarget({ origin: trial.origin, timeoutMs: 2000, protocol });
  let sent = 0;
  const hit = (key: string) => new Promise<HttpAnswer>((end) => target.hit(key, `t${sent++}`, end));
  const wait = { what: 'its first write', timeoutMs: firstWriteTimeoutMs, everyMs: 200 };
  try {
    await waitFor({ ...wait, signal, clock }, async () => {
      const failed = (await Promise.all(trial.keys.map(hit))).find(({ error }) => error !== null);
      return failed
        ? { done: false, seen: `${failed.error}${words}` }
        : { done: true, value: undefined };
    });
  } finally {
    await target.close();
  }
}
