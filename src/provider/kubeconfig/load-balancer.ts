import type { KubeConnection } from '../../kube/client/connection.ts';
import { getObject, knownResource, listObjects } from '../../kube/client/read.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { quantity } from '../../model/text/quantity.ts';
import { probeTcp } from '../../platform/tcp-probe.ts';
import { type PollResult, waitFor } from '../../platform/wait.ts';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/**
 * For a Service behind a proxy on the host, which accepts connections even if it has no backend.
 */
export interface ProxiedEndpoint extends Endpoint {
  /** Whether the proxy has a backend. */
  readonly behind: () => Promise<boolean>;
}

export interface LoadBalancer extends KubeObject {
  readonly spec: {
    readonly type?: string;
    readonly externalTrafficPolicy?: string;
    readonly ports?: readonly { readonly port: number; readonly nodePort?: number }[];
  };
  readonly status?: {
    readonly loadBalancer?: {
      readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
    };
  };
}

interface EndpointWait {
  readonly connection: KubeConnection;
  readonly namespace: string;
  readonly service: string;
  /** The number of the Service's port; left out for its first. */
  readonly servicePort: number | undefined;
  readonly timeoutMs: number;
  /** The advice for an address that does not answer although pods are ready behind it. */
  readonly unreachable?: string;
  /**
   * Called while the Service has no address. Assigns one, or says what it is waiting for. The
   * result may also be another place where the Service can be reached.
   */
  readonly assign: (service: LoadBalancer) => Promise<ProxiedEndpoint | string>;
}

const nobodyBehindMs = 15_000;
const probe = { timeoutMs: 1000, settleMs: 100 };

/**
 * Waits until a LoadBalancer Service has an address that answers from here. If it has no backend
 * (kube-proxy refuses connections without a ready endpoint), the address is returned after a while
 * all the same, because an app that does not become ready is the set-up's fault and not the
 * address's.
 */
export async function awaitEndpoint(options: EndpointWait, signal: AbortSignal): Promise<Endpoint> {
  const { connection, namespace, service } = options;
  const startMs = performance.now();
  return waitFor(
    {
      what: `an address of LoadBalancer Service ${service} in namespace ${namespace} that answers`,
      timeoutMs: options.timeoutMs,
      everyMs: 100,
      signal,
    },
    async (): Promise<PollResult<Endpoint>> => {
      const resource = knownResource('Service');
      const found = await getObject(connection, namespace, resource, service, signal);
      if (!found) return { done: false, seen: 'there is no such Service' };
      const balancer = found as LoadBalancer;
      if (balancer.spec.type !== 'LoadBalancer') {
        throw new InfrastructureError(
          `Service ${service} is of type ${balancer.spec.type ?? 'ClusterIP'}; the load goes through a LoadBalancer: set spec.type to LoadBalancer`,
        );
      }
      const given: (Partial<ProxiedEndpoint> & Endpoint) | string =
        addressOf(balancer, options.servicePort) ?? (await options.assign(balancer));
      if (typeof given === 'string') return { done: false, seen: given };
      const endpoint = { host: given.host, port: given.port };
      const leads = (await given.behind?.()) ?? true;
      const answer = leads ? await probeTcp(endpoint.host, endpoint.port, probe) : 'refused';
      if (answer === 'open') return { done: true, value: endpoint };
      const ready = await readyNodes(connection, namespace, service, signal);
      const waitedMs = performance.now() - startMs;
      if (answer === 'refused' && ready.length === 0 && waitedMs > nobodyBehindMs) {
        return { done: true, value: endpoint };
      }
      const seen = `${endpoint.host}:${endpoint.port} is ${answer}, ${quantity(ready.length, 'ready endpoint')}`;
      const isCutOff = ready.length > 0 && options.unreachable !== undefined;
      return { done: false, seen: isCutOff ? `${seen}; ${options.unreachable}` : seen };
    },
  );
}

/**
 * The address in `status.loadBalancer.ingress` with this port or the Service's first one; null when
 * there is none.
 */
export function addressOf(service: LoadBalancer, servicePort?: number): Endpoint | null {
  const ingress = service.status?.loadBalancer?.ingress?.[0];
  const host = ingress?.ip ?? ingress?.hostname;
  const port = servicePort ?? service.spec.ports?.[0]?.port;
  return host && port ? { host, port } : null;
}

/** The names of the nodes with a ready endpoint of the Service, one for each endpoint. */
export async function readyNodes(
  connection: KubeConnection,
  namespace: string,
  service: string,
  signal: AbortSignal,
): Promise<string[]> {
  const selector = `kubernetes.io/service-name=${service}`;
  const slices = await listObjects(connection, namespace, 'EndpointSlice', selector, signal);
  return slices.flatMap((slice) => {
    const endpoints = slice.endpoints as
      | { conditions?: { ready?: boolean }; nodeName?: string }[]
      | null;
    return (endpoints ?? [])
      .filter(({ conditions }) => conditions?.ready !== false)
      .map(({ nodeName }) => nodeName ?? '');
  });
}
