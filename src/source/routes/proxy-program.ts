/** Recognises a proxy in a pod, and reads its configuration. */

import { type DeclaredContainer, keepsRunning } from '../../kube/resolved/containers.ts';
import { linesBelow, type Origin } from '../../kube/resolved/origin.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import { imageWords, redisPort } from '../server/signs.ts';
import { commandOf, plainValues, withVariables } from '../server/texts.ts';

export interface ProxyLine {
  readonly words: readonly string[];
  readonly origin: Origin;
}

/**
 * A section of haproxy.cfg. Its lines begin with those of the defaults before it. The configuration
 * of another proxy is one section, whose head has no words.
 */
export interface Section {
  readonly head: ProxyLine;
  readonly lines: ProxyLine[];
}

export interface Listener {
  /** NaN where a variable hides it. */
  readonly port: number;
  readonly isLocal: boolean;
  readonly hasTls: boolean;
  readonly isHttp: boolean;
}

/** The configuration may be in a mounted file, in a variable, or in the script that writes the file. */
export function sectionsOf(container: Container): readonly Section[] {
  const { origin, files } = container;
  const inline = [commandOf(container), ...plainValues(container)];
  return [...inline.map((text) => ({ text, origin })), ...files.values()].flatMap((one) =>
    sectionsIn(one.text, one.origin, container),
  );
}

