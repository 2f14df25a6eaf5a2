import { connect, type Server, type Socket } from 'node:net';
import { afterSockets } from '../../../../platform/after-sockets.ts';
import type { ObjectStore } from '../store/store.ts';
import { nodeIp } from './addresses.ts';
import { readyTargets } from './endpoints.ts';
import { affinitySecondsOf } from './service-proxy.ts';

/** A connection to a pod that takes longer than this is given up, and the client's is reset, ms. */
const connectTimeoutMs = 5000;

/**
 * Serves a Service's port to the host. The listening socket was created in the host's network
 * namespace and passed here, while connections to pods start in the node's. If a client cannot be
 * connected, it gets a reset, as from kube-proxy without endpoints.
 */
export function serveLoadBalancer(
  store: ObjectStore,
  server: Server,
  service: string,
  portName: string,
): void {
  const pick = targetPicker(store, service);
  passOn(server, (client) => pick(readyTargets(store, service, portName), client));
}

/** Serves one pod's port to the host in the same way, as a port-forward does. */
export function servePod(store: ObjectStore, server: Server, name: string, port: number): void {
  passOn(server, () => {
    const ip = store.get('Pod', name)?.status.podIP;
    return ip === undefined ? undefined : { ip, port };
  });
}

function passOn(
  server: Server,
  targetFor: (client: string) => Pick<Target, 'ip' | 'port'> | undefined,
): void {
  server.on('connection', (client: Socket) => {
    client.on('error', () => client.destroy());
    const target = targetFor(client.remoteAddress ?? '');
    if (!target) return reset(client);
    const pod = connect({
      host: target.ip,
      port: target.port,
      localAddress: nodeIp, // the gateway's is that of the kubelets' probes: see cutRules
      noDelay: true,
      allowHalfOpen: true,
    });
    client.setNoDelay(true);
    client.allowHalfOpen = true;
    const timer = setTimeout(afterSockets, connectTimeoutMs, () => {
      if (pod.connecting) pod.destroy(new Error('no connection in time'));
    });
    pod.once('connect', () => clearTimeout(timer));
    pod.once('close', () => clearTimeout(timer));
    pod.on('error', () => reset(client));
    client.on('error', () => reset(pod));
    client.on('close', () => pod.destroySoon());
    pod.on('close', () => client.destroySoon());
    client.pipe(pod);
    pod.pipe(client);
  });
}

type Target = ReturnType<typeof readyTargets>[number];

/**
 * Picks a random endpoint or, with session affinity, the client's previous one while that is ready.
 */
function targetPicker(store: ObjectStore, name: string) {
  const last = new Map<string, { readonly target: Target; readonly untilMs: number }>();
  return (targets: readonly Target[], client: string): Target | undefined => {
    const random = targets[Math.floor(Math.random() * targets.length)];
    const service = store.get('Service', name);
    const seconds = service ? affinitySecondsOf(service) : null;
    if (seconds === null) return random;
    const known = last.get(client);
    const kept =
      known && performance.now() < known.untilMs
        ? targets.find(({ ip, port }) => ip === known.target.ip && port === known.target.port)
        : undefined;
    const target = kept ?? random;
    if (target) last.set(client, { target, untilMs: performance.now() + seconds * 1000 });
    return target;
  };
}

function reset(socket: Socket): void {
  if (!socket.destroyed) socket.resetAndDestroy();
}
