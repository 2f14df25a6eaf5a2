import { posix } from 'node:path';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Container, containersIn, type Lookup } from './pod.ts';
import { servicePortsIn } from './service-ports.ts';
import { type Setting, type Settings, settingsOf } from './settings.ts';
import {
  hasSentinelPort,
  listeningContainer,
  listensAsServer,
  namesSentinel,
  namesServer,
} from './signs.ts';
import { type Step, serverProgram, type Trace, traceHandler, traceStart } from './trace.ts';

/** A Redis server or a Sentinel, as far as the manifests describe it. */
export interface Server {
  readonly kind: 'data' | 'sentinel';
  readonly workload: KubeObject;
  /** The number of its pods; null for a DaemonSet. */
  readonly replicas: number | null;
  readonly labels: Readonly<Record<string, unknown>>;
  readonly container: Container;
  /** All containers of its pod. */
  readonly containers: readonly Container[];
  /** What its container runs. */
  readonly start: Trace;
  /** What the init containers and its own container run. */
  readonly beforeStart: Trace;
  /** What the pod's containers and their hooks run. */
  readonly inPod: Trace;
  /** The command that starts the server; null when the scripts have none or several. */
  readonly launch: Step | null;
  readonly settings: Settings;
  setting(name: string): Setting;
}

/** Images whose entry point only starts the server, in /data. */
const plainImage = /^(docker\.io\/)?(redis|valkey\/valkey)(:|@|$)|(^|\/)library\/redis(:|@|$)/;
const serverKinds = [
  'StatefulSet',
  'Deployment',
  'DaemonSet',
  'ReplicaSet',
  'ReplicationController',
  'Pod',
];
/** What init containers run to prepare a volume, without writing a configuration. */
const volumeTools = ['chown', 'chmod', 'mkdir', 'sysctl', 'cp'];

/** The namespace of each object. One without any goes where the others go. */
export function namespacesIn(objects: readonly KubeObject[]): (object: KubeObject) => string {
  const usual = objects.find(({ metadata }) => metadata.namespace)?.metadata.namespace ?? '';
  return ({ metadata }) => metadata.namespace || usual;
}

/** For each workload, how to find what it mounts. */
export function lookupIn(objects: readonly KubeObject[]): (workload: KubeObject) => Lookup {
  const namespaceOf = namespacesIn(objects);
  const byName = new Map(
    objects.map((one) => [`${namespaceOf(one)}/${one.kind}/${one.metadata.name}`, one]),
  );
  return (workload) => (kind, name) => byName.get(`${namespaceOf(workload)}/${kind}/${name}`);
}

/**
 * The servers and Sentinels that the objects run. Pure, and linear in their size. `selected` names
 * the data server's container in workloads that the user says have one.
 */
export function serversOf(
  objects: readonly KubeObject[],
  selected: ReadonlyMap<KubeObject, string> = new Map(),
): Server[] {
  const lookup = lookupIn(objects);
  const servicePortsOf = servicePortsIn(objects);
  const pods = objects
    .filter(({ kind }) => serverKinds.includes(kind))
    .map((workload) => {
      const containers = containersIn(workload, lookup(workload));
      const ports = servicePortsOf(workload);
      return { workload, containers, ports, named: serversIn(workload, containers, ports) };
    });
  const hasData = ({ named }: (typeof pods)[number]) => named.some(({ kind }) => kind === 'data');
  // Next to a named server, a pod that only has its port is a proxy.
  const isAnyNamed = pods.some(hasData);
  return pods.flatMap((pod) => {
    const { workload, containers, ports, named } = pod;
    const specs = containers
      .filter((one) => !one.isInit && !named.some(({ container }) => container === one))
      .map(({ spec }) => spec);
    const name =
      selected.get(workload) ?? (isAnyNamed ? undefined : listeningContainer(specs, ports)?.name);
    if (name === undefined || hasData(pod)) return named;
    const known = { name: String(name), kind: 'data', isVendors: true } as const;
    return [...serversIn(workload, containers, ports, known), ...named];
  });
}

/** A container that the caller has reason to take for a server. */
interface Known {
  readonly name: string;
  readonly kind: Server['kind'];
  /** Its image may start the server in any way. */
  readonly isVendors?: true;
}

/** The server in a known container. Its image is assumed to start it as the official one does. */
export function serverIn(
  workload: KubeObject,
  containers: readonly Container[],
  known: Known,
): Server | null {
  return serversIn(workload, containers, [], known)[0] ?? null;
}

