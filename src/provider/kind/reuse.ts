import { readFile, rm, writeFile } from 'node:fs/promises';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import type { ApiProvider } from '../kubeconfig/api-provider.ts';
import { ensureNamespace } from '../kubeconfig/namespace.ts';
import type { Undo, UndoLog } from '../provider.ts';
import {
  clusterPrefix,
  deleteKindCluster,
  type KindClusterUndo,
  lacksLock,
  ownNodes,
  refuseTakenName,
  stateFileOf,
} from './cluster.ts';
import { type NodeContainer, nodeContainers } from './container-runtime.ts';
import {
  deleteNewNamespaces,
  emptyCluster,
  type Inventory,
  isSystemNamespace,
  keepsDataOnNode,
  takeInventory,
} from './empty-cluster.ts';
import {
  type Attachment,
  attach,
  findKindHost,
  type KindHost,
  type KindOptions,
  withNewCluster,
} from './kind.ts';
import { removeAddresses } from './load-balancer.ts';
import { loadImages } from './load-images.ts';
import { removeFirewall } from './pod-firewall.ts';

export interface ReuseOptions extends KindOptions {
  /** The cluster's own journal, which this run has to itself. It outlives the run. */
  readonly clusterJournal: UndoLog & {
    pending(): readonly { readonly id: string; readonly undo: Undo }[];
    /** Lets the next run have the cluster. */
    close(): void;
  };
  /** Settles the undos that dead runs have left for an earlier cluster of this name. */
  readonly settleDeadRuns: () => Promise<void>;
  /** Prints a line that stays, whereas `log` only shows the current step. */
  readonly say: (line: string) => void;
  /** Whether the plan has steps that run commands. */
  readonly runsCommands: boolean;
}

/** What one run tells the next about the cluster. */
export interface ClusterState {
  readonly shape: string;
  /** The uids of what the cluster had when it was new. */
  readonly inventory: readonly (string | undefined)[];
  /** Why it cannot be reused; null when it can. */
  readonly unfit: string | null;
}

/**
 * Opens a cluster that outlives the run, and creates it if it is missing. A cluster that may differ
 * from a new one is replaced, since that takes less than a minute and a wrong verdict costs more.
 * @throws UsageError for a cluster that is not ours or has other nodes; InfrastructureError
 */
export async function openReusedKind(options: ReuseOptions): Promise<ApiProvider> {
  const { clusterName, clusterJournal: journal, signal, log } = options;
  const host = await findKindHost(options);
  const { runtime, kind, record } = host;
  const [entry] = journal.pending();
  const nodes = await nodeContainers(runtime.program, clusterName, signal);
  const state = await readState(record.kubeconfig);
  const last = entry?.undo as KindClusterUndo | undefined;
  const createdNothing = last?.provider === runtime.program && (await lacksLock(last, signal));
  const found = { record: createdNothing ? undefined : last, nodes, state };
  const wanted = { ...options, program: runtime.program, shape: shapeOf(options, kind.version) };
  let unfit = obstacleToReuse(found, wanted);
  if (nodes.length === 0) await refuseNamesake(host, signal);
  else if (unfit === null && state !== null) {
    options.say(`reusing kind cluster ${clusterName}`);
    await loadImages(kind, runtime, clusterName, options.loadImages, log, signal);
    try {
      return await attach(options, host, borrowing(options, host, new Set(state.inventory)));
    } catch (error) {
      signal.throwIfAborted();
      unfit = describeError(error);
    }
  }
  if (nodes.length > 0) options.say(`replacing kind cluster ${clusterName}: ${unfit}`);
  for (const { id, undo } of journal.pending()) {
    await deleteKindCluster(undo as KindClusterUndo, signal);
    await journal.done(id);
  }
  await rm(stateFileOf(record.kubeconfig), { force: true });
  await refuseTakenName(runtime, clusterName, signal);
  const open = () => attach(options, host, borrowing(options, host, null));
  return withNewCluster(options, host, journal, open, options.settleDeadRuns);
}

function shapeOf({ nodes, zones, nodeImage }: KindOptions, kindVersion: string): string {
  const image =
    nodeImage === null ? `the node image of kind ${kindVersion}` : `--node-image ${nodeImage}`;
  return `--nodes ${nodes}, ${zones === undefined ? 'no zones' : `--zones ${zones}`} and ${image}`;
}

interface FoundCluster {
  readonly record: KindClusterUndo | undefined;
  readonly nodes: readonly NodeContainer[];
  readonly state: ClusterState | null;
}

/**
 * Why a cluster must be made anew; null when it can be reused.
 * @throws UsageError when it must be left as it is
 */
