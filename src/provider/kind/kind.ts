import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { connectKube, type KubeConnection } from '../../kube/client/connection.ts';
import { listObjects, serverVersion } from '../../kube/client/read.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { quantity } from '../../model/text/quantity.ts';
import { waitFor } from '../../platform/wait.ts';
import { type ApiProvider, createApiProvider } from '../kubeconfig/api-provider.ts';
import { awaitEndpoint } from '../kubeconfig/load-balancer.ts';
import { ensureNamespace } from '../kubeconfig/namespace.ts';
import type { NodeAccess } from '../kubeconfig/node-faults.ts';
import type { ImagePulls, ProviderOptions, UndoLog } from '../provider.ts';
import {
  createKindCluster,
  deleteKindCluster,
  type KindCluster,
  type KindClusterUndo,
  NameTakenError,
  refuseCgroupV1,
  refuseTakenName,
} from './cluster.ts';
import {
  type ContainerRuntime,
  findContainerRuntime,
  nodeContainers,
} from './container-runtime.ts';
import { emptyCluster, type Inventory, takeInventory } from './empty-cluster.ts';
import { reachCluster } from './host-access.ts';
import { startHostPulls, tryLoadFromHost } from './host-pulls.ts';
import { type InnerUndos, innerUndos } from './inner-undos.ts';
import { findKind, type KindProgram } from './kind-program.ts';
import { labelRefusals, policyDelayNote, removeKindnetLimits } from './kindnet.ts';
import { createLoadBalancing, mappedNodePorts } from './load-balancer.ts';
import { loadImages, refuseMissingImages } from './load-images.ts';
import { releaseLock, takeLock } from './name-lock.ts';
import { createNodeDisks, type NodeDisks } from './node-disks.ts';
import { createNodeDisturbances, onNode } from './node-disturbance.ts';
import { createNodePower } from './node-power.ts';
import { killFirstScript } from './node-scripts.ts';
import { removeFirewall } from './pod-firewall.ts';
import { podNetwork } from './pod-network.ts';
import { podOnNode } from './pod-on-node.ts';
import { imagesByNode, startPrefetch } from './prefetch.ts';
import { dnsRefusal } from './refuse-dns.ts';
import { nodePulls } from './try-pull.ts';

const mappedPortNote = 'LoadBalancer Services are reached through a node port mapped to this host';

export interface KindOptions extends ProviderOptions {
  /** A unique name that starts with `rkc-`. */
  readonly clusterName: string;
  readonly runId: string;
  /** The number of nodes: one control plane, the others workers. */
  readonly nodes: number;
  /** The number of zones over which the workers are labelled; none by default. */
  readonly zones?: number | undefined;
  /** Null for the image that this version of kind was made for. */
  readonly nodeImage: string | null;
  /** Null for the program on PATH, or else a default version that is downloaded. */
  readonly kindVersion: string | null;
  /** Local images to load into the nodes. */
  readonly loadImages: readonly string[];
  /** The folder for the cluster's kubeconfig; ~/.kube/config is never changed. */
  readonly stateDir: string;
  /** For tests: `mapped` behaves as on hosts that cannot reach container addresses. */
  readonly access?: 'auto' | 'mapped';
}

export interface KindProvider extends ApiProvider {
  /**
   * Another provider on this cluster, whose `dispose` leaves the cluster. What earlier ones deployed
   * is deleted first.
   * @throws InfrastructureError when the cluster cannot be brought back to its first state
   */
  lend(signal: AbortSignal): Promise<ApiProvider>;
}

const addressTimeoutMs = 60_000;
const nodesTimeoutMs = 90_000;
const cleanupTimeoutMs = 90_000;

/** The programs that a cluster needs, and its undo. */
export interface KindHost {
  readonly runtime: ContainerRuntime;
  readonly kind: KindProgram;
  readonly record: KindClusterUndo;
}

