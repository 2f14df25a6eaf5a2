import { applyObjects } from '../../kube/client/apply.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { podLogs } from '../../kube/client/logs.ts';
import { knownResource } from '../../kube/client/read.ts';
import { resourcePath } from '../../kube/client/resource.ts';
import { runLabel } from '../../kube/labels.ts';
import { smallPod } from '../../kube/own-pods/small-pod.ts';
import { readPodBundle } from '../../kube/shipped-files.ts';
import { DeadlineError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import {
  ReaperCutOffError,
  reaperLabels,
  reaperProof,
  reaperStatusPrefix,
} from '../../model/reaper.ts';
import { type Clock, systemClock } from '../../platform/clock.ts';
import { waitFor } from '../../platform/wait.ts';
import type { HoldRef } from '../provider.ts';
import { podRuns } from './pod-runs.ts';

/**
 * If the lease is not renewed for this long, the runner has died (pod/reaper.ts measures it), ms.
 */
const silenceMs = 30_000;
const renewEveryMs = 5000;
/** Time for several requests of the reaper, and for its new Role to take effect. */
const proofTimeoutMs = 30_000;
const container = 'reaper';

/** Releases our holds when we no longer can. */
export interface Reaper {
  /** Starts the reaper early, because the first hold has to wait for it. */
  start(signal: AbortSignal): Promise<void>;
  /**
   * Call it before holding the pod. From then on the hold ends when we do.
   * @throws ReaperCutOffError when the reaper runs but does not reach the API server
   */
  guard(hold: HoldRef, signal: AbortSignal): Promise<void>;
  /** Ends the heartbeat. Its objects have the run's label and are removed with the others. */
  close(): void;
}

/**
 * A small pod in the user's cluster that may patch the held pods and nothing else. It releases them
 * when our lease has not been renewed for 30 s.
 */
export function createReaper(
  connection: KubeConnection,
  options: {
    readonly namespace: string;
    readonly runId: string;
    readonly image: string;
    /** Changes the reaper's objects so that the cluster admits them. */
    readonly admitted?: (
      objects: readonly KubeObject[],
      signal: AbortSignal,
    ) => Promise<readonly KubeObject[]>;
  },
): Reaper {
  const { namespace, runId, image } = options;
  const name = `rkc-reaper-${runId}`;
  const held: HoldRef[] = [];
  let started: Promise<void> | null = null;
  let beat: NodeJS.Timeout | null = null;

  const renew = async (signal: AbortSignal) => {
    await connection.send(
      {
        method: 'PATCH',
        path: resourcePath(knownResource('Lease'), namespace, name),
        contentType: 'application/merge-patch+json',
        // MicroTime has six digits.
        body: { spec: { renewTime: new Date().toISOString().replace('Z', '000Z') } },
        what: `renew lease ${name}`,
        timeoutMs: renewEveryMs,
      },
      signal,
    );
  };
  const make = async (signal: AbortSignal) => {
    await applyObjects(connection, namespace, allowance({ name, runId, held }), signal);
    const objects = reaperObjects({ name, runId, image, program: await readPodBundle() });
    const admitted = (await options.admitted?.(objects, signal)) ?? objects;
    await applyObjects(connection, namespace, admitted, signal);
    await podRuns(connection, namespace, name, signal);
  };

  const start = (signal: AbortSignal) => {
    started ??= make(signal);
    return started;
  };

  return {
    start,
    async guard(hold, signal) {
      await start(signal);
      // Asked for each hold, because the set-up's NetworkPolicies come after the reaper's start.
      await awaitReaperProof(connection, namespace, name, signal);
      // This comes first, so that nobody finds the new hold in an expired lease.
      await renew(signal);
      held.push(hold);
      const allowed = allowance({ name, runId, held });
      await applyObjects(connection, namespace, allowed, signal);
      // If one renewal fails, the next follows. If all fail, the hold ends early, and the run sees
      // the pod return.
      beat ??= setInterval(
        () => void renew(new AbortController().signal).catch(() => {}),
        renewEveryMs,
      );
    },
    close() {
      if (beat) clearInterval(beat);
      beat = null;
    },
  };
}

/**
 * Waits until the reaper's last request, for a lease that only its own Role lets it read, succeeded.
 * @throws ReaperCutOffError with the reaper's own words and the ways out
 */
export async function awaitReaperProof(
  connection: KubeConnection,
  namespace: string,
  pod: string,
  signal: AbortSignal,
  clock: Clock = systemClock,
): Promise<void> {
  let status = 'nothing';
  const what = `pod ${pod} to reach the API server`;
  await waitFor({ what, timeoutMs: proofTimeoutMs, everyMs: 500, signal, clock }, async () => {
    const log = await podLogs(connection, { namespace, pod, container }, {}, signal);
    const last = log.split('\n').findLast((line) => line.startsWith(reaperStatusPrefix));
    status = last?.slice(reaperStatusPrefix.length) ?? status;
    return status === reaperProof
      ? { done: true, value: undefined }
      : { done: false, seen: status };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    const label = Object.entries(reaperLabels).flat().join('=');
    throw new ReaperCutOffError(
      `the reaper (pod ${pod}) cannot read its lease from the API server (it says: ${status}), so it could not release a held pod if this process died, and the run stops before the hold. Allow egress to the API server for pods with the label ${label} in namespace ${namespace}, or run with --hold none`,
      { cause: error },
    );
  });
}

interface Named {
  readonly name: string;
  readonly runId: string;
}

/** The lease with the list of held pods, and the right to patch exactly these. */
function allowance({ name, runId, held }: Named & { held: readonly HoldRef[] }): KubeObject[] {
  const labels = { [runLabel]: runId };
  const pods = [...new Set(held.map(({ pod }) => pod))];
  return [
    {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name, labels, annotations: { 'redis-k8s-chaos/held': JSON.stringify(held) } },
      spec: { holderIdentity: runId, leaseDurationSeconds: silenceMs / 1000 },
    },
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'Role',
      metadata: { name, labels },
      rules: [
        // Without names, the rule would apply to all pods.
        ...(pods.length > 0
          ? [{ apiGroups: [''], resources: ['pods'], resourceNames: pods, verbs: ['get', 'patch'] }]
          : []),
        {
          apiGroups: ['coordination.k8s.io'],
          resources: ['leases'],
          resourceNames: [name],
          verbs: ['get'],
        },
      ],
    },
  ];
}

function reaperObjects({
  name,
  runId,
  image,
  program,
}: Named & { readonly image: string; readonly program: string }): KubeObject[] {
  const metadata = { name, labels: { [runLabel]: runId } };
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name },
      subjects: [{ kind: 'ServiceAccount', name }],
    },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'pod.cjs': program } },
    smallPod({
      metadata: { name, labels: { ...metadata.labels, ...reaperLabels } },
      image,
      program: container,
      bundle: name,
      env: [
        { name: 'POD_NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
        { name: 'LEASE', value: name },
        { name: 'SILENCE_MS', value: String(silenceMs) },
      ],
      spec: { serviceAccountName: name },
    }),
  ];
}