export function obstacleToReuse(
  { record, nodes, state }: FoundCluster,
  wanted: { clusterName: string; program: string; nodes: number; shape: string },
): string | null {
  const { clusterName, program, shape } = wanted;
  const remedy = 'give --reuse-cluster another name, or remove it with `redis-k8s-chaos clean`';
  if (record !== undefined && record.provider !== program) {
    throw new UsageError(
      `kind cluster ${clusterName} runs on ${record.provider}, and this run on ${program}: ${remedy}`,
    );
  }
  if (nodes.length === 0) return 'it does not exist';
  if (!record || ownNodes(record, nodes).length < nodes.length) {
    throw new UsageError(
      `a kind cluster ${clusterName} exists, but this user did not create it with --reuse-cluster: choose another name`,
    );
  }
  if (state === null) return 'its creation was interrupted';
  if (state.shape !== shape) {
    throw new UsageError(
      `kind cluster ${clusterName} has ${state.shape}, but this run needs ${shape}: ${remedy}`,
    );
  }
  if (state.unfit !== null) return state.unfit;
  // Nodes that are started again may get each other's addresses, which the certificates name.
  const running = nodes.filter((node) => node.running).length;
  return running === wanted.nodes ? null : `${running} of its ${wanted.nodes} nodes are running`;
}

/** Whoever names a cluster of their own expects the run there, and not in a new one beside it. */
async function refuseNamesake({ runtime, record }: KindHost, signal: AbortSignal): Promise<void> {
  const name = record.name.slice(clusterPrefix.length);
  if ((await nodeContainers(runtime.program, name, signal)).length === 0) return;
  throw new UsageError(
    `kind cluster ${name} was not created by --reuse-cluster: choose another name, or run on it with --provider kubeconfig --context kind-${name} --allow-context kind-${name}`,
  );
}

/** What a run does that emptying the cluster would not undo; null when it does nothing like that. */
export function lastingChange(
  run: Pick<ReuseOptions, 'namespace' | 'applied' | 'released' | 'runsCommands'>,
): string | null {
  if (run.runsCommands) return 'ran a command, which may have changed anything';
  const objects = [...(run.applied ?? []), ...(run.released ?? [])];
  // The pods of a hook, or of the set-up before an upgrade, are gone when the cluster is emptied.
  const onNode = objects.find((object) => object.kind === 'Node' || keepsDataOnNode(object));
  if (onNode) return `changed a node with ${onNode.kind} ${onNode.metadata.name}`;
  const namespaces = [
    run.namespace,
    ...objects.flatMap(({ metadata }) => metadata.namespace ?? []),
  ];
  const system = namespaces.find(isSystemNamespace);
  return system === undefined ? null : `deployed to namespace ${system}`;
}

/** One run's use of the cluster; `known` is null for a cluster that has just been created. */
function borrowing(options: ReuseOptions, host: KindHost, known: Inventory | null): Attachment {
  const { clusterName, namespace, runId, signal } = options;
  const { runtime, kind, record } = host;
  let inventory: Inventory = known ?? new Set();
  const save = (unfit: string | null) => {
    const shape = shapeOf(options, kind.version);
    const state: ClusterState = { shape, inventory: [...inventory], unfit };
    return writeFile(stateFileOf(record.kubeconfig), JSON.stringify(state), { mode: 0o600 });
  };
  const empty = (connection: KubeConnection, during: AbortSignal) =>
    emptyCluster(connection, 'default', inventory, during, namespace);
  return {
    async prepare(connection) {
      if (known === null) {
        await ensureNamespace(connection, 'default', runId, signal);
        inventory = await takeInventory(connection, 'default', signal);
      } else {
        await deleteNewNamespaces(connection, inventory, signal); // those that `--keep` has left
        await Promise.all([
          empty(connection, signal),
          removeAddresses(runtime, clusterName, signal),
        ]);
        await removeFirewall({ runtime, clusterName }, signal);
      }
      await save(`run ${runId} was killed, and may have left a fault in place`);
    },
    async end({ connection, kept, inner }, during) {
      const change = inner.hasPending() ? 'could not heal a fault' : lastingChange(options);
      let unfit = change && `run ${runId} ${change}`;
      try {
        // Kubernetes finishes this by itself, and the next run checks the result.
        if (!kept) await deleteNewNamespaces(connection, inventory, during);
        if (!kept && namespace === 'default') await empty(connection, during);
      } catch (error) {
        unfit ??= `run ${runId} could not be removed: ${describeError(error)}`;
      }
      await save(unfit).finally(() => options.clusterJournal.close());
    },
  };
}

/** Null when the file is missing or incomplete. */
function readState(kubeconfig: string): Promise<ClusterState | null> {
  return readFile(stateFileOf(kubeconfig), 'utf8')
    .then((text) => JSON.parse(text) as ClusterState)
    .catch(() => null);
}
