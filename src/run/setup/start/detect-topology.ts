import { DeadlineError, UsageError } from '../../../model/errors.ts';
import type { RunEvent } from '../../../model/event.ts';
import type { TopologyName } from '../../../model/plan.ts';
import type { NodeView } from '../../../model/view.ts';
import { recognise, topologyOf } from '../../../topology/catalogue.ts';
import { livePods, type WorldState } from '../../../topology/state.ts';
import type { Topology } from '../../../topology/topology.ts';
import { type ObservedContext, SetupBroken } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';

/**
 * Finds out what the set-up is, from the plan or else from the servers' answers, and records it.
 * @throws UsageError when there are no servers, or when their answers fit several topologies, or not the one in the plan
 * @throws SetupBroken when the servers have nothing to do with each other
 */
export async function detectTopology(context: ObservedContext): Promise<Topology> {
  const { plan, recorder } = context;
  if (livePods(recorder.world).length === 0) {
    throw new UsageError(
      'there is no Redis pod: the manifests ask for none (replicas: 0); ask for as many as are to be tested',
    );
  }
  if (plan.setup.topology === null) await untilRelated(context);
  const found = recognise(recorder.world);
  const seen = found.map(({ displayName: called }) => called).join(' and ');
  const { topology: planned } = plan.setup;
  const [only] = found;
  if (planned !== null) {
    const topology = topologyOf(planned);
    if (found.length === 0 || found.includes(topology)) return topology;
    throw new UsageError(`the plan says topology ${planned}, but the servers are a ${seen}`);
  }
  if (only === undefined || found.length > 1) {
    throw new UsageError(
      `what the servers say of themselves is ${seen === '' ? `no topology of this version (${saidText(recorder.world)})` : `a ${seen} at once`}; --selector KEY=VALUE names the pods that are meant, --topology what they are`,
    );
  }
  const [name] = only.names;
  if (name !== undefined) recorder.record({ kind: 'topology', name });
  return only;
}

/**
 * A server that follows nobody after this long will not be told to any more, ms
 * (docs/design/contract.md).
 */
const aloneMs = 15_000;

/**
 * Several masters outside cluster mode without Sentinels may still be told whom to follow, by a Job
 * or a hook that runs after their start.
 * @throws SetupBroken when that does not happen: then each pod is a Redis server of its own without
 * any copy
 */
async function untilRelated(context: ObservedContext): Promise<void> {
  const { recorder } = context;
  const wait = { what: 'several masters to be told whom to follow', timeoutMs: aloneMs };
  await waitExcludingStalls(context, { ...wait, everyMs: 100 }, () => {
    const { world } = recorder;
    const strangers = strangersIn(world);
    return strangers.length < 2 || recognise(world).length > 0
      ? { done: true, value: undefined }
      : { done: false, seen: strangers.join(', ') };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    const pods = strangersIn(recorder.world);
    throw new SetupBroken(
      `${pods.join(' and ')} are masters without replicas: each has its own data, and a client may reach any of them`,
      { violations: [{ kind: 'too-many-masters', pods, wanted: 1 }] },
    );
  });
}

/**
 * The masters of a set-up in which no server follows another; empty when one does or may still do
 * so.
 */
function strangersIn({ views, sentinels }: WorldState): readonly string[] {
  const servers = [...views.values()];
  const isStranger = ({ server }: NodeView) =>
    server !== null && !server.clusterEnabled && server.replication.role === 'master';
  return sentinels.size === 0 && servers.every(isStranger)
    ? servers.map(({ pod }) => pod).sort()
    : [];
}

/** What each server says that it is, for people. */
function saidText({ views, sentinels }: WorldState): string {
  const said = [...views.values()].map(({ pod, server, status }) =>
    server === null
      ? `${pod}: ${status}`
      : `${pod}: ${server.replication.role}${server.clusterEnabled ? ' in cluster mode' : ''}`,
  );
  return [...said, ...(sentinels.size > 0 ? [`${sentinels.size} Sentinels`] : [])].join(', ');
}

/** The run's topology as far as it is known: from the plan, or from the servers' answers. */
export function topologyNow(
  planned: TopologyName | null,
  events: readonly RunEvent[],
): TopologyName | 'unknown' {
  if (planned !== null) return planned;
  const said = events.findLast((event) => event.kind === 'topology');
  return said?.name ?? 'unknown';
}
