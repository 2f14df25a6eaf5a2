/** Has the observer try the route of every client, once the set-up has formed and after each recovery. */

import { isDeepStrictEqual } from 'node:util';
import { hostStalls, stalledUs } from '../../expectations/host-stall.ts';
import { isLintedUpgrade, routeChanges, seenAtMaster } from '../../expectations/route-changes.ts';
import { timingsOf } from '../../expectations/route-gaps.ts';
import { withSourceOf } from '../../kube/manifest-source.ts';
import { isWorkload, textsByKey } from '../../kube/resolved/objects.ts';
import { bestOf, type RouteTry, type TriedClient } from '../../model/application/routes.ts';
import { DeadlineError, InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { ClientRequest } from '../../pod/observer/observer-protocol.ts';
import type { Routing } from '../../source/routes/route.ts';
import { routingAround } from '../../source/routes/routing.ts';
import type { ClientSource } from '../../source/setup.ts';
import { nameOf } from '../../source/upgrade/rollout.ts';
import { isOfServers } from '../../topology/state.ts';
import type { Expectation } from '../../topology/topology.ts';
import type { HealedFault } from '../applications/watcher.ts';
import type { TopologyContext } from '../context.ts';
import type { Recovering } from '../fault/recovery/await-applications.ts';
import {
  currentExpectation,
  currentObjects,
  upgradedClientSource,
} from '../fault/rollout/applied-upgrade.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import { type Dial, tryDial } from './dial.ts';
import { type PlannedClient, planTries } from './plan-tries.ts';
import { extraWaitMs, pendingClients, type TimedRoutes, timedRoutes } from './time-routes.ts';

/** How long a Service or a proxy may take to follow healthy servers. */
const followWithinMs = 10_000;
const everyMs = 500;

export interface RouteWatch extends Recovering {
  /** The clients that the observer starts together with the load. */
  readonly requests: readonly ClientRequest[];
  afterRecovery(fault: HealedFault): Promise<void>;
}

/**
 * Records the first tries; undefined without a client.
 * @param plain the observer's plain clients, beside which it then uses the working routes until the
 * run ends; left out in a run without faults
 */
export async function tryRoutes(
  context: TopologyContext,
  expectation: Expectation,
  plain?: readonly ClientRequest[],
): Promise<RouteWatch | undefined> {
  const { setup, recorder, plan, observer } = context;
  const { clientSource } = setup;
  if (!clientSource) return undefined;
  const first = await readClients(context, clientSource);
  const before = await tryUntil(context, expectation, first.clients, followWithinMs, (tried) =>
    tried
      .filter((one, at) => mayImprove(context, one, first.clients[at]))
      .map(({ workload }) => workload),
  );
  const ids = new Map<string, number>();
  let timed: TimedRoutes = { clients: [], requests: [] };
  const startTiming = (
    faultId: string | null,
    planned: readonly PlannedClient[],
    tried: readonly TriedClient[],
  ): void => {
    timed = timedRoutes(context, planned, tried, ids);
    recorder.record({ kind: 'routes', faultId, clients: timed.clients, isTimed: true });
  };
  if (plain && before.length > 0) startTiming(null, first.clients, before);
  else if (before.length > 0 || clientSource.leftOut?.some(isWorkload))
    recorder.record({ kind: 'routes', faultId: null, clients: before });
  if (!plain || before.length === 0) return undefined;

  let lost: readonly string[] = [];
  let wasUpgraded = false;
  const afterRecovery = async ({ faultId, healedUs, deadlineMs }: HealedFault): Promise<void> => {
    const next = upgradedClientSource(context);
    const { clients } = next ? await readClients(context, next, first.routing) : first;
    const changesOf = (tried: readonly TriedClient[]) =>
      routeChanges(before, tried, {
        working: [],
        atMaster: seenAtMaster(
          recorder.events.filter(
            (one) => one.kind === 'connections-recovered' && one.atUs > healedUs,
          ),
        ),
        isLinted: isLintedUpgrade(plan),
        isFresh: false,
        isUpgraded: next !== undefined,
      });
    const leftMs = Math.max(followWithinMs, deadlineMs - (recorder.nowUs() - healedUs) / 1000);
    const after = await tryUntil(context, expectation, clients, leftMs, (tried) =>
      changesOf(tried)
        .filter(({ result, route }) => result === 'lost' || isOpen(route))
        .flatMap(({ workload }) => (lost.includes(workload) ? [] : workload)),
    );
    lost = changesOf(after).flatMap(({ workload, result }) => (result === 'lost' ? workload : []));
    if (next && !wasUpgraded) {
      wasUpgraded = true;
      startTiming(faultId, clients, after);
      // The observer refuses a Service that an operator has only now created. Its route is then not timed.
      await observer.setClients([...plain, ...timed.requests]).catch((error: unknown) => {
        if (!(error instanceof InfrastructureError)) throw error;
      });
    } else recorder.record({ kind: 'routes', faultId, clients: after });
  };
  return {
    requests: timed.requests,
    afterRecovery,
    isWatching: () => timed.requests.length > 0,
    pending: (fault) => pendingClients(context, timed.clients, fault),
    extraBudgetMs: () =>
      Math.max(0, ...timingsOf(timed.clients).map((one) => extraWaitMs(plan, one))),
  };
}

function isOpen({ outcome }: RouteTry): boolean {
  return outcome === 'unobserved' || outcome === 'server-error';
}

/** Whether a client that cannot write may only be waiting for a Service, a proxy or a role label. */
function mayImprove(
  { recorder: { world } }: TopologyContext,
  { routes, isTool }: TriedClient,
  planned?: PlannedClient,
): boolean {
  const counted = routes.filter(({ counts }) => counts);
  const followsRoles = planned?.routes
    .flatMap(({ tries }) => tries)
    .some((one) => 'proxy' in one && (one.proxy || world.roleServices.has(one.service)));
  return (
    counted.every(({ outcome }) => outcome !== 'master') &&
    counted.some(
      (one) =>
        isOpen(one) ||
        one.outcome === 'unreachable' ||
        (followsRoles && !isTool && (one.outcome === 'replica' || one.outcome === 'mixed')),
    )
  );
}

/** @param base the routing before the upgrade, when the source is the new one */
async function readClients(context: TopologyContext, source: ClientSource, base?: Routing) {
  const { setup, provider, signal } = context;
  const isSecret = ({ kind }: KubeObject): boolean => kind === 'Secret';
  // A hook may draw a password, and an upgrade may leave a Secret as it was.
  const live = source.objects.some(isSecret)
    ? await provider.list('Secret', null, signal).catch(() => currentObjects(context))
    : [];
  const objects = source.objects.map((object) => {
    const now = isSecret(object) && live.find((one) => nameOf(one) === nameOf(object));
    if (!now || isDeepStrictEqual(textsByKey(now), textsByKey(object))) return object;
    return withSourceOf({ ...now, metadata: object.metadata }, object);
  });
  const madeUp = objects
    .filter(
      (one) =>
        isSecret(one) &&
        setup.standIns?.some(({ kind, name }) => kind === 'secret' && name === one.metadata.name),
    )
    .flatMap((one) => [...textsByKey(one).values()]);
  const routing = routingAround({ ...source, objects }, base);
  const login = { ...setup, ...(base && setup.upgrade) };
  return { routing, clients: planTries(routing, { ...login, tls: setup.tls, objects, madeUp }) };
}

/** Tries all routes until no client is pending or the time is over, and gives the last results. */
async function tryUntil(
  context: TopologyContext,
  expectation: Expectation,
  clients: readonly PlannedClient[],
  timeoutMs: number,
  pending: (tried: readonly TriedClient[]) => readonly string[],
): Promise<readonly TriedClient[]> {
  const { recorder, topology } = context;
  const startUs = recorder.nowUs();
  let last: readonly TriedClient[] = [];
  try {
    const wait = { what: "the clients' routes to reach Redis", timeoutMs, everyMs };
    return await waitExcludingStalls<readonly TriedClient[]>(context, wait, async () => {
      last = await tryOnce(context, clients);
      const seen = pending(last).join(', ');
      return seen === '' ? { done: true, value: last } : { done: false, seen };
    });
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
  }
  const endUs = recorder.nowUs();
  const hasStalled = stalledUs(hostStalls(recorder.events), startUs, endUs) > (endUs - startUs) / 2;
  const violations = topology.violations(recorder.world, currentExpectation(context, expectation));
  if (!hasStalled && !violations.some(isOfServers)) return last;
  // Either may explain a silence, but no reply of Redis.
  const why = hasStalled ? 'the host stalled' : 'the servers were unhealthy';
  return last.map((client) => ({
    ...client,
    routes: client.routes.map((route) =>
      route.outcome === 'unreachable'
        ? { ...route, outcome: 'unobserved', text: `${route.text}, but ${why}` }
        : route,
    ),
  }));
}

async function tryOnce(
  { observer, recorder: { world }, runId, topology }: TopologyContext,
  clients: readonly PlannedClient[],
): Promise<readonly TriedClient[]> {
  const context = { observer, world, runId, isCluster: topology.names.includes('cluster') };
  const unobserved = { outcome: 'unobserved', text: 'the observer did not answer' } as const;
  const all = clients.flatMap(({ routes }) => routes).flatMap(({ tries }) => tries);
  const distinct = new Map(all.map((one) => [JSON.stringify(one), one]));
  const results = new Map<string, RouteTry>();
  await Promise.all(
    [...distinct].map(async ([key, one]) => {
      try {
        results.set(key, 'outcome' in one ? one : await tryDial(context, one));
      } catch (error) {
        if (!(error instanceof InfrastructureError)) throw error;
      }
    }),
  );
  const resultOf = (one: Dial | RouteTry) => results.get(JSON.stringify(one)) ?? unobserved;
  return clients.map((client) => ({
    ...client,
    routes: client.routes.map(({ tries, followMs: _, ...route }) => {
      // A seed that was not observed may be the one that writes.
      const seeds = tries.map(resultOf);
      const best = bestOf(seeds) ?? unobserved;
      return { ...route, ...(best.outcome === 'master' ? best : (seeds.find(isOpen) ?? best)) };
    }),
  }));
}
