import { posix } from 'node:path';
import { exporterImage } from '../../kube/images.ts';
import { isPlainImage } from '../../kube/original-image.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import type { DirectiveName, DirectiveValue } from '../../model/directives.ts';
import { defaultWord, directiveValue } from '../../model/directives.ts';
import { asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import { type Login, loginOf } from './login.ts';
import {
  launchesIn,
  type Recognised,
  recognise,
  type ServerKind,
  type Start,
  startsBoth,
  startsOf,
  startsSentinel,
  usesClient,
} from './recognise.ts';
import { servicePortsIn } from './service-ports.ts';
import { type Setting, type Settings, settingsOf } from './settings.ts';
import { imageWords, listeningContainer, runsOtherProgram } from './signs.ts';
import { type Step, type Trace, traceHandler } from './trace.ts';

/** A Redis server or a Sentinel, as far as the manifests describe it. */
export interface Server {
  readonly kind: ServerKind;
  readonly workload: KubeObject;
  /** The number of pods; null for a DaemonSet. */
  readonly replicas: number | null;
  readonly labels: Readonly<Record<string, unknown>>;
  readonly container: Container;
  /** All containers of the server's pod. */
  readonly containers: readonly Container[];
  /** The container runs both a data server and a Sentinel. */
  readonly sharesContainer: boolean;
  /** What the server's container runs. */
  readonly start: Trace;
  /** What the init containers and the server's own container run for this server. */
  readonly beforeStart: Trace;
  /** What the pod's containers and their hooks run. */
  readonly inPod: Trace;
  /** The command that starts the server; null when the scripts have none or several. */
  readonly launch: Step | null;
  readonly settings: Settings;
  setting(name: string): Setting;
  /** Asks `setting`, so a copy with the settings of a running server has that server's login. */
  login(this: Server): Login;
}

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

/**
 * The servers and Sentinels that the objects run. Pure, and linear in their size. `selected` names
 * the data server's container in workloads that the user says have one.
 */
export function serversOf(
  objects: readonly KubeObject[],
  selected: ReadonlyMap<KubeObject, string> = new Map(),
): Server[] {
  const servicePortsOf = servicePortsIn(objects);
  const pods = objects
    .filter(({ kind }) => serverKinds.includes(kind))
    .map((workload) => {
      const containers = containersOf(objects, workload);
      const ports = servicePortsOf(workload);
      const starts = startsOf(containers);
      return { workload, containers, ports, starts, found: recognise(starts, ports) };
    });
  const sureKinds = new Set(
    pods.flatMap(({ found }) => found.flatMap(({ kind, isGuess }) => (isGuess ? [] : kind))),
  );
  // Next to a sure server, a guess is more likely a tool that borrows the image.
  const kept = pods.map((pod) => ({
    ...pod,
    found: pod.found.filter(
      (one) => !one.isGuess || (!sureKinds.has(one.kind) && mayHideServer(one, pod.containers)),
    ),
  }));
  const hasData = ({ found }: (typeof pods)[number]) => found.some(({ kind }) => kind === 'data');
  // Next to a named server, a pod that only has its port is a proxy.
  const isAnyNamed = kept.some(hasData);
  return kept.flatMap((pod) => {
    const { workload, containers, ports, starts, found } = pod;
    const named = modelsOf(workload, starts, found);
    const others = containers.filter(
      (other) => other.role === 'main' && !named.some(({ container }) => container === other),
    );
    const name =
      selected.get(workload) ?? (isAnyNamed ? undefined : listeningContainer(others, ports)?.name);
    if (name === undefined || hasData(pod)) return named;
    return [...knownIn(workload, starts, { name, kind: 'data' }), ...named];
  });
}

/** Whether a server's image runs a script that the manifests lack, with no sign of a client. */
function mayHideServer({ container, trace }: Start, pod: readonly Container[]): boolean {
  return (
    !trace.isComplete &&
    imageWords(container.spec).some((word) => /^(redis|valkey|keydb)$/.test(word)) &&
    !runsOtherProgram(container.spec) &&
    !usesClient(container, pod)
  );
}

/** A container that the caller has reason to take for a server. */
interface Known {
  readonly name: string;
  readonly kind: Server['kind'];
}

/** The server in a known container. Its image is assumed to start it as the official one does. */
export function serverIn(
  workload: KubeObject,
  containers: readonly Container[],
  known: Known,
): Server | null {
  return knownIn(workload, startsOf(containers, known.name), known)[0] ?? null;
}

function knownIn(workload: KubeObject, starts: readonly Start[], { name, kind }: Known): Server[] {
  const found = starts.flatMap((one) => (one.container.name === name ? { ...one, kind } : []));
  return modelsOf(workload, starts, found);
}

/** The command whose arguments give the server's settings; null unless there is exactly one. */
function launchOf(kind: ServerKind, trace: Trace): Step | null {
  const [only, ...more] = launchesIn(trace);
  // `redis-stack-server` is a script that adds settings of its own.
  if (only === undefined || more.length > 0 || only.program === 'redis-stack-server') return null;
  // The trace may show a Sentinel's launch and miss the data server's, or the reverse.
  return startsSentinel(only) === (kind === 'sentinel') ? only : null;
}

/** Leaves out the steps that start these other servers or write their files. */
function withoutServers(trace: Trace, launches: readonly Step[]): Trace {
  if (launches.length === 0) return trace;
  const files = launches.map(({ words }) => words[1]);
  const steps = trace.steps.filter(
    (step) => !launches.includes(step) && !(step.output !== null && files.includes(step.output)),
  );
  return { ...trace, steps, text: steps.map(({ text }) => text).join('\n') };
}

function modelsOf(
  workload: KubeObject,
  starts: readonly Start[],
  found: readonly Recognised[],
): Server[] {
  if (found.length === 0) return [];
  const containers = starts.map(({ container }) => container);
  const hooks = containers.flatMap((container) =>
    ['postStart', 'preStop'].flatMap((hook) => traceHandler(container, 'lifecycle', hook) ?? []),
  );
  const inits = starts
    .filter(({ container }) => container.role !== 'main')
    .map(({ container, trace }) => {
      const isRead = trace.steps.length > 1 || volumeTools.includes(trace.steps[0]?.program ?? '');
      return { container, trace: { ...trace, isComplete: trace.isComplete && isRead } };
    });
  // An exporter's own entrypoint only reads, so it hides nothing that the pod does to the server.
  const acting = starts.filter(
    ({ container: { spec } }) => spec.command || !exporterImage.test(String(spec.image)),
  );
  const inPod = joined([...acting.map(({ trace }) => trace), ...hooks]);
  return found.map(({ kind, container, trace }) => {
    const sharesContainer = startsBoth(trace);
    const others = launchesIn(trace).filter(
      (step) => sharesContainer && startsSentinel(step) !== (kind === 'sentinel'),
    );
    const launch = launchOf(kind, withoutServers(trace, others));
    const position = containers.indexOf(container);
    const traces = [
      // A native sidecar starts before the init containers that follow it.
      ...inits.slice(0, position).filter((init) => sharesVolume(init.container, container)),
      { container, trace },
    ].map((start) => ({ ...start, trace: withoutServers(start.trace, others) }));
    const settings = settingsOf({ container, launch, traces, later: inPod.steps });
    const template = valueAt(workload, container.podOrigin.path.slice(0, -1).map(String));
    return {
      kind,
      workload,
      replicas: workload.kind === 'DaemonSet' ? null : replicasOf(workload),
      labels: asMap(asMap(asMap(template).metadata).labels),
      container,
      containers,
      sharesContainer,
      start: trace,
      beforeStart: joined(traces.map((one) => one.trace)),
      inPod,
      launch,
      settings,
      setting: settings.get,
      login() {
        return loginOf(this);
      },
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

function sharesVolume({ mounts }: Container, other: Container): boolean {
  return mounts.some(({ name }) => other.mounts.some((mount) => mount.name === name));
}

/** A setting's value, or its default where nothing sets it; null when that is not known. */
export function settingValue<Name extends DirectiveName>(
  server: Pick<Server, 'kind' | 'setting'>,
  name: Name,
): DirectiveValue<Name> {
  const setting = server.setting(name);
  if (setting.state === 'hidden') return null;
  const word = setting.state === 'set' ? setting.words[0] : defaultWord(name, server.kind);
  return directiveValue(name, word);
}

/** Whether a line or a script names the setting. One that is merely hidden is not named. */
export function isNamed(server: Pick<Server, 'setting'>, name: string): boolean {
  const setting = server.setting(name);
  return setting.state !== 'default' && setting.origin !== null;
}

/** Whether a setting or a visible script gives the server a master to follow, at least at times. */
export function namesMaster(server: Server): boolean {
  return isNamed(server, 'replicaof');
}

/** The folder that the server writes to; null when that is not known. */
export function dataFolderOf(server: Server): string | null {
  const { workingDir, image } = server.container.spec;
  const folder = settingValue(server, 'dir');
  if (folder === null || /[$%{]/.test(folder)) return null;
  if (folder.startsWith('/')) return posix.resolve(folder);
  if (server.start.steps.some(({ program }) => program === 'cd' || program === 'pushd'))
    return null;
  const current = workingDir ?? (isPlainImage(String(image)) ? '/data' : null);
  return current === null ? null : posix.resolve('/', String(current), folder);
}