function sectionsIn(text: string, origin: Origin, container: Container): readonly Section[] {
  const sections: Section[] = [{ head: { words: [], origin }, lines: [] }];
  for (const [line, content] of text.split('\n').entries()) {
    const own = {
      words: withVariables(content.replace(/#.*/, ''), container).trim().split(/\s+/),
      origin: linesBelow(origin, line),
    };
    const [keyword = ''] = own.words;
    if (!/^(global|defaults|frontend|backend|listen|resolvers|peers)$/.test(keyword)) {
      sections.at(-1)?.lines.push(own);
      continue;
    }
    const from = own.words.at(-2) === 'from' ? own.words.at(-1) : undefined;
    const defaults = sections.findLast(
      ({ head: { words } }) =>
        words[0] === 'defaults' && (from ? words[1] === from : keyword !== 'defaults'),
    );
    sections.push({ head: own, lines: [...(defaults?.lines ?? [])] });
  }
  return sections;
}

/** HAProxy's `bind`, Predixy's `Bind`, or a Sentinel proxy's `-listen`: the addresses, then the options. */
const listenSetting = /(?:(?<![\w-])[Bb]ind |-listen[= ])(\S+)(?=(.*))/g;
/** No other pod reaches a loopback address or a Unix socket. */
const localAddress = /^(ipv[46]@)?(127\.|localhost:|\[?::1\]?:)|^(unix@|abns@|\/)/;

function listenersOf(container: Container): readonly Listener[] {
  return sectionsOf(container).flatMap(({ lines }) => {
    const isHttp = lines.findLast(({ words }) => words[0] === 'mode')?.words[1] === 'http';
    return lines
      .flatMap(({ words }) => [...words.join(' ').matchAll(listenSetting)])
      .flatMap(([, list = '', options = '']) =>
        list
          .replaceAll(/["']/g, '')
          .split(',')
          .map((address) => ({
            port: Number(address.split(':').at(-1)),
            isLocal: localAddress.test(address),
            hasTls: /\sssl(\s|$)/.test(options),
            isHttp,
          })),
      );
  });
}

const unitsMs: Readonly<Record<string, number>> = {
  '': 1,
  ms: 1,
  s: 1e3,
  m: 6e4,
  h: 36e5,
  d: 864e5,
};

/** A time in HAProxy's notation; NaN for any other word, such as a variable. */
export function durationMsOf(word: string): number {
  const [, digits, unit = ''] = /^(\d+)([a-z]*)$/.exec(word) ?? [];
  return Number(digits) * (unitsMs[unit] ?? Number.NaN);
}

const followingProxy = /^(haproxy|predixy|(redis|valkey|sentinel)-(sentinel-)?(proxy|tunnel))\b/;
const anyProxy =
  /(^|[/-])(haproxy|envoy|twemproxy|nutcracker|predixy|corvus|camellia)([-:@]|$)|(redis|valkey|sentinel)[\w-]*(proxy|tunnel)/;

/** A proxy often has a port that leads to the replicas, and others that are not for Redis. */
const forReads = /^(?!.*write).*(read|replica|slave|(^|-)ro$)/;
const notForRedis = /metric|stat|export|health|probe|http|sentinel/;

interface PortOfService {
  readonly name?: unknown;
  readonly port?: unknown;
  readonly targetPort?: unknown;
}

/** Whether a container runs a proxy that can follow the Sentinels' master. */
export function isProxyProgram({ spec }: DeclaredContainer): boolean {
  const name = imageWords(spec).join('-');
  return followingProxy.test(name) && !name.includes('exporter');
}

/** Whether a pod has a proxy of any kind, and at most an exporter or a reloader beside it. */
export function runsOnlyProxy(pod: readonly Container[]): boolean {
  const images = pod.filter(keepsRunning).map(({ spec }) => String(spec.image));
  const rest = images.filter((image) => !anyProxy.test(image));
  return rest.length < images.length && rest.every((image) => /exporter|reloader/.test(image));
}

/**
 * Who listens behind a port of a Service that selects this pod. An app may have a proxy beside it,
 * and a proxy may have a log shipper, so the ports decide and the images do not.
 * @param hasServer a server in the pod need not declare its ports, so it has all that are left
 */
export function listenerOf(
  pod: readonly Container[],
  { port, targetPort = port }: PortOfService,
  hasServer = false,
): 'proxy' | 'other' | 'undecided' {
  const proxies = pod.filter(keepsRunning).filter(isProxyProgram);
  if (proxies.length === 0) return 'other';
  const listeners = listenersIn(pod);
  const target = Number(declaredPort(pod, targetPort)?.containerPort ?? targetPort);
  if (port !== redisPort && listeners.some((one) => one.isHttp && one.port === target))
    return 'other';
  if (declaredPort(proxies, targetPort) || runsOnlyProxy(pod)) return 'proxy';
  const ports = listeners.filter(({ isLocal }) => !isLocal).map((one) => one.port);
  if (ports.includes(Number(targetPort))) return 'proxy';
  if (hasServer || declaredPort(pod.filter(keepsRunning), targetPort)) return 'other';
  // Nobody claims the target, so the Service is meant for the proxy and misses it.
  if ([redisPort, ...ports].includes(Number(port)) || declaredPort(proxies, port)) return 'proxy';
  return listeners.length === 0 || ports.includes(Number.NaN) ? 'undecided' : 'other';
}

/**
 * Whether no name says that a Service's port is for something else. Redis's own port is for
 * writes even if its target is not, because that is a mistake.
 */
export function isForWrites(
  pod: readonly Container[],
  { name = '', port, targetPort = port }: PortOfService,
): boolean {
  if (port === redisPort) return !forReads.test(String(name));
  const names = [name, targetPort, declaredPort(pod, targetPort)?.name].map(String);
  return !names.some((one) => forReads.test(one) || notForRedis.test(one));
}

/** The clients of a TLS tunnel, or of HAProxy's `bind … ssl`, need TLS although the servers do not. */
export function endsTls(
  pod: readonly Container[],
  { port, targetPort = port }: PortOfService,
): boolean {
  const target = Number(declaredPort(pod, targetPort)?.containerPort ?? targetPort);
  return (
    pod.some(({ spec }) => imageWords(spec).some((word) => /^(s|ghos)tunnel$/.test(word))) ||
    listenersIn(pod).some((one) => one.hasTls && [target, Number.NaN].includes(one.port))
  );
}

/** The port with this name or number among those that the containers declare. */
function declaredPort(containers: readonly Container[], port: unknown): JsonMap | undefined {
  return containers
    .flatMap(({ spec }) => asList(spec.ports).map(asMap))
    .find(({ name, containerPort }) => port === name || port === containerPort);
}

/** An init container may write the proxy's configuration. An app's own `--bind` is not the proxy's. */
function listenersIn(pod: readonly Container[]): readonly Listener[] {
  const known = pod.filter(isProxyProgram);
  const own = (known.length > 0 ? known : pod.filter(keepsRunning)).flatMap(listenersOf);
  return own.length > 0 ? own : pod.filter(({ role }) => role !== 'main').flatMap(listenersOf);
}
