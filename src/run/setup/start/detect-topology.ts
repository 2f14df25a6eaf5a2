import { DeadlineError, UsageError } from '../../../model/errors.ts';
import type { RunEvent } from '../../../model/event.ts';
import type { TopologyName } from '../../../model/plan.ts';
import { quantity } from '../../../model/text/quantity.ts';
import type { NodeView } from '../../../model/view.ts';
import { recognise, topologyOf } from '../../../topology/catalogue.ts';
import { livePods, type WorldState } from '../../../topology/state.ts';
import type { Topology } from '../../../topology/topology.ts';
import { type ObservedContext, SetupBroken } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';

/**
 * Detects the topology, from the plan or else from the servers' replies, and records it.
 * @throws UsageError when there are no servers, or they match several topologies or not the plan's
 * @throws SetupBroken when the servers do not replicate from each other
 */
export async function detectTopology(context: ObservedContext): Promise<Topology> {
  const { plan, recorder } = context;
  if (livePods(recorder.world).length === 0) {
    throw new UsageError(
      'there is no Redis pod: the manifests ask for none (replicas: 0); set replicas to the number to test',
    );
  }
  if (plan.setup.topology === null) await awaitReplication(context);
  const found = recognise(recorder.world);
  const names = found.map(({ displayName }) => displayName).join(' and ');
  const { topology: planned } = plan.setup;
  const [only] = found;
  if (planned !== null) {
    const topology = topologyOf(planned);
    if (found.length === 0 || found.includes(topology)) return topology;
    throw otherTopologyError(planned, names);
  }
  if (only === undefined || found.length > 1) {
    throw new UsageError(
      `the servers match ${names === '' ? `no supported topology (${rolesText(recorder.world)})` : `both a ${names}`}; select the pods with --selector KEY=VALUE, or name the topology with --topology`,
    );
  }
  const [name] = only.names;
  if (name !== undefined) recorder.record({ kind: 'topology', name });
  return only;
}

export function otherTopologyError(planned: TopologyName, found: string): UsageError {
  return new UsageError(`the plan says topology ${planned}, but the servers are a ${found}`);
}

/** A master still standalone after this long stays so. */
const standaloneTimeoutMs = 15_000;

/**
 * Waits for standalone masters to become replicas, as a Job or a hook may arrange after they start.
 * @throws SetupBroken when they stay standalone, each with the only copy of its data
 */
async function awaitReplication(context: ObservedContext): Promise<void> {
  const { recorder } = context;
  const wait = { what: 'standalone masters to start replicating', timeoutMs: standaloneTimeoutMs };
  await waitExcludingStalls(context, { ...wait, everyMs: 100 }, () => {
    const { world } = recorder;
    const masters = standaloneMasters(world);
    return masters.length < 2 || recognise(world).length > 0
      ? { done: true, value: undefined }
      : { done: false, seen: masters.join(', ') };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    const pods = standaloneMasters(recorder.world);
    throw new SetupBroken(
      `${pods.join(' and ')} are masters without replicas: each has its own data, and a client may reach any of them`,
      { violations: [{ kind: 'too-many-masters', pods, wanted: 1 }] },
    );
  });
}

/** The pods of a set-up that has only standalone masters; empty for any other set-up. */
function standaloneMasters({ views, sentinels }: WorldState): readonly string[] {
  const servers = [...views.values()];
  const isStandalone = ({ server }: NodeView) =>
    server !== null && !server.clusterEnabled && server.replication.role === 'master';
  return sentinels.size === 0 && servers.every(isStandalone)
    ? servers.map(({ pod }) => pod).sort()
    : [];
}

/** Each server's reported role, for an error message. */
function rolesText({ views, sentinels }: WorldState): string {
  const reported = [...views.values()].map(({ pod, server, status }) =>
    server === null
      ? `${pod}: ${status}`
      : `${pod}: ${server.replication.role}${server.clusterEnabled ? ' in cluster mode' : ''}`,
  );
  return [...reported, ...(sentinels.size > 0 ? [quantity(sentinels.size, 'Sentinel')] : [])].join(
    ', ',
  );
}

/** The run's topology as far as it is known: from the plan, or from the servers' answers. */
export function topologyNow(
  planned: TopologyName | null,
  events: readonly RunEvent[],
): TopologyName | 'unknown' {
  if (planned !== null) return planned;
  const reported = events.findLast((event) => event.kind === 'topology');
  return reported?.name ?? 'unknown';
}
