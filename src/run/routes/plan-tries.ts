/** Turns the routes of the source into what the observer dials. */

import { ignoreEntries } from '../../kube/ignore-annotation.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { placeOf } from '../../kube/place.ts';
import type { RouteTry, TriedClient, TriedRoute } from '../../model/application/routes.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isTurnedOff } from '../../source/routes/connection.ts';
import { hasVariable } from '../../source/routes/hosts.ts';
import { mentionCount } from '../../source/routes/peer-names.ts';
import type { Address, Login, Route, Routing } from '../../source/routes/route.ts';
import { mayOnlyWait } from '../../source/routes/route.ts';
import { holdsPassword, unreadPolicies } from '../../source/routes/routing.ts';
import { likelyNumber } from '../../source/server/likely.ts';
import { redisWord } from '../../source/server/signs.ts';
import type { Setup } from '../../source/setup.ts';
import type { Dial, DialLogin } from './dial.ts';
import { followIntervalMs } from './follow-interval.ts';

interface PlannedRoute extends Omit<TriedRoute, keyof RouteTry> {
  /** For each address: what to dial, or the result if no connection is needed. */
  readonly tries: readonly (Dial | RouteTry)[];
  readonly followMs: number;
}

export interface PlannedClient extends Omit<TriedClient, 'routes'> {
  readonly routes: readonly PlannedRoute[];
}

export interface Deployed
  extends Pick<Setup, 'user' | 'password' | 'sentinelPassword' | 'sentinelUser' | 'tls'> {
  readonly objects: readonly KubeObject[];
  /** The values of the stand-in Secrets. */
  readonly madeUp: readonly string[];
}

export function planTries(routing: Routing, deployed: Deployed): readonly PlannedClient[] {
  return routing.clients.map(({ workload, name, role, routes, formerly, isNew }) => {
    const reason = ignoreEntries(workload).find(({ id }) => id === 'routes-kept')?.reason;
    return {
      workload: name,
      formerly: formerly.map((one) => one.name),
      isNew,
      isDeployed: deployed.objects.includes(workload),
      isTool: role === 'tool',
      ...(reason && { reason }),
      routes: routes
        .filter(({ setting, related }) => !isTurnedOff(setting, related))
        .map((route) => planRoute(routing, deployed, route, routes)),
    };
  });
}

function planRoute(
  routing: Routing,
  deployed: Deployed,
  route: Route,
  all: readonly Route[],
): PlannedRoute {
  const { container, setting, addresses, unknown } = route;
  const { object, path, line } = setting.origin;
  // Trying this route with the run's own credentials would hide a rejected login to the same
  // Service.
  const lacksLogin =
    !route.login.password &&
    !unknown &&
    all.some(
      (one) =>
        one.container === container &&
        one.login.password &&
        one.mode === route.mode &&
        one.addresses[0]?.service === addresses[0]?.service,
    );
  const policies = unreadPolicies(routing, route).map(objectName);
  return {
    container: container.name,
    name: setting.label,
    service: addresses.find(({ service }) => service)?.service?.metadata.name ?? null,
    place: placeOf(object, path, line),
    counts: route.isCertain && !mayOnlyWait(route) && !lacksLogin,
    isPlain: route.mode === 'plain' && addresses.every(({ pod }) => pod === null),
    ...(setting.isInherited && { key: `${objectName(object)} ${path.at(-1)}` }),
    ...(route.namedDatabase !== undefined && { namedDatabase: route.namedDatabase }),
    ...(policies.length > 0 && { unreadPolicies: policies }),
    followMs: Math.max(0, ...addresses.map((one) => followIntervalMs(routing.index, one))),
    tries: unknown
      ? [{ outcome: unknown.mayBeThisRedis ? 'unread' : 'elsewhere', text: unknown.reason }]
      : addresses.map((address) => dialOf(routing, deployed, route, address)),
  };
}

