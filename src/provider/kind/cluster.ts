/** Creates and deletes a kind cluster. */
import { rm } from 'node:fs/promises';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { zoneLabels } from '../../model/kube/placement.ts';
import { systemClock } from '../../platform/clock.ts';
import { runProcess } from '../../platform/process.ts';
import { waitFor } from '../../platform/wait.ts';
import type { Undo } from '../provider.ts';
import { giveUpAddresses } from './address-claim.ts';
import { type ContainerRuntime, type NodeContainer, nodeContainers } from './container-runtime.ts';
import type { KindProgram } from './kind-program.ts';
import { holdsLock, releaseLock } from './name-lock.ts';

/** The names of our clusters start with this, because kind cannot label its containers for us. */
export const clusterPrefix = 'rkc-';

const createTimeoutMs = 600_000;
/** How long kind itself waits for the control plane to be ready. */
const readyTimeout = '180s';

export interface KindCluster {
  readonly name: string;
  readonly nodes: number;
  readonly zones?: number | undefined;
  readonly nodeImage: string | null;
  readonly kubeconfig: string;
  /**
   * Node ports to map to free ports on the host's loopback address; empty where node addresses can
   * be reached.
   */
  readonly mappedPorts: readonly number[];
}

export interface KindClusterUndo extends Undo {
  readonly kind: 'kind-cluster';
  readonly name: string;
  readonly provider: ContainerRuntime['program'];
  readonly kubeconfig: string;
  /** While it is being created: the lock under which the containers of its name are ours. */
  readonly lockId?: string;
  /** Once it has been created: its containers. */
  readonly nodeIds?: readonly string[];
  /** Only in the journals of earlier versions: one container of a reused cluster. */
  readonly nodeId?: string | undefined;
}

/** The containers under a cluster's name are those of somebody who does not take our lock. */
export class NameTakenError extends UsageError {}

/** Where a reused cluster's state is kept between runs. */
export const stateFileOf = (kubeconfig: string) => `${kubeconfig}.state.json`;

/** @throws UsageError unless the name has our prefix and is free */
export async function refuseTakenName(
  runtime: ContainerRuntime,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  if (!name.startsWith(clusterPrefix) || !/^[a-z0-9.-]+$/.test(name)) {
    throw new UsageError(`cluster name ${name} must start with ${clusterPrefix}, in [a-z0-9.-]`);
  }
  const nodes = await nodeContainers(runtime.program, name, signal);
  if (nodes.length === 0) return;
  throw new NameTakenError(
    `a kind cluster ${name} exists already (${nodes.map((node) => node.name).join(', ')})`,
  );
}

/**
 * Kubernetes 1.35 and later do not start on cgroup v1, and kind 0.31 and later default to them.
 * kubeadm would say so only after minutes.
 * @throws InfrastructureError that names an image that does start
 */
export function refuseCgroupV1(
  kind: KindProgram,
  runtime: ContainerRuntime,
  nodeImage: string | null,
): void {
  if (!runtime.cgroupV1) return;
  const [, major, minor] = /^v(\d+)\.(\d+)/.exec(kind.version) ?? [];
  // Only the tags of kind's own images are known to be Kubernetes versions.
  const [, kubernetes] = /(?:^|\/)kindest\/node:v1\.(\d+)\./.exec(nodeImage ?? '') ?? [];
  const tooNew =
    nodeImage === null ? Number(major) > 0 || Number(minor) >= 31 : Number(kubernetes) >= 35;
  if (!tooNew) return;
  throw new InfrastructureError(
    `${runtime.program} uses cgroup v1, on which Kubernetes 1.35 and later do not start, and ${nodeImage ?? `the default node image of kind ${kind.version}`} is that new: add --node-image kindest/node:v1.34.3, or switch the host to cgroup v2`,
  );
}

/**
 * @param onStep is told each step that kind has finished, in kind's words
 * @throws InfrastructureError with kind's last message; NameTakenError
 */
