/** What the servers themselves reported as wrong. */
import { isOfReplica } from '../../expectations/log-lines.ts';
import type { Span } from '../../model/duration.ts';
import type { RunEvent } from '../../model/event.ts';
import { quantity } from '../../model/text/quantity.ts';
import {
  type CountedError,
  type FailedSync,
  type ForeignAddress,
  isRefusal,
} from '../../model/verdict/diagnosis.ts';
import type { NodeView } from '../../model/view.ts';
import { isName } from '../../topology/host.ts';
import type { WorldState } from '../../topology/state.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

const byPod = (a: NodeView, b: NodeView) => a.pod.localeCompare(b.pod, 'en', { numeric: true });

/** What the replicas that end without a link have logged about it, and their masters. */
export function failedSyncs(world: WorldState, events: readonly RunEvent[]): readonly FailedSync[] {
  const views = [...world.views.values()].sort(byPod);
  // A replica whose sync fails again and again is loading for much of the time, and one with
  // another password tells nothing but in its log.
  const replicas = views.filter(
    ({ server, status }) =>
      status === 'loading' || status === 'refused' || server?.replication.masterLink === 'down',
  );
  const isFollowed = ({ uid, pod }: NodeView) =>
    replicas.some(({ server, status }) => {
      const host = server?.replication.masterHost ?? null;
      if (host === null) return status === 'loading';
      if (!isName(host)) return world.pods.get(uid)?.pod.ips.includes(host);
      // A Service's name may lead to any master.
      const [label] = host.split('.');
      return label === pod || !views.some((other) => other.pod === label);
    });
  const masters = views.filter(
    (view) => view.server?.replication.role === 'master' && isFollowed(view),
  );
  const excerpts = ofKind(events, 'log-excerpt').filter(({ about }) => about === 'sync');
  const logged = (role: FailedSync['role']) => (view: NodeView) => {
    const all = excerpts.findLast(({ uid }) => uid === view.uid)?.lines ?? [];
    // A promoted replica has also logged the loss of its own master.
    const lines = role === 'master' ? all.filter((line) => !isOfReplica(line)) : all;
    return lines.length > 0 ? [{ pod: view.pod, role, lines }] : [];
  };
  return [...replicas.flatMap(logged('replica')), ...masters.flatMap(logged('master'))];
}

/** By how much each counter of INFO errorstats rose, over the servers that answered afterwards. */
export function countedErrors(
  events: readonly RunEvent[],
  fault: IndexedFault,
): readonly CountedError[] {
  const profiles = ofKind(events, 'server-profile').filter(({ faultId }) => faultId === fault.id);
  const ranBefore = [...fault.before.views.values()].map(({ server }) => server?.runId);
  const rises = profiles.flatMap(({ stage, pod, runId, errorCounts = {} }) => {
    const before = profiles.find((one) => one.stage === 'before' && one.runId === runId);
    // Without a first reading, the errors of a server that ran already may be of any age.
    if (stage !== 'after' || (!before && ranBefore.includes(runId))) return [];
    return Object.entries(errorCounts).map(([name, now]) => {
      const earlier = before?.errorCounts?.[name] ?? 0;
      return { name, pod, count: now < earlier ? now : now - earlier }; // CONFIG RESETSTAT
    });
  });
  return summed(rises);
}

const maxDenials = 3;

/** The entries of ACL LOG that a fault's span added to, a sentence each. */
export function denialsAfter(events: readonly RunEvent[], fault: IndexedFault): readonly string[] {
  const profiles = ofKind(events, 'server-profile').filter(({ faultId }) => faultId === fault.id);
  const ranBefore = [...fault.before.views.values()].map(({ server }) => server?.runId);
  const rises = profiles.flatMap(({ stage, pod, runId, denials = [] }) => {
    const before = profiles.find((one) => one.stage === 'before' && one.runId === runId);
    if (stage !== 'after' || (!before && ranBefore.includes(runId))) return [];
    const earlier = (before?.denials ?? []).map(({ text, count }) => ({ text, count: -count }));
    return [...Map.groupBy([...denials, ...earlier], ({ text }) => text)].map(([name, same]) => ({
      name,
      pod,
      count: same.reduce((sum, { count }) => sum + count, 0),
    }));
  });
  return summed(rises)
    .slice(0, maxDenials)
    .map(({ name, pods }) => `${pods.join(', ')} denied ${name}`);
}

