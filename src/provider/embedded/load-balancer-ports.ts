import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { waitFor } from '../../platform/wait.ts';
import type { Provider } from '../provider.ts';
import type { NodeProcess } from './node-process.ts';

/** No endpoint is ready before its pod has started, which takes long on a busy machine, ms. */
const endpointTimeoutMs = 120_000;

interface BalancerSpec {
  readonly type?: string;
  readonly ports?: readonly { readonly name?: string; readonly port: number }[];
}

/**
 * Gives each port of a LoadBalancer Service a port on this host, which stays the same for the run.
 * `ended` aborts when the provider ends.
 */
export function loadBalancerPorts(
  agent: Pick<NodeProcess, 'call'>,
  list: Provider['list'],
  ended: AbortSignal,
): Provider['endpoint'] {
  const opened = new Map<string, Promise<number>>();

  const open = (service: string, portName: string) =>
    hostPort((handle) => agent.call('serve', { service, portName }, ended, { handle }));

  return async (name, signal, wantedPort) => {
    const { ports = [] } = (await loadBalancer(name, list, signal)).spec as BalancerSpec;
    const servicePort = wantedPort ?? ports[0]?.port ?? 0;
    const key = `${name}:${servicePort}`;
    let port = opened.get(key);
    if (!port) {
      port = open(name, ports.find((entry) => entry.port === servicePort)?.name ?? '');
      opened.set(key, port);
      port.catch(() => opened.delete(key));
    }
    return { host: '127.0.0.1', port: await port };
  };
}

/** Listens on the host and passes the socket to the node. No connection can arrive in between. */
export async function hostPort(handOver: (server: Server) => Promise<unknown>): Promise<number> {
  const server = createServer();
  server.listen(0, '127.0.0.1', 511);
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' && address ? address.port : 0;
  try {
    await handOver(server);
  } finally {
    server.close();
  }
  return port;
}

/** @throws InfrastructureError for a Service of another type */
async function loadBalancer(
  name: string,
  list: Provider['list'],
  signal: AbortSignal,
): Promise<KubeObject> {
  const what = `an address of LoadBalancer Service ${name}`;
  return waitFor({ what, timeoutMs: endpointTimeoutMs, everyMs: 50, signal }, async () => {
    const services = await list('Service', null, signal);
    const found = services.find(({ metadata }) => metadata.name === name);
    if (!found) return { done: false, seen: 'no such Service' };
    const { type } = found.spec as BalancerSpec;
    if (type === 'LoadBalancer') return { done: true, value: found };
    throw new InfrastructureError(
      `Service ${name} has type ${type}; only a LoadBalancer can be reached from outside`,
    );
  });
}
