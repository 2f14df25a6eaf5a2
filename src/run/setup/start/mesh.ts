/** Tells a service mesh that refuses our pods from a server that does not answer. */

import { podState } from '../../../kube/pod-state.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { partLabel } from '../../../source/parts/part.ts';
import type { RunContext } from '../../context.ts';

interface Mesh {
  readonly name: string;
  /** The pod patch by which our pods join it. */
  readonly patch: string;
  /** Its proxy uses mutual TLS for a pod's address only if a headless Service lists that address. */
  readonly needsHeadlessService?: true;
}

const meshByProxy: ReadonlyMap<string, Mesh> = new Map([
  [
    'istio-proxy',
    {
      name: 'Istio',
      patch: '{metadata: {labels: {sidecar.istio.io/inject: "true"}}}',
      needsHeadlessService: true,
    },
  ],
  [
    'linkerd-proxy',
    { name: 'Linkerd', patch: '{metadata: {annotations: {linkerd.io/inject: enabled}}}' },
  ],
]);

const ambient: Mesh = {
  name: 'Istio ambient',
  patch: '{metadata: {labels: {istio.io/dataplane-mode: ambient}}}',
};
/** Istio sets it on each pod that it has enrolled. */
const ambientAnnotation = ['metadata', 'annotations', 'ambient.istio.io/redirection'];

/** The mesh of a server's pod, and whether the observer is in a mesh too. */
export interface Membership {
  readonly mesh: Mesh;
  readonly joined: boolean;
}

function sidecarMesh({ containers }: PodState): Mesh | null {
  return containers.flatMap(({ name }) => meshByProxy.get(name) ?? [])[0] ?? null;
}

function meshOf(pod: KubeObject): Mesh | null {
  const isEnrolled = valueAt(pod, ambientAnnotation) === 'enabled';
  return sidecarMesh(podState(pod)) ?? (isEnrolled ? ambient : null);
}

/** As far as the recorded pods tell, which is only of sidecars; null outside a mesh. */
export function sidecarMembership(
  { recorder }: Pick<RunContext, 'recorder'>,
  pod: PodState,
): Membership | null {
  const mesh = sidecarMesh(pod);
  const observers = [...recorder.world.pods.values()].filter(({ part }) => part === 'observer');
  return mesh && { mesh, joined: observers.some((one) => sidecarMesh(one.pod) !== null) };
}

/** Asks the API server, which also knows of an ambient mesh; null outside a mesh. */
export async function membership(
  context: Pick<RunContext, 'recorder' | 'provider' | 'signal'>,
  pod: PodState,
): Promise<Membership | null> {
  const pods = await context.provider.list('Pod', null, context.signal);
  const live = pods.find(({ metadata }) => metadata.uid === pod.uid);
  const mesh = live === undefined ? null : meshOf(live);
  if (mesh === null) return sidecarMembership(context, pod);
  const observers = pods.filter(({ metadata }) => metadata.labels?.[partLabel] === 'observer');
  return { mesh, joined: observers.some((one) => meshOf(one) !== null) };
}

export function meshError(
  { mesh, joined }: Membership,
  pod: PodState,
  lastError: string,
): InfrastructureError {
  const seen = `${pod.name} is in a service mesh (${mesh.name}), and the observer's connections to it fail (${lastError})`;
  const headless = mesh.needsHeadlessService
    ? ' Under strict mutual TLS, the Redis pods need a headless Service (clusterIP: None) with their ports, because the observer connects to pod addresses; add one if they have none.'
    : '';
  return new InfrastructureError(
    joined
      ? `${seen}, although the observer is in the mesh too and the server listens.${headless} Check that the mesh's authorization policies admit the pods with the label ${partLabel}, or their service account`
      : `${seen}. The run's pods are outside the mesh, which refuses such clients when it demands mutual TLS.${headless} Let the run's pods join the mesh with --pod-patch FILE, where FILE holds: ${mesh.patch}`,
  );
}
