/** Reads one running Redis, and what a snapshot needs beyond what `lint --live` reads. */

import { connectKube } from '../../kube/client/connection.ts';
import { isForbidden } from '../../kube/client/errors.ts';
import { getObject } from '../../kube/client/read.ts';
import { findResource } from '../../kube/client/resource.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { type LiveRequest, readCluster } from '../../live/read/read-cluster.ts';
import { declaredIn, ObjectReader } from '../../live/read/read-objects.ts';
import type { LiveRedis } from '../../live/reading.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { selectorAdvice } from '../../source/parts/server-groups.ts';
import type { Route } from '../../source/routes/route.ts';
import { isRedisResource } from '../../source/select/select-redis.ts';
import { severalSetups } from './choose-setup.ts';
import { routingBeside } from './clients.ts';
import { ownersOf } from './declared-objects.ts';

export interface LiveExport {
  readonly context: string;
  readonly redis: LiveRedis;
  /** With Secrets, so they are never stored as they are. */
  readonly objects: readonly KubeObject[];
  /** What could not be read. */
  readonly notes: readonly string[];
}

const batchKinds = ['Job', 'CronJob'];
const ownKinds = [
  ...batchKinds,
  'ServiceAccount',
  'Role',
  'RoleBinding',
  'LimitRange',
  'ResourceQuota',
];
const clientKinds = [
  ...batchKinds,
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'ConfigMap',
  'Service',
  'NetworkPolicy',
];

/** @throws UsageError unless the request names exactly one Redis */
export async function exportLive(
  request: LiveRequest & { readonly namespace: string },
  signal: AbortSignal,
): Promise<LiveExport> {
  const { namespace, selector } = request;
  // No counter matters here, so the two readings need no pause.
  const { context, namespaces, unread, notes } = await readCluster(
    { ...request, pauseMs: 0 },
    signal,
  );
  if (unread[0])
    throw new InfrastructureError(
      `init: cannot read the namespace ${namespace}: ${unread[0].reason}`,
    );
  const { exported = [], redises = [] } = namespaces[0] ?? {};
  const [redis, another] = redises;
  if (another) throw severalSetups(redises.map((one) => selectorAdvice(one.selector)));
  if (!redis) {
    throw new UsageError(
      `init: the namespace ${namespace} of ${context} has no Redis or Valkey pod${selector === null ? '' : ` with the labels ${selector}`}; redis-k8s-chaos lint --live lists each Redis`,
    );
  }
  const connection = await connectKube({ ...request, context });
  try {
    const reader = new ObjectReader(connection, signal);
    const objects = [...exported, ...(await readOwners(reader, redis, signal))];
    const others = new Set(redis.clients.flatMap(({ workload }) => workload?.namespace ?? []));
    for (const name of others.add(namespace)) {
      const kinds = name === namespace ? ownKinds : clientKinds;
      const lists = await Promise.all(kinds.map((kind) => reader.listIfAllowed(kind, name)));
      const denied = kinds.filter((_, at) => lists[at] === null);
      if (denied.length > 0) reader.lacking.add(`list on ${denied.join(', ')} in ${name}`);
      objects.push(...lists.flatMap((list) => list ?? []));
    }
    for (const [name, secrets] of routeSecrets(objects, redis, selector))
      objects.push(...(await reader.secrets(name, secrets)));
    const lacking = [...reader.lacking].join('; ');
    const more = lacking && `these rights are missing for a complete snapshot: ${lacking}`;
    return { context, redis, objects, notes: [...notes, more].filter(Boolean) };
  } finally {
    await connection.close();
  }
}

/** The custom resources above the workloads. Only a Redis resource is indispensable. */
async function readOwners(
  { connection }: ObjectReader,
  { namespace, workloads }: LiveRedis,
  signal: AbortSignal,
): Promise<readonly KubeObject[]> {
  const found = new Map<string, KubeObject | null>();
  const wanted = workloads.flatMap(ownersOf);
  for (const owner of wanted) {
    if (!isCustomResource(owner) || found.has(objectName(owner))) continue;
    const object = await findResource(connection, owner, signal)
      .then((resource) => getObject(connection, namespace, resource, owner.metadata.name, signal))
      .catch((error: unknown) => {
        if (!isForbidden(error)) throw error;
        if (!isRedisResource(owner)) return null;
        throw new UsageError(
          `init: ${objectName(owner)} makes this Redis, so a snapshot needs the right to get it in the namespace ${namespace}`,
        );
      });
    found.set(objectName(owner), object);
    if (object) wanted.push(...ownersOf(object));
  }
  return [...found.values()].flatMap((object) => object ?? []);
}

/** The unread Secrets that the clients' addresses and logins come from, by namespace. */
export function routeSecrets(
  exported: readonly KubeObject[],
  { namespace: own, clients }: LiveRedis,
  selector: string | null,
): ReadonlyMap<string, readonly string[]> {
  const objects = declaredIn(exported);
  const isOwn = ({ metadata }: KubeObject): boolean => metadata.namespace === own;
  const elsewhere = objects.filter((one) => !isOwn(one));
  const { clients: all } = routingBeside(objects.filter(isOwn), elsewhere, selector, true);
  const wanted = new Map<string, string[]>();
  for (const { workload, routes } of all) {
    const { name, namespace = own } = workload.metadata;
    const isNear =
      namespace === own ||
      clients.some((one) => one.workload?.name === name && one.workload.namespace === namespace);
    const ours = routes.filter(({ unknown }) => !unknown || (isNear && unknown.mayBeThisRedis));
    wanted.set(namespace, [...(wanted.get(namespace) ?? []), ...ours.flatMap(secretsOf)]);
  }
  return wanted;
}

function secretsOf({ container, setting, masterName, login, sentinelLogin }: Route): string[] {
  return [setting, masterName, ...Object.values(login), ...Object.values(sentinelLogin)]
    .flatMap((one) => (one ? [one.name, ...(one.value?.match(/(?<=\$\{)\w+/g) ?? [])] : []))
    .flatMap((name) => container.variables.get(name)?.value ?? [])
    .flatMap((part) =>
      part.kind === 'hidden' && part.reason === 'missing-object' ? part.variable : [],
    )
    .flatMap((name) => container.variables.get(name)?.from ?? [])
    .flatMap(({ kind, name }) => (kind === 'Secret' ? name : []));
}