export async function createKindCluster(
  kind: KindProgram,
  runtime: ContainerRuntime,
  cluster: KindCluster,
  onStep: (step: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const args = ['create', 'cluster', '--name', cluster.name, '--config', '-'];
  args.push('--kubeconfig', cluster.kubeconfig, '--wait', readyTimeout);
  args.push('--retain'); // or else kind would delete every container of the name when it fails
  if (cluster.nodeImage !== null) args.push('--image', cluster.nodeImage);
  const done = await runProcess(kind.path, args, {
    timeoutMs: createTimeoutMs,
    signal,
    stdin: JSON.stringify(clusterConfig(cluster)), // JSON is YAML
    env: { ...process.env, KIND_EXPERIMENTAL_PROVIDER: runtime.program },
    onStderr: (text) => {
      for (const [, step = ''] of text.matchAll(/✓ ([^\n]*)\n/g)) {
        onStep(step.replace(/[^\x20-\x7e≤]/gu, '').trim());
      }
    },
  });
  if (done.exitCode === 0) return;
  const said = done.stderr.toString('utf8').trim();
  if (/already exist for a cluster|container name .* is already in use/.test(said)) {
    throw new NameTakenError(
      `somebody else has created a kind cluster ${cluster.name} meanwhile; no container was deleted: choose another name`,
    );
  }
  const reason = /ERROR: ([^\n]*)/.exec(said)?.[1] ?? said.slice(-400);
  const next = pullAdvice(said, cluster.nodeImage, runtime.program);
  throw new InfrastructureError(
    `kind create cluster ${cluster.name} exited ${done.exitCode}: ${reason}.${next} Last output: ${said.slice(-1200)}`,
  );
}

/** What to do if kind could not pull its node image; empty for any other failure. */
export function pullAdvice(said: string, image: string | null, program: string): string {
  if (!/pull image|manifest unknown|not found/i.test(said)) return '';
  const other = `a node image that can be pulled or is there with --node-image (now ${image ?? "kind's default"}).`;
  // The codes of the registry's protocol for a missing login and for a rate limit.
  return /toomanyrequests|unauthorized|denied/i.test(said)
    ? ` The registry refused the pull, so run ${program} login before this step, or give ${other}`
    : ` Give ${other}`;
}

/** kind's configuration with one control plane; all other nodes are workers. */
export function clusterConfig({ nodes, zones, mappedPorts }: KindCluster): object {
  const mappings = mappedPorts.map((containerPort) => ({
    containerPort,
    hostPort: 0, // a free one
    listenAddress: '127.0.0.1',
    protocol: 'TCP',
  }));
  const controlPlane = { role: 'control-plane', extraPortMappings: mappings };
  const workers = Array.from({ length: nodes - 1 }, (_, index) => ({
    role: 'worker',
    ...(zones !== undefined && { labels: zoneLabels(index, zones) }),
  }));
  return {
    kind: 'Cluster',
    apiVersion: 'kind.x-k8s.io/v1alpha4',
    nodes: [controlPlane, ...workers],
  };
}

/** Among the containers under a cluster's name, those of the cluster that the record created. */
export function ownNodes(
  { nodeIds, nodeId }: KindClusterUndo,
  nodes: readonly NodeContainer[],
): readonly NodeContainer[] {
  if (nodeIds !== undefined) return nodes.filter(({ id }) => nodeIds.includes(id));
  return nodeId === undefined || nodes.some(({ id }) => id === nodeId) ? nodes : [];
}

/** Whether the record is of a creation that never got the lock, or no longer has it. */
export async function lacksLock(record: KindClusterUndo, signal: AbortSignal): Promise<boolean> {
  const { lockId } = record;
  return lockId !== undefined && !(await holdsLock({ ...record, lockId }, signal));
}

/**
 * Deletes the containers that the record created, with their volumes, and our files of the cluster.
 * Does not need the kind program. Idempotent; resolves when none of them is left.
 */
export async function deleteKindCluster(
  record: KindClusterUndo,
  signal: AbortSignal,
): Promise<void> {
  const { provider, name, kubeconfig, lockId } = record;
  if (!(await lacksLock(record, signal))) {
    await deleteNodes(record, signal);
    if (lockId !== undefined) {
      // The daemon may still create the container that a killed client had requested.
      await systemClock.sleep(1000, signal);
      await deleteNodes(record, signal);
      await releaseLock({ provider, name, lockId }, signal);
    }
  }
  for (const file of [kubeconfig, stateFileOf(kubeconfig)]) await rm(file, { force: true });
  if ((await nodeContainers(provider, name, signal)).length === 0) await giveUpAddresses(name);
}

async function deleteNodes(record: KindClusterUndo, signal: AbortSignal): Promise<void> {
  const { provider, name } = record;
  const list = () => nodeContainers(provider, name, signal);
  const ids = ownNodes(record, await list()).map(({ id }) => id);
  const what = `kind cluster ${name} to be gone`;
  let left = ids;
  // While a container is still being created after its client was killed, Docker (20.10) lists it
  // for some seconds and yet says that it does not exist. So this needs a loop and not a single call.
  await waitFor({ what, timeoutMs: 60_000, everyMs: 250, signal }, async () => {
    if (left.length === 0) return { done: true, value: null };
    const args = ['rm', '--force', '--volumes', ...left];
    const { stderr } = await runProcess(provider, args, { timeoutMs: 90_000, signal });
    const nodes = (await list()).filter(({ id }) => ids.includes(id));
    left = nodes.map(({ id }) => id);
    if (left.length === 0) return { done: true, value: null };
    const said = stderr.toString('utf8').trim();
    return { done: false, seen: `${nodes.map((node) => node.name).join(', ')}: ${said}` };
  });
}

/** Deletes a cluster from the journal. It is no error when it is already gone. */
export async function undoKindCluster(undo: Undo, signal: AbortSignal): Promise<void> {
  const { kind, name, provider } = undo as KindClusterUndo;
  if (kind !== 'kind-cluster' || !name.startsWith(clusterPrefix)) {
    throw new InfrastructureError(`not a kind cluster of ours: ${JSON.stringify(undo)}`);
  }
  if (provider !== 'docker' && provider !== 'podman') {
    throw new InfrastructureError(`unknown container program in ${JSON.stringify(undo)}`);
  }
  await deleteKindCluster(undo as KindClusterUndo, signal);
}
