import { livePods, type WorldState } from './state.ts';

/** The names of the pods that a Service lists, by the role that each server reports. */
export function serversBehind(
  world: WorldState,
  service: string,
): Readonly<Record<'masters' | 'replicas', readonly string[]>> {
  const addresses = world.endpoints.get(service) ?? [];
  const listed = livePods(world).filter(({ ips }) => ips.some((ip) => addresses.includes(ip)));
  const withRole = (role: string): string[] =>
    listed
      .filter(({ uid }) => world.views.get(uid)?.server?.replication.role === role)
      .map(({ name }) => name);
  return { masters: withRole('master'), replicas: withRole('slave') };
}
