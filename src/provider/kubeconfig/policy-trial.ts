/** The API server accepts a NetworkPolicy whether or not anything enforces it, so we try one. */
import { applyObjects } from '../../kube/client/apply.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { podLogs } from '../../kube/client/logs.ts';
import { knownResource, listObjects } from '../../kube/client/read.ts';
import { type Destinations, narrowed } from '../../kube/egress.ts';
import { runLabel } from '../../kube/labels.ts';
import { withContainers } from '../../kube/own-pods/own-pod.ts';
import { smallPod } from '../../kube/own-pods/small-pod.ts';
import { podState } from '../../kube/pod-state.ts';
import { readPodBundle } from '../../kube/shipped-files.ts';
import { DeadlineError, InfrastructureError } from '../../model/errors.ts';
import { asList } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { trialPorts } from '../../model/policy-trial.ts';
import { type Clock, systemClock } from '../../platform/clock.ts';
import { waitFor } from '../../platform/wait.ts';
import type { Admission } from './admission/admission.ts';
import { podRuns } from './pod-runs.ts';

export interface TrialPlace extends Pick<Admission, 'ownPods'> {
  readonly connection: KubeConnection;
  readonly namespace: string;
  readonly runId: string;
  readonly image: string;
}

const trialLabel = 'redis-k8s-chaos/trial';
const container = 'trial';
/** For the network plugin to learn of the policy and the pod. */
const enforcementMs = 15_000;
/** One connection may fail by chance. A round takes a second where the policy drops packets. */
const roundsNeeded = 2;

/** Node starts too slowly to see a pod's first moment, so a shell dials before it and prints as a round does. */
function diallingFirst(pod: KubeObject): KubeObject {
  const script = `bash -c ': </dev/tcp/$TARGET/${trialPorts.forbidden}' && echo 010 & exec "$@"`;
  return withContainers(pod, (one) => ({
    ...one,
    command: ['sh', '-c', script, 'sh', ...asList(one.command)],
  }));
}

export function unconfinable(why: string): InfrastructureError {
  return new InfrastructureError(
    `the pods of your set-up cannot be confined on this cluster, so none was started: ${why}. Use --provider kind, or set \`confine: false\` (--confine=false) if they may reach whatever this namespace reaches`,
  );
}

/**
 * Has one of our pods connect to two ports of another, under a policy that allows only the first.
 * @returns the addresses of a pod, and whether the policy lapsed for a moment
 * @throws InfrastructureError unless the policy is seen to decide
 */
export async function tryPolicy(
  { connection, namespace, runId, image, ownPods }: TrialPlace,
  { apiServers, needsApi }: Pick<Destinations, 'apiServers'> & { readonly needsApi: boolean },
  signal: AbortSignal,
): Promise<{ readonly podIps: readonly string[]; readonly hasLapsed: boolean }> {
  const metadataOf = (role: string) => ({
    name: `rkc-trial-${role}-${runId}`,
    labels: { [runLabel]: runId, [trialLabel]: role },
  });
  const [source, target, bundle] = [metadataOf('source'), metadataOf('target'), metadataOf('app')];
  const list = (kind: string) =>
    listObjects(connection, namespace, kind, `${runLabel}=${runId},${trialLabel}`, signal);
  const start = async (metadata: typeof source, address: string): Promise<void> => {
    const object = smallPod({
      metadata,
      image,
      program: container,
      bundle: bundle.name,
      env: [{ name: 'TARGET', value: address }],
      spec: { automountServiceAccountToken: false },
    });
    await applyObjects(
      connection,
      namespace,
      await ownPods([address ? diallingFirst(object) : object], signal),
      signal,
    );
    await podRuns(connection, namespace, metadata.name, signal);
  };
  const policy = (metadata: typeof source, rules: object) => ({
    apiVersion: knownResource('NetworkPolicy').apiVersion,
    kind: 'NetworkPolicy',
    metadata,
    spec: { podSelector: { matchLabels: metadata.labels }, ...rules },
  });
  const ports = [trialPorts.allowed, ...apiServers.map(({ port }) => port)].map((port) => ({
    port,
  }));
  const egress = narrowed({ ports }, { runId, apiServers, podIps: [] });
  const objects = [
    policy(source, { policyTypes: ['Egress'], egress }),
    // Only the source's egress may decide, also before the plugin knows that pod.
    policy(target, { ingress: [{}] }),
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: bundle,
      data: { 'pod.cjs': await readPodBundle() },
    },
  ];
  await applyObjects(connection, namespace, objects, signal);
  await start(target, '');
  const podIps = (await list('Pod')).flatMap((pod) => podState(pod).ips);
  await start(source, podIps[0] ?? '');
  const read = () => podLogs(connection, { namespace, pod: source.name, container }, {}, signal);
  const hasLapsed = await judgeTrial(read, needsApi, signal);
  for (const kind of ['Pod', 'NetworkPolicy', 'ConfigMap'])
    for (const { metadata } of await list(kind)) {
      const object = { name: metadata.name, uid: metadata.uid ?? '' };
      await deleteObject(connection, namespace, knownResource(kind), object, 0, signal);
    }
  return { podIps, hasLapsed };
}

/**
 * Waits for a series of rounds as the policy wants them.
 * @returns whether a forbidden connection was made before, other than the pod's first
 */
export async function judgeTrial(
  readLog: () => Promise<string>,
  needsApi: boolean,
  signal: AbortSignal,
  clock: Clock = systemClock,
): Promise<boolean> {
  let rounds: readonly string[] = [];
  const leaks = (round: string): boolean => round[1] === '1';
  const holds = (round: string): boolean => round.startsWith(needsApi ? '101' : '10');
  const wait = { what: 'a trial policy to hold', timeoutMs: enforcementMs, everyMs: 250 };
  const hasLapsed = await waitFor({ ...wait, signal, clock }, async () => {
    rounds = (await readLog()).match(/^[01]{3}$/gm) ?? [];
    return rounds.slice(-roundsNeeded).filter(holds).length === roundsNeeded
      ? { done: true, value: rounds.some(leaks) }
      : { done: false, seen: rounds.at(-1) ?? 'nothing' };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    const last = rounds.slice(-roundsNeeded);
    if (last.some(leaks))
      throw unconfinable(
        'the cluster let a connection through that a trial NetworkPolicy forbids, so it enforces none, or another policy allows more',
      );
    throw unconfinable(
      needsApi && last.includes('100')
        ? 'a trial NetworkPolicy cut our pod off from the API server, which your pods may need; the network plugin must match that server by its address, and the run finds all its addresses only if it may list endpointslices in namespace default'
        : 'two of our pods made no connection that a trial NetworkPolicy allows, so the trial proves nothing',
    );
  });
  if (leaks(rounds[0] ?? ''))
    throw unconfinable(
      "the cluster applies a NetworkPolicy to a new pod only after its start, and let our pod's first connection through; its network plugin may have a stricter mode",
    );
  return hasLapsed;
}
