import { InfrastructureError } from '../../model/errors.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { proxyTarget } from '../companions.ts';
import { drawTarget } from '../draw.ts';
import type { Choice, Fault } from '../fault.ts';
import { deletePods } from './delete-pods.ts';

/**
 * Deletes one of the proxies in front of the servers, and no server. It is not held: its controller
 * replaces it at once, and until then the other proxies serve.
 */
export const proxyDelete: Fault = {
  name: 'proxy-delete',
  victimWas: 'deleted',
  summary:
    'Deletes one of the proxies in front of the master; the others keep serving, and clients should see no outage',
  class: 'one-pod',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  overlaps: 'brief',
  needs: () => [],
  only: 'proxy',
  aims: 'itself',
  choose: (choice) => [aimedProxy(choice)],
  inject: (injection) => deletePods({ ...injection, hold: 'none' }),
  lastsMs: null,
};

/** One of the pods behind the proxy's Service, drawn by the seed. */
function aimedProxy({ world, proxy, random, recordDraw: tell }: Choice): FaultTarget {
  const addresses = proxy === null ? [] : (world.endpoints.get(proxy) ?? []);
  const [first, ...others] = [...world.pods.values()]
    .filter(({ pod }) => !pod.terminating && pod.ips.some((ip) => addresses.includes(ip)))
    .map(({ pod }) => proxyTarget(pod))
    .sort((a, b) => (a.pod < b.pod ? -1 : 1));
  if (!first) {
    throw new InfrastructureError(
      proxy === null
        ? 'proxy-delete: no Service on port 6379 leads to anything but the servers, so there is no proxy; the shipped one is --topology sentinel-proxy'
        : `proxy-delete: no pod is ready behind the Service ${proxy}`,
    );
  }
  if (others.length === 0) return first;
  const { target, draw } = drawTarget(random, 'proxies', [first, ...others]);
  tell(draw);
  return target;
}
