/** What a snapshot keeps of the clients. No run deploys them, but lint and a run try their routes. Pure. */

import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import type { Client, Route, Routing, Setting } from '../../source/routes/route.ts';
import { routingAround } from '../../source/routes/routing.ts';
import { podReferences, selectingObjects } from '../../source/select/related-objects.ts';

export function routingBeside(
  objects: readonly KubeObject[],
  leftOut: readonly KubeObject[],
  selector: string | null,
  keepsAll = false,
): Routing {
  const { redis } = serverWorkloads(objects, selector);
  const routing = routingAround({ objects, leftOut, redis });
  if (keepsAll) return routing;
  // In another namespace, an address that cannot be followed is most likely another Redis's.
  const isOurs = (client: Client): boolean =>
    followedRoutes(client).length > 0 ||
    redis.some((server) => routing.index.areNear(server, client.workload));
  return { ...routing, clients: routing.clients.filter(isOurs) };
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

export function followedRoutes({ routes }: Client): readonly Route[] {
  return routes.filter(({ unknown }) => unknown === null);
}

/** Whether the snapshot's client has the routes of the input's, apart from the passwords' texts. */
export function keepsRoutes(original: Client, client: Client): boolean {
  const [before, after] = [followedRoutes(original), followedRoutes(client)];
  const keyOf = (route: Route): string =>
    JSON.stringify([targetOf(route), route.addresses.map(({ defect }) => defect?.kind)]);
  // A hidden value fails no check.
  const keepsName = (old: Setting | null, own: Setting | null): boolean =>
    own?.value === null || old?.value === own?.value;
  const keepsPassword = (old: Setting | null, own: Setting | null): boolean =>
    own?.value === null || Boolean(old?.value) === Boolean(own?.value);
  const keeps = (old: Route, own: Route | undefined): boolean =>
    own !== undefined &&
    keyOf(old) === keyOf(own) &&
    keepsName(old.masterName, own.masterName) &&
    (['login', 'sentinelLogin'] as const).every(
      (login) =>
        keepsName(old[login].user, own[login].user) &&
        keepsPassword(old[login].password, own[login].password),
    );
  return before.length === after.length && before.every((old, at) => keeps(old, after[at]));
}

function targetOf({ mode, scheme, database, tls, isCertain, addresses }: Route): unknown {
  return [mode, scheme, database, tls, isCertain, addresses.map(({ host, port }) => [host, port])];
}

/** Equal for two clients that reach Redis in the same way. */
export function routesKey(client: Client): string {
  const followed = followedRoutes(client);
  return JSON.stringify([
    client.name,
    followed.map(targetOf),
    followed.map(({ login, sentinelLogin, masterName }) =>
      [masterName, login.user, login.password, sentinelLogin.user, sentinelLogin.password].map(
        (setting) => setting?.value,
      ),
    ),
  ]);
}