/** The refusals that the servers counted from their last reading before a period to the last in it. */
export function countedRefusals(
  { events, plan }: Pick<RunIndex, 'events' | 'plan'>,
  { fromUs, toUs }: Span,
): readonly CountedError[] {
  const readings = [...ofKind(events, 'error-counts'), ...ofKind(events, 'server-profile')]
    .filter(({ atUs }) => atUs <= toUs)
    .sort((a, b) => a.atUs - b.atUs);
  const rises = [...Map.groupBy(readings, ({ runId }) => runId).values()].flatMap((same) => {
    const first = same.findLast(({ atUs }) => atUs <= fromUs);
    const { pod = '', errorCounts = {} } = same.at(-1) ?? {};
    const hasRestarted = readings.some((one) => one.pod === pod && one.atUs <= fromUs);
    // The errors of a server that is older than the run may be of any age.
    if (!first && plan.setup.existing && !hasRestarted) return [];
    return Object.entries(errorCounts)
      .filter(([name]) => isRefusal(name))
      .map(([name, now]) => ({ name, pod, count: now - (first?.errorCounts?.[name] ?? 0) }));
  });
  return summed(rises);
}

export function countedText({ name, count, pods }: CountedError): string {
  return `Redis counted ${quantity(count, `${name} error`)} on ${pods.join(', ')}`;
}

function summed(
  rises: readonly { readonly name: string; readonly pod: string; readonly count: number }[],
): readonly CountedError[] {
  const risen = rises.filter(({ count }) => count > 0);
  return [...Map.groupBy(risen, ({ name }) => name)]
    .map(([name, same]) => ({
      name,
      count: same.reduce((sum, { count }) => sum + count, 0),
      pods: same.map(({ pod }) => pod),
    }))
    .sort((a, b) => b.count - a.count);
}

/**
 * The addresses that clients are sent to and that no pod has. A host name or a load balancer counts
 * only if the run found no server there.
 */
export function foreignAddresses(world: WorldState): readonly ForeignAddress[] {
  const podIps = new Set([...world.pods.values()].flatMap(({ pod }) => pod.ips));
  const dials = [...world.announced.values()].flat();
  const dialOf = (address: string) => dials.findLast(({ announced }) => announced === address);
  const views = [...world.views.values(), ...world.sentinels.values()].sort(byPod);
  const foreign = views.flatMap((view) =>
    announcedBy(view).flatMap(({ ip, port }) => {
      const address = `${ip}:${port}`;
      const dial = dialOf(address);
      if (ip === '' || ip === '?' || podIps.has(ip) || dial?.answeredId) return [];
      return isName(ip) && !dial ? [] : [{ address, pod: view.pod }];
    }),
  );
  return [...Map.groupBy(foreign, ({ address }) => address)].map(([address, same]) => ({
    address,
    by: [...new Set(same.map(({ pod }) => pod))],
    error: dialOf(address)?.error ?? null,
  }));
}

/** A node's own address and the masters of its slots, or the masters that a Sentinel names. */
function announcedBy({ server, sentinel }: NodeView): readonly { ip: string; port: number }[] {
  return [
    ...(server?.nodes.filter(({ flags }) => flags.includes('myself')) ?? []),
    ...(server?.slots.flatMap(({ nodes }) => nodes.slice(0, 1)) ?? []),
    ...(sentinel?.masters ?? []),
  ];
}