/** What depends on whether the cluster ends with the run. */
export interface Attachment {
  /** Called before the run's namespace is created. */
  prepare?(connection: KubeConnection): Promise<void>;
  end(
    run: {
      readonly connection: KubeConnection;
      readonly kept: boolean;
      readonly inner: InnerUndos;
    },
    signal: AbortSignal,
  ): Promise<void>;
}

/**
 * Creates a kind cluster, which `dispose` deletes.
 * @throws InfrastructureError; UsageError for a name that is taken or an image that does not exist
 */
export async function openKind(options: KindOptions): Promise<KindProvider> {
  const { clusterName, undo, signal } = options;
  const host = await findKindHost(options);
  await refuseTakenName(host.runtime, clusterName, signal);
  return withNewCluster(options, host, undo, ({ record, undoId }) =>
    attach(options, host, {
      async end({ kept, inner }, during) {
        if (kept) return; // its undo stays in the journal
        await deleteKindCluster(record, during);
        await inner.goneWithCluster();
        await undo.done(undoId);
      },
    }),
  );
}

/** @throws InfrastructureError; UsageError for an image that does not exist */
export async function findKindHost(options: KindOptions): Promise<KindHost> {
  const { clusterName: name, signal, log } = options;
  const runtime = await findContainerRuntime(signal); // first: without it nothing is downloaded
  const kind = await findKind(options.kindVersion, log, signal);
  refuseCgroupV1(kind, runtime, options.nodeImage);
  await refuseMissingImages(runtime, options.loadImages, signal);
  const folder = join(options.stateDir, 'kind');
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const kubeconfig = join(folder, `${name}.kubeconfig`);
  const record = { kind: 'kind-cluster', name, provider: runtime.program, kubeconfig } as const;
  return { runtime, kind, record };
}

/** A cluster's undo, and its id in the journal. */
interface Recorded {
  readonly record: KindClusterUndo;
  readonly undoId: string;
}

/**
 * Creates the cluster under the lock on its name, and then calls `open`. The undo is in `journal`
 * first, and if anything fails on the way, what was created is deleted at once.
 * @param beforeCreate is called when the name is locked and has no containers
 * @throws UsageError when somebody else gets the name
 */
export async function withNewCluster<T>(
  options: KindOptions,
  host: KindHost,
  journal: UndoLog,
  open: (created: Recorded) => Promise<T>,
  beforeCreate?: () => Promise<void>,
): Promise<T> {
  const { clusterName, loadImages: images, log, signal } = options;
  const { runtime, kind } = host;
  const lock = { ...host.record, lockId: randomUUID() };
  const entries: Recorded[] = [{ record: lock, undoId: await journal.record(lock) }];
  try {
    await takeLock(lock, signal);
    await refuseTakenName(runtime, clusterName, signal);
    await beforeCreate?.();
    await create(options, host);
    const nodes = await nodeContainers(runtime.program, clusterName, signal);
    const record = { ...host.record, nodeIds: nodes.map(({ id }) => id) };
    const created = { record, undoId: await journal.record(record) };
    entries.push(created);
    await releaseLock(lock, signal); // the containers hold the name now
    for (const { undoId } of entries.splice(0, 1)) await journal.done(undoId);
    await loadImages(kind, runtime, clusterName, images, log, signal);
    return await open(created);
  } catch (error) {
    const until = AbortSignal.timeout(cleanupTimeoutMs);
    try {
      // Without the lock, the undo deletes no container.
      if (error instanceof NameTakenError) await releaseLock(lock, until);
      for (const { record, undoId } of entries) {
        await deleteKindCluster(record, until);
        await journal.done(undoId);
      }
    } catch (cause) {
      log(`the cluster ${clusterName} is left for \`clean\`: ${String(cause)}`);
    }
    throw error;
  }
}

