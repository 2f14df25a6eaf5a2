import type { TriedClient, TriedRoute } from '../../../../src/model/application/routes.ts';
import type { RunEvent } from '../../../../src/model/event.ts';

export type RouteSketch = TriedRoute['outcome'] | Partial<TriedRoute>;

export function client(
  routes: readonly RouteSketch[],
  more: Partial<TriedClient> = {},
): TriedClient {
  return {
    workload: 'Deployment/web',
    isDeployed: false,
    isTool: false,
    routes: routes.map((route, at) => ({
      container: 'web',
      name: `variable URL_${at}`,
      service: 'kv',
      place: { object: 'Deployment web', file: 'deploy/web.yaml', line: 13 },
      counts: true,
      isPlain: true,
      outcome: 'master',
      text: 'the reply',
      ...(typeof route === 'string' ? { outcome: route } : route),
    })),
    ...more,
  };
}

export function tried(clients: readonly TriedClient[], faultId: string | null = null): RunEvent {
  return { atUs: faultId === null ? 1e6 : 60e6, kind: 'routes', faultId, clients };
}
