/** What a snapshot keeps of the clients. No run deploys them, but lint and a run try their routes. Pure. */

import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import type { Client, Routing } from '../../source/routes/route.ts';
import { routingAround } from '../../source/routes/routing.ts';
import { selectingObjects } from '../../source/select/attached-objects.ts';
import { podReferences } from '../../source/select/named-objects.ts';

export function routingBeside(
  objects: readonly KubeObject[],
  leftOut: readonly KubeObject[],
  selector: string | null,
): Routing {
  return routingAround({ objects, leftOut, redis: serverWorkloads(objects, selector).redis });
}

/** These clients, their ConfigMaps, what selects their pods, and the Services that they name. */
export function routeObjects({ index }: Routing, clients: readonly Client[]): Set<KubeObject> {
  const selecting = selectingObjects(index);
  return new Set(
    clients.flatMap(({ workload, routes }) => [
      workload,
      ...podReferences(workload).flatMap(({ kind, name }) =>
        kind === 'ConfigMap' ? index.named(workload, kind, name) : [],
      ),
      ...(selecting.get(workload) ?? []).filter(({ kind }) => kind !== 'PodDisruptionBudget'),
      ...routes.flatMap(({ addresses }) => addresses.flatMap(({ service }) => service ?? [])),
    ]),
  );
}

/** Equal for two clients that reach Redis in the same way. */
export function routesKey({ name, routes }: Client): string {
  const followed = routes.filter(({ unknown }) => unknown === null);
  return JSON.stringify([
    name,
    followed.map(({ login, sentinelLogin, masterName, addresses, ...route }) => [
      [route.mode, route.scheme, route.database, route.tls, route.isCertain],
      addresses.map(({ host, port }) => [host, port]),
      [masterName, login.user, login.password, sentinelLogin.user, sentinelLogin.password].map(
        (setting) => setting?.value,
      ),
    ]),
  ]);
}
