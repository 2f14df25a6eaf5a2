import { judgeCluster } from '../../../src/lint/live/judge.ts';
import type { DataState, LiveCluster, LiveServer } from '../../../src/live/reading.ts';
import { redisesOf } from '../../../src/live/redises.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import type { NodeView } from '../../../src/model/view.ts';
import type { WorldState } from '../../../src/topology/state.ts';

export const mib = 2 ** 20;

/** What differs from a healthy server. `info` holds at both readings, and `later` at the second. */
export interface Change extends Partial<Omit<DataState, 'first' | 'second'>> {
  readonly info?: Readonly<Record<string, string>>;
  readonly later?: Readonly<Record<string, string>>;
  readonly server?: Partial<LiveServer>;
}

export interface Setup {
  /** By pod name, which for a Sentinel ends with `/sentinel`. */
  readonly changes?: Readonly<Record<string, Change>>;
  readonly nodeOf?: (pod: string) => string;
  readonly metadata?: Partial<KubeObject['metadata']>;
  /** What differs from the servers' headless Service. */
  readonly service?: object;
  readonly objects?: readonly KubeObject[];
  readonly unread?: LiveCluster['unread'];
}

export function statefulSet(
  name: string,
  replicas: number,
  command: string,
  metadata = {},
): KubeObject {
  const labels = { app: name };
  const containers = [{ name: 'main', image: 'redis:8.0', command: command.split(' ') }];
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name, namespace: 'shop', ...metadata },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    },
  };
}

function serviceOf(change) {
  const spec = {
    clusterIP: 'None',
    selector: { app: 'redis' },
    ports: [{ port: 6379 }],
    ...change,
  };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name: 'redis' }, spec };
}

function stateOf({ info, later, server: _, ...change }: Change): DataState {
  const fields = {
    used_memory: String(10 * mib),
    slave_priority: '100',
    repl_backlog_size: String(mib),
    master_repl_offset: '0',
    listener0: 'name=tcp,bind=*,bind=-::*,port=6379',
    ...info,
  };
  const settings = { appendonly: 'yes', maxmemory: String(100 * mib), ...change.settings };
  const memory = { dataBytes: 9 * mib, residentBytes: 0, copyOnWriteBytes: 0, forks: 0 };
  const unknown = { users: null, modules: null, functionLibraries: null, suspectPath: null };
  return {
    profile: {
      runId: '',
      version: '8.0.0',
      settings,
      rejectedUsers: [],
      oomErrors: 0,
      memory,
      ...unknown,
    },
    first: new Map(Object.entries(fields)),
    second: new Map(Object.entries({ ...fields, ...later })),
    elapsedMs: 5000,
    calls: new Map(),
    heldClients: [0, 0],
    isWatched: false,
    lacksCommands: [],
    deniesCommands: [],
    sends: { user: 'default', digest: 'present' },
    accepts: new Map([['default', ['present']]]),
    hasNoPassword: false,
    ...change,
    settings,
  };
}

/** Judges a namespace whose servers answered as in `world`. */
export function judged(world: WorldState, setup: Setup = {}) {
  return judgedTogether([namespaceOf(world, setup)], { unread: setup.unread ?? [] });
}

export function namespaceOf(world: WorldState, setup: Setup = {}) {
  const { changes = {}, nodeOf = (pod) => `node-of-${pod}` } = setup;
  const command = 'redis-server --appendonly yes --maxmemory 100mb';
  const workload = statefulSet('redis', world.views.size, command, setup.metadata);
  const serverOf = (view: NodeView): LiveServer[] => {
    const pod = world.pods.get(view.uid.split('/')[0] ?? '')?.pod;
    if (!pod) return [];
    const change = changes[view.kind ? `${pod.name}/sentinel` : pod.name] ?? {};
    return [
      {
        kind: view.kind ?? 'data',
        pod: { ...pod, labels: { app: 'redis', ...pod.labels }, nodeName: nodeOf(pod.name) },
        workload,
        container: 'main',
        memoryLimitBytes: 256 * mib,
        view,
        ...(view.status === 'ok' ? { connections: {} } : { unread: 'it did not answer' }),
        ...(view.server && { state: stateOf(change) }),
        ...change.server,
      },
    ];
  };
  const servers = [...world.views.values(), ...world.sentinels.values()].flatMap(serverOf);
  return namespaceWith(
    'shop',
    [workload, serviceOf(setup.service), ...(setup.objects ?? [])],
    servers,
  );
}

export function namespaceWith(name, objects, servers, pods = []) {
  const workloads = new Map([
    ['10.9.9.9', { namespace: 'web', kind: 'Deployment', name: 'reports' }],
  ]);
  const redises = redisesOf(name, objects, pods, servers, { nodes: [], workloads });
  return { name, exported: objects, objects, redises };
}

export function judgedTogether(namespaces, { stateOnly = false, request = {}, ...cluster } = {}) {
  return judgeCluster(
    { context: 'prod', namespaces, unread: [], notes: [], ...cluster },
    { kubeconfig: null, context: null, namespace: null, selector: null, ...request },
    stateOnly,
  );
}
