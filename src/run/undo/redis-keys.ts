import { applyObjects } from '../../kube/client/apply.ts';
import { connectKube, type KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { KubeApiError } from '../../kube/client/errors.ts';
import { podLogs } from '../../kube/client/logs.ts';
import { getObject, knownResource, listObjects } from '../../kube/client/read.ts';
import { runLabel } from '../../kube/labels.ts';
import { podState } from '../../kube/pod-state.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { referencesOf } from '../../kube/resolved/references.ts';
import { describeError, InfrastructureError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import { quantity } from '../../model/text/quantity.ts';
import { waitFor } from '../../platform/wait.ts';
import type { SweepResult } from '../../pod/data/key-sweep.ts';
import { openAdmission } from '../../provider/kubeconfig/admission/admission.ts';
import type { Undo } from '../../provider/provider.ts';
import { keyPrefixOf, keysLeftText } from '../../redis/run-keys.ts';
import type { TopologyContext } from '../context.ts';
import { podsOf, serverOf } from '../watch/world.ts';
import { FinalUndoError } from './undo-errors.ts';

/** How to delete a run's keys from servers that outlive it. It holds no secret. */
interface KeysUndo extends Undo {
  readonly kind: 'redis-keys';
  readonly kubeconfig: string | null;
  readonly context: string;
  readonly namespace: string;
  readonly runId: string;
  readonly prefix: string;
  /** The workloads of the servers, whose pods may have other names and addresses by then. */
  readonly workloads: readonly string[];
  /** The entries of the set-up's `redisPorts`. */
  readonly ports: readonly (readonly [string, number])[];
  /** The observer's pod, which refers to the run's Secrets for its login. */
  readonly template: KubeObject;
}

interface Cluster {
  readonly connection: KubeConnection;
  readonly namespace: string;
  readonly signal: AbortSignal;
}

/** The 45 s in which an observer may delete the data set, and time for a busy node. */
const goneTimeoutMs = 120_000;
/** A server that a fault has just stopped may need this long to come back. */
const serversTimeoutMs = 30_000;
const startTimeoutMs = 60_000;
/** SCAN reads roughly a million keys a second. */
const sweepTimeoutMs = 300_000;
const everyMs = 250;

/** Null unless the servers are the user's own and outlive the run. */
export function keysUndoOf(context: TopologyContext): KeysUndo | null {
  const { plan, setup, provider, runId, recorder } = context;
  const template = setup.applied.find(
    ({ kind, metadata }) => kind === 'Pod' && metadata.name === setup.observerPod,
  );
  const target = provider.releases?.target;
  if (!plan.setup.existing || !template || !target) return null;
  return {
    kind: 'redis-keys',
    ...target,
    namespace: provider.namespace,
    runId,
    prefix: keyPrefixOf(runId),
    workloads: [...new Set(podsOf(recorder.world, 'redis').map(workloadOf))],
    ports: [...setup.redisPorts],
    template,
  };
}

/**
 * Ends the run's pods, which would write its keys again, and then deletes the keys from a pod of its
 * own, so that it does not matter whether the observer still lives. Idempotent.
 * @throws FinalUndoError when a retry cannot help
 */
export async function undoKeys(
  given: Undo,
  signal: AbortSignal,
  say: (line: string) => void,
): Promise<void> {
  const undo = given as KeysUndo;
  const { kubeconfig, context, namespace, prefix } = undo;
  let connection: KubeConnection | null = null;
  try {
    connection = await connectKube({ kubeconfig, context, deploys: true });
    const cluster = { connection, namespace, signal };
    await endOwnPods(cluster, undo.runId);
    await requireOwnObjects(cluster, undo.template);
    const { deleted, failures } = await sweep(cluster, undo, await serverAddresses(cluster, undo));
    if (failures.length > 0) {
      const Failure = failures.every(({ lasting }) => lasting)
        ? FinalUndoError
        : InfrastructureError;
      throw new Failure(failures.map(({ message }) => message).join('; '));
    }
    if (deleted > 0) say(`deleted ${deleted.toLocaleString('en')} keys ${prefix}…`);
  } catch (cause) {
    const Failure = cause instanceof FinalUndoError ? FinalUndoError : InfrastructureError;
    throw new Failure(keysLeftText(prefix, describeError(cause)));
  } finally {
    await connection?.close();
  }
}

async function endOwnPods(cluster: Cluster, runId: string): Promise<void> {
  const { connection, namespace, signal } = cluster;
  const list = (kind: string) =>
    listObjects(connection, namespace, kind, `${runLabel}=${runId}`, signal);
  const remove = (kind: string, objects: readonly KubeObject[]) =>
    Promise.all(
      objects.map(({ metadata: { name, uid = '' } }) =>
        deleteObject(connection, namespace, knownResource(kind), { name, uid }, null, signal),
      ),
    );
  for (const kind of ['Deployment', 'Job']) {
    const objects = await list(kind).catch((error: unknown) => {
      // A run has the right to list every kind that it creates.
      if (error instanceof KubeApiError && error.status === 403) return [];
      throw error;
    });
    await remove(kind, objects);
  }
  const what = "the run's own pods to be gone";
  await waitFor({ what, timeoutMs: goneTimeoutMs, everyMs, signal }, async () => {
    const pods = await list('Pod');
    if (pods.length === 0) return { done: true, value: null };
    await remove(
      'Pod',
      pods.filter(({ metadata }) => !metadata.deletionTimestamp),
    );
    return { done: false, seen: pods.map(({ metadata }) => metadata.name).join(', ') };
  });
}

/** @throws FinalUndoError when the program or the login of the pod was deleted */
async function requireOwnObjects(cluster: Cluster, pod: KubeObject): Promise<void> {
  const { connection, namespace, signal } = cluster;
  for (const { kind, name } of containersIn(pod).flatMap(referencesOf)) {
    if (await getObject(connection, namespace, knownResource(kind), name, signal)) continue;
    throw new FinalUndoError(`the run's ${kind} ${name}, which their deletion needs, is gone`);
  }
}

/** The servers' addresses once all are ready; after the deadline, those of all that have one. */
async function serverAddresses(cluster: Cluster, undo: KeysUndo): Promise<readonly string[]> {
  const { connection, namespace, signal } = cluster;
  const untilMs = performance.now() + serversTimeoutMs;
  const what = `pods of ${undo.workloads.join(', ')} to have addresses`;
  return await waitFor({ what, timeoutMs: serversTimeoutMs, everyMs, signal }, async () => {
    const pods = (await listObjects(connection, namespace, 'Pod', null, signal))
      .map(podState)
      .filter((pod) => undo.workloads.includes(workloadOf(pod)))
      .filter(({ phase }) => phase !== 'Failed' && phase !== 'Succeeded');
    const addresses = pods.flatMap((pod) => serverOf(pod, new Map(undo.ports))?.address ?? []);
    const areReady = pods.every(({ ready, terminating }) => ready && !terminating);
    const isComplete = pods.length > 0 && addresses.length === pods.length;
    return isComplete && (areReady || performance.now() >= untilMs)
      ? { done: true, value: addresses }
      : { done: false, seen: `${addresses.length} of ${quantity(pods.length, 'pod')} have one` };
  });
}

/** The observer's pod with another program. It keeps the labels that network policies admit. */
function sweepPod(undo: KeysUndo, addresses: readonly string[]): KubeObject {
  const { template, runId, prefix } = undo;
  const spec = asMap(template.spec);
  const { readinessProbe: _, ports: __, ...container } = asMap(asList(spec.containers)[0]);
  const env = [
    ...asList(container.env),
    { name: 'RKC_KEY_PREFIX', value: prefix },
    { name: 'RKC_SERVERS', value: addresses.join(',') },
  ];
  const command = [...asList(container.command).slice(0, -1), 'remove-keys'];
  return {
    ...template,
    metadata: { ...template.metadata, name: `rkc-remove-keys-${runId}` },
    spec: {
      ...spec,
      terminationGracePeriodSeconds: 1,
      containers: [{ ...container, name: 'remove-keys', command, env }],
    },
  };
}

async function sweep(
  { connection, namespace, signal }: Cluster,
  undo: KeysUndo,
  addresses: readonly string[],
): Promise<SweepResult> {
  const wanted = sweepPod(undo, addresses);
  const { name } = wanted.metadata;
  const admitted = await openAdmission(connection, namespace).ownPods([wanted], signal);
  await applyObjects(connection, namespace, admitted, signal);
  let hasStarted = false;
  const moreMs = () => (hasStarted ? sweepTimeoutMs : 0);
  const what = `pod ${name} to delete them`;
  await waitFor({ what, timeoutMs: startTimeoutMs, everyMs, signal, moreMs }, async () => {
    const found = await getObject(connection, namespace, knownResource('Pod'), name, signal);
    if (found === null) throw new InfrastructureError(`pod ${name} was deleted`);
    const { phase, reason, containers } = podState(found);
    hasStarted ||= phase === 'Running';
    // A mesh's proxy keeps the pod running.
    const hasEnded = containers.some(
      (one) => one.name === 'remove-keys' && one.state === 'terminated',
    );
    return hasEnded || phase === 'Succeeded' || phase === 'Failed'
      ? { done: true, value: null }
      : { done: false, seen: reason ?? containers[0]?.reason ?? phase };
  });
  const at = { namespace, pod: name, container: 'remove-keys' };
  const lastLine = (await podLogs(connection, at, {}, signal)).trim().split('\n').at(-1) ?? '';
  try {
    return JSON.parse(lastLine) as SweepResult;
  } catch {
    throw new InfrastructureError(`pod ${name} ended without a result: ${lastLine}`);
  }
}
