import type { TypeOf } from '../schema/nodes.ts';
import type { routeResult } from '../schema/route-results.ts';
import { firstFew } from '../text/quantity.ts';
import type { Place } from '../verdict/fix.ts';
import type { Paired } from './pairing.ts';

export type RouteResult = TypeOf<typeof routeResult>;
export type RouteState = RouteResult['before'];

const stateOfOutcome = {
  master: 'writes',
  replica: 'reads',
  mixed: 'reads', // a master and replicas behind one Service
  defect: 'broken', // in the manifests, so nothing was dialled
  unreachable: 'broken',
  refused: 'broken', // the login, the database, the master name or the mode
  unread: 'unknown', // the address may be one of this Redis
  elsewhere: 'unknown',
  'server-error': 'unknown', // such as LOADING, which any client gets
  unobserved: 'unknown', // a failure of the observer, or a host stall
} as const satisfies Record<string, RouteState>;

export interface RouteTry {
  readonly outcome: keyof typeof stateOfOutcome;
  /** A clause without any value of a setting. */
  readonly text: string;
  /**
   * `assumed`: the run's own login stood in. `needless`: the server has no password. `limited`: the
   * ACL user may not run the try's write, which says nothing about the app's own commands.
   */
  readonly login?: 'assumed' | 'needless' | 'limited' | 'refused';
  /** The settings name no master, so the Sentinels were asked for the one that they monitor. */
  readonly isMasterAssumed?: true;
  /** The port speaks TLS, which the client's settings do not mention. */
  readonly isTlsAssumed?: true;
  /** The address leads to nodes that redirect the keys of other shards. */
  readonly needsClusterClient?: true;
}

/** How long the observer waits for a connection, and for an answer on a new one. */
export const routeTimeoutMs = 1000;

/** The observer uses this route through the faults. */
export interface RouteTiming {
  /** Equal routes share an id, which the observer's answers have as `route`. */
  readonly id: number;
  readonly everyMs: number;
  /** The intervals of its readiness probe, labeller and proxy, by which a default budget grows. */
  readonly followMs: number;
  /** The Sentinels or cluster nodes that it can ask for the master; left out if it asks none. */
  readonly pods?: readonly string[];
}

export interface TriedRoute extends RouteTry {
  readonly container: string;
  /** The setting: `variable REDIS_HOST`. */
  readonly name: string;
  readonly service: string | null;
  readonly place: Place;
  /** False for a route that may be unused or only waited for, which decides no client's state. */
  readonly counts: boolean;
  /** Whether `--through` with the Service takes the same way. */
  readonly isPlain: boolean;
  /** The object and key from which `envFrom` brought the address. */
  readonly key?: string;
  /** Left out when no setting names a database, and by old versions. */
  readonly namedDatabase?: number;
  /** The policies that apply to an end and are not read. They change no `outcome`. */
  readonly unreadPolicies?: readonly string[];
  readonly timing?: RouteTiming;
}

/** After an upgrade, `formerly` and `isNew` pair the client with those of the old release. */
export interface TriedClient extends Partial<Paired<string>> {
  /** `KIND/NAME`. */
  readonly workload: string;
  readonly isDeployed: boolean;
  readonly isTool: boolean;
  /** The reason in the workload's annotation for `routes-kept`. */
  readonly reason?: string;
  readonly routes: readonly TriedRoute[];
}

/** The last try of every route, once the set-up has formed (no fault) or has recovered. */
export interface RoutesEvent {
  readonly kind: 'routes';
  readonly faultId: string | null;
  readonly clients: readonly TriedClient[];
  /** From now on the observer uses exactly the routes that have a `timing` here. */
  readonly isTimed?: true;
}

export interface RouteSymptom extends Pick<TriedRoute, 'place'> {
  readonly kind: 'route-lost';
  /** `late`: the route came back, but not within the budget. */
  readonly outcome: TriedRoute['outcome'] | 'late';
  readonly workload: string;
}

export function stateOf({ outcome }: Pick<RouteTry, 'outcome'>): RouteState {
  return stateOfOutcome[outcome];
}

/** What the try of a working route leaves open; null when that is nothing. */
export function unjudgedPart({ login, isMasterAssumed, isTlsAssumed }: RouteTry): string | null {
  const parts = [
    login === 'assumed' && 'its login, which the manifests do not show',
    login === 'limited' && 'whether its ACL user may write, since Redis denies it DEL',
    isTlsAssumed && 'whether it uses TLS, which the port needs and its settings do not show',
    isMasterAssumed &&
      'whether it asks the Sentinels for this master, which its settings do not name',
  ];
  return parts.filter(Boolean).join(', and ') || null;
}

/** Null unless a route that works for the observer may be closed to its client. */
export function policyDoubt(route: TriedRoute): string | null {
  return route.unreadPolicies && works(route)
    ? `whether it may connect under ${firstFew(route.unreadPolicies, 3)}, whose rules are not read`
    : null;
}

type WithDatabase = Pick<TriedRoute, 'namedDatabase'>;

/** A route to another database is no substitute for a route. */
export function mayShareData(
  { namedDatabase: a }: WithDatabase,
  { namedDatabase: b }: WithDatabase,
): boolean {
  return a === undefined || b === undefined || a === b;
}

/** A route that can do more has a higher rank. */
export function stateRank(route: RouteTry): number {
  return ['broken', 'unknown', 'reads', 'writes'].indexOf(stateOf(route));
}

export function works(route: RouteTry): boolean {
  return stateOf(route) === 'writes' || stateOf(route) === 'reads';
}

export function bestOf<T extends RouteTry>(routes: readonly T[]): T | undefined {
  return routes.toSorted((a, b) => stateRank(b) - stateRank(a))[0];
}

/** The Sentinels or cluster nodes that a client's settings lead to. */
export function seedsOf({ routes }: TriedClient): ReadonlySet<string> {
  return new Set(routes.flatMap(({ counts, timing }) => (counts && timing?.pods) || []));
}

/** Whether the route's outage may be one of the client's writes. */
export function isForWrites(client: TriedClient, route: TriedRoute): boolean {
  const { isTool, reason, workload } = client;
  if (isTool || reason !== undefined || workload.startsWith('Job/')) return false;
  const isOneOfSeeds = route.timing?.pods?.length === 1 && seedsOf(client).size > 1;
  return route.counts && stateOf(route) === 'writes' && !isOneOfSeeds;
}
