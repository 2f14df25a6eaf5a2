/** The clients' side of a fault that refuses them: who they are, their new pods, and their return. */
import { isInBackOff } from '../../../checker/applications/workloads/timeline.ts';
import {
  isStillReturning,
  longestRetryMs,
  longestReturnMs,
} from '../../../expectations/client-return.ts';
import { startAllowance } from '../../../expectations/start-allowance.ts';
import { wasEverConnected } from '../../../expectations/workloads/connected.ts';
import type { Hold, Injection, RefusedClients } from '../../../fault/fault.ts';
import { podState } from '../../../kube/pod-state.ts';
import { podSpecOf } from '../../../kube/resolved/objects.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import { DeadlineError, UnfitTargetError } from '../../../model/errors.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { isListed, type PodState, restartsOf, workloadOf } from '../../../model/kube/pod.ts';
import type { DisturbanceProof } from '../../../provider/disturbance.ts';
import { inNamespace } from '../../../provider/in-namespace.ts';
import { hasAddress } from '../../applications/connections/ask-server.ts';
import type { TopologyContext } from '../../context.ts';
import { stallExtension, waitShown } from '../../watch/stall-aware-wait.ts';
import { redisServers } from '../../watch/world.ts';

/** @throws UnfitTargetError when no pod is known to be a client */
export async function findClients(
  context: TopologyContext,
  operators: Injection['operators'],
): Promise<RefusedClients> {
  const spared = await sparedAddresses(context, operators);
  const byServer = await connectedAddresses(context);
  const addresses = [...byServer.values()].flat();
  const declared = declaredClients(context);
  const pods = podsIn(context, 'app', 'other').filter(
    (pod) => hasAddress(pod) && !isListed(pod, spared) && pod.owner?.kind !== 'Job',
  );
  const connected = pods.filter((pod) => isListed(pod, addresses));
  const named = pods.filter((pod) => declared.includes(workloadNameOf(pod)));
  const clients = [...new Set([...connected, ...podsIn(context, 'app'), ...named])];
  const [first] = clients;
  if (!first) {
    throw new UnfitTargetError('no pod is connected to Redis or names its Service or Secret');
  }
  return {
    spared,
    witnessOf(target) {
      // A NetworkPolicy may keep any other pod from this server.
      const own = byServer.get(target.uid) ?? [];
      const client = connected.find((pod) => isListed(pod, own)) ?? first;
      // Take the workload's oldest pod, because a repeated fault replaces the newest.
      const { name, uid } =
        pods.find((pod) => workloadNameOf(pod) === workloadNameOf(client)) ?? client;
      return { name, uid };
    },
    startPods: () => startPods(context, { declared, clients, connected }),
  };
}

function podsIn({ recorder }: TopologyContext, ...parts: readonly string[]): readonly PodState[] {
  return [...recorder.world.pods.values()].flatMap(({ part, pod }) =>
    parts.includes(part) && !pod.terminating ? pod : [],
  );
}

/** The user's workloads that use this Redis, as `KIND/NAME`. */
function declaredClients({ recorder: { events } }: TopologyContext): readonly string[] {
  return (events.findLast((event) => event.kind === 'workloads')?.workloads ?? [])
    .filter(
      (one) => !one.supportsRedis && (one.names !== null || wasEverConnected(events, one.name)),
    )
    .map(({ name }) => name);
}

/** Client addresses by the uid of each server's pod; empty for a server that does not list its clients. */
async function connectedAddresses(context: TopologyContext): Promise<Map<string, string[]>> {
  const entries = redisServers(context).map(async ({ uid, address }) => {
    const reply = await context.observer.connections(address, undefined);
    return [uid, 'addresses' in reply ? Object.keys(reply.addresses) : []] as [string, string[]];
  });
  return new Map(await Promise.all(entries));
}

/**
 * The addresses of peers, operators and the kubelet, which would take a refusal for a dead server.
 */
async function sparedAddresses(
  context: TopologyContext,
  operators: Injection['operators'],
): Promise<readonly string[]> {
  const { provider, signal } = context;
  const own = podsIn(context, 'redis', 'sentinel', 'observer').flatMap(({ ips }) => ips);
  const ofOperators = await Promise.all(
    operators.map(async ({ metadata: { name, namespace = provider.namespace } }) => {
      const pods = await (inNamespace(provider, namespace) ?? provider).list('Pod', null, signal);
      return pods.map(podState).flatMap((pod) => (workloadOf(pod) === name ? pod.ips : []));
    }),
  );
  const nodes = (await provider.list('Node', null, signal))
    .flatMap(({ status }) => asList(asMap(status).addresses).map(asMap))
    .flatMap(({ type, address }) => (type === 'InternalIP' ? String(address) : []));
  // On kind and embedded, a probe comes from the first address of its pod's subnet.
  const gateways = own.map((ip) => ip.replace(/[0-9a-f]+$/, '1'));
  return [...new Set(['127.0.0.1', '::1', ...own, ...ofOperators.flat(), ...nodes, ...gateways])];
}

/** The clients right before the fault. */
interface ClientsBeforeFault {
  readonly declared: readonly string[];
  readonly clients: readonly PodState[];
  readonly connected: readonly PodState[];
}

/** Whether a rollout of this Deployment would run a new pod beside the old ones. */
export function surges({ spec }: KubeObject): boolean {
  const { paused, strategy } = asMap(spec);
  const { type, rollingUpdate } = asMap(strategy);
  const maxSurge = Number.parseInt(String(asMap(rollingUpdate).maxSurge ?? 1), 10);
  return paused !== true && type !== 'Recreate' && maxSurge > 0;
}

