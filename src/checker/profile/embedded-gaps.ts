import { hasBitnamiModules, hasBundledModules } from '../../expectations/image-modules.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import { reportedPersistence } from '../../model/directives.ts';
import type { ServerProfileEvent } from '../../model/event/profile.ts';
import { formatBytes } from '../../model/size.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** From this share of the limit on, a fork that copies every page does not fit. */
const tightShare = 0.5;

function simulatedServers({ events }: Pick<RunIndex, 'events'>): readonly ServerProfileEvent[] {
  return ofKind(events, 'server-profile').filter(({ container }) => container?.simulated);
}

/** The server that came closest to its memory limit; undefined when none has a limit. */
function tightestMemory(run: Pick<RunIndex, 'events'>) {
  return simulatedServers(run)
    .flatMap(({ pod, memory: { residentBytes, copyOnWriteBytes }, container }) => {
      const limitBytes = container?.memoryLimitBytes;
      if (!limitBytes) return [];
      return {
        share: (residentBytes + copyOnWriteBytes) / limitBytes,
        text: `${pod} had ${formatBytes(residentBytes)} resident and ${formatBytes(copyOnWriteBytes)} of copy-on-write under a limit of ${formatBytes(limitBytes)}`,
      };
    })
    .toSorted((a, b) => b.share - a.share)[0];
}

/** Why the run cannot pass: a server survived only because nothing enforced its limit. */
export function unenforcedLimit(run: Pick<RunIndex, 'events'>): string | null {
  for (const { pod, memory, container } of simulatedServers(run)) {
    const [usedBytes, limitBytes] = [memory.privateBytes ?? 0, container?.memoryLimitBytes];
    if (limitBytes && usedBytes > limitBytes)
      return `${pod} used ${formatBytes(usedBytes)} of private memory under a memory limit of ${formatBytes(limitBytes)}, which the embedded provider does not enforce; raise the limit, or run with --provider kind`;
  }
  return null;
}

/** The warning, which also counts shared pages and copy-on-write. */
export function exceededMemoryLimit(run: Pick<RunIndex, 'events'>) {
  const tightest = tightestMemory(run);
  if (!tightest || tightest.share <= 1) return [];
  const message =
    'A server needed more memory than its limit, which the embedded provider does not enforce. On a cluster, expect an OOM kill. Leave room above maxmemory for a fork, and confirm with --provider kind';
  return [{ message, evidence: [tightest.text] }];
}

/**
 * No local program has the modules of Redis 8's images. Bitnami's chart loads them, and the user's
 * workloads may call them. Embedded refuses any other set-up that names one.
 */
function missingModules(run: Pick<RunIndex, 'events'>): readonly string[] {
  const pods = new Set(simulatedServers(run).map(({ pod }) => pod));
  const hasApps = run.events.some(
    (one) => one.kind === 'workloads' || (one.kind === 'app' && !one.own),
  );
  const image = ofKind(run.events, 'pod')
    .flatMap(({ pod }) => (pods.has(pod.name) ? pod.containers : []))
    .find(({ image }) => (hasApps && hasBundledModules(image)) || hasBitnamiModules(image))?.image;
  return image ? [`The modules of ${image} are missing: Search, JSON, time series and Bloom`] : [];
}

/** What the embedded provider cannot show and this set-up depends on, a sentence each. */
export function embeddedGaps(run: Pick<RunIndex, 'events' | 'faults'>): readonly string[] {
  const servers = simulatedServers(run);
  const memory = tightestMemory(run);
  const unowned = servers.find(({ container }) => container?.needsWritableClaim);
  const powerLoss = run.faults.find((fault) => traitsOf(fault).losses === 'power');
  const appending = servers.find(
    ({ faultId, pod, settings, container }) =>
      reportedPersistence(settings).appendOnly &&
      container?.dataClaim &&
      run.faults.some(
        ({ id, name, targets }) =>
          id === faultId &&
          traitsOf({ name }).losses === 'power' &&
          targets.some((target) => target.pod === pod),
      ),
  );
  return [
    ...(memory && memory.share > tightShare && memory.share <= 1
      ? [`Memory limits are not enforced, and a fork under more writes may not fit: ${memory.text}`]
      : []),
    ...missingModules(run),
    ...(unowned
      ? [
          `Any user may write to a claim. ${unowned.pod} runs without root and without fsGroup, so it may be unable to write to a volume that belongs to root`,
        ]
      : []),
    ...(powerLoss && appending
      ? [
          `Unsynced bytes survive ${powerLoss.name}. A real power loss may cut off or tear the end of the append-only file of ${appending.pod}`,
        ]
      : []),
  ];
}
