import { reportedPersistence } from '../../model/directives.ts';
import {
  minDataBytes,
  type ServerProfileEvent,
  type TimingEvent,
} from '../../model/event/profile.ts';
import type { TypeOf } from '../../model/schema/nodes.ts';
import type { projection } from '../../model/schema/projection.ts';
import { formatBytes } from '../../model/size.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

export type Projection = TypeOf<typeof projection>;
export type ProjectedRun = Pick<RunIndex, 'plan' | 'events' | 'load'>;

/** The latest profile of each pod. */
export function latestProfiles({ events }: Pick<RunIndex, 'events'>): ServerProfileEvent[] {
  return [...new Map(ofKind(events, 'server-profile').map((one) => [one.pod, one])).values()];
}

/** Scales what the run measured to `--project-to`; null without that flag. */
export function project(run: ProjectedRun): Projection | null {
  const targetBytes = run.plan.assert.projectToBytes;
  if (targetBytes === undefined) return null;
  const profiles = ofKind(run.events, 'server-profile');
  // The first reading, because a fault may have lost data.
  const masters = profiles.filter(
    ({ master, stage, faultId }) =>
      master && stage === 'before' && faultId === profiles[0]?.faultId,
  );
  const measuredBytes = masters.reduce((sum, { memory }) => sum + memory.dataBytes, 0);
  const [largest] = masters.toSorted((a, b) => b.memory.dataBytes - a.memory.dataBytes);
  const sizes = { targetBytes, measuredBytes, busyHost: wasHostBusy(run) };
  if (!largest || largest.memory.dataBytes < minDataBytes) {
    const shards = Math.max(1, masters.length);
    const how = run.plan.load.dataBytes ? 'Raise --data to' : 'Run with --data';
    const why = largest
      ? `The largest shard held ${formatBytes(largest.memory.dataBytes)}, and a rate needs ${formatBytes(minDataBytes)}. ${how} ${32 * shards}Mi or more`
      : 'The run read the size of no master';
    return {
      ...sizes,
      shardBytes: Math.round(targetBytes / shards),
      save: null,
      load: null,
      syncLoad: null,
      fullSync: null,
      residentBytes: null,
      copyOnWriteBytes: null,
      replicationBytesPerSecond: null,
      unmeasured: [why],
    };
  }
  const { dataBytes, residentBytes } = largest.memory;
  const shardBytes = Math.round((targetBytes * dataBytes) / measuredBytes);
  const timings = ofKind(run.events, 'timing');
  const scaled = (activity: TimingEvent['activity'], fixedMs = 0) =>
    scaledDuration(timings, activity, shardBytes, fixedMs);
  const copiedShare = copyOnWriteShare(profiles);
  const figures = {
    save: scaled('save'),
    load: scaled('load'),
    syncLoad: scaled('sync-load'),
    fullSync: scaled('full-sync', syncDelayMs(largest)),
    // The program, its buffers and today's fragmentation do not grow with the data.
    residentBytes: shardBytes + Math.max(0, residentBytes - dataBytes),
    copyOnWriteBytes: copiedShare === null ? null : Math.round(copiedShare * shardBytes),
    replicationBytesPerSecond: replicationRate(run),
  };
  return { ...sizes, shardBytes, ...figures, unmeasured: unmeasured(run, figures) };
}

/** Whether processes waited for a CPU for more than half of the time. */
function wasHostBusy({ events }: ProjectedRun): boolean {
  const shares = ofKind(events, 'host').flatMap(({ cpuPressure }) => cpuPressure ?? []);
  return shares.reduce((sum, share) => sum + share, 0) > shares.length / 2;
}

/** Scales the sample with the median rate. */
function scaledDuration(
  timings: readonly TimingEvent[],
  activity: TimingEvent['activity'],
  shardBytes: number,
  fixedMs: number,
): Projection['save'] {
  const samples = timings
    .filter((one) => one.activity === activity && one.dataBytes >= minDataBytes)
    .toSorted((a, b) => a.durationMs / a.dataBytes - b.durationMs / b.dataBytes);
  const sample = samples[Math.floor(samples.length / 2)];
  if (!sample) return null;
  const { pod, dataBytes: measuredBytes, durationMs: measuredMs } = sample;
  const projectedMs = Math.round(fixedMs + (measuredMs * shardBytes) / measuredBytes);
  return { pod, measuredBytes, measuredMs, fixedMs, projectedMs };
}

function syncDelayMs({ settings }: ServerProfileEvent): number {
  if (settings['repl-diskless-sync'] !== 'yes') return 0;
  return 1000 * Number(settings['repl-diskless-sync-delay'] ?? 0);
}

/**
 * The largest share of its data that a server copied in a fork. Forks before the first reading do
 * not count, because the server may have been empty then.
 */
function copyOnWriteShare(profiles: readonly ServerProfileEvent[]): number | null {
  const shares = profiles.flatMap(({ runId, memory }) => {
    const first = profiles.find((one) => one.runId === runId);
    const wasRunning = first?.stage === 'before' && first.faultId === profiles[0]?.faultId;
    const forked = memory.forks > (wasRunning ? first.memory.forks : 0);
    return forked && memory.dataBytes >= minDataBytes && memory.copyOnWriteBytes > 0
      ? [Math.min(1, memory.copyOnWriteBytes / memory.dataBytes)]
      : [];
  });
  return shares.length === 0 ? null : Math.max(...shares);
}

/** The growth of the busiest master's replication offset under the load, bytes/s. */
function replicationRate({ events, load }: ProjectedRun): number | null {
  const offsets = ofKind(events, 'offset').filter(
    ({ role, atUs }) => role === 'master' && (!load || (atUs >= load.fromUs && atUs <= load.toUs)),
  );
  const rates = [...Map.groupBy(offsets, ({ uid }) => uid).values()].flatMap((samples) => {
    const [first, last] = [samples[0], samples.at(-1)];
    if (!first || !last || last.atUs - first.atUs < 1e6 || last.offset <= first.offset) return [];
    return [((last.offset - first.offset) * 1e6) / (last.atUs - first.atUs)];
  });
  return rates.length === 0 ? null : Math.round(Math.max(...rates));
}

/** Leaves out what cannot happen in this set-up, such as a sync without replicas. */
function unmeasured(
  run: ProjectedRun,
  figures: Pick<Projection, 'save' | 'load' | 'fullSync' | 'copyOnWriteBytes'>,
): readonly string[] {
  const servers = latestProfiles(run);
  const persists = servers.some(
    ({ settings }) => reportedPersistence(settings).acrossCrash !== false,
  );
  const replicates = servers.some(({ master }) => !master);
  const noSave = run.plan.setup.existing
    ? 'No save was timed, because the run sends no BGSAVE to a running set-up. Deploy a copy without --existing'
    : 'No save was timed: BGSAVE was refused, failed or took too long';
  const churn = run.plan.load.dataChurn ? '' : '--data-churn and ';
  const gaps: readonly (readonly [boolean, string])[] = [
    [!figures.save, noSave],
    [
      !figures.load && persists,
      'No server logged a load of its data from disk. That takes a fault such as process-kill, and a Redis that logs to stdout at loglevel notice',
    ],
    [
      !figures.fullSync && replicates,
      'No replica logged a full sync of the data. That takes a fault such as delete-with-claim, and a Redis that logs to stdout at loglevel notice',
    ],
    [
      figures.copyOnWriteBytes === null && (persists || replicates),
      `No server forked under load, so the memory leaves out copy-on-write. Run with ${churn}a fault that causes a full sync or a save`,
    ],
  ];
  return gaps.filter(([applies]) => applies).map(([, text]) => text);
}
