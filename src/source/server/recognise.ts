/** Decides which containers of a declared pod run a data server or a Sentinel, for every command. */

import { isPlainImage } from '../../kube/original-image.ts';
import { keepsRunning } from '../../kube/resolved/containers.ts';
import type { MountedFile } from '../../kube/resolved/files.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { asList } from '../../model/json-value.ts';
import {
  declaredPorts,
  hasSentinelPort,
  listensAsServer,
  namesSentinel,
  namesServer,
  redisPort,
  runsOtherProgram,
  sentinelPort,
} from './signs.ts';
import { commandOf, isScript, namedFiles, withoutComments } from './texts.ts';
import { type Step, serverProgram, type Trace, traceStart } from './trace.ts';

export type ServerKind = 'data' | 'sentinel';

/** A container and what it runs when it starts. */
export interface Start {
  readonly container: Container;
  readonly trace: Trace;
}

export interface Recognised extends Start {
  readonly kind: ServerKind;
  /** Only a name suggests the server: the container's command may run anything. */
  readonly isGuess?: true;
}

/** Matches a command that starts a server or a Sentinel, and not a host or a file of that name. */
const startCommand =
  /(?:^[ \t]*|\bexec[ \t]+|[;&|][ \t]*|(?<!\/)\/)(?:redis|valkey|keydb|redis-stack)-(?:server|sentinel)(?![\w.:/-]|["']? +(?:-v|--version)\b).*/gm;
/** Signs that a script may start a server without naming a known one. */
const mayServe = /-server\b|entrypoint|\$@|\$\*|\brun\.sh\b/;
const clientProgram = /\b(redis|valkey)-cli\b/;
/** A call of the client with its arguments, which start no server. */
const clientCall = /\b(?:redis|valkey)-cli[ \t](?:\\\n|\$\([^()\n]*\)|[^;&|()`\n])*/g;

/** The image of the container named `plain` is assumed to start as the official one does. */
export function startsOf(containers: readonly Container[], plain?: string): Start[] {
  return containers.map((container) => ({
    container,
    trace: traceStart(container, entrypointOf(container, container.name === plain)),
  }));
}

/** The servers among all the containers of one pod. */
export function recognise(starts: readonly Start[], servicePorts: readonly number[]): Recognised[] {
  const pod = starts.map(({ container }) => container);
  const running = starts.filter(({ container }) => container.role === 'main');
  // Only in a pod with one container is it sure where a Service leads.
  const ports = running.length === 1 ? servicePorts : [];
  const found = starts.flatMap((start): Recognised[] => {
    if (!keepsRunning(start.container)) return [];
    const kinds: (ServerKind | null)[] = startsBoth(start.trace)
      ? ['data', 'sentinel']
      : [tracedKind(start) ?? declaredKind(start, running.includes(start) ? ports : [], pod)];
    // A data server among the init containers is usually the private cache of an app.
    return kinds.flatMap((kind) =>
      kind === 'sentinel' || (kind && running.includes(start)) ? { ...start, kind } : [],
    );
  });
  // A sidecar often shares the server's image and scripts, so weaker signs add no second server.
  const add = (one: Recognised) => {
    if (!found.some(({ kind, container }) => kind === one.kind || container === one.container))
      found.push(one);
  };
  for (const start of running) {
    const kind = scriptedKind(start, pod);
    if (kind !== null) add({ ...start, kind });
  }
  for (const start of running) {
    const { container } = start;
    const kind = namesServer(container) ? 'data' : namesSentinel(container) ? 'sentinel' : null;
    if (kind !== null && !isScriptedClient(container, pod)) add({ ...start, kind, isGuess: true });
  }
  return found;
}

/** What the image runs in place of a missing command, before the arguments. */
export function entrypointOf({ spec }: Container, isPlain: boolean): readonly string[] {
  if (asList(spec.command).length > 0) return [];
  if (!isPlain && !isPlainImage(String(spec.image))) return ['/entrypoint-of-the-image'];
  const [first] = asList(spec.args).map(String);
  return first === undefined || /^-|\.conf$/.test(first) ? ['redis-server'] : [];
}

/** The commands that start a server, and do not only ask it for its version or its options. */
export function launchesIn({ steps }: Trace): readonly Step[] {
  const all = steps.filter(
    ({ program, words }) =>
      serverProgram.test(program) && !['--version', '-v'].includes(words[1] ?? ''),
  );
  const unpiped = all.filter(({ end }) => end !== '|');
  return unpiped.length > 0 ? unpiped : all;
}

export function startsSentinel({ program, words }: Step): boolean {
  return program.endsWith('-sentinel') || words.includes('--sentinel');
}

/** Whether a container runs a data server and a Sentinel side by side, and not one or the other. */
export function startsBoth(trace: Trace): boolean {
  const launches = launchesIn(trace);
  const [first] = launches;
  if (first === undefined) return false;
  const earlier = launches.filter((step) => startsSentinel(step) === startsSentinel(first));
  const later = launches.filter((step) => !earlier.includes(step));
  if (later[0] === undefined) return false;
  const isSure = (step: Step) => !step.isConditional || step.isAlwaysCalled === true;
  // A branch for each role may start the one kind, if the other kind is started in any case.
  const areBothReached =
    launches.some(isSure) && [earlier, later].every((all) => all.some(isSure) || all.length > 1);
  // A server in the foreground returns if its file has `daemonize yes`.
  const returns = (step: Step) =>
    step.isInBackground || step.words.includes('--daemonize') || (step.isChild && isSure(step));
  const between = trace.steps.slice(trace.steps.indexOf(first), trace.steps.indexOf(later[0]));
  return (
    areBothReached && earlier.every(returns) && !between.some(({ program }) => program === 'wait')
  );
}

/** The kind by the commands that the trace reaches. */
function tracedKind({ container, trace }: Start): ServerKind | null {
  return startedKind(container, launchesIn(trace).map(startsSentinel));
}

/** The kind by image, ports and probes. */
function declaredKind(
  start: Start,
  ports: readonly number[],
  pod: readonly Container[],
): ServerKind | null {
  const { container } = start;
  // The image starts the server, unless overridden by a command, which may be any script or client.
  const isImagesOwn = !start.trace.isComplete && asList(container.spec.command).length === 0;
  if (namesServer(container)) {
    if (!isImagesOwn && listensAsServer(container, ports) === null) return null;
    return scriptedKind(start, pod) ?? 'data';
  }
  return (isImagesOwn && namesSentinel(container)) || hasSentinelPort(container, ports)
    ? 'sentinel'
    : null;
}

/** The kind by the text of scripts that the trace cannot follow, such as one that is copied first. */
function scriptedKind({ container, trace }: Start, pod: readonly Container[]): ServerKind | null {
  if (commandOf(container) === '' || runsOtherProgram(container.spec)) return null;
  const isFollowed = ({ origin }: MountedFile) =>
    trace.isComplete && trace.steps.some((step) => step.origin.path === origin.path);
  const scripts = namedFiles(container, pod)
    .filter((file) => !isFollowed(file) && isScript(file.text))
    .map(({ text }) => withoutComments(text));
  const commands = [trace.text, ...scripts].flatMap(
    (text) => text.replaceAll('\\\n', ' ').match(startCommand) ?? [],
  );
  return startedKind(
    container,
    commands.map((one) => /^(exec)?\W*\w+-sentinel|--sentinel\b/.test(one)),
  );
}

/**
 * `areSentinels` has an entry for each command that starts a server. Where one script starts either
 * kind, as its environment says, the container's ports and name tell which.
 */
function startedKind(container: Container, areSentinels: readonly boolean[]): ServerKind | null {
  if (areSentinels.length === 0) return null;
  if (!areSentinels.includes(false)) return 'sentinel';
  const ports = declaredPorts(container.spec);
  if (ports.includes(redisPort)) return 'data';
  // `--sentinel` may come from a variable that the manifests do not decide.
  if (!areSentinels.includes(true))
    return ports.length === 1 && ports[0] === sentinelPort ? 'sentinel' : 'data';
  return namesSentinel(container) || container.name.includes('sentinel') ? 'sentinel' : 'data';
}

/** Whether a container's command or scripts use `redis-cli`. */
export function usesClient(container: Container, pod: readonly Container[]): boolean {
  const files = namedFiles(container, pod).map(({ text }) => text);
  return [commandOf(container), ...files].some((text) => clientProgram.test(text));
}

/** Whether a container is only a mounted script around `redis-cli`, such as an app or a watcher. */
export function isScriptedClient(container: Container, pod: readonly Container[]): boolean {
  const files = namedFiles(container, pod).map(({ text }) => text);
  const serves =
    declaredPorts(container.spec).some((port) => [redisPort, sentinelPort].includes(port)) ||
    [commandOf(container), ...files].some(
      (text) =>
        mayServe.test(text.replaceAll(clientCall, '')) ||
        withoutComments(text).search(startCommand) >= 0,
    );
  return !serves && files.some((text) => clientProgram.test(text));
}