function clusterOf(options: KindOptions, { runtime, record }: KindHost): KindCluster {
  const { clusterName: name, nodes, zones, nodeImage } = options;
  const mappedPorts = options.access !== 'mapped' && runtime.direct ? [] : mappedNodePorts;
  return { name, nodes, zones, nodeImage, kubeconfig: record.kubeconfig, mappedPorts };
}

async function create(options: KindOptions, host: KindHost): Promise<void> {
  const { clusterName, nodes, applied = [], signal, log } = options;
  const { runtime, kind } = host;
  log(
    `creating kind cluster ${clusterName} (kind ${kind.version} at ${kind.path}, ${runtime.program} ${runtime.version}, ${nodes} ${nodes === 1 ? 'node' : 'nodes'})`,
  );
  const cluster = clusterOf(options, host);
  const images = imagesByNode(cluster, applied, options.loadImages);
  let prefetch: Disposable | undefined;
  const onStep = (step: string) => {
    log(`kind: ${step}`);
    if (step.startsWith('Preparing nodes'))
      prefetch ??= startPrefetch(runtime.program, images, log);
  };
  await createKindCluster(kind, runtime, cluster, onStep, signal).finally(() =>
    prefetch?.[Symbol.dispose](),
  );
}

/** A provider on a cluster that runs. */
export async function attach(
  options: KindOptions,
  host: KindHost,
  attachment: Attachment,
): Promise<KindProvider> {
  const { clusterName, nodes, namespace, signal, log, undo } = options;
  const { runtime } = host;
  const cluster = clusterOf(options, host);
  const { kubeconfig, mappedPorts } = cluster;
  const access = await reachCluster(runtime, cluster, undo, log, signal);
  const direct = options.access !== 'mapped' && access.direct;
  if (!direct && mappedPorts.length === 0) {
    await access.end(signal);
    throw new InfrastructureError(
      `this host reaches the API of ${clusterName} but not its container's address, so a LoadBalancer cannot be reached: is DOCKER_HOST a remote daemon, or a firewall in the way?`,
    );
  }
  const target = { kubeconfig, context: `kind-${clusterName}` };
  const connection = await connectKube(target);
  try {
    const kubernetes = await serverVersion(connection, signal);
    await attachment.prepare?.(connection);
    await ensureNamespace(connection, namespace, options.runId, signal);
    if (nodes > 1) await nodesReady(connection, nodes, signal);
    const { applied = [], released = [] } = options;
    const hasPolicy = [...applied, ...released].some(({ kind }) => kind === 'NetworkPolicy');
    if (hasPolicy && (await removeKindnetLimits(runtime.program, clusterName, signal)))
      log('removed the resource limits of kindnet, which enforces the NetworkPolicies');
    // An operator, a step or a later run on this cluster may bring the first policy.
    await labelRefusals(runtime.program, clusterName, signal);
    const inner = innerUndos(undo);
    const providerOn = (
      api: KubeConnection,
      end: (kept: boolean, during: AbortSignal) => Promise<void>,
    ) => {
      const assign = createLoadBalancing({
        runtime,
        clusterName,
        connection: api,
        namespace,
        direct,
      });
      const disks = createNodeDisks(runtime, clusterName, inner);
      const provider = createApiProvider({
        environment: {
          provider: 'kind',
          kubernetes,
          fidelity: [...(direct ? [] : [mappedPortNote]), ...(hasPolicy ? [policyDelayNote] : [])],
        },
        connection: api,
        target,
        namespace,
        undo: inner,
        admit: async () => {},
        owns: async () => true, // the cluster is ours as a whole
        narrow: (selector) => selector,
        node: nodeAccess(runtime, inner, cluster, disks),
        endpoint: (service, during, servicePort) =>
          awaitEndpoint(
            {
              connection: api,
              namespace,
              service,
              servicePort,
              timeoutMs: addressTimeoutMs,
              assign: (balancer) => assign(balancer, during, servicePort),
            },
            during,
          ),
        async end(kept, during) {
          if (!kept) await disks.remove(during);
          await end(kept, during);
        },
      });
      const node = `${clusterName}-${nodes > 1 ? 'worker' : 'control-plane'}`;
      const pulls: ImagePulls = {
        refusalOf: nodePulls({ connection: api, node, runId: options.runId }),
        loadFromHost: (image, during) => tryLoadFromHost({ ...host, clusterName }, image, during),
      };
      const ours = { runtime, clusterName };
      const refuseDns = dnsRefusal(ours, inner, provider.list);
      return Object.assign(provider, { pulls, refuseDns }, podNetwork(ours, api));
    };
    const pulls = startHostPulls({ ...host, connection, clusterName, log });
    const owner = providerOn(connection, async (kept, during) => {
      await pulls[Symbol.asyncDispose]();
      await attachment.end({ connection, kept, inner }, during).finally(() => access.end(during));
    });
    let inventory: Inventory | null = null;
    const lend = async (during: AbortSignal) => {
      if (inner.hasPending()) throw new InfrastructureError('an earlier fault was not healed');
      if (nodes > 1) await nodesReady(connection, nodes, during);
      if (inventory === null) inventory = await takeInventory(connection, namespace, during);
      else await emptyCluster(connection, namespace, inventory, during);
      await removeFirewall({ runtime, clusterName }, during);
      return providerOn(await connectKube(target), async () => {});
    };
    return Object.assign(owner, { lend });
  } catch (error) {
    await connection.close();
    await access.end(AbortSignal.timeout(cleanupTimeoutMs)).catch(() => {}); // stays in the journal
    throw error;
  }
}

