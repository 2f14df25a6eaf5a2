import { applyObjects } from '../../kube/client/apply.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { KubeApiError } from '../../kube/client/errors.ts';
import { evictPod } from '../../kube/client/evict.ts';
import { execInPod } from '../../kube/client/exec.ts';
import { type Forward, forwardPort } from '../../kube/client/forward.ts';
import { podLogs, readPodLog } from '../../kube/client/logs.ts';
import { applyNodeLabels } from '../../kube/client/node-labels.ts';
import { probeCounts } from '../../kube/client/probe-counts.ts';
import { knownResource, listObjects, listResource } from '../../kube/client/read.ts';
import { refreshPod } from '../../kube/client/refresh-pod.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { providerTraits } from '../../model/provider-traits.ts';
import { capabilitiesOf } from '../capabilities.ts';
import type { PodRef } from '../disturbance.ts';
import type { ClusterProvider } from '../in-namespace.ts';
import type { HoldRef, Provider, ProviderEnvironment, Releases, UndoLog } from '../provider.ts';
import { deleteClaimsOf } from './claims.ts';
import { createHolds } from './hold.ts';
import type { Endpoint } from './load-balancer.ts';
import { type NodeAccess, nodeFaults } from './node-faults.ts';
import { ownPods, type PodOwnership } from './own-pods.ts';
import { podRuns } from './pod-runs.ts';
import type { Reaper } from './reaper.ts';
import { removeSelected } from './removal.ts';
import { createScaling } from './scaling.ts';

/** A provider that uses a real API server. */
export interface ApiProvider extends Provider {
  /** The kubeconfig in use, for inspecting a kept set-up; null for the default. */
  readonly kubeconfig: string | null;
}

interface ApiProviderOptions extends PodOwnership {
  readonly environment: ProviderEnvironment;
  readonly connection: KubeConnection;
  readonly target: Releases['target'];
  readonly namespace: string;
  readonly undo: UndoLog;
  /** Throws when objects must not be applied, before anything is. */
  readonly admit: (objects: readonly KubeObject[], signal: AbortSignal) => Promise<void>;
  /** Left out when the cluster is ours and ends with us. */
  readonly releases?: Releases;
  /** Restricts the selector that `remove` uses. */
  readonly narrow: (selector: string) => string;
  readonly endpoint: (
    service: string,
    signal: AbortSignal,
    servicePort?: number,
  ) => Promise<Endpoint>;
  /** Releases holds when we no longer can; left out when the cluster ends with us. */
  readonly reaper?: Reaper;
  /** As in Provider; left out where every LoadBalancer gets an address. */
  readonly forwardService?: NonNullable<Provider['forwardService']>;
  /** What can be done on the pods' nodes; left out when we must not enter them. */
  readonly node?: NodeAccess;
  /**
   * Ends what was started; `kept` is true after `keep()`. Called once, after all holds were
   * released.
   */
  readonly end: (kept: boolean, signal: AbortSignal) => Promise<void>;
}

const disposeTimeoutMs = 120_000;

/**
 * Everything that kind and kubeconfig share, which is all except how they get a cluster and
 * addresses.
 */
