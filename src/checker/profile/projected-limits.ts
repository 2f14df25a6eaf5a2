import { footprint } from '../../expectations/capacity.ts';
import { advisedClaimGib, diskNeed } from '../../expectations/claim-size.ts';
import { reportedPersistence } from '../../model/directives.ts';
import { formatMs } from '../../model/duration.ts';
import type { ProbeLimit, ServerProfileEvent } from '../../model/event/profile.ts';
import { formatBytes } from '../../model/size.ts';
import { ofKind } from '../run-index.ts';
import { latestProfiles, type ProjectedRun, type Projection, project } from './projection.ts';

/** How a projection passes one of a server's limits, as the end of a sentence; null if it does not. */
type Rule = (projection: Projection, server: ServerProfileEvent) => string | null;

/** Makes a warning's detector of a rule. Servers with the same limits share one occurrence. */
export function projectionDetector(rule: Rule) {
  return (run: ProjectedRun) => {
    const projection = project(run);
    if (projection === null) return [];
    const { targetBytes, measuredBytes, busyHost } = projection;
    const byText = Map.groupBy(latestProfiles(run), (server) => rule(projection, server));
    return [...byText].flatMap(([text, servers]) =>
      text === null
        ? []
        : {
            message: `Projection: at ${formatBytes(targetBytes)} ${text}`,
            evidence: [
              `scaled from ${formatBytes(measuredBytes)}${busyHost ? ' on a host that was short of CPU' : ''}; limits of ${servers.map(({ pod }) => pod).join(', ')}`,
            ],
          },
    );
  };
}

/** A run that could project nothing must not look as if every limit held. */
export function nothingProjected(run: ProjectedRun) {
  const projection = project(run);
  if (projection === null || projection.residentBytes !== null) return [];
  const message = `Nothing was projected to ${formatBytes(projection.targetBytes)}. ${projection.unmeasured.join('. ')}`;
  return [{ message, evidence: [] }];
}

function killedBy(name: string, probe: ProbeLimit, afterMs: number, loadMs: number) {
  if (probe.whileLoading === 'passes' || loadMs <= afterMs) return null;
  const condition = probe.whileLoading === 'unknown' ? ' if it fails while Redis loads' : '';
  return `loads for about ${formatMs(loadMs)}; the ${name} probe kills the container after ${formatMs(afterMs)}${condition}`;
}

export const loadAgainstProbes: Rule = ({ load, syncLoad }, { container }) => {
  const { startupProbe: startup = null, livenessProbe: liveness = null } = container ?? {};
  // The liveness probe begins only when the startup probe has passed.
  const [name, first] =
    startup && startup.whileLoading !== 'passes'
      ? (['startup', startup] as const)
      : (['liveness', liveness] as const);
  const restart =
    load && first && killedBy(name, first, first.delayMs + first.failingMs, load.projectedMs);
  if (restart) return `a restart ${restart}`;
  const sync =
    syncLoad &&
    liveness &&
    killedBy('liveness', liveness, liveness.failingMs, syncLoad.projectedMs);
  return sync ? `a replica in a full sync ${sync}` : null;
};

/** Redis saves on SIGTERM only when it has save points. */
export const saveAgainstGrace: Rule = ({ save }, { settings, container }) =>
  save && settings.save && container && save.projectedMs > container.graceMs
    ? `the save at shutdown takes about ${formatMs(save.projectedMs)}; the grace period ends after ${formatMs(container.graceMs)}`
    : null;

export const restartAgainstBacklog: Rule = (projection, { settings }) => {
  const { load, replicationBytesPerSecond: rate } = projection;
  // Only an RDB file lets a restarted replica continue from the backlog.
  if (!load || rate === null || reportedPersistence(settings).appendOnly !== false) return null;
  const missedBytes = (rate * load.projectedMs) / 1000;
  const backlogBytes = Number(settings['repl-backlog-size']);
  return missedBytes > backlogBytes
    ? `a restarting replica misses about ${formatBytes(missedBytes)} at this run's write rate; repl-backlog-size is ${formatBytes(backlogBytes)}, so it needs a full sync`
    : null;
};

