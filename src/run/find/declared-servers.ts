import { podTemplatePath } from '../../kube/pod-template.ts';
import { asList, asMap, changeAt, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import {
  type ContainerSpec,
  redisContainer,
  redisPort,
  selectedContainer,
  sentinelContainer,
  sentinelPort,
  withVariables,
} from '../setup/servers/server-container.ts';
import {
  containersOf,
  isScript,
  isSentinelConfig,
  textsOf,
  withoutComments,
} from './config-texts.ts';

/** A server as the manifests describe it: in which container it runs and on which port. */
export interface DeclaredServer {
  readonly name: string;
  readonly port: number;
  /** A script computes the port (`--port $((7000 + n))`), so `port` is a guess. */
  readonly isComputed?: true;
}

const computedPort = /(?:^|["'\s]|--)port[ \t=]+["']?\$/m;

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
  const found = containersOf(workload).filter((container) => {
    const name = String(container.name);
    if (!scriptMatches(objects, workload, name, startsServer)) return false;
    return !(isCalledSentinel(container) && scriptMatches(objects, workload, name, startsSentinel));
  });
  return new Set(found.map(({ name }) => String(name)));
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
  const containers = containersOf(workload);
  return (
    containers.length > 0 &&
    containers.every((container) => {
      const { command, files } = textsOf(objects, workload, String(container.name));
      const serves =
        asList(container.ports).some((port) =>
          [redisPort, sentinelPort].includes(Number(asMap(port).containerPort)),
        ) || [command, ...files].some((text) => mayServe.test(text) || startsSentinel.test(text));
      return !serves && files.some((text) => /\b(redis|valkey)-cli\b/.test(text));
    })
  );
}

/** The containers of a workload that start a Sentinel through a mounted script. */
function scriptedSentinels(
  objects: readonly KubeObject[],
  workload: KubeObject,
): ReadonlySet<string> {
  const servers = scriptedServers(objects, workload);
  return new Set(
    namesOf(workload).filter(
      (name) => !servers.has(name) && scriptMatches(objects, workload, name, startsSentinel),
    ),
  );
}

function namesOf(workload: KubeObject): readonly string[] {
  return containersOf(workload).map(({ name }) => String(name));
}

function scriptMatches(
  objects: readonly KubeObject[],
  workload: KubeObject,
  container: string,
  line: RegExp,
): boolean {
  const { files } = textsOf(objects, workload, container);
  return files.some((text) => isScript(text) && line.test(text));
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
  const sentinels = scriptedSentinels(objects, workload);
  const pod = podWith(workload, (name) => !sentinels.has(name));
  const found =
    redisContainer(pod, scriptedServers(objects, workload)) ??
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
  const [scripted] = scriptedSentinels(objects, workload);
  const found =
    sentinelContainer(podWith(workload, () => true)) ??
    (scripted === undefined ? null : { name: scripted, port: sentinelPort });
  return found && withConfiguredPort(objects, workload, found, 'sentinel');
}

/**
 * Redis takes its port from its arguments or else from its file (redis.conf: `port`, and `tls-port`
 * when that is 0). For a script that writes the file, the port counts if the script names only one.
 * Ports declared in the manifest are not binding.
 */
function withConfiguredPort(
  objects: readonly KubeObject[],
  workload: KubeObject,
  found: DeclaredServer,
  kind: 'data' | 'sentinel',
): DeclaredServer {
  const texts = textsOf(objects, workload, found.name);
  const container = containersOf(workload).find(({ name }) => name === found.name);
  const filled = (text: string) => withVariables(text, container?.env as ContainerSpec['env']);
  const command = filled(texts.command);
  const files = texts.files.map(filled);
  if (/(?:^|\s)--port[ =]+\d+(?:\s|$)/.test(command)) return found; // redisContainer has read that
  const own = files.filter((text) => isSentinelConfig.test(text) === (kind === 'sentinel'));
  const port =
    configFilePort(own.filter((text) => !isScript(text))) ??
    scriptPort([command, ...own.filter((text) => isScript(text))], kind);
  if (port !== null) return { ...found, port };
  return [command, ...own].some((text) => computedPort.test(text))
    ? { ...found, isComputed: true }
    : found;
}

function configFilePort(files: readonly string[]): number | null {
  const last = (name: string) =>
    files
      .flatMap((text) => [...text.matchAll(new RegExp(`^[ \\t]*${name}[ \\t]+(\\d+)\\s*$`, 'gim'))])
      .map(([, port]) => Number(port))
      .at(-1) ?? null;
  const port = last('port');
  return port === 0 ? (last('tls-port') ?? null) : port;
}

/**
 * The only port that the scripts give a server; null when they name none or several, or configure
 * both kinds of server.
 */
function scriptPort(scripts: readonly string[], kind: 'data' | 'sentinel'): number | null {
  const ports = scripts
    .map(withoutComments)
    .filter((text) => kind === 'sentinel' || !/sentinel/i.test(text))
    .flatMap((text) => [...text.matchAll(/(?:^|["'\s]|--)port[ \t=]+["']?(\d{2,5})\b/gm)])
    .map(([, port]) => Number(port));
  const [only, ...others] = new Set(ports);
  return only === undefined || others.length > 0 ? null : only;
}
