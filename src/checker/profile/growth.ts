import type { ServerUsage } from '../../model/application/connections.ts';
import { formatMs, momentText } from '../../model/duration.ts';
import { formatBytes } from '../../model/size.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { latestProfiles } from './projection.ts';

type SampledRun = Pick<RunIndex, 'plan' | 'events' | 'faults' | 'load'>;

interface Sample {
  readonly atUs: number;
  readonly count: number;
}

interface Growth {
  readonly first: Sample;
  readonly last: Sample;
  readonly perSecond: number;
}

/** A smaller increase may be a pool that warms up, or the few keys of our load. */
const minIncrease = 20;
/** A count must grow in each of this many parts of its samples. */
const parts = 4;

/** The growth of a count that rose steadily to the end; null if it jumped, fell or levelled off. */
function steadyGrowth(samples: readonly Sample[]): Growth | null {
  // The count stands still until the application has reconnected.
  const firstChange = samples.findIndex(({ count }) => count !== samples[0]?.count);
  const rising = samples.slice(Math.max(0, firstChange - 1));
  const between = (fromPart: number, toPart: number): Growth | null => {
    const [first, last] = [fromPart, toPart].map(
      (part) => rising[Math.ceil((part * (rising.length - 1)) / parts)],
    );
    if (!first || !last || first.atUs === last.atUs) return null;
    return {
      first,
      last,
      perSecond: ((last.count - first.count) * 1e6) / (last.atUs - first.atUs),
    };
  };
  // The first part does not set the pace, because it has the burst of a reconnection.
  const growth = between(1, parts);
  if (!growth || rising.length <= parts) return null;
  if (growth.last.count - growth.first.count < minIncrease) return null;
  for (let part = 1; part < parts; part++) {
    if ((between(part, part + 1)?.perSecond ?? 0) < growth.perSecond / 2) return null;
  }
  const earlierPeak = rising.slice(0, -1).reduce((max, { count }) => Math.max(max, count), 0);
  return growth.last.count >= earlierPeak ? growth : null;
}

/**
 * The samples of each pod's last process, from the end of the last fault to the end of the load.
 * During a fault, a healthy application piles up connections and jobs too.
 */
function usageByPod({ events, faults, load }: SampledRun) {
  const fromUs = faults.reduce(
    (latest, fault) =>
      Math.max(latest, fault.releasedUs ?? (fault.held ? null : fault.injectedUs) ?? fault.endUs),
    0,
  );
  const samples = ofKind(events, 'usage')
    .filter(({ atUs }) => load !== null && atUs >= fromUs && atUs <= load.toUs)
    .flatMap(({ atUs, servers }) => servers.map((server) => ({ atUs, ...server })));
  return [...Map.groupBy(samples, ({ pod }) => pod)].map(([pod, all]) => ({
    pod,
    usage: all.filter(({ runId }) => runId === all.at(-1)?.runId),
    settings: latestProfiles({ events }).find((profile) => profile.pod === pod)?.settings ?? {},
  }));
}

/** Workloads whose connections to a server keep growing, the fastest last. */
export function growingConnections(run: SampledRun) {
  const found = usageByPod(run).flatMap(({ pod, usage, settings }) =>
    connectionGrowths(usage).flatMap(({ workload, growth }) => {
      const maxclients = Number(settings.maxclients);
      const idleSeconds = Number(settings.timeout);
      // The server closes idle connections before they add up to its limit.
      if (idleSeconds > 0 && growth.perSecond * idleSeconds < maxclients) return [];
      const open = usage
        .find(({ atUs }) => atUs === growth.last.atUs)
        ?.workloads.reduce((sum, { connections }) => sum + connections, 0);
      const leftMs = (1000 * Math.max(0, maxclients - (open ?? 0))) / growth.perSecond;
      const limit =
        maxclients > 0 ? `maxclients (${maxclients}) in about ${formatMs(leftMs)}` : 'maxclients';
      return {
        perSecond: growth.perSecond,
        subject: workload,
        message: `The connections of ${workload} grow by ${paceText(growth)} and did not level off. At that pace ${pod} reaches ${limit}, and then refuses new clients`,
        evidence: [`connections of ${workload} to ${pod}: ${growthText(growth)}`],
      };
    }),
  );
  return found.toSorted((a, b) => a.perSecond - b.perSecond);
}

function connectionGrowths(usage: readonly (ServerUsage & Pick<Sample, 'atUs'>)[]) {
  const samples = usage.flatMap(({ atUs, workloads }) =>
    workloads.map(({ workload, pods, connections }) => ({
      atUs,
      workload,
      pods,
      count: connections,
    })),
  );
  return [...Map.groupBy(samples, ({ workload }) => workload)].flatMap(([workload, all]) => {
    // Each pod that connects brings a pool of its own.
    const growth = steadyGrowth(all.filter(({ pods }) => pods === all.at(-1)?.pods));
    return growth ? { workload, growth } : [];
  });
}

/** Masters that fill with keys which their policy may not evict. */
export function unevictableKeys(run: SampledRun) {
  // Our BullMQ load adds a key for each job. Our other loads and the data set add none by now.
  if (run.plan.load.workload === 'bullmq') return [];
  const masters = usageByPod(run).map(({ usage, ...server }) => ({
    ...server,
    samples: usage.flatMap(({ atUs, keysWithoutExpiry: count }) =>
      count === null ? [] : { atUs, count },
    ),
  }));
  const netIncrease = masters.reduce(
    (sum, { samples }) => sum + (samples.at(-1)?.count ?? 0) - (samples[0]?.count ?? 0),
    0,
  );
  return masters.flatMap(({ pod, settings, samples }) => {
    const policy = settings['maxmemory-policy'];
    const maxBytes = Number(settings.maxmemory);
    const growth = policy?.startsWith('volatile-') && maxBytes > 0 ? steadyGrowth(samples) : null;
    // Keys that move between shards are not new.
    if (!growth || netIncrease < (growth.last.count - growth.first.count) / 2) return [];
    return {
      subject: pod,
      message: `Keys without an expiry grow by ${paceText(growth)} on ${pod}, and ${policy} never evicts them. Once they fill maxmemory (${formatBytes(maxBytes)}), Redis refuses writes with OOM`,
      evidence: [
        `${pod} gained ${growth.last.count - growth.first.count} keys without an expiry between ${momentText(growth.first.atUs)} and ${momentText(growth.last.atUs)}`,
      ],
    };
  });
}

function paceText({ perSecond }: Growth): string {
  return `${Number(perSecond.toPrecision(2))} per second`;
}

function growthText({ first, last }: Growth): string {
  return `${first.count} at ${momentText(first.atUs)}, ${last.count} at ${momentText(last.atUs)}`;
}
