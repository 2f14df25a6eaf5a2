import { rm } from 'node:fs/promises';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { zoneLabels } from '../../model/placement.ts';
import { systemClock } from '../../platform/clock.ts';
import { runProcess } from '../../platform/process.ts';
import { waitFor } from '../../platform/wait.ts';
import type { Undo } from '../provider.ts';
import { giveUpAddresses } from './address-claim.ts';
import { type ContainerRuntime, nodeContainers } from './container-runtime.ts';
import type { KindProgram } from './kind-program.ts';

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
  /** One of its containers, for a cluster whose name the user chose. */
  readonly nodeId?: string | undefined;
}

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
  throw new UsageError(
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
 * @throws InfrastructureError with kind's last message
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
  const reason = /ERROR: ([^\n]*)/.exec(said)?.[1] ?? said.slice(-400);
  const next = /pull image|manifest unknown|not found/i.test(said)
    ? ` Give a node image that can be pulled or is there with --node-image (now ${cluster.nodeImage ?? "kind's default"}).`
    : '';
  throw new InfrastructureError(
    `kind create cluster ${cluster.name} exited ${done.exitCode}: ${reason}.${next} Last output: ${said.slice(-1200)}`,
  );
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

/**
 * Deletes a cluster's containers with their volumes, as `kind delete cluster` does, and our
 * kubeconfig file. Does not need the kind program. Idempotent; resolves when no container is left.
 */
export async function deleteKindCluster(
  program: ContainerRuntime['program'],
  name: string,
  kubeconfig: string,
  signal: AbortSignal,
): Promise<void> {
  await waitFor(
    { what: `kind cluster ${name} to be gone`, timeoutMs: 60_000, everyMs: 250, signal },
    async () => {
      const nodes = await nodeContainers(program, name, signal);
      if (nodes.length === 0) return { done: true, value: null };
      // While a container is still being created after its client was killed, Docker (20.10) lists
      // it for some seconds and yet says that it does not exist. So this needs a loop and not a
      // single call.
      const args = ['rm', '--force', '--volumes', ...nodes.map(({ id }) => id)];
      const { stderr } = await runProcess(program, args, { timeoutMs: 90_000, signal });
      const left = await nodeContainers(program, name, signal);
      if (left.length === 0) return { done: true, value: null };
      const said = stderr.toString('utf8').trim();
      return { done: false, seen: `${left.map((node) => node.name).join(', ')}: ${said}` };
    },
  );
  for (const file of [kubeconfig, stateFileOf(kubeconfig)]) await rm(file, { force: true });
  await giveUpAddresses(name);
}

/**
 * For a creation that was interrupted: the daemon may still create the container that the killed
 * client had requested.
 */
export async function deleteHalfMadeCluster(
  program: ContainerRuntime['program'],
  name: string,
  kubeconfig: string,
  signal: AbortSignal,
): Promise<void> {
  await deleteKindCluster(program, name, kubeconfig, signal);
  await systemClock.sleep(1000, signal);
  await deleteKindCluster(program, name, kubeconfig, signal);
}

/** Deletes a cluster from the journal. It is no error when it is already gone. */
export async function undoKindCluster(undo: Undo, signal: AbortSignal): Promise<void> {
  const { kind, name, provider, kubeconfig, nodeId } = undo as KindClusterUndo;
  if (kind !== 'kind-cluster' || !name.startsWith(clusterPrefix)) {
    throw new InfrastructureError(`not a kind cluster of ours: ${JSON.stringify(undo)}`);
  }
  if (provider !== 'docker' && provider !== 'podman') {
    throw new InfrastructureError(`unknown container program in ${JSON.stringify(undo)}`);
  }
  if (nodeId !== undefined) {
    const nodes = await nodeContainers(provider, name, signal);
    // Our cluster is gone, and another has been created under its name.
    if (nodes.length > 0 && nodes.every(({ id }) => id !== nodeId)) return;
  }
  await deleteKindCluster(provider, name, kubeconfig, signal);
}
