import { addAbortListener, setMaxListeners } from 'node:events';
import { connectKube, type KubeTarget } from '../../kube/client/connection.ts';
import { isForbidden } from '../../kube/client/errors.ts';
import { forwardPort } from '../../kube/client/forward.ts';
import { existingKinds } from '../../kube/existing-objects.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';
import { firstFew } from '../../model/text/quantity.ts';
import { authorityOf } from '../../redis/address.ts';
import { type Passwords, passwordOf } from '../../source/login/credentials.ts';
import { secretReferences } from '../../source/login/secret-references.ts';
import { accessTo } from '../access.ts';
import { secretNewerThanLogin, withoutUnsentCommands } from '../acl.ts';
import { withDeclaredFence } from '../drift.ts';
import type { LiveCluster, LiveNamespace, LiveServer, Workload } from '../reading.ts';
import { type Found, redisesOf, serversIn, workloadsByAddress } from '../redises.ts';
import { type AskOptions, askServer, refusedLogin } from './ask-server.ts';
import { declaredIn, ObjectReader } from './read-objects.ts';
import { listPods, searchCluster, serverObjects } from './search.ts';

export interface LiveRequest
  extends KubeTarget,
    Partial<Pick<SetupPlan, 'auth' | 'authUser' | 'sentinelAuth'>> {
  /** Null for every namespace that may be read. A login needs a namespace. */
  readonly namespace: string | null;
  /** The labels of the servers' pods; null for every Redis. */
  readonly selector: string | null;
  /** Between the two readings of the counters. */
  readonly pauseMs?: number;
}

export const defaultPauseMs = 5000;
const timeoutMs = 10_000;
const serversAtOnce = 6;
const namespacesAtOnce = 3;

/** What lint's rules read besides the workloads. */
const furtherKinds = ['PodDisruptionBudget', 'PersistentVolumeClaim', 'NetworkPolicy'];

/**
 * Reads each Redis of a context: its objects, its servers' state and its clients. Changes nothing.
 * @throws InfrastructureError when the cluster cannot be asked; UsageError for a login that is not there
 */
export async function readCluster(request: LiveRequest, caller: AbortSignal): Promise<LiveCluster> {
  // The caller's signal may outlive many readings, so nothing else is attached to it.
  const end = new AbortController();
  const { signal } = end;
  setMaxListeners(0, signal);
  using _ = addAbortListener(caller, () => end.abort(caller.reason));
  const connection = await connectKube(request);
  try {
    const reader = new ObjectReader(connection, signal);
    const notes = new Set<string>();
    const { pauseMs = defaultPauseMs, selector, namespace: named } = request;
    const given = await givenLogin(reader, request);
    const seen = named === null ? await listPods(reader, notes) : null;
    const forbidden = [...(seen?.forbidden ?? [])];
    const isSearch = seen !== null && (seen.allowed?.length !== 0 || forbidden.length > 0);
    const own =
      named ?? connection.config.getContextObject(connection.context)?.namespace ?? 'default';
    if (seen && !isSearch)
      notes.add(`only namespace ${own} was read; name another with --namespace`);
    const names = isSearch
      ? (seen.allowed ?? (await searchCluster(reader, seen.pods, selector)))
      : [own];
    const optional = (loss: string, what: string, list: () => Promise<KubeObject[]>) => () =>
      list().catch((error: unknown) => {
        notes.add(
          isForbidden(error)
            ? `${loss} without the right to list ${what}`
            : `${loss}: ${describeError(error)}`,
        );
        return [];
      });
    const allPods = optional(
      'some clients may be unnamed',
      'pods',
      async () => (seen ?? (await listPods(reader, notes))).pods,
    );
    const reading: Reading = {
      reader,
      selector,
      given,
      forbidden: isSearch ? forbidden : null,
      nodes: once(optional('zones are unknown', 'nodes', () => reader.list('Node', null))),
      allWorkloads: once(() => allPods().then(workloadsByAddress)),
      asking: { timeoutMs, pauseMs, signal, inTurn: concurrencyLimit(serversAtOnce) },
      inTurn: concurrencyLimit(namespacesAtOnce),
    };
    const results = await Promise.all(
      names.toSorted().map((namespace) =>
        readNamespace(namespace, reading).catch((error: unknown) => {
          if (!isSearch && !isForbidden(error)) throw error;
          return { namespace, reason: describeError(error) };
        }),
      ),
    );
    signal.throwIfAborted();
    if (forbidden.length > 0)
      notes.add(`these namespaces may not be read: ${firstFew(forbidden.sort(), 5)}`);
    const namespaces = results.flatMap((one) => (one && 'redises' in one ? one : []));
    const servers = namespaces.flatMap(({ redises }) => redises.flatMap((one) => one.servers));
    const lacking = [...reader.lacking].sort().join('; ');
    if (lacking && servers.some(({ unread }) => unread))
      notes.add(`these rights are missing to read the servers' state: ${lacking}`);
    return {
      context: connection.context,
      isInCluster: connection.isInCluster,
      namespaces,
      unread: results.flatMap((one) => (one && 'reason' in one ? one : [])),
      notes: [...notes],
    };
  } finally {
    end.abort();
    await connection.close();
  }
}