function serversIn(
  workload: KubeObject,
  containers: readonly Container[],
  servicePorts: readonly number[],
  known?: Known,
): Server[] {
  const starts = containers.map((container) => ({
    container,
    trace: traceStart(
      container,
      entrypointOf(container, container.name === known?.name && !known.isVendors),
    ),
  }));
  // Only in a pod with one container is it sure where a Service leads.
  const ports = containers.filter(({ isInit }) => !isInit).length === 1 ? servicePorts : [];
  const found = starts.flatMap(({ container, trace }) => {
    const launches = launchesIn(trace);
    if (known) {
      // What the trace shows may be the start of the other kind, beside one that it cannot see.
      const isOwn = launches.every((one) => startsSentinel(one) === (known.kind === 'sentinel'));
      const server = { kind: known.kind, container, trace, launches: isOwn ? launches : [] };
      return container.name === known.name ? server : [];
    }
    const kind = container.isInit ? null : kindOf(container, trace, launches, ports);
    return kind === null ? [] : { kind, container, trace, launches };
  });
  if (found.length === 0) return [];
  const hooks = containers.flatMap((container) =>
    ['postStart', 'preStop'].flatMap((hook) => traceHandler(container, 'lifecycle', hook) ?? []),
  );
  const inits = starts
    .filter(({ container }) => container.isInit)
    .map(({ container, trace }) => {
      const isRead = trace.steps.length > 1 || volumeTools.includes(trace.steps[0]?.program ?? '');
      return { container, trace: { ...trace, isComplete: trace.isComplete && isRead } };
    });
  const inPod = joined([...starts.map(({ trace }) => trace), ...hooks]);
  return found.map(({ kind, container, trace, launches }) => {
    const launch = launches.length === 1 ? (launches[0] ?? null) : null;
    const traces = [
      ...inits.filter((init) => sharesVolume(init.container, container)),
      { container, trace },
    ];
    const settings = settingsOf({ container, launch, traces, later: inPod.steps });
    const template = valueAt(workload, container.podOrigin.path.slice(0, -1).map(String));
    return {
      kind,
      workload,
      replicas: workload.kind === 'DaemonSet' ? null : Number(asMap(workload.spec).replicas ?? 1),
      labels: asMap(asMap(asMap(template).metadata).labels),
      container,
      containers,
      start: trace,
      beforeStart: joined(traces.map((one) => one.trace)),
      inPod,
      launch,
      settings,
      setting: settings.get,
    };
  });
}

function joined(traces: readonly Trace[]): Trace {
  return {
    steps: traces.flatMap(({ steps }) => steps),
    text: traces.map(({ text }) => text).join('\n'),
    isComplete: traces.every(({ isComplete }) => isComplete),
  };
}

function sharesVolume(one: Container, other: Container): boolean {
  const names = ({ spec }: Container) =>
    asList(spec.volumeMounts).map((mount) => asMap(mount).name);
  return names(one).some((name) => names(other).includes(name));
}

/** What the image runs in place of a missing command, before the arguments. */
function entrypointOf({ spec }: Container, isPlain: boolean): readonly string[] {
  if (asList(spec.command).length > 0) return [];
  if (!isPlain && !plainImage.test(String(spec.image))) return ['/entrypoint-of-the-image'];
  const [first] = asList(spec.args).map(String);
  return first === undefined || /^-|\.conf$/.test(first) ? ['redis-server'] : [];
}

/** The commands that start a server, and do not only ask it for its version or its options. */
function launchesIn({ steps }: Trace): readonly Step[] {
  const all = steps.filter(
    ({ program, words }) =>
      serverProgram.test(program) && !['--version', '-v'].includes(words[1] ?? ''),
  );
  const unpiped = all.filter(({ end }) => end !== '|');
  return unpiped.length > 0 ? unpiped : all;
}

function startsSentinel({ program, words }: Step): boolean {
  return program.endsWith('-sentinel') || words.includes('--sentinel');
}

function kindOf(
  { spec }: Container,
  trace: Trace,
  launches: readonly Step[],
  servicePorts: readonly number[],
): Server['kind'] | null {
  const sentinels = launches.filter(startsSentinel);
  if (launches.length > 0 && sentinels.length === 0) return 'data';
  if (launches.length > 0 && sentinels.length === launches.length) return 'sentinel';
  if (launches.length > 0) {
    const ports = asList(spec.ports).map((port) => asMap(port).containerPort);
    return ports.includes(6379) ? 'data' : ports.includes(26_379) ? 'sentinel' : null;
  }
  // The image starts it, unless a command takes its place: that may be any script or client.
  const isImagesOwn = !trace.isComplete && asList(spec.command).length === 0;
  if (namesServer(spec)) {
    return isImagesOwn || listensAsServer(spec, servicePorts) !== null ? 'data' : null;
  }
  return (isImagesOwn && namesSentinel(spec)) || hasSentinelPort(spec, servicePorts)
    ? 'sentinel'
    : null;
}

/** A setting's first word, or `fallback` where it has its default; null when that is not known. */
export function settingValue(server: Server, name: string, fallback: string): string | null {
  const setting = server.setting(name);
  if (setting.state === 'default') return fallback;
  return setting.state === 'set' ? (setting.words[0] ?? null) : null;
}

/** The folder that the server writes to; null when that is not known. */
export function dataFolderOf(server: Server): string | null {
  const { workingDir, image } = server.container.spec;
  const folder = settingValue(server, 'dir', '.');
  if (folder === null || /[$%{]/.test(folder)) return null;
  if (folder.startsWith('/')) return posix.resolve(folder);
  if (server.start.steps.some(({ program }) => program === 'cd')) return null;
  const current = workingDir ?? (plainImage.test(String(image)) ? '/data' : null);
  return current === null ? null : posix.resolve('/', String(current), folder);
}
