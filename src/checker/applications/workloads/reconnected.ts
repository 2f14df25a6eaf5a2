/** After a fault that closed every client's connections, only the servers' lists show who came back. */
import { traitsOf } from '../../../fault/catalogue.ts';
import { connectedPods, type ServerConnections } from '../../../model/application/connections.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import { formatMs } from '../../../model/duration.ts';
import { isLasting } from '../../../topology/state.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../../run-index.ts';
import { connectionsBefore } from '../connections/reconnections.ts';
import { workloadsServingProbe } from '../probes/serving-workloads.ts';
import type { Outcome } from './outcome.ts';
import type { WorkloadTimeline } from './timeline.ts';

/**
 * The result of a workload that has fewer connected pods than it should; null for any other. It is
 * no failure, because an idle pool connects only at its next use.
 */
export function judgeMissingConnections(
  run: RunIndex,
  fault: IndexedFault,
  { name, podsBefore, pods }: WorkloadTimeline,
): Outcome | null {
  if (!traitsOf(fault).refusesClients || isUsed(run, fault, name)) return null;
  const connected = (servers: readonly Pick<ServerConnections, 'workloads'>[]): number =>
    Math.max(0, ...servers.map((one) => connectedPods(one, name)));
  const listed = connectionsBefore(run, fault)?.servers ?? [];
  const before = connected(listed.filter(({ role }) => role !== 'sentinel'));
  // The fault leaves the connections to Sentinels open.
  const isServer = ({ pod }: { readonly pod: string }): boolean =>
    fault.targets.some((one) => one.pod === pod);
  const lasting = pods.filter(isLasting).length;
  // Where every pod was connected, the one that the fault has added must be too.
  const wanted = before >= podsBefore.length ? lasting : Math.min(before, lasting);
  if (before === 0 || fault.releaseUs === null) return null;
  const { releaseUs, endUs } = fault;
  const looks = [...ofKind(run.events, 'usage'), ...ofKind(run.events, 'connections-recovered')]
    .filter(({ atUs }) => atUs > releaseUs && atUs <= endUs)
    .map(({ servers }) => connected(servers.filter(isServer)));
  const most = Math.max(0, ...looks);
  if (most >= wanted) return null;
  const who = most === 0 ? 'none of its pods' : `only ${most} of its ${wanted} pods`;
  const time = formatMs((endUs - releaseUs) / 1000);
  return {
    verdict: 'inconclusive',
    doubt: 'ambiguous',
    text: `was connected before the outage, but ${who} in the ${time} after it; its client may have given up, or connects only when it is used; a --probe or event lines would tell`,
  };
}

/** Whether the load or a probe reaches the workload, so that another check sees whether it works. */
function isUsed({ plan }: RunIndex, fault: IndexedFault, name: string): boolean {
  const probed = (plan.probes ?? []).flatMap(({ target }) => workloadsServingProbe(fault, target));
  const loaded = [...fault.before.pods.values()].flatMap(({ part, pod }) =>
    part === 'app' ? workloadNameOf(pod) : [],
  );
  return [...probed, ...loaded].includes(name);
}