function dialOf(
  routing: Routing,
  deployed: Deployed,
  route: Route,
  { host, service, pod, port, proxy, reached, defect }: Address,
): Dial | RouteTry {
  // Whether a selector finds pods shows in the Service's endpoints.
  if (defect && defect.kind !== 'selector') return { outcome: 'defect', text: defect.text };
  if (!service || !routing.services.includes(service) || !(port >= 1 && port <= 65_535))
    return { outcome: 'elsewhere', text: 'its address is none of this Redis' };
  const absent = [service, proxy].find((one) => one && !deployed.objects.includes(one));
  if (absent) return { outcome: 'unread', text: `the run leaves out ${objectName(absent)}` };
  if (pod !== null && hasVariable(pod)) {
    const text =
      "the pod's name has a variable that the manifests do not resolve; a full name would decide";
    return { outcome: 'unread', text };
  }
  if (route.tls && !deployed.tls) {
    // The observer reaches these servers without TLS, and no port speaks both.
    const isPlain =
      reached.length > 0 && reached.every((one) => likelyNumber(one, 'tls-port') === null);
    return isPlain
      ? { outcome: 'refused', text: 'it asks for TLS, and the servers answer without TLS' }
      : { outcome: 'unread', text: 'it uses TLS, for which the run has no certificate' };
  }

  const loginOf = (login: Login, ownUser: string | null, own: string | null): DialLogin => {
    const user = login.user?.value;
    // The Sentinels' password does not show that the client sends one to the servers, nor the reverse.
    const isUnassigned = [route.login, route.sentinelLogin].every(
      ({ password }) => password?.value !== own,
    );
    const held =
      own !== null && !login.password && isUnassigned && holdsPassword(route, own) ? own : null;
    const password = login.password?.value ?? held;
    // Production's password cannot be held against a made-up one.
    const isMadeUp =
      password !== own && deployed.madeUp.some((one) => [own, password].includes(one));
    // Where the servers have named users, the app's code may name one.
    const lacksUser = user === null || (user === undefined && (ownUser ?? 'default') !== 'default');
    // A script may put the right password into a file's template.
    const mayBeFilled =
      login.password?.kind === 'file' &&
      own !== null &&
      password !== own &&
      holdsPassword(route, own);
    if (password !== null && !isMadeUp && !lacksUser && !mayBeFilled) {
      // An app strips the line end of a mounted password.
      const isOwn = login.password?.kind === 'file' && password.trim() === own?.trim();
      const sent = isOwn ? own : password;
      return { words: user ? [user, sent] : [sent], isAssumed: false };
    }
    const words = own === null ? [] : ownUser ? [ownUser, own] : [own];
    return { words, isAssumed: own !== null || login.password !== null };
  };
  const forSentinels = loginOf(
    route.sentinelLogin,
    deployed.sentinelUser ?? null,
    deployed.sentinelPassword,
  );
  const { origin, pod: podSpec } = route.container;
  const named = host.split('.')[pod === null ? 1 : 2] ?? null;
  const isRemote =
    (origin.object.metadata.namespace || named) !== named && !asMap(podSpec.dnsConfig).searches;
  const sentinel = {
    master: route.masterName ? route.masterName.value : spelledMaster(routing, route),
    login: forSentinels.isAssumed ? { ...forSentinels, words: [] } : forSentinels,
  };
  return {
    service: service.metadata.name,
    pod,
    port,
    ...(route.isPortGuessed && { isPortGuessed: route.isPortGuessed }),
    proxy: proxy && `${proxy.kind}/${proxy.metadata.name}`,
    listener: reached[0]?.kind ?? null,
    login: loginOf(route.login, deployed.user, deployed.password),
    sentinel: route.mode === 'sentinel' ? sentinel : null,
    remoteNamespace: isRemote ? named : null,
    database: route.database,
    tls: deployed.tls ? route.tls : true,
  };
}

/** The monitored name that any setting of the client has. A name that is also a host's shows nothing. */
function spelledMaster(
  { index, services, masterNames }: Routing,
  { container, mode }: Route,
): string | null {
  const isDistinct = (name: string): boolean =>
    /^[\w.-]+$/.test(name.replace(redisWord, '')) &&
    !services.some(({ metadata }) => metadata.name === name);
  if (mode !== 'sentinel') return null;
  return (
    masterNames.find((name) => isDistinct(name) && mentionCount(index, container, name) > 0) ?? null
  );
}
