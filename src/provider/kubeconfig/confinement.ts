/** Keeps the pods from the user's files inside the run, on a cluster whose nodes are not ours. */
import { isIP } from 'node:net';
import { applyObjects } from '../../kube/client/apply.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { KubeApiError } from '../../kube/client/errors.ts';
import { knownResource, listObjects } from '../../kube/client/read.ts';
import {
  confined,
  confinedLabel,
  confiningLabel,
  confiningPolicies,
  type Destinations,
  opensMore,
  podLabelsOf,
} from '../../kube/egress.ts';
import { runLabel } from '../../kube/labels.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { systemClock } from '../../platform/clock.ts';
import type { Provider } from '../provider.ts';
import { type TrialPlace, tryPolicy, unconfinable } from './policy-trial.ts';

interface ConfinementOptions extends TrialPlace {
  /** All that the run may deploy. */
  readonly planned: readonly KubeObject[];
  /** Whether this is a pod, workload or policy that we add. */
  readonly isOwn: (object: KubeObject) => boolean;
  readonly ended: AbortSignal;
}

/** Helm and an upgrade add and drop policies at moments that we do not know, so ours follow them. */
const followEveryMs = 250;

/** The provider, with a `confine` that must be called before anything is applied. */
export function withConfinement<P extends Provider>(provider: P, options: ConfinementOptions): P {
  const { connection, namespace, runId, isOwn, ended } = options;
  const planned = options.planned.filter((object) => !isOwn(object));
  const pods = planned
    .map(podLabelsOf)
    .filter((labels) => labels !== null)
    .map((labels) => ({ ...labels, [confinedLabel]: runId }));
  let open: Destinations = { runId, apiServers: [], podIps: [] };
  let started: Promise<void> | null = null;
  const gaps = new Set<string>();
  const policies = (signal: AbortSignal) =>
    listObjects(connection, namespace, 'NetworkPolicy', null, signal);

  const foreignOpenings = async (labels: readonly JsonMap[], signal: AbortSignal) =>
    (await policies(signal))
      .filter(({ metadata }) => metadata.labels?.[runLabel] !== runId)
      .filter((policy) => labels.some((one) => opensMore(policy, one, open)))
      .map(
        ({ metadata }) =>
          `NetworkPolicy ${metadata.name}, which the run did not deploy, lets your pods reach more than DNS and the API server`,
      );

  async function follow(signal: AbortSignal): Promise<void> {
    const all = await policies(signal);
    const ours = all.filter(({ metadata }) => metadata.labels?.[confiningLabel] === runId);
    const others = all.filter((one) => !ours.includes(one));
    const wanted = confiningPolicies(pods, others, open);
    const missing = without(wanted, ours);
    if (missing.length > 0) await applyObjects(connection, namespace, missing, signal);
    const resource = knownResource('NetworkPolicy');
    for (const { name, uid = '' } of without(ours, wanted).map(({ metadata }) => metadata))
      await deleteObject(connection, namespace, resource, { name, uid }, null, signal);
  }

  async function start(signal: AbortSignal): Promise<void> {
    open = { ...open, apiServers: await apiServersOf(connection, signal) };
    // No trial shows this, because we must not dial what such a policy opens.
    const [opening] = await foreignOpenings(pods, signal);
    if (opening) throw unconfinable(opening);
    // A pod may start unprotected under a policy that is new, so ours must be older than the trial's.
    await follow(signal);
    const trial = await tryPolicy(options, { ...open, needsApi: usesApi(planned) }, signal);
    open = { ...open, podIps: trial.podIps };
    if (trial.hasLapsed) gaps.add('the cluster let a new pod through a trial policy for a moment');
    void (async () => {
      // After a failure the pods stay isolated, and the next turn makes up for it.
      while (!ended.aborted)
        await systemClock
          .sleep(followEveryMs, ended)
          .then(() => follow(ended))
          .catch(() => {});
    })();
  }

  const fitRequests = (object: KubeObject) => (isOwn(object) ? object : confined(object, open));
  const confining: Partial<Provider> = {
    fitRequests,
    apply: (objects, signal) => provider.apply(objects.map(fitRequests), signal),
    confine: (signal) => (started ??= start(signal)),
    async readConfinement(signal) {
      const live = await provider.list('Pod', null, signal);
      const theirs = Object.groupBy(
        live.filter((pod) => !isOwn(pod)),
        ({ metadata }) => (metadata.labels?.[confinedLabel] === runId ? 'confined' : 'free'),
      );
      for (const { metadata } of theirs.free ?? [])
        gaps.add(`no policy confines pod ${metadata.name}, which an operator created`);
      const labels = (theirs.confined ?? []).map(({ metadata }) => metadata.labels ?? {});
      for (const opening of await foreignOpenings(labels, signal)) gaps.add(opening);
      return { refused: [], pods: live, volumes: [], gaps: [...gaps] };
    },
  };
  return { ...provider, ...confining };
}

function without(objects: readonly KubeObject[], others: readonly KubeObject[]): KubeObject[] {
  return objects.filter(({ metadata: { name } }) => !others.some((o) => o.metadata.name === name));
}

/** Whether the objects give a pod rights, or the token of an account that may have some. */
export function usesApi(objects: readonly KubeObject[]): boolean {
  const accounts = objects.filter(({ kind }) => kind === 'ServiceAccount');
  return objects.some((object) => {
    const { serviceAccountName, automountServiceAccountToken: ofPod } = podSpecOf(object);
    const account = accounts.find(({ metadata }) => metadata.name === serviceAccountName);
    const hasToken = (ofPod ?? account?.automountServiceAccountToken) !== false;
    return object.kind === 'RoleBinding' || (Boolean(serviceAccountName) && hasToken);
  });
}

/** A policy sees the addresses behind the Service `kubernetes`. Without the right to list them, one. */
async function apiServersOf(
  connection: KubeConnection,
  signal: AbortSignal,
): Promise<Destinations['apiServers']> {
  const selector = 'kubernetes.io/service-name=kubernetes';
  try {
    const slices = await listObjects(connection, 'default', 'EndpointSlice', selector, signal);
    return slices.flatMap(({ endpoints, ports }) =>
      asList(endpoints)
        .flatMap((endpoint) => asList(asMap(endpoint).addresses))
        .map((ip) => ({ ip: String(ip), port: Number(asMap(asList(ports)[0]).port) })),
    );
  } catch (error) {
    if (!(error instanceof KubeApiError && error.status === 403)) throw error;
  }
  const request = {
    method: 'GET',
    path: '/api',
    what: 'ask the API server for its address',
  } as const;
  const answer = asMap(JSON.parse(await connection.sendPersistently(request, signal)));
  return asList(answer.serverAddressByClientCIDRs).flatMap((one) => {
    const [, ip = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(String(asMap(one).serverAddress)) ?? [];
    return isIP(ip) ? { ip, port: Number(port) } : [];
  });
}
