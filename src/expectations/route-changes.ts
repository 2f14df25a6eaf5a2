/** Compares two tries of the clients' routes: around a fault, or on the two sides of a pull request. */

import { hadDefect } from '../model/application/pairing.ts';
import {
  bestOf,
  mayShareData,
  stateOf,
  stateRank,
  type TriedClient,
  type TriedRoute,
  works,
} from '../model/application/routes.ts';
import type { RunEvent } from '../model/event.ts';
import type { Plan } from '../model/plan.ts';
import { serversIn } from './workloads/connected.ts';

export interface Circumstances {
  /** The deployed workloads that were seen to work after the change. */
  readonly working: readonly string[];
  /** The workloads for which the only evidence is a connection to a master. */
  readonly atMaster?: readonly string[];
  /** Lint has compared the manifests, and has decided on their defects. */
  readonly isLinted: boolean;
  /** Both tries are of fresh installs. */
  readonly isFresh: boolean;
  /** An upgrade lies between the tries, so the clients may have new settings. */
  readonly isUpgraded?: boolean;
}

/** An upgrade with steps is an operator's, whose Services lint cannot see. */
export function isLintedUpgrade({ faults, setup }: Plan): boolean {
  return faults.fromBase === true && setup.steps === undefined;
}

export interface ClientChange {
  readonly workload: string;
  /** `excused` is a loss that only warns. */
  readonly result: 'kept' | 'lost' | 'excused' | 'unobserved' | 'unjudged';
  /** The route that shows the result. */
  readonly route: TriedRoute;
  readonly excuse?: string;
  /** The client's routes that are worse than before, whatever the result. */
  readonly fallen: readonly TriedRoute[];
}

export function routeChanges(
  before: readonly TriedClient[],
  after: readonly TriedClient[],
  how: Circumstances,
): readonly ClientChange[] {
  return after.flatMap((client): ClientChange | [] => {
    const { workload, reason, isNew } = client;
    const same = before.find((one) => one.workload === workload);
    const formerly = before.filter((one) => client.formerly?.includes(one.workload));
    const old = same ?? (isNew ? undefined : formerly[0]);
    const change = changeSince(old, client, after, how);
    if (old || !change || change.result === 'unobserved') return change ?? [];

    // The client is new. A refusal fails it, and a guess at what it continues only warns.
    const had = (has: (one: TriedClient) => boolean) => hadDefect(client, after, formerly, has);
    const mayFail =
      how.isFresh &&
      before.length > 0 &&
      reason === undefined &&
      !workload.startsWith('Job/') &&
      !how.working.includes(workload);
    if (mayFail && isSurelyRefused(client) && !had(isSurelyRefused))
      return { ...change, result: 'lost' };
    const isWorse = !had((one) => bestStateRank(one) <= bestStateRank(client));
    const guesses = formerly.flatMap((one) => changeSince(one, client, after, how) ?? []);
    const fall = guesses.find(({ result, fallen }) => result === 'lost' || fallen.length > 0);
    const route = mayFail && isSurelyRefused(client) ? change.route : isWorse && fall?.route;
    const excuse = 'only a client of another name shows what it could do before';
    return route ? { workload, result: 'excused', route, fallen: [route], excuse } : change;
  });
}

