import { isDeepStrictEqual } from 'node:util';
import { textsByKey } from '../../kube/resolved/objects.ts';
import type { SetupPlan } from '../../model/plan.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import {
  type Client,
  counterpartOf,
  defectOf,
  type Login,
  mayOnlyWait,
  type Route,
} from '../../source/routes/route.ts';
import { routingAround } from '../../source/routes/routing.ts';
import { serversOf } from '../../source/server/server.ts';
import type { Source } from '../../source/source.ts';

/**
 * What it takes to test the change of the clients' routes. An install shows whether a route works,
 * but only a failover shows whether a new address follows the master.
 */
export function testForRoutes(
  head: Source,
  base: Source,
  setup: SetupPlan,
): 'install' | 'run' | null {
  const clientsOf = (source: Source): readonly Client[] => {
    const { redis } = serverWorkloads(source.objects, setup.selector, [], setup);
    return routingAround({ ...source, redis, namespace: source.chart?.release.namespace }).clients;
  };
  const before = clientsOf(base);
  const changed = clientsOf(head)
    .filter(({ routes }) => routes.some(canBeTried))
    .filter((client) => {
      const old = counterpartOf(client, before);
      return !old || !isDeepStrictEqual(digestOf(client, head), digestOf(old, base));
    });
  if (changed.length === 0) return null;
  const known = before.flatMap(plainAddresses);
  const isNew = changed
    .filter(({ routes }) => !routes.some((one) => one.mode === 'sentinel' && canBeTried(one)))
    .flatMap(plainAddresses)
    .some((address) => !known.includes(address));
  return isNew && serversOf(head.objects).some(({ kind }) => kind === 'sentinel')
    ? 'run'
    : 'install';
}

function canBeTried(route: Route): boolean {
  return route.isCertain && !route.unknown && !defectOf(route);
}

function plainAddresses({ role, routes }: Client): readonly string[] {
  return routes
    .filter((one) => role === 'app' && one.mode === 'plain' && canBeTried(one) && !mayOnlyWait(one))
    .flatMap(({ addresses }) =>
      addresses.map(({ service, pod, port }) => [service?.metadata.name, pod, port].join()),
    );
}

function digestOf({ routes }: Client, { objects }: Source): ReadonlySet<string> {
  const entries = objects
    .filter(({ kind }) => kind === 'Secret')
    .flatMap((secret) =>
      [...textsByKey(secret)].map(([key, value]) => ({
        at: [secret.metadata.name, key],
        value,
      })),
    );
  // A chart draws its password anew at each rendering, so the place stands for the value.
  const loginOf = ({ user, password }: Login) => [
    user?.value,
    entries.find(({ value }) => value === password?.value)?.at ?? password?.value,
  ];
  const texts = routes
    .filter(({ unknown }) => unknown === null)
    .map((route) =>
      JSON.stringify([
        route.addresses.map(({ service, pod, port }) => [service?.metadata.name, pod, port]),
        [route.isCertain, route.mode, route.masterName?.value, route.database, route.tls],
        [route.login, route.sentinelLogin].map(loginOf),
      ]),
    );
  return new Set(texts);
}
