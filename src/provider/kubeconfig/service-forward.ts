import type { KubeConnection } from '../../kube/client/connection.ts';
import { type Forward, forwardPort } from '../../kube/client/forward.ts';
import { getObject, knownResource, listObjects } from '../../kube/client/read.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/** Port-forwards to Services that have no address outside the cluster. */
export interface ServiceForwards extends AsyncDisposable {
  /**
   * A port on this host that leads to the Service's ready pods in turn; null for a LoadBalancer and
   * for a Service that does not exist. `servicePort` is by default the first.
   */
  open(service: string, signal: AbortSignal, servicePort?: number): Promise<Forward | null>;
  /** The same for a Service of any type. @throws InfrastructureError when it does not exist */
  openAny(service: string, signal: AbortSignal, servicePort?: number): Promise<Forward>;
}

/** How long a list of ready pods is used for new connections. */
const freshMs = 500;

export function serviceForwards(connection: KubeConnection, namespace: string): ServiceForwards {
  const forwards = new Map<string, Promise<Forward>>();
  const start = (service: string, portName: string, signal: AbortSignal) => {
    const selector = `kubernetes.io/service-name=${service}`;
    let listed: { readonly atMs: number; readonly slices: Promise<readonly KubeObject[]> } | null =
      null;
    let turn = 0;
    const next = async () => {
      if (listed === null || performance.now() - listed.atMs > freshMs) {
        const slices = listObjects(connection, namespace, 'EndpointSlice', selector, signal);
        listed = { atMs: performance.now(), slices };
      }
      const ready = readyPods(await listed.slices, portName);
      const chosen = ready[turn++ % ready.length];
      if (chosen === undefined)
        throw new InfrastructureError(`Service ${service} has no ready pod`);
      return { namespace, ...chosen };
    };
    return forwardPort(connection, next, signal);
  };
  const find = (service: string, signal: AbortSignal) =>
    getObject(connection, namespace, knownResource('Service'), service, signal);
  const forwardTo = ({ metadata, spec }: KubeObject, signal: AbortSignal, servicePort?: number) => {
    const service = metadata.name;
    const port = asList(asMap(spec).ports)
      .map(asMap)
      .find((one) => servicePort === undefined || one.port === servicePort);
    if (!port) throw new InfrastructureError(`Service ${service} has no port ${servicePort ?? ''}`);
    const portName = String(port.name ?? '');
    const key = `${service}:${portName}`;
    const forward = forwards.get(key) ?? start(service, portName, signal);
    forwards.set(key, forward);
    return forward;
  };
  return {
    async open(service, signal, servicePort) {
      const found = await find(service, signal);
      if (!found || asMap(found.spec).type === 'LoadBalancer') return null;
      return forwardTo(found, signal, servicePort);
    },
    async openAny(service, signal, servicePort) {
      const found = await find(service, signal);
      if (!found) throw new InfrastructureError(`Service ${service} does not exist`);
      return forwardTo(found, signal, servicePort);
    },
    async [Symbol.asyncDispose]() {
      await Promise.allSettled(
        [...forwards.values()].map(async (forward) => (await forward)[Symbol.asyncDispose]()),
      );
    },
  };
}

/** The ready pods in a Service's EndpointSlices, each with its own number for the named port. */
export function readyPods(
  slices: readonly KubeObject[],
  portName: string,
): { readonly pod: string; readonly port: number }[] {
  return slices.flatMap((slice) => {
    const { port } = asMap(asList(slice.ports).find((one) => (asMap(one).name ?? '') === portName));
    if (typeof port !== 'number') return [];
    return asList(slice.endpoints).flatMap((endpoint) => {
      const { conditions, targetRef } = asMap(endpoint);
      const { kind, name } = asMap(targetRef);
      const isReady = asMap(conditions).ready !== false;
      return isReady && kind === 'Pod' && typeof name === 'string' ? [{ pod: name, port }] : [];
    });
  });
}
