import { findFault } from '../../fault/catalogue.ts';
import { randomOfFault } from '../../fault/draw.ts';
import { missingRights, rights } from '../../kube/client/access.ts';
import { connectKube, type KubeConnection } from '../../kube/client/connection.ts';
import { forwardPort } from '../../kube/client/forward.ts';
import { listObjects } from '../../kube/client/read.ts';
import { runLabel } from '../../kube/labels.ts';
import { podState } from '../../kube/pod-state.ts';
import { describeError } from '../../model/errors.ts';
import { targetRoleText } from '../../model/fault.ts';
import { stepsOf } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import type { Plan } from '../../model/plan.ts';
import type { NodeView } from '../../model/view.ts';
import { examineSentinel } from '../../pod/observer/sentinel-look.ts';
import { examineDataServer } from '../../pod/observer/server-view.ts';
import { openConnection } from '../../redis/open-connection.ts';
import { proxyOf } from '../../source/parts/services/proxy.ts';
import type { Setup } from '../../source/setup.ts';
import { recognise, topologyOf } from '../../topology/catalogue.ts';
import { advance, emptyWorld, type WorldState } from '../../topology/state.ts';
import type { Topology } from '../../topology/topology.ts';
import { isUnasked, whyNoTakeover } from '../fault/inject/only-copy.ts';
import { type RedisServer, redisServers, sentinelServers } from '../watch/world.ts';
import { discoveredServersText } from './found-text.ts';

/** How long one server may take to answer, ms. */
const timeoutMs = 5000;

/**
 * What a run on an existing set-up would find, hit, write and undo if it came now; one line each.
 * Asks every server once, through the API server, and creates and writes nothing.
 */
export async function livePlan(
  plan: Plan,
  setup: Setup,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (setup.tls) return ['the servers use TLS, so their roles are detected only during the run'];
  const { kubeconfig, context } = plan.provider;
  const connection = await connectKube({ kubeconfig, context, deploys: true });
  try {
    const forwarding = rights('', 'pods/portforward', 'get', 'create');
    if ((await missingRights(connection, setup.namespace, forwarding, signal)).length > 0) {
      return ['unread, because asking the servers needs get and create on pods/portforward'];
    }
    return linesOf(plan, setup, await worldNow(connection, setup, signal));
  } finally {
    await connection.close();
  }
}

async function worldNow(
  connection: KubeConnection,
  setup: Setup,
  signal: AbortSignal,
): Promise<WorldState> {
  const pods = await listObjects(connection, setup.namespace, 'Pod', null, signal);
  const world = pods.map(podState).reduce((state, pod) => {
    const part = setup.existing?.get(workloadOf(pod)) ?? 'other';
    return advance(state, { kind: 'pod', atUs: 0, pod, part });
  }, emptyWorld);
  const seen = { recorder: { world }, setup };
  const ask = (kind: 'data' | 'sentinel') => (server: RedisServer) =>
    viewOf(connection, setup, server, kind, signal);
  const views = await Promise.all([
    ...redisServers(seen).map(ask('data')),
    ...sentinelServers(seen).map(ask('sentinel')),
  ]);
  return views.reduce((state, view) => advance(state, { kind: 'view', atUs: 0, view }), world);
}

async function viewOf(
  connection: KubeConnection,
  { namespace, password, user, sentinelPassword }: Setup,
  { pod, uid, port, address }: RedisServer,
  kind: 'data' | 'sentinel',
  signal: AbortSignal,
): Promise<NodeView> {
  const isSentinel = kind === 'sentinel';
  const identity = { pod, uid, address, ...(isSentinel ? { kind: 'sentinel' as const } : {}) };
  await using forward = await forwardPort(connection, { namespace, pod, port }, signal);
  try {
    const server = await openConnection({
      address: { host: forward.host, port: forward.port },
      password: isSentinel ? (sentinelPassword ?? password) : password,
      username: isSentinel ? null : user,
      borrowed: isSentinel,
      connectTimeoutMs: timeoutMs,
      commandTimeoutMs: timeoutMs,
      signal,
    });
    try {
      const poller = await (isSentinel ? examineSentinel(server) : examineDataServer(server));
      return { ...identity, status: 'ok', error: null, ...poller.read(await poller.ask()) };
    } finally {
      server.close();
    }
  } catch (error) {
    signal.throwIfAborted();
    return { ...identity, status: 'unreachable', error: describeError(error), server: null };
  }
}

/** The lines of the live plan for a given state of the servers. Pure. */
export function linesOf(
  plan: Plan,
  setup: Pick<Setup, 'app' | 'objects' | 'redisPorts' | 'sentinelPorts'>,
  world: WorldState,
): readonly string[] {
  const [seen] = recognise(world);
  const topology = plan.setup.topology === null ? seen : topologyOf(plan.setup.topology);
  if (!topology) return ['the running servers match no supported topology'];
  const found = discoveredServersText({ recorder: { world }, setup }, topology);
  if (plan.faults.assertOnly) return [found, 'would only observe, and write no key'];
  const page = setup.app.own ? '' : `, and request the page of Service ${setup.app.service}`;
  return [
    found,
    firstFaultText(plan, setup.objects, world, topology),
    `would write keys that begin with rkc:${page}`,
    `would undo at its end (or \`clean\` would): its keys, its holds, and what it applied, all labelled ${runLabel}`,
  ];
}

/** Describes only the first fault, because later targets depend on its outcome. */
function firstFaultText(
  plan: Plan,
  objects: readonly KubeObject[],
  world: WorldState,
  topology: Topology,
): string {
  const { faults, load, seed } = plan;
  const [step] = stepsOf(faults);
  const { fault, target } = step;
  try {
    const victims = findFault(fault).choose({
      topology,
      world,
      target,
      number: 1,
      turn: 1,
      key: load.key ?? 'hits',
      proxy: proxyOf(objects)?.name ?? null,
      random: randomOfFault(seed, 1),
      recordDraw: () => {},
    });
    const targets = victims.map((victim) => `${victim.pod} (${targetRoleText(victim)})`).join(', ');
    const begin = `would begin with ${fault} of ${targets || 'nothing'}, if nothing changes until then`;
    const [master] = victims;
    const why = master && isUnasked(plan, step) && whyNoTakeover(topology, world, step, master);
    return why
      ? `${begin}; but ${why}, so the run refuses unless it has an append-only file on a volume that outlives the pod`
      : begin;
  } catch (error) {
    return `could not begin with ${fault} now: ${describeError(error)}`;
  }
}