/** A database may only inherit Redis's address, and a second pod would share its claim. */
export function mayGetPod(deployment: KubeObject, isConnected: boolean): boolean {
  const hasClaim = asList(podSpecOf(deployment).volumes).some(
    (one) => asMap(one).persistentVolumeClaim,
  );
  return surges(deployment) && (isConnected || !hasClaim);
}

/** The new pods stay until the run ends, so that every check sees them. */
async function startPods(context: TopologyContext, before: ClientsBeforeFault): Promise<Hold> {
  const { provider, signal, progress, state } = context;
  const old = podsIn(context, 'app', 'other');
  const podsOf = (name: string, pods: readonly PodState[] = podsIn(context, 'app', 'other')) =>
    pods.filter((pod) => workloadNameOf(pod) === `Deployment/${name}`);
  const deployments = (await provider.list('Deployment', null, signal)).filter(
    (one) =>
      mayGetPod(one, podsOf(one.metadata.name, before.connected).length > 0) &&
      before.declared.includes(`Deployment/${one.metadata.name}`) &&
      podsOf(one.metadata.name).some(({ ready }) => ready),
  );
  const names = deployments.map(({ metadata }) => metadata.name);
  state.enlarged ??= new Set();
  for (const name of names) {
    const pods = podsOf(name, old);
    const latest = pods.at(-1);
    progress.say(`starting a new pod of Deployment ${name}`);
    // A campaign replaces its extra pod, or it would fill the cluster.
    if (latest && pods.length > 1 && state.enlarged.has(name)) {
      const pod = { name: latest.name, uid: latest.uid };
      await provider.deletePod(pod, { graceSeconds: null, hold: false }, signal);
    } else await provider.scale?.(name, pods.length + 1, signal);
    state.enlarged.add(name);
  }
  const added = (name: string) =>
    podsOf(name).find(({ uid }) => old.every((one) => one.uid !== uid));
  let wasMeasured = false;
  return {
    what: 'the clients',
    async measureDose() {
      wasMeasured = true;
      return newPodsProof(new Map(names.map((name) => [name, added(name)])));
    },
    async release() {
      // Without a measurement the run is ending early.
      if (wasMeasured)
        await awaitReturn(
          context,
          before,
          names.flatMap((name) => added(name) ?? []),
        );
      return null;
    },
  };
}

/** Whether the new pod of each Deployment, by name, has run a container. */
export function newPodsProof(added: ReadonlyMap<string, PodState | undefined>): DisturbanceProof {
  for (const [name, pod] of added) {
    if (pod?.containers.some(({ state, lastExit }) => state !== 'waiting' || lastExit)) continue;
    const why = pod?.reason ? ` (${pod.reason})` : '';
    const detail = `no new pod of Deployment ${name} started during the outage${why}; raise --nodes if it has no room, or the step's duration`;
    return { hit: false, detail };
  }
  const names = [...added.values()].map((pod) => pod?.name).join(', ');
  return { hit: true, detail: names ? `${names} started meanwhile` : 'no client got a new pod' };
}

/**
 * Waits out the back-offs of the kubelet and the clients. They grow with an outage whose length the
 * run chose, so they belong to the fault. A budget of the user's leaves no time for a client's own.
 */
async function awaitReturn(
  context: TopologyContext,
  { clients, connected }: ClientsBeforeFault,
  added: readonly PodState[],
): Promise<void> {
  const { recorder, plan, setup, signal } = context;
  const healedUs = recorder.nowUs();
  const awaited = [...clients.filter(({ ready }) => ready), ...added];
  const now = () => awaited.flatMap(({ uid }) => recorder.world.pods.get(uid)?.pod ?? []);
  const restarts = new Map(now().map((pod) => [pod.uid, restartsOf(pod)]));
  const startedUs = new Map<string, number>();
  const hasBudget = [plan.assert, ...(plan.probes ?? [])].some((one) => one.outageBudgetMs != null);
  const stalledMs = stallExtension(context, longestRetryMs);
  const isPending = (pod: PodState, addresses: readonly string[]): boolean => {
    const wasRestarted = restartsOf(pod) !== restarts.get(pod.uid);
    if (wasRestarted && !startedUs.has(pod.uid)) startedUs.set(pod.uid, recorder.nowUs());
    const wasConnected = connected.some((one) => workloadNameOf(one) === workloadNameOf(pod));
    const isBack = pod.ready && (!wasConnected || isListed(pod, addresses));
    const waitedMs = (recorder.nowUs() - (startedUs.get(pod.uid) ?? healedUs)) / 1000;
    const workloads = setup.objects.filter(({ metadata }) => metadata.name === workloadOf(pod));
    const allowedMs = longestRetryMs + startAllowance(workloads).podMs + stalledMs();
    return isStillReturning(
      { isInBackOff: isInBackOff(pod), wasRestarted, isBack, waitedMs },
      hasBudget && !wasRestarted ? 0 : allowedMs,
    );
  };
  const wait = { what: 'the clients to come back', timeoutMs: longestReturnMs, everyMs: 500 };
  await waitShown(context, wait, async () => {
    const addresses =
      connected.length > 0 ? [...(await connectedAddresses(context)).values()].flat() : [];
    const seen = now()
      .flatMap((pod) => (isPending(pod, addresses) ? pod.name : []))
      .join(', ');
    context.progress.status(`Redis accepts clients again: waiting for ${seen}`);
    return seen === '' ? { done: true, value: null } : { done: false, seen };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError || signal.aborted)) throw error;
  });
}
