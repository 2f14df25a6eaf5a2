import { connectKube, type KubeTarget } from '../../kube/client/connection.ts';
import { forwardPort } from '../../kube/client/forward.ts';
import { existingKinds } from '../../kube/existing-objects.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';
import { authorityOf } from '../../redis/address.ts';
import { type Passwords, passwordOf } from '../../source/login/password.ts';
import { secretReferences } from '../../source/login/secret-references.ts';
import { accessTo } from '../access.ts';
import { secretNewerThanLogin } from '../acl.ts';
import type { LiveCluster, LiveNamespace, LiveServer } from '../reading.ts';
import {
  type Found,
  redisesOf,
  type Surroundings,
  serversIn,
  workloadsByAddress,
} from '../redises.ts';
import { type AskOptions, askServer } from './ask-server.ts';
import { declaredIn, ObjectReader } from './read-objects.ts';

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
export async function readCluster(request: LiveRequest, signal: AbortSignal): Promise<LiveCluster> {
  const connection = await connectKube(request);
  try {
    const reader = new ObjectReader(connection, signal);
    const { names, pods, notes } = await listNamespacesAndPods(reader, request.namespace);
    const given = await givenLogin(reader, request);
    const nodes = await reader.listIfAllowed('Node', null);
    if (!nodes) notes.push('zones are unknown without the right to list nodes');
    const surroundings = {
      nodes: nodes ?? [],
      workloads: workloadsByAddress([...pods.values()].flat()),
    };
    const { pauseMs = defaultPauseMs, selector } = request;
    const asking = { timeoutMs, pauseMs, signal, inTurn: concurrencyLimit(serversAtOnce) };
    const reading = {
      reader,
      selector,
      given,
      surroundings,
      asking,
      inTurn: concurrencyLimit(namespacesAtOnce),
    };
    const results = await Promise.all(
      names.map((namespace) =>
        readNamespace(namespace, pods.get(namespace), reading).catch((error: unknown) => {
          signal.throwIfAborted();
          return { namespace, reason: describeError(error) };
        }),
      ),
    );
    const namespaces = results.flatMap((one) => (one && 'redises' in one ? one : []));
    const servers = namespaces.flatMap(({ redises }) => redises.flatMap((one) => one.servers));
    const lacking = [...reader.lacking].sort().join('; ');
    if (lacking && servers.some(({ unread }) => unread))
      notes.push(`these rights are missing to read the servers' state: ${lacking}`);
    return {
      context: connection.context,
      namespaces,
      unread: results.flatMap((one) => (one && 'reason' in one ? one : [])),
      notes,
    };
  } finally {
    await connection.close();
  }
}

/** The namespaces to look at, and the pods of all that may be read, because clients are anywhere. */
async function listNamespacesAndPods(reader: ObjectReader, wanted: string | null) {
  const all = await reader.listIfAllowed('Pod', null);
  const pods = Map.groupBy(all ?? [], ({ metadata }) => metadata.namespace ?? '');
  if (all) {
    const names = [...pods.keys()].filter((name) => name === (wanted ?? name)).sort();
    return { names, pods, notes: [] as string[] };
  }
  const { config, context } = reader.connection;
  const listed = (await reader.listIfAllowed('Namespace', null))?.map((one) => one.metadata.name);
  const own = wanted ?? config.getContextObject(context)?.namespace ?? 'default';
  for (const name of listed ?? [own]) {
    // A namespace that fails here is read again later, and its error is reported then.
    const found = await reader.list('Pod', name).catch(() => null);
    if (found) pods.set(name, found);
  }
  const notes = ['some clients may be unnamed without the right to list pods in all namespaces'];
  if (!listed && !wanted)
    notes.push(`only namespace ${own} was read; name another with --namespace`);
  return { names: wanted || !listed ? [own] : listed, pods, notes };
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
  readonly surroundings: Surroundings;
  readonly asking: AskOptions;
}

/** Null for a namespace without a Redis. */
async function readNamespace(
  name: string,
  known: readonly KubeObject[] | undefined,
  reading: Reading,
): Promise<LiveNamespace | null> {
  const { reader, selector, surroundings } = reading;
  const pods = known ?? (await reader.list('Pod', name));
  const exported = await reading.inTurn(async () => {
    const kinds = existingKinds.filter((kind) => kind !== 'Pod');
    const listed = [
      ...(await Promise.all(kinds.map((kind) => reader.list(kind, name)))).flat(),
      ...pods,
    ];
    const found = serversIn(declaredIn(listed), pods, selector);
    if (found.length === 0) return null;
    const named = found.flatMap(({ object }) => secretReferences(object).map((one) => one.name));
    const further = await Promise.all(furtherKinds.map((kind) => reader.list(kind, name)));
    return [...listed, ...further.flat(), ...(await reader.secrets(name, named))];
  });
  if (!exported) return null;
  // A configuration in a Secret may change a port, so the servers are found again.
  const objects = declaredIn(exported);
  const found = serversIn(objects, pods, selector);
  const servers = await Promise.all(found.map((one) => readServer(name, objects, one, reading)));
  return {
    name,
    exported,
    objects,
    redises: redisesOf(name, objects, pods, servers, surroundings),
  };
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
  let isDenied = false;
  const to = { namespace, pod: pod.name, port };
  await using forward = await forwardPort(reader.connection, to, asking.signal, ({ message }) => {
    isDenied ||= message.endsWith(': 403');
  });
  const access = accessTo(objects, object, { name: container, kind, port }, given);
  const asked = await askServer(
    { host: forward.host, port: forward.port },
    identity,
    access,
    asking,
  );
  const secrets = reader.changedSecrets.filter((one) => one.namespace === namespace);
  const changedSecret = asked.state && secretNewerThanLogin(asked.state, secrets);
  if (!isDenied) return { ...server, ...asked, ...(changedSecret && { changedSecret }) };
  reader.lacking.add(`get and create on pods/portforward in ${namespace}`);
  return { ...server, ...asked, unread: 'port-forwarding is forbidden' };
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
