import { withVariables } from '../../../kube/server/texts.ts';
import type { KubeObject } from '../../../model/kube-object.ts';

/** The client port when the manifests name no other. */
export const redisPort = 6379;
/** Sentinel's port when the manifests name no other (sentinel.c: REDIS_SENTINEL_PORT). */
export const sentinelPort = 26_379;
/** The distance from a node's client port to its bus port. */
const busOffset = 10_000;

interface ContainerSpec {
  readonly name: string;
  readonly image?: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[];
}

/**
 * The container of a pod that runs the Redis server, with its declared port; null when none does.
 * Image and program decide, or else the declared port (6379), because a server that crashes cannot
 * be asked. `scripted` are the containers whose mounted script starts a server.
 */
export function redisContainer(
  pod: KubeObject,
  scripted: ReadonlySet<string> = new Set(),
): { readonly name: string; readonly port: number } | null {
  const containers = containersOf(pod);
  const declares = (container: ContainerSpec) =>
    container.ports?.some((port) => port.containerPort === redisPort) ?? false;
  const named = containers.filter((one) => namesServer(one) || scripted.has(one.name));
  const found = named.find(declares) ?? named[0] ?? containers.find(declares);
  return found ? { name: found.name, port: portOf(found) } : null;
}

function containersOf(pod: KubeObject): readonly ContainerSpec[] {
  return (pod.spec as { containers?: readonly ContainerSpec[] } | undefined)?.containers ?? [];
}

/** Whether the image or command shows that a pod runs a Redis server, and not only its port. */
export function runsServer(pod: KubeObject): boolean {
  return containersOf(pod).some(namesServer);
}

function namesServer(container: ContainerSpec): boolean {
  const commandLine = commandLineOf(container);
  if (sentinelCommand.test(commandLine) || declaresSentinel(container)) return false;
  const byImage = serverImage.test(container.image ?? '') && !runsClient(container);
  return byImage || serverProgram.test(commandLine);
}

/**
 * The server's port among those declared: 6379; else one whose name suggests clients; else the first
 * that is not another one's bus (cluster.h: port + 10000).
 */
function portOf(container: ContainerSpec): number {
  const declared = container.ports ?? [];
  const numbers = declared.map(({ containerPort }) => containerPort);
  if (numbers.includes(redisPort)) return redisPort;
  const named = declared.find(({ name }) => name === 'redis' || name === 'client');
  const isBus = (port: number) => numbers.includes(port - busOffset);
  return named?.containerPort ?? numbers.find((port) => !isBus(port)) ?? redisPort;
}

function commandLineOf({ command, args, env }: ContainerSpec): string {
  return withVariables([...(command ?? []), ...(args ?? [])].join(' '), env);
}

/** How a server is started as a Sentinel; not a host of that name, after `-h` or in an address. */
const sentinelCommand =
  /(?<!(?:\s-h\s+|=)["']?|[-.@]|\/\/)\b(redis|valkey)-sentinel\b(?!:|-[\d$])|--sentinel(?![\w.-])/;
const sentinelImage = /(^|\/)(redis|valkey)-sentinel(:|@|$)/;

/**
 * A container that declares Sentinel's port and no data port runs a Sentinel, whatever its script
 * is called.
 */
function declaresSentinel({ ports = [] }: ContainerSpec): boolean {
  const declares = (wanted: number) => ports.some(({ containerPort }) => containerPort === wanted);
  return declares(sentinelPort) && !declares(redisPort);
}

/** The container of a pod that runs a Sentinel, with its declared port; null when none does. */
export function sentinelContainer(
  pod: KubeObject,
): { readonly name: string; readonly port: number } | null {
  const found = containersOf(pod).find(
    (container) =>
      declaresSentinel(container) ||
      sentinelCommand.test(commandLineOf(container)) ||
      (sentinelImage.test(container.image ?? '') && !runsClient(container)),
  );
  if (!found) return null;
  const named = found.ports?.find(({ name }) => name !== undefined && /sentinel/.test(name));
  const [only, ...more] = found.ports ?? [];
  const single = only !== undefined && more.length === 0 ? only.containerPort : sentinelPort;
  const declared = declaresSentinel(found) ? sentinelPort : (named?.containerPort ?? single);
  return { name: found.name, port: declared };
}

/**
 * The server's container in a pod that the plan's selector names; if none looks like a server, the
 * first one is taken.
 */
export function selectedContainer(
  pod: KubeObject,
): { readonly name: string; readonly port: number } | null {
  const spec = pod.spec as { containers?: readonly ContainerSpec[] } | undefined;
  const [first] = spec?.containers ?? [];
  if (!first) return null;
  return (
    redisContainer(pod) ?? { name: first.name, port: first.ports?.[0]?.containerPort ?? redisPort }
  );
}

/**
 * Clients often use the server's image: a command with `redis-cli` and no server is a client, and
 * so is an idle debug pod (`sleep infinity`).
 */
function runsClient(container: ContainerSpec): boolean {
  const commandLine = commandLineOf(container);
  return (
    /\b(redis|valkey)-(cli|benchmark)\b|^(\S*sh -\w*c )?(exec )?(\S*\/)?(sleep|tail) [^;&|]*$/.test(
      commandLine,
    ) && !/\b(redis|valkey|keydb|redis-stack)-server\b/.test(commandLine)
  );
}

/** Matches the server's program where it is started, and not a host of the same name. */
const serverProgram =
  /(?:^|\bexec\s+|[;&|({]\s*|(?<!\/)\/|-c\s+)(redis|valkey|keydb|redis-stack)-server\b/;

/** Matches an image that is named after a server: `redis:8`, `bitnami/redis-cluster:7`. */
const serverImage =
  /(^|\/)(redis|redis-cluster|redis-stack|redis-stack-server|valkey|valkey-cluster|keydb)(:|@|$)/;