export function createApiProvider(options: ApiProviderOptions): ApiProvider {
  const { connection, namespace, environment, target, undo } = options;
  const capabilities = capabilitiesOf[environment.provider];
  const pods = ownPods(connection, namespace, options);
  const holds = createHolds(connection, {
    provider: environment.provider,
    namespace,
    target,
    undo,
    ...(options.reaper && { guard: options.reaper.guard }),
  });
  const scaling = createScaling(connection, {
    provider: environment.provider,
    namespace,
    target,
    undo,
  });
  const leftOut: string[] = [];
  const others = new Map<string, ApiProvider>();
  const forwards: Forward[] = [];
  let kept = false;
  let disposing: Promise<void> | null = null;

  async function deletePod(
    pod: PodRef,
    { graceSeconds, hold: withHold, ...allowed }: Parameters<Provider['deletePod']>[1],
    signal: AbortSignal,
  ): Promise<HoldRef | null> {
    await pods.refuseOthers(pod, 'delete', signal);
    const hold = withHold ? await holds.put(pod, allowed, signal) : null;
    const resource = knownResource('Pod');
    try {
      const there = await deleteObject(connection, namespace, resource, pod, graceSeconds, signal);
      if (there) return hold;
      throw new KubeApiError(`delete pod ${pod.name}`, 404, 'NotFound', `uid ${pod.uid} is gone`);
    } catch (error) {
      // The pod was not deleted, so it must not stay held. If this fails too, the undo is still in
      // the journal.
      if (hold) await holds.release(hold, AbortSignal.timeout(5000)).catch(() => {});
      throw error;
    }
  }

  async function end(): Promise<void> {
    const signal = AbortSignal.timeout(disposeTimeoutMs);
    try {
      await holds.releaseAll(signal);
      await scaling.restoreAll(signal);
      for (const other of others.values()) await other.dispose();
    } finally {
      options.reaper?.close();
      await Promise.all(forwards.map((forward) => forward[Symbol.asyncDispose]()));
      await options.end(kept, signal).finally(() => connection.close());
    }
  }

  function inNamespace(name: string): ApiProvider {
    if (name === namespace) return provider;
    // The connection and the cluster end with this provider.
    const shared = { connection: { ...connection, close: async () => {} }, end: async () => {} };
    const other = others.get(name) ?? createApiProvider({ ...options, ...shared, namespace: name });
    others.set(name, other);
    return other;
  }

  const provider: ApiProvider = {
    name: environment.provider,
    traits: providerTraits[environment.provider],
    namespace,
    kubeconfig: target.kubeconfig,
    releases: options.releases ?? { target, missingRights: async () => [], admit: async () => {} },
    capabilities,
    environment: () => ({
      ...environment,
      fidelity: [...environment.fidelity, ...leftOut],
    }),
    ...(environment.provider === 'kind' && ({ inNamespace } satisfies Partial<ClusterProvider>)),
    ...(environment.provider === 'kind' && {
      labelNode: (node, labels, signal) => applyNodeLabels(connection, node, labels, signal),
      refreshPod: (pod, signal) => refreshPod(connection, namespace, pod, signal),
    }),
    async apply(objects, signal) {
      for (const { kind, metadata } of objects) {
        if (metadata.namespace === undefined || metadata.namespace === namespace) continue;
        throw new UsageError(
          `${kind} ${metadata.name} is in namespace ${metadata.namespace}, but the run works in ${namespace}`,
        );
      }
      await options.admit(objects, signal);
      for (const { apiVersion, kind, metadata } of await applyObjects(
        connection,
        namespace,
        objects,
        signal,
      )) {
        leftOut.push(
          `${kind} ${metadata.name} was left out: this provider does not serve ${apiVersion}`,
        );
      }
    },
    remove: (selector, signal) =>
      removeSelected(connection, namespace, options.narrow(selector), signal),
    list: (kind, selector, signal) =>
      kind === 'Pod'
        ? pods.list(selector, signal)
        : listObjects(connection, namespace, kind, selector, signal),
    allPods: (signal) => listObjects(connection, namespace, 'Pod', null, signal),
    listEverywhere: (kind, signal) =>
      listResource(connection, null, { ...knownResource(kind), kind }, null, signal),
    exec: (pod, container, argv, options, signal) =>
      execInPod(connection, { ...options, namespace, pod, container, argv }, signal),
    logs: (pod, container, how, signal) =>
      podLogs(connection, { namespace, pod, container }, how, signal),
    readLog: ({ name, uid }, container, how, signal) =>
      readPodLog(connection, { namespace, pod: name, uid, container }, how, signal),
    probeCounts: (node, signal) => probeCounts(connection, { node, namespace }, signal),
    deletePod,
    async evictPod(pod, signal) {
      await pods.refuseOthers(pod, 'evict', signal);
      return evictPod(connection, namespace, pod, signal);
    },
    ...(capabilities.has('claim-delete') && {
      async deleteClaims(pod: PodRef, signal: AbortSignal) {
        await pods.refuseOthers(pod, 'delete the claims of', signal);
        return deleteClaimsOf(connection, namespace, pod, signal);
      },
    }),
    ...(options.node && nodeFaults(environment.provider, options.node, pods)),
    ...(capabilities.has('workload-scale') && { scale: scaling.scale }),
    release: (hold, signal) => holds.release(hold, signal),
    endpoint: options.endpoint,
    async forward(pod, port, signal) {
      await podRuns(connection, namespace, pod, signal);
      const forward = await forwardPort(connection, { namespace, pod, port }, signal);
      forwards.push(forward);
      return forward;
    },
    ...(options.forwardService && { forwardService: options.forwardService }),
    keep() {
      kept = true;
    },
    dispose() {
      disposing ??= end();
      return disposing;
    },
  };
  return provider;
}
