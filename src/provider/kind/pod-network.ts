import type { KubeConnection } from '../../kube/client/connection.ts';
import { knownResource, listResource } from '../../kube/client/read.ts';
import { resourcePath } from '../../kube/client/resource.ts';
import { ownAddressesOf } from '../../kube/own-addresses.ts';
import { podState } from '../../kube/pod-state.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { systemClock } from '../../platform/clock.ts';
import type { Provider } from '../provider.ts';
import { offerAddress } from './offer-address.ts';
import { blockAddresses, confinePods, type Nodes, refusedConnections } from './pod-firewall.ts';

/** A pod takes longer than this to start. */
const servicePollMs = 500;

/** The part of kind's provider that decides the pods' addresses, and what they can reach. */
export function podNetwork(
  nodes: Nodes,
  connection: KubeConnection,
): Required<Pick<Provider, 'confine' | 'readConfinement' | 'routeOwnAddresses' | 'offerAddress'>> {
  const everywhere = (kind: string, signal: AbortSignal): Promise<KubeObject[]> =>
    listResource(connection, null, { ...knownResource(kind), kind }, null, signal);
  let systemPods: readonly (string | undefined)[] = [];
  return {
    offerAddress: (offer, signal) => offerAddress(nodes.runtime.program, offer, signal),
    async confine(signal) {
      await confinePods(nodes, signal);
      systemPods = (await everywhere('Pod', signal)).map(({ metadata }) => metadata.uid);
    },
    async readConfinement(signal) {
      const refused = await refusedConnections(nodes, signal);
      // The control plane's pods belong to their node, and may be listed late.
      const pods = (await everywhere('Pod', signal)).filter(
        (pod) => !systemPods.includes(pod.metadata.uid) && podState(pod).owner?.kind !== 'Node',
      );
      return { refused, pods, volumes: await everywhere('PersistentVolume', signal) };
    },
    async routeOwnAddresses(declared, signal) {
      let blocked: readonly string[] = [];
      const block = async (objects: readonly KubeObject[], until: AbortSignal): Promise<void> => {
        const all = [...new Set([...blocked, ...objects.flatMap(ownAddressesOf)])];
        if (all.length > blocked.length) await blockAddresses(nodes, all, until);
        blocked = all;
      };
      await block(declared, signal);
      if (blocked.length === 0 && !declared.some(isCustomResource)) return null;
      return repeating(async (until) => {
        const services = await everywhere('Service', until);
        await Promise.all([
          block(services, until),
          ...services.map((service) => serveOwnAddresses(connection, service, until)),
        ]);
      });
    },
  };
}

/**
 * kube-proxy serves `externalIPs` to the pods. The Service's status would do too, but this host
 * dials the address there, and would reach production.
 */
async function serveOwnAddresses(
  connection: KubeConnection,
  service: KubeObject,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace = '' } = service.metadata;
  const served = asList(asMap(service.spec).externalIPs);
  const missing = ownAddressesOf(service).filter((address) => !served.includes(address));
  if (missing.length === 0) return;
  await connection.sendPersistently(
    {
      method: 'PATCH',
      path: resourcePath(knownResource('Service'), namespace, name),
      body: { spec: { externalIPs: [...served, ...missing] } },
      contentType: 'application/merge-patch+json',
      what: `lead ${missing.join(', ')} to Service ${name}`,
    },
    signal,
  );
}

function repeating(round: (signal: AbortSignal) => Promise<void>): AsyncDisposable {
  const stop = new AbortController();
  const rounds = (async () => {
    while (!stop.signal.aborted) {
      // The next round tries again, and the run itself reports an API server that is down.
      await round(stop.signal).catch(() => {});
      await systemClock.sleep(servicePollMs, stop.signal).catch(() => {});
    }
  })();
  return {
    [Symbol.asyncDispose]() {
      stop.abort();
      return rounds;
    },
  };
}
