/** The texts around a server that have the form of settings, and that its start may never read. */

import { linesBelow, type Origin } from '../../kube/resolved/origin.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import { textOf, type Value } from '../../kube/resolved/value.ts';
import type { Variable } from '../../kube/resolved/variables.ts';
import type { Supplier } from '../../model/event/settings.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isCommonDirective } from '../../redis/directive-names.ts';
import type { Server } from './server.ts';
import { directiveIn, flagsIn, wordsOf } from './settings.ts';
import {
  commandOf,
  handlerTexts,
  isSentinelConfig,
  namedFiles,
  unmountedConfigs,
  withoutComments,
} from './texts.ts';
import { baseName, serverProgram } from './trace.ts';

export interface SuppliedSetting {
  readonly name: string;
  /** Only for comparisons, because the words may come from a Secret. */
  readonly words: readonly string[];
  readonly origin: Origin;
}

/** A proposal only: the text may belong to another program, or arrive in a way that no manifest shows. */
export interface Supply extends Supplier {
  readonly origin: Origin;
  readonly settings: readonly SuppliedSetting[];
  /** The manifests show the whole start, and nothing in the start reads the text. */
  readonly isUnread: boolean;
}

/** What is deployed together with a server. */
export interface Surroundings {
  readonly objects: readonly KubeObject[];
  readonly servers: readonly Server[];
}

type Reader = (value: Value) => string;

/** By default, a value from a Secret supplies nothing. */
export function suppliesOf(
  server: Server,
  around: Surroundings,
  read: Reader = textOf,
): readonly Supply[] {
  return [
    ...inFiles(server, around),
    ...inVariables(server, around, read),
    ...inArguments(server, read),
  ];
}

/** Whether a text is meant for Redis, as far as one can tell without asking a server. */
export function hasCommonDirective({ settings }: Pick<Supply, 'settings'>): boolean {
  return settings.some(({ name }) => isCommonDirective(name));
}

function isWhollyShown({ beforeStart, start, settings }: Server): boolean {
  // The trace steps over the official images' entry point, which reads variables of its own.
  return beforeStart.isComplete && !settings.isOpaque && !/docker-entrypoint/.test(start.text);
}

function inFiles(server: Server, { servers }: Surroundings): readonly Supply[] {
  const { kind, container, containers, start } = server;
  const unmounted = unmountedConfigs(containers);
  const named = namedFiles(container, containers).map(({ origin }) => origin);
  return [...unmounted, ...container.files].flatMap(([path, { text, origin }]) => {
    if (isSentinelConfig.test(text) !== (kind === 'sentinel')) return [];
    // Each mount of a file has an origin of its own.
    const isThis = ({ object, path }: Origin) =>
      object === origin.object && path[1] === origin.path[1];
    // One ConfigMap often has the files of both the master and the replicas.
    const readers = server.settings.file === null ? [server] : servers;
    if (readers.some(({ settings }) => settings.sources.some(isThis))) return [];
    // A script of the image may use the file as a template, and change any setting.
    if (!start.isComplete && start.steps.some(({ words }) => words.includes(path))) return [];
    return {
      kind: unmounted.has(path) ? 'unmounted-file' : 'file',
      name: path,
      origin,
      settings: linesOf(text, (line) => linesBelow(origin, line)),
      isUnread: unmounted.has(path) || (isWhollyShown(server) && !named.some(isThis)),
    };
  });
}

function inVariables(server: Server, around: Surroundings, read: Reader): readonly Supply[] {
  return [...server.container.variables.values()].flatMap((variable) => {
    const { name, value, origin } = variable;
    const text = read(value).trim();
    const settings = text.startsWith('--')
      ? flagsOf(wordsOf(text), () => origin)
      : linesOf(text, () => origin).filter(({ words }) => words.length > 0);
    if (settings.length === 0 || isForOthers(variable, server, around)) return [];
    const isShown = isWhollyShown(server);
    // A script that is fully shown and uses the variable decides on purpose where the value goes.
    if (isShown && server.containers.some((one) => uses(one, name))) return [];
    const isTaken = settings.every((one) => isInStart(one, server));
    return { kind: 'variable', name, origin, settings, isUnread: isShown && !isTaken };
  });
}

/** The container's own flags, and the flags that a missing backslash has made a command. */
function inArguments(server: Server, read: Reader): readonly Supply[] {
  const { container, start, launch } = server;
  const words = container.argv.map(({ value }) => read(value));
  // Earlier flags belong to a wrapper.
  const first = words.findLastIndex((one) => one === '--' || serverProgram.test(baseName(one))) + 1;
  const given = flagsOf(
    words.slice(first),
    (at) => (container.argv[first + at] ?? container).origin,
  );
  const cutOff = start.steps
    .slice(1)
    .filter(({ program }) => program.startsWith('--'))
    .flatMap((step) => flagsOf(step.words, () => step.origin));
  const settings = [...(launch?.wordOrigins ? [] : given), ...cutOff].filter(
    (one) => !isInStart(one, server),
  );
  const isUnread = isWhollyShown(server) && !/\$\{?[@*\d]|\bgetopts\b/.test(start.text);
  const origin = settings[0]?.origin;
  return origin ? [{ kind: 'arguments', name: container.name, origin, settings, isUnread }] : [];
}

/** Whether the model has the server start with this setting, be it overridden later. */
export function isInStart({ name, words }: SuppliedSetting, { settings }: Server): boolean {
  return settings.directives.some(
    (one) => one.name === name && one.words.every((word, at) => [null, words[at]].includes(word)),
  );
}

/** A shared ConfigMap also brings the variables of other programs and of other servers. */
function isForOthers({ name, origin, from }: Variable, server: Server, around: Surroundings) {
  if (from === null) return false;
  const runsIn =
    (one: Container) =>
    ({ workload, container }: Server) =>
      workload === one.origin.object && container.name === one.name;
  return around.objects
    .flatMap((object) => containersOf(around.objects, object))
    .filter((one) => !runsIn(one)(server))
    .filter((one) => one.variables.get(name)?.origin.object === origin.object)
    .some((one) => uses(one, name) || !around.servers.some(runsIn(one)));
}

function uses(container: Container, variable: string): boolean {
  const files = [...container.files.values()].map(({ text }) => withoutComments(text));
  const texts = [commandOf(container), ...handlerTexts(container), ...files];
  const values = [...container.variables.values()].filter(({ name }) => name !== variable);
  const { origin } = container.variables.get(variable) ?? {};
  return (
    texts.some((text) => text.split(/\W+/).includes(variable)) ||
    values.some(({ value }) => value.some((part) => 'origin' in part && part.origin === origin))
  );
}

function linesOf(text: string, originAt: (line: number) => Origin): readonly SuppliedSetting[] {
  return text
    .split('\n')
    .flatMap((line, at) =>
      /^\s*(#|$)/.test(line) ? [] : { ...directiveIn(wordsOf(line)), origin: originAt(at) },
    );
}

function flagsOf(words: readonly string[], originAt: (index: number) => Origin) {
  return flagsIn(words, originAt).map(({ words, origin }) => ({ ...directiveIn(words), origin }));
}
