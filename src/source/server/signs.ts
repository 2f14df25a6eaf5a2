/**
 * What a container's own spec shows about the program in it. A vendor's image hides the command, so
 * its name, ports and probes have to tell.
 */

import { parseImageName } from '../../kube/image-name.ts';
import { exporterImage, exporterPort } from '../../kube/images.ts';
import { containersIn, keepsRunning } from '../../kube/resolved/containers.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { parseShell } from '../../model/text/shell.ts';
import { commandOf, withVariables } from './texts.ts';

/** The client port when the manifests name no other. */
export const redisPort = 6379;
/** Sentinel's port when the manifests name no other (sentinel.c: REDIS_SENTINEL_PORT). */
export const sentinelPort = 26_379;

export interface ContainerSpec {
  readonly name?: unknown;
  readonly image?: unknown;
  readonly command?: unknown;
  readonly args?: unknown;
  readonly ports?: unknown;
  readonly startupProbe?: unknown;
  readonly readinessProbe?: unknown;
  readonly livenessProbe?: unknown;
}

/** How a server is started as a Sentinel; not a host of that name, after `-h` or in an address. */
const sentinelCommand =
  /(?<!(?:\s-h\s+|=)["']?|[-.@]|\/\/)\b(redis|valkey)-sentinel\b(?!:|-[\d$])|--sentinel(?![= ]\S+:\d)(?![\w.-])/;

/** Matches the server's program where it is started, and not a host of the same name. */
const serverCommand =
  /(?:^|\bexec\s+|[;&|({]\s*|(?<!\/)\/|-c\s+)(redis|valkey|keydb|redis-stack)-server\b/;

/** Words with which vendors name their build of a program: `redis-photon`, `redis-7-c9s`. */
const packaging =
  /^(server|cluster|stack|bundle|oss|hardened|fips|distroless|minimal|slim|photon|alpine|debian|ubuntu|bitnami|iamguarded|library|mirrored|dhi|(ubi|rhel|centos|el)\d*|c\d+s|v?\d+|amd64|arm64)$/;

/** Programs that are not servers, but run beside one and may share its name or port. */
const otherPrograms =
  /^(\w*proxy(v2)?|envoy|nutcracker|predixy|codis|camellia|twem|nginx|traefik|stunnel|ghostunnel|socat|gateway|\w*exporter|metrics|\w*insight|\w*commander|phpredisadmin|webdis|ui|gui|webui|dashboard|operator|controller|cli|client|tools|benchmark|backup|shake|dragonfly(db)?)$/;

export function commandLineOf(container: Container): string {
  return withVariables(commandOf(container), container);
}

function wordsIn(name: unknown): readonly string[] {
  return String(name ?? '')
    .toLowerCase()
    .split(/[-_.]/);
}

/** The words of an image's name, without registry, owner and tag. */
export function imageWords({ image }: ContainerSpec): readonly string[] {
  return wordsIn(
    parseImageName(String(image ?? ''))
      .name.split('/')
      .at(-1),
  );
}

/** The program that an image is named after: `valkey` for `acme/valkey-hardened:2`. */
function imageProgram(container: ContainerSpec): string {
  return imageWords(container)
    .filter((word) => !packaging.test(word))
    .join('-');
}

/** Whether a command waits, and has only programs that cannot start another one. */
function onlyIdles(commandLine: string): boolean {
  // The parser does not look into a command substitution.
  if (/`|\$\((?!\()/.test(commandLine)) return false;
  const programs = programsOf(commandLine.replace(/^\S*sh (-\w+ )*-\w*c (-- )?/, ''));
  const waits = (program: string) => /^(sleep|tail|cat)$/.test(program);
  const isInert = (program: string) => /^(:|true|echo|printf|date|set|cd|wait|exit)$/.test(program);
  return programs.some(waits) && programs.every((one) => waits(one) || isInert(one));
}

/** The programs of a script, with those of its traps. */
function programsOf(script: string): readonly string[] {
  return parseShell(script).flatMap(({ words }) => {
    const [program = '', action = ''] = words[0] === 'exec' ? words.slice(1) : words;
    return program === 'trap' ? programsOf(action) : program.replace(/.*\//, '');
  });
}

/**
 * Clients often use the server's image: a command with `redis-cli` and no server is a client, and
 * so is an idle debug pod (`sleep infinity`).
 */
function runsClient(container: Container): boolean {
  const commandLine = commandLineOf(container);
  return (
    (/\b(redis|valkey)-(cli|benchmark)\b/.test(commandLine) || onlyIdles(commandLine)) &&
    !/\b(redis|valkey|keydb|redis-stack)-server\b/.test(commandLine)
  );
}

/**
 * Whether the container's image, program or name shows a client, exporter, UI, proxy or operator.
 */
export function runsOtherProgram(container: ContainerSpec): boolean {
  const program = String(asList(container.command)[0] ?? '').replace(/.*\/|-cli$/gs, '');
  // A chart's name may come first in a container's: `oauth2-proxy-redis`.
  const words = [...imageWords(container), ...wordsIn(program), wordsIn(container.name).at(-1)];
  return words.some((word) => otherPrograms.test(word ?? ''));
}

function probesOf({ startupProbe, readinessProbe, livenessProbe }: ContainerSpec) {
  return [startupProbe, readinessProbe, livenessProbe].map(asMap);
}

export function declaredPorts({ ports }: ContainerSpec): readonly number[] {
  return asList(ports).map((port) => Number(asMap(port).containerPort));
}

/** The ports at which a probe runs the command-line client against its own pod. */
function pingedPorts(container: Container): readonly number[] {
  return probesOf(container.spec).flatMap(({ exec }) => {
    const text = withVariables(asList(asMap(exec).command).join(' '), container);
    const options = /\b(?:redis|valkey)-cli\b([^|;&\n]*)/.exec(text)?.[1];
    if (options === undefined) return [];
    const host = /\s-[hus]\s+["']?(\S+)/.exec(options)?.[1] ?? 'localhost';
    const isOwn = /^(localhost|127\.|::1|\$[({]?(hostname|POD_IP)\b)/i.test(host);
    const port = Number(/\s-p\s+["']?([^\s"']+)/.exec(options)?.[1] ?? redisPort);
    return isOwn && Number.isInteger(port) ? port : [];
  });
}

/** The ports that a container declares or is probed at. */
function ownPorts(container: Container): readonly number[] {
  const probed = probesOf(container.spec).map(({ tcpSocket }) => asMap(tcpSocket).port);
  return [
    ...declaredPorts(container.spec),
    ...probed.filter((port) => typeof port === 'number'),
    ...pingedPorts(container),
  ];
}

/** Falls back to the Services' ports if the container shows none. */
function portsOf(container: Container, servicePorts: readonly number[]): readonly number[] {
  const own = ownPorts(container);
  return own.length > 0 ? own : servicePorts;
}

/** A container with Sentinel's port and no data port runs a Sentinel, whatever its script is called. */
export function hasSentinelPort(
  container: Container,
  servicePorts: readonly number[] = [],
): boolean {
  const declared = declaredPorts(container.spec);
  const ports = declared.length > 0 ? declared : portsOf(container, servicePorts);
  const isOther = imageProgram(container.spec) !== 'redis' && runsOtherProgram(container.spec);
  return ports.includes(sentinelPort) && !ports.includes(redisPort) && !isOther;
}

/** Whether port, command or image shows a Sentinel. */
export function namesSentinel(container: Container): boolean {
  return (
    hasSentinelPort(container) ||
    sentinelCommand.test(commandLineOf(container)) ||
    (/^(redis|valkey)-sentinel$/.test(imageProgram(container.spec)) && !runsClient(container))
  );
}

/** Whether command or image shows a data server, or the container's name with its port. */
export function namesServer(container: Container): boolean {
  const commandLine = commandLineOf(container);
  if (sentinelCommand.test(commandLine) || hasSentinelPort(container)) return false;
  if (serverCommand.test(commandLine)) return true;
  if (/^(redis|valkey|keydb)$/.test(imageProgram(container.spec))) return !runsClient(container);
  return /^(redis|valkey)(-server)?$/.test(container.name) && listensAsServer(container) !== null;
}

/**
 * The port at which a container seems to serve Redis's clients, by its ports, its probes or the
 * target ports of its pod's Services; null when it does not. A proxy of an unknown name looks the
 * same, so this decides only where nothing is named as a server.
 */
export function listensAsServer(
  container: Container,
  servicePorts: readonly number[] = [],
): number | null {
  if (runsOtherProgram(container.spec) || namesSentinel(container)) return null;
  const declares = declaredPorts(container.spec).includes(redisPort);
  // A start script may use the client before it starts a server that we do not know.
  if (runsClient(container) && !declares) return null;
  // An app may list the port that it connects to. A server speaks no HTTP.
  const isProbedByHttp = probesOf(container.spec).some(({ httpGet }) => {
    const { port } = asMap(httpGet);
    return typeof port === 'string' || declaredPorts(container.spec).includes(Number(port));
  });
  if (isProbedByHttp) return null;
  if (portsOf(container, servicePorts).includes(redisPort)) return redisPort;
  const named = asList(container.spec.ports)
    .map(asMap)
    .find(({ name }) => /^(tcp-)?(redis|valkey)$/.test(String(name)));
  return named ? Number(named.containerPort) : (pingedPorts(container)[0] ?? null);
}

/** The container of a pod that listens as a server. Its own ports and probes go before a Service. */
export function listeningContainer(
  containers: readonly Container[],
  servicePorts: readonly number[] = [],
): Container | undefined {
  const own = containers.find((one) => listensAsServer(one) !== null);
  // The Service may lead to a proxy or a Sentinel in the same pod.
  const free = servicePorts.filter((port) => !containers.flatMap(ownPorts).includes(port));
  const served = containers.filter((one) => listensAsServer(one, free) !== null);
  const isCalledSo = ({ name, spec }: Container) =>
    [...wordsIn(name), ...imageWords(spec)].some((word) => /^(redis|valkey)$/.test(word));
  return own ?? served.find(isCalledSo) ?? (containers.length === 1 ? served[0] : undefined);
}

export const redisWord = /redis|valkey|sentinel/i;

/** The name without that of its Helm release, which all objects of an application may share. */
export function ownNameOf({ metadata }: KubeObject): string {
  const labels = asMap(metadata.labels);
  const release = labels['app.kubernetes.io/instance'] ?? labels.release;
  const chart = labels['helm.sh/chart'] ?? labels.chart;
  const isOfOtherChart = typeof chart === 'string' && !redisWord.test(chart);
  return isOfOtherChart ? metadata.name.replace(`${release}-`, '') : metadata.name;
}

/** The distance from a node's client port to its bus port. */
export const busOffset = 10_000;

interface DeclaredPort {
  readonly name?: string;
  readonly containerPort: number;
}

function portEntriesOf({ spec }: Container): readonly DeclaredPort[] {
  return asList(spec.ports) as readonly DeclaredPort[];
}

const noObjects: readonly KubeObject[] = [];

/** A pod template has no kind. What a ConfigMap adds is recognised by `recognise`. */
function mainContainers({ metadata, spec }: KubeObject): readonly Container[] {
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata }, spec };
  return containersOf(noObjects, pod).filter(({ role }) => role === 'main');
}

/**
 * The container of a pod that runs the Redis server, with its declared port; null when none does.
 * Image and program decide, or else ports, probes and Services, because a server that crashes cannot
 * be asked. `recognised` are the containers in which the manifests show a server.
 */
export function redisContainer(
  pod: KubeObject,
  recognised: ReadonlySet<string> = new Set(),
  servicePorts: readonly number[] = [],
): { readonly name: string; readonly port: number } | null {
  const containers = mainContainers(pod);
  const declares = (container: Container) => declaredPorts(container.spec).includes(redisPort);
  const named = containers.filter((one) => namesServer(one) || recognised.has(one.name));
  const found = named.find(declares) ?? named[0] ?? listeningContainer(containers, servicePorts);
  return found ? { name: found.name, port: portOf(found) } : null;
}

/** Whether the image or command shows that a pod runs a Redis server, and not only its port. */
export function runsServer(pod: KubeObject): boolean {
  return mainContainers(pod).some(namesServer);
}

/**
 * The server's port among those declared: 6379; else one whose name suggests clients; else the first
 * that is not another one's bus (cluster.h: port + 10000).
 */
function portOf(container: Container): number {
  const declared = portEntriesOf(container);
  const numbers = declared.map(({ containerPort }) => containerPort);
  if (numbers.includes(redisPort)) return redisPort;
  const listening = listensAsServer(container);
  if (listening !== null) return listening;
  const named = declared.find(({ name }) => name === 'redis' || name === 'client');
  const isBus = (port: number) => numbers.includes(port - busOffset);
  return named?.containerPort ?? numbers.find((port) => !isBus(port)) ?? redisPort;
}

/**
 * The container of a pod that runs a Sentinel, with its declared port; null when none does.
 * @param recognised the container in which the manifests show a Sentinel
 */
export function sentinelContainer(
  pod: KubeObject,
  servicePorts: readonly number[] = [],
  recognised?: string,
): { readonly name: string; readonly port: number } | null {
  const containers = mainContainers(pod);
  const found =
    containers.find((one) => one.name === recognised || namesSentinel(one)) ??
    containers.find(
      (one) => containers.length === 1 && !namesServer(one) && hasSentinelPort(one, servicePorts),
    );
  if (!found) return null;
  const named = portEntriesOf(found).find(
    ({ name }) => name !== undefined && /sentinel/.test(name),
  );
  const [only, ...more] = portEntriesOf(found);
  const single = only !== undefined && more.length === 0 ? only.containerPort : sentinelPort;
  const declared = hasSentinelPort(found) ? sentinelPort : (named?.containerPort ?? single);
  return { name: found.name, port: declared };
}

/**
 * The server's container in a pod that the plan's selector names; if none looks like a server, the
 * first one is taken.
 */
export function selectedContainer(
  pod: KubeObject,
): { readonly name: string; readonly port: number } | null {
  const [first] = mainContainers(pod);
  if (!first) return null;
  return (
    redisContainer(pod) ?? {
      name: first.name,
      port: portEntriesOf(first)[0]?.containerPort ?? redisPort,
    }
  );
}

/** The ports of Redis exporters, recognised by image or port; keyed by `WORKLOAD/CONTAINER`. */
export function exporterPorts(objects: readonly KubeObject[]): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const object of objects) {
    for (const { name, spec } of containersIn(object).filter(keepsRunning)) {
      const ports = asList(spec.ports).map((port) => Number(asMap(port).containerPort));
      const byImage = exporterImage.test(String(spec.image));
      if (!byImage && !ports.includes(exporterPort)) continue;
      const port = ports.includes(exporterPort) ? exporterPort : (ports[0] ?? exporterPort);
      found.set(`${object.metadata.name}/${name}`, port);
    }
  }
  return found;
}
