import { podTemplatePath } from '../../kube/pod-template.ts';
import { asList, asMap, changeAt, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { likelyNumber } from '../server/likely.ts';
import { type Server, serverIn } from '../server/server.ts';
import { servicePortsIn } from '../server/service-ports.ts';
import { commandOf, containersOf, isScript, namedFiles } from '../server/texts.ts';
import {
  redisContainer,
  redisPort,
  selectedContainer,
  sentinelContainer,
  sentinelPort,
} from './server-container.ts';

/** A server as the manifests describe it: in which container it runs and on which port. */
export interface DeclaredServer {
  readonly name: string;
  readonly port: number;
  /** A script computes the port (`--port $((7000 + n))`), so `port` is a guess. */
  readonly isComputed?: true;
}

/** Matches a line that starts a server (directly or by `exec`), not one that mentions it. */
const startsServer =
  /^(?!\s*#)(?=.*(?:^\s*|\bexec\s+|[;&|]\s*|\/)(?:redis|valkey|keydb|redis-stack)-server\b)(?!.*sentinel).*$/m;
/** The same for a Sentinel: its own program, or a server with `--sentinel`. */
const startsSentinel =
  /^(?!\s*#)(?=.*(?:^\s*|\bexec\s+|[;&|]\s*|\/)(?:redis|valkey)-(?:sentinel\b|server\b.*--sentinel\b)).*$/m;

/** The containers of a workload that start a server through a mounted script. */
export function scriptedServers(
  objects: readonly KubeObject[],
  workload: KubeObject,
): ReadonlySet<string> {
  return scripted(objects, workload, 'data');
}

/** The containers of a workload that start this kind of server through a mounted script. */
function scripted(
  objects: readonly KubeObject[],
  workload: KubeObject,
  kind: Server['kind'],
): ReadonlySet<string> {
  const found = containersOf(objects, workload).filter((container, _, pod) => {
    const scripts = namedFiles(container, pod).filter(({ text }) => isScript(text));
    const [server, sentinel] = [startsServer, startsSentinel].map((line) =>
      scripts.some(({ text }) => line.test(text)),
    );
    const isData = server && !(sentinel && isCalledSentinel(container.spec));
    return kind === 'data' ? isData : sentinel && !isData;
  });
  return new Set(found.map(({ name }) => name));
}

/**
 * Where one script starts either, as its environment says (the `run.sh` of Kubernetes' own old
 * example), the container's name and ports tell which.
 */
function isCalledSentinel({ name, ports }: Readonly<Record<string, unknown>>): boolean {
  const declared = asList(ports).map((port) => Number(asMap(port).containerPort));
  if (declared.includes(redisPort)) return false;
  return declared.includes(sentinelPort) || /sentinel/.test(String(name));
}

/** Signs that a script may start a server without naming a known one. */
const mayServe = /-server\b|entrypoint|\$@|\$\*|\brun\.sh\b/;

/**
 * Whether a workload with a server's image is only a client: an app or a watcher that is a shell
 * script around `redis-cli`.
 */
export function scriptedClient(objects: readonly KubeObject[], workload: KubeObject): boolean {
  const containers = containersOf(objects, workload);
  return (
    containers.length > 0 &&
    containers.every((container) => {
      const files = namedFiles(container, containers).map(({ text }) => text);
      const serves =
        asList(container.spec.ports).some((port) =>
          [redisPort, sentinelPort].includes(Number(asMap(port).containerPort)),
        ) ||
        [commandOf(container), ...files].some(
          (text) => mayServe.test(text) || startsSentinel.test(text),
        );
      return !serves && files.some((text) => /\b(redis|valkey)-cli\b/.test(text));
    })
  );
}

/** The index is kept, because every workload of the same objects is asked about. */
const servicePorts = new WeakMap<readonly KubeObject[], ReturnType<typeof servicePortsIn>>();

/** The target ports of the Services that select a workload's pods. */
export function servicePortsOf(
  objects: readonly KubeObject[],
  workload: KubeObject,
): readonly number[] {
  const portsOf = servicePorts.get(objects) ?? servicePortsIn(objects);
  servicePorts.set(objects, portsOf);
  return portsOf(workload);
}

/** The workload's pod with only those containers that `keep` accepts. */
function podWith(workload: KubeObject, keep: (container: string) => boolean): KubeObject {
  const pod = valueAt(workload, podTemplatePath(workload) ?? []) as KubeObject;
  return changeAt(pod, ['spec', 'containers'], (containers) =>
    asList(containers).filter((one) => keep(String(asMap(one).name))),
  ) as KubeObject;
}

/**
 * The data server in a workload's pods; null when nothing shows that there is one. `selected` means
 * that the plan's selector says so.
 */
export function declaredServer(
  objects: readonly KubeObject[],
  workload: KubeObject,
  selected: boolean,
): DeclaredServer | null {
  const sentinels = scripted(objects, workload, 'sentinel');
  const pod = podWith(workload, (name) => !sentinels.has(name));
  const found =
    redisContainer(pod, scriptedServers(objects, workload), servicePortsOf(objects, workload)) ??
    (selected ? selectedContainer(pod) : null);
  return found && withConfiguredPort(objects, workload, found, 'data');
}

/** The data server in the container of that name; null when the workload has none. */
export function declaredServerIn(
  objects: readonly KubeObject[],
  workload: KubeObject,
  container: string,
): DeclaredServer | null {
  const found = selectedContainer(podWith(workload, (name) => name === container));
  return found && withConfiguredPort(objects, workload, found, 'data');
}

/** The Sentinel in a workload's pods; null when nothing shows that there is one. */
export function declaredSentinel(
  objects: readonly KubeObject[],
  workload: KubeObject,
): DeclaredServer | null {
  const [name] = scripted(objects, workload, 'sentinel');
  const found =
    sentinelContainer(
      podWith(workload, () => true),
      servicePortsOf(objects, workload),
    ) ?? (name === undefined ? null : { name, port: sentinelPort });
  return found && withConfiguredPort(objects, workload, found, 'sentinel');
}

/** The model of the data server in a workload that is under test. */
export function dataServerOf(objects: readonly KubeObject[], workload: KubeObject): Server | null {
  const found = declaredServer(objects, workload, true);
  return found && serverIn(workload, containersOf(objects, workload), { ...found, kind: 'data' });
}

/** Redis listens on `port`, or on `tls-port` when that is 0. Declared ports are not binding. */
function withConfiguredPort(
  objects: readonly KubeObject[],
  workload: KubeObject,
  found: DeclaredServer,
  kind: Server['kind'],
): DeclaredServer {
  const server = serverIn(workload, containersOf(objects, workload), { ...found, kind });
  const plain = server && likelyNumber(server, 'port');
  const port = server && plain === 0 ? likelyNumber(server, 'tls-port') : plain;
  return port === 'computed'
    ? { ...found, isComputed: true }
    : { ...found, port: port || found.port };
}