async function givenLogin(reader: ObjectReader, request: LiveRequest): Promise<Passwords> {
  const { auth = null, sentinelAuth = null, authUser = null, namespace } = request;
  const names = [auth, sentinelAuth].flatMap((one) => (one?.kind === 'secret' ? one.name : []));
  const secrets = namespace === null ? [] : await reader.secrets(namespace, names);
  const missing = names.find((name) => !secrets.some(({ metadata }) => metadata.name === name));
  if (missing !== undefined) {
    throw new UsageError(
      `Secret ${missing} of namespace ${namespace} does not exist or may not be read; name another, or use env:VARIABLE`,
    );
  }
  return {
    user: authUser,
    password: passwordOf(auth, secrets, process.env),
    sentinelPassword: passwordOf(sentinelAuth, secrets, process.env, '--sentinel-auth'),
  };
}

interface Reading extends Pick<AskOptions, 'inTurn'> {
  readonly reader: ObjectReader;
  readonly selector: string | null;
  readonly given: Passwords;
  /** Collects the namespaces that a search may not read; null when one namespace is read. */
  readonly forbidden: string[] | null;
  nodes(): Promise<readonly KubeObject[]>;
  allWorkloads(): Promise<ReadonlyMap<string, Workload>>;
  readonly asking: AskOptions;
}

/** Null for a namespace without a Redis. */
async function readNamespace(name: string, reading: Reading): Promise<LiveNamespace | null> {
  const { reader, selector, forbidden } = reading;
  const exported = await reading.inTurn(async () => {
    const lists = await Promise.allSettled(existingKinds.map((kind) => reader.list(kind, name)));
    const listed = lists.flatMap((list) => (list.status === 'fulfilled' ? list.value : []));
    const errors = lists.flatMap((list) => (list.status === 'rejected' ? list.reason : []));
    const found = serverObjects(listed, selector);
    if (errors.length > 0) {
      if (!forbidden || found.length > 0 || !errors.every(isForbidden)) throw errors.at(-1);
      forbidden.push(name);
    }
    if (found.length === 0) return null;
    const named = found.flatMap(secretReferences).map((one) => one.name);
    const further = await Promise.all(furtherKinds.map((kind) => reader.list(kind, name)));
    return [...listed, ...further.flat(), ...(await reader.secrets(name, named))];
  });
  if (!exported) return null;
  // A configuration in a Secret may change a port, so the servers are found again.
  const objects = declaredIn(exported);
  const pods = exported.filter(({ kind }) => kind === 'Pod');
  const found = serversIn(objects, pods, selector);
  const asked = await Promise.all(found.map((one) => readServer(name, objects, one, reading)));
  const servers = asked.map((one) => withDeclaredFence(objects, one));
  const nodes = await reading.nodes();
  const near = workloadsByAddress(pods);
  let redises = redisesOf(name, objects, pods, servers, { nodes, workloads: near });
  if (redises.some(({ clients }) => clients.some(({ workload }) => !workload))) {
    const workloads = new Map([...(await reading.allWorkloads()), ...near]);
    redises = redisesOf(name, objects, pods, servers, { nodes, workloads });
  }
  redises = redises.map((one) => ({ ...one, servers: withoutUnsentCommands(one.servers) }));
  return { name, exported, objects, redises };
}

async function readServer(
  namespace: string,
  objects: readonly KubeObject[],
  { object, port, ...server }: Found,
  { reader, given, asking }: Reading,
): Promise<LiveServer> {
  const { kind, pod, container } = server;
  const identity = {
    pod: pod.name,
    address: authorityOf({ host: pod.ips[0] ?? '', port }),
    ...(kind === 'sentinel' ? { kind, uid: `${pod.uid}/${container}` } : { uid: pod.uid }),
  };
  if (pod.containers.find(({ name }) => name === container)?.state !== 'running') {
    const error = 'its container does not run';
    return { ...server, view: { ...identity, status: 'unreachable', error, server: null } };
  }
  await reader.connection.logIn(asking.signal);
  let failure: string | undefined;
  const to = { namespace, pod: pod.name, port };
  await using forward = await forwardPort(reader.connection, to, asking.signal, (error) => {
    failure = error.message;
    if (isForbidden(error))
      reader.lacking.add(`get and create on pods/portforward in ${namespace}`);
  });
  const tunnelFailure = () =>
    failure ?? (forward.isOpening() ? 'the port-forward did not open in time' : undefined);
  const access = accessTo(objects, object, { name: container, kind, port }, given);
  const address = { host: forward.host, port: forward.port };
  const asked = await askServer(address, identity, access, { ...asking, tunnelFailure });
  const secrets = reader.changedSecrets.filter((one) => one.namespace === namespace);
  const changedSecret = asked.state && secretNewerThanLogin(asked.state, secrets);
  if (asked.unread !== refusedLogin)
    return { ...server, ...asked, ...(changedSecret && { changedSecret }) };
  const rotated = secrets
    .filter(({ changedAtMs }) => changedAtMs > startedAtMs(object, container))
    .find(({ values }) =>
      access.logins.some(({ password }) => values.join('\n').includes(password)),
    );
  const cause = rotated
    ? `, and may have an old password, because Secret ${rotated.name} changed after its container started`
    : '';
  return { ...server, ...asked, unread: refusedLogin + cause };
}

function startedAtMs({ status }: KubeObject, container: string): number {
  const { containerStatuses, initContainerStatuses } = asMap(status);
  const all = [containerStatuses, initContainerStatuses].flatMap(asList);
  const own = all.find((one) => asMap(one).name === container);
  return Date.parse(String(valueAt(own, ['state', 'running', 'startedAt'])));
}

function once<T>(read: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => (result ??= read());
}

/** Lets `size` tasks run at once, in the order of their arrival. */
function concurrencyLimit(size: number): AskOptions['inTurn'] {
  const waiting: (() => void)[] = [];
  let free = size;
  return async (task) => {
    if (free > 0) free--;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next) next();
      else free++;
    }
  };
}