/** @param old the same client before; undefined for one that has nothing to lose */
function changeSince(
  old: TriedClient | undefined,
  client: TriedClient,
  after: readonly TriedClient[],
  { working, atMaster = [], isLinted, isFresh, isUpgraded }: Circumstances,
): ClientChange | undefined {
  const { workload, reason } = client;
  const fallen = client.routes.filter((one) => hasFallen(sameRoute(one, old), one));
  // A client does not start to write to its replicas because one of them was promoted.
  const isCapped = !isFresh && !isUpgraded && fallen.some(({ counts }) => counts);
  const others = ofOtherDatabases(client, fallen);
  const had = counted(old).filter(
    (route) => !others.some((other) => other === sameRoute(route, client)),
  );
  const has = counted(client)
    .filter((route) => !others.includes(route))
    .map((one) => {
      const former = sameRoute(one, old);
      return isCapped && former && works(one) && stateRank(former) < stateRank(one) ? former : one;
    });
  const [was, best] = [bestOf(had), bestOf(has.filter((one) => stateOf(one) !== 'unknown'))];
  const change = (result: ClientChange['result'], route = best ?? client.routes[0]) =>
    route && { workload, result, route, fallen };
  if (best && stateOf(best) === 'writes') return change('kept');
  const unobserved = [...has, ...had].find(({ outcome }) => outcome === 'unobserved');
  if (unobserved) return change('unobserved', unobserved);
  if (!was || !best || !hasFallen(was, best))
    return change(best && works(best) ? 'kept' : 'unjudged');

  const successors = had
    .filter((one) => stateRank(one) === stateRank(was))
    .flatMap((one) => sameRoute(one, client) ?? []);
  const open =
    successors.find((one) => !one.counts || stateOf(one) === 'unknown') ??
    has.find(({ outcome }) => outcome === 'unread' || outcome === 'server-error');
  const [route = best] = successors;
  // A connection through a Service of all roles reaches the master by chance.
  if (working.includes(workload) && route.outcome !== 'mixed') return change('kept');
  // A read connection to a replica that was then promoted also reaches the master by chance.
  const hasRisen = has.some((one) => !client.routes.includes(one));
  if (atMaster.includes(workload) && route.outcome !== 'mixed' && !hasRisen) return change('kept');
  if (client.isTool && works(best)) return { workload, result: 'kept', route, fallen: [] };
  const heirKeeps = ({ key }: TriedRoute): boolean =>
    key !== undefined &&
    after.flatMap(counted).some((one) => one.key === key && stateRank(one) >= stateRank(was));
  // A reader's old annotation must not hide a change that cuts it off.
  const isWaived = reason !== undefined && (works(best) || !isFresh || reason !== old?.reason);
  const excuse = [
    isWaived && `its annotation accepts the loss: ${reason}`,
    open && `its ${open.name} may still work`,
    [route, ...successors].every(heirKeeps) && 'it only inherits an address that others can use',
    isLinted && route.outcome === 'defect' && 'lint judges this defect',
    !isFresh && workload.startsWith('Job/') && 'a Job does not run again after a fault',
  ].find((one) => typeof one === 'string');
  return excuse ? { workload, result: 'excused', route, fallen, excuse } : change('lost', route);
}

function bestStateRank(client: TriedClient): number {
  return Math.max(...counted(client).map(stateRank));
}

function counted(client: TriedClient | undefined): readonly TriedRoute[] {
  return client?.routes.filter(({ counts }) => counts) ?? [];
}

/** The routes that must not excuse the loss of a database. An inherited address may be unused. */
function ofOtherDatabases(
  client: TriedClient,
  fallen: readonly TriedRoute[],
): readonly TriedRoute[] {
  const writing = counted(client).filter((route) => stateOf(route) === 'writes');
  const lost = fallen.find(
    (route) =>
      route.counts &&
      route.key === undefined &&
      !writing.some((other) => mayShareData(route, other)),
  );
  return lost ? writing : [];
}

/** A password in a repository may be a sample, and an inherited address may be unused. */
function isSurelyRefused(client: TriedClient): boolean {
  const isRefused = ({ outcome, login, key }: TriedRoute): boolean =>
    outcome === 'refused' && login !== 'refused' && key === undefined;
  return counted(client).length > 0 && counted(client).every(isRefused);
}

function hasFallen(was: TriedRoute | undefined, now: TriedRoute): boolean {
  return (
    was !== undefined && works(was) && stateOf(now) !== 'unknown' && stateRank(now) < stateRank(was)
  );
}

export function sameRoute(
  route: TriedRoute,
  client?: Pick<TriedClient, 'routes'>,
): TriedRoute | undefined {
  const same = client?.routes.filter(
    ({ container, name }) => container === route.container && name === route.name,
  );
  // One file or script may hold several addresses.
  return same?.find(({ service }) => service === route.service) ?? same?.[0];
}

/** The workloads that these events show connected to a master. */
export function seenAtMaster(events: readonly RunEvent[]): readonly string[] {
  return events
    .flatMap(serversIn)
    .filter(({ role }) => role === 'master')
    .flatMap(({ workloads }) => workloads.map(({ workload }) => workload));
}
