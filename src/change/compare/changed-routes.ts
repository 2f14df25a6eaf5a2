import { isDeepStrictEqual } from 'node:util';
import { objectName } from '../../kube/manifest-source.ts';
import { declarationsFor, declaredSecrets } from '../../kube/resolved/declared-secrets.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { mayShareData } from '../../model/application/routes.ts';
import { asText } from '../../model/json-value.ts';
import type { SetupPlan } from '../../model/plan.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { differences } from '../../patch/side-effects.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import { addressesIn, isHostOf } from '../../source/routes/hosts.ts';
import { mentionCount } from '../../source/routes/master-names.ts';
import {
  type Client,
  counterpartOf,
  defectOf,
  type Login,
  mayOnlyWait,
  type Route,
  type Routing,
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
  const [before, now] = [routingIn(base, setup).clients, routingIn(head, setup).clients];
  const changed = now
    .filter(({ routes }) => routes.some(canBeTried))
    .map((client) => ({ client, old: counterpartOf(client, now, before) }))
    .filter(
      ({ client, old }) => !old || !isDeepStrictEqual(digestOf(client, head), digestOf(old, base)),
    );
  if (changed.length === 0) return null;
  // Another client with the same address proves nothing, because that client may only read.
  const isNew = changed.some(({ client, old }) => {
    const known = old ? plainAddresses(old) : [];
    return plainAddresses(client).some((address) => !known.includes(address));
  });
  return isNew && serversOf(head.objects).some(({ kind }) => kind === 'sentinel')
    ? 'run'
    : 'install';
}

/** The changes that may break a client and that no route shows, one line each. */
export function unreadRouteChanges(
  head: Source,
  base: Source,
  setup: SetupPlan,
): readonly string[] {
  const [old, now] = [routingIn(base, setup), routingIn(head, setup)];
  const mentions = ({ routes }: Client, { index }: Routing, name: string): number =>
    [...new Set(routes.map(({ container }) => container))].reduce(
      (sum, container) => sum + mentionCount(index, container, name),
      0,
    );
  const ofMasters = now.clients.flatMap((client) => {
    const former = counterpartOf(client, now.clients, old.clients);
    if (!former || client.routes.some(({ masterName }) => masterName)) return [];
    const hasLostName = old.masterNames.some((name) =>
      now.masterNames.every((next) => mentions(client, now, next) < mentions(former, old, name)),
    );
    return now.masterNames.length > 0 && hasLostName
      ? `${client.name} no longer names the Sentinels' master in a setting that did; deploy it, or compare that setting with sentinel monitor`
      : [];
  });
  // Such as the template of an ExternalSecret, whose Secret only production has.
  const services = old.services.map(({ metadata }) => metadata.name);
  const addressesOf = (value: unknown, path: YamlPath): readonly string[] =>
    addressesIn({
      kind: 'file',
      name: String(path.at(-1)),
      value: asText(value)?.replaceAll(/\{\{.*?\}\}/g, 'x') ?? null,
    })
      .filter(
        ({ isCertain, hosts }) => isCertain && hosts.some(({ host }) => isHostOf(host, services)),
      )
      .map((address) => JSON.stringify(address));
  const ofResources = differences(base, head)
    .filter(({ object, after }) => isCustomResource(object) && after !== undefined)
    .filter(({ before, after, path }) =>
      addressesOf(before, path).some((address) => !addressesOf(after, path).includes(address)),
    )
    .map(
      ({ object }) =>
        `${objectName(object)} changes an address of Redis that no route shows; compare it with the Services`,
    );
  return [...new Set([...ofMasters, ...ofResources, ...unfilledPasswords(old, now)])];
}

/** A blank key counts as filled on the way to the cluster, so its route logs in with the run's password. */
function unfilledPasswords(old: Routing, now: Routing): readonly string[] {
  const isFilled = ({ index }: Routing, { object, path }: Origin): boolean =>
    declarationsFor(declaredSecrets(index.objects), object.metadata.name, object).some(
      ({ entries, isOpen, isOnlyMerged }) =>
        entries.has(String(path.at(-1))) || (isOpen && !isOnlyMerged),
    );
  return now.clients
    .flatMap(({ routes }) => routes)
    .flatMap(({ login: { password } }) => (password?.value === null ? password.origin : []))
    .filter((one) => one.object.kind === 'Secret' && isFilled(old, one) && !isFilled(now, one))
    .map(
      ({ object: secret }) =>
        `${objectName(secret)} lacks a client's password, and no object fills it any more; check that your deployment does`,
    );
}

function routingIn(source: Source, setup: SetupPlan): Routing {
  const { redis } = serverWorkloads(source.objects, setup.selector, [], setup);
  return routingAround({ ...source, redis, namespace: source.chart?.release.namespace });
}

function canBeTried(route: Route): boolean {
  return route.isCertain && !route.unknown && !defectOf(route);
}

/** The addresses for which the client has no way through the Sentinels. */
function plainAddresses({ role, routes }: Client): readonly string[] {
  const bySentinels = routes.filter((route) => route.mode === 'sentinel' && canBeTried(route));
  return routes
    .filter((route) => !bySentinels.some((other) => mayShareData(route, other)))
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