/** kind's nodes are containers on this host, named like their nodes. */
function nodeAccess(
  runtime: ContainerRuntime,
  undo: UndoLog,
  cluster: KindCluster,
  disks: NodeDisks,
): NodeAccess {
  const disturb = createNodeDisturbances(runtime, undo, `${cluster.name}-control-plane`);
  const power = createNodePower(runtime, undo, cluster.nodes);
  return {
    power,
    disks: {
      provideDisks: disks.provide,
      syncDisks: disks.sync,
      stallDisk: disks.stall,
      cutPower: (node, { healAfterMs }, signal) =>
        power.off(node, healAfterMs, signal, () => disks.shutDown(node, signal)),
      powerLossProof: disks.powerLossProof,
    },
    disturb: (pod, witness, ...rest) =>
      disturb(podOnNode(pod), witness && podOnNode(witness), ...rest),
    async kubeletLog(node, signal) {
      const script = 'journalctl --unit kubelet --output cat --lines 5000 --no-pager';
      return (await onNode(runtime.program, node, script, signal)).stdout.toString('utf8');
    },
    async signal(pod, container, name, signal) {
      const { node, containerId } = podOnNode(pod);
      const script = killFirstScript(containerId(container), name);
      const { exitCode, stderr } = await onNode(runtime.program, node, script, signal);
      if (exitCode === 0) return;
      throw new InfrastructureError(
        `cannot send ${name} to ${container} of pod ${pod.metadata.name} on node ${node}: ${stderr.toString('utf8').trim()}`,
      );
    },
  };
}

/**
 * Waits for all nodes, because kind itself waits only for the control plane, and the pods must not
 * all go to the first worker.
 */
async function nodesReady(
  connection: KubeConnection,
  nodes: number,
  signal: AbortSignal,
): Promise<void> {
  await waitFor(
    {
      what: `${quantity(nodes, 'node')} to be Ready`,
      timeoutMs: nodesTimeoutMs,
      everyMs: 200,
      signal,
    },
    async () => {
      const found = await listObjects(connection, '', 'Node', null, signal);
      const ready = found.filter((node) => {
        const status = node.status as { conditions?: { type: string; status: string }[] };
        return status.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True');
      });
      if (ready.length >= nodes) return { done: true, value: null };
      return { done: false, seen: `${ready.length} of ${found.length} are` };
    },
  );
}