export const syncAgainstOutputBuffer: Rule = (projection, { settings }) => {
  const { fullSync, replicationBytesPerSecond: rate } = projection;
  // `CLASS HARD SOFT SECONDS` for each class of clients
  const words = settings['client-output-buffer-limit']?.split(' ') ?? [];
  const at = words.findIndex((word) => word === 'slave' || word === 'replica');
  if (!fullSync || rate === null || at < 0) return null;
  const [hardBytes = 0, softBytes = 0, softSeconds = 0] = words.slice(at + 1).map(Number);
  // The master buffers from its fork on, which is after the fixed delay.
  const bufferedBytes = (rate * (fullSync.projectedMs - fullSync.fixedMs)) / 1000;
  // Redis 7 raises a hard limit that is below the backlog's size.
  const hardLimitBytes = Math.max(hardBytes, Number(settings['repl-backlog-size'] ?? 0));
  const passed =
    (hardBytes > 0 && bufferedBytes > hardLimitBytes && formatBytes(hardLimitBytes)) ||
    (softBytes > 0 &&
      bufferedBytes > softBytes + rate * softSeconds &&
      `${formatBytes(softBytes)} for ${softSeconds}s`);
  return passed
    ? `a full sync buffers about ${formatBytes(bufferedBytes)} at this run's write rate; client-output-buffer-limit drops the replica above ${passed}, and the sync starts over`
    : null;
};

export const memoryAgainstLimit: Rule = ({ residentBytes, copyOnWriteBytes }, { container }) => {
  const limitBytes = container?.memoryLimitBytes;
  if (residentBytes === null || !limitBytes) return null;
  if (residentBytes + (copyOnWriteBytes ?? 0) <= limitBytes) return null;
  const fork = copyOnWriteBytes ? ` and ${formatBytes(copyOnWriteBytes)} more during a fork` : '';
  return `a server needs about ${formatBytes(residentBytes)}${fork}; its memory limit is ${formatBytes(limitBytes)}`;
};

export const dataAgainstMaxmemory: Rule = ({ shardBytes }, { settings }) => {
  const maxBytes = Number(settings.maxmemory);
  if (!(maxBytes > 0 && shardBytes > maxBytes)) return null;
  const effect = settings['maxmemory-policy'] === 'noeviction' ? 'rejects writes' : 'evicts keys';
  return `a shard holds about ${formatBytes(shardBytes)}; maxmemory is ${formatBytes(maxBytes)}, above which Redis ${effect}`;
};

export function filesAgainstClaim(
  { shardBytes }: Pick<Projection, 'shardBytes'>,
  { settings, container }: ServerProfileEvent,
): string | null {
  const claimBytes = container?.dataClaimBytes;
  const persistence = {
    appendOnly: reportedPersistence(settings).appendOnly === true,
    snapshots: reportedPersistence(settings).snapshots === true,
  };
  // A file has the keys and values without their overhead in memory.
  const copyBytes = Math.round(shardBytes / footprint);
  const { filesBytes, peakBytes } = diskNeed(copyBytes, persistence);
  if (claimBytes === undefined || peakBytes <= claimBytes) return null;
  return `a claim of ${formatBytes(claimBytes)} is too small. Unless the data compresses, a server's files take about ${formatBytes(filesBytes)}, and ${formatBytes(peakBytes)} while one is rewritten. Request ${advisedClaimGib(copyBytes, persistence)}Gi`;
}

/** The claims against what the servers held with `--data`, because test volumes ignore their size. */
export function dataAgainstClaims({ events }: Pick<ProjectedRun, 'events'>) {
  if (!ofKind(events, 'data-filled').some(({ requested }) => requested)) return [];
  const found = ofKind(events, 'server-profile')
    .toSorted((a, b) => a.memory.dataBytes - b.memory.dataBytes)
    .flatMap((server) => {
      const text = filesAgainstClaim({ shardBytes: server.memory.dataBytes }, server);
      return text === null ? [] : { server, text };
    });
  const largest = found.at(-1);
  if (!largest) return [];
  const message = `With ${formatBytes(largest.server.memory.dataBytes)} in memory, ${largest.text}`;
  const evidence = found.map(
    ({ server }) => `${server.pod} writes to claim ${server.container?.dataClaim}`,
  );
  return [{ message, evidence }];
}
