/**
 * The mistakes that more than one of lint, the place of a fix and fix.patch looks for. Each adds its
 * own guards: lint for whether the mistake does harm, the patch for whether its edit is safe.
 */

import { posix } from 'node:path';
import { objectName } from '../../kube/manifest-source.ts';
import type { MountedFile } from '../../kube/resolved/files.ts';
import { isPersistent, mountAt } from '../../kube/resolved/mounts.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import { isPlain } from '../../kube/resolved/value.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { asksForPassword, votesNeeded } from '../../model/server-facts.ts';
import { signOfLogin } from '../../model/text/password-names.ts';
import { meantDirective } from '../../redis/directive-names.ts';
import { dataFolderOf, type Server, settingValue } from './server.ts';
import type { Directive } from './settings.ts';
import { commandOf, plainValues } from './texts.ts';
import { baseName, fileAt, type Step } from './trace.ts';

export function misspeltDirectives({
  settings,
}: Server): readonly (Directive & { meant: string })[] {
  return settings.directives.flatMap((directive) => {
    const meant = meantDirective(directive.name);
    return meant ? { ...directive, meant } : [];
  });
}

const variable = /^\$(\([A-Z_]+\)|\{[A-Z_]+\}|[A-Z]+_[A-Z_]+|HOSTNAME)(\.|$)/;

/** The directives in force that get a variable's name as their value. */
export function unexpandedDirectives({ settings }: Server): readonly Directive[] {
  const last = new Map(settings.directives.map((one) => [one.name, one]));
  return [...last.values()].filter(
    ({ name, words, isVerbatim }) =>
      isVerbatim &&
      words.some((word) => variable.test(word ?? '')) &&
      settings.get(name).state === 'set',
  );
}

/** The mounted files without the execute bit that are a container's command. */
export function unexecutableScripts({
  containers,
}: Server): readonly { container: Container; file: MountedFile }[] {
  return containers.flatMap((container) => {
    const file = fileAt(container, String(asList(container.spec.command)[0]));
    return file && (file.mode & 0o111) === 0 ? { container, file } : [];
  });
}

/** The mode with the execute bit wherever it has the read bit. */
export function withExecuteBits(mode: number): number {
  return mode | ((mode & 0o444) >> 2);
}

/** The data folder, if it is known and outlives the pod. */
export function persistentFolder(server: Server): string | null {
  const folder = dataFolderOf(server);
  return folder !== null && isPersistent(server.container, folder) ? folder : null;
}

/** The data folder, if it is known and ends with the pod. */
export function ephemeralFolder(server: Server): string | null {
  return persistentFolder(server) === null ? dataFolderOf(server) : null;
}

/** The path of nodes.conf; null outside a cluster, and when it is not known. */
export function nodesConfOf(server: Server): string | null {
  if (settingValue(server, 'cluster-enabled') !== true) return null;
  const name = settingValue(server, 'cluster-config-file');
  if (name === null || /[$%{]/.test(name)) return null;
  const folder = name.startsWith('/') ? '/' : dataFolderOf(server);
  return folder === null ? null : posix.resolve(folder, name);
}

/** The same, if the file ends with the pod. */
export function ephemeralNodesConf(server: Server): string | null {
  const file = nodesConfOf(server);
  return file === null || isPersistent(server.container, file) ? null : file;
}

function isSedInPlace({ program, words }: Step, file: string | null): boolean {
  return program === 'sed' && words.at(-1) === file && words.some((word) => /^-[Er]?i/.test(word));
}

/** The commands before the start that may rewrite an address in nodes.conf. */
export function addressRewrites(server: Server): readonly Step[] {
  const file = nodesConfOf(server);
  return server.beforeStart.steps.filter(
    (step) =>
      isSedInPlace(step, file) ||
      (/^(sed|awk|perl)$/.test(step.program) &&
        step.words.some((word) => /myself|nodes\.conf/.test(word))),
  );
}

/** The `sed -i` on nodes.conf, if there is exactly one. */
export function soleSedRewrite(server: Server): Step | null {
  const file = nodesConfOf(server);
  const [step, another] = addressRewrites(server).filter((one) => isSedInPlace(one, file));
  return step && !another ? step : null;
}

/** The command at which `set -e` ends the first start, because there is no nodes.conf yet. */
export function failingReadOfNodesConf(server: Server): Step | null {
  const file = nodesConfOf(server);
  if (file === null || !server.beforeStart.isComplete) return null;
  for (const step of server.beforeStart.steps) {
    const { program, words, output, end } = step;
    const mayAvoid = ['exit', 'return', 'cp', 'mv', 'touch'].includes(program) || output === file;
    if (mayAvoid || step === server.launch) return null;
    const reads = ['sed', 'grep', 'cat', 'awk'].includes(program) && words.at(-1) === file;
    if (reads && step.stopsOnError && !step.isConditional && (end === '\n' || end === ';'))
      return step;
  }
  return null;
}

export function isConfigReadOnly({ container, settings: { file } }: Server): boolean {
  return file?.startsWith('/') === true && mountAt(container, file)?.readOnly === true;
}

/** A client of another kind, whose question the text does not show. */
const otherClient = /_CLI\b|\b(nc|socat|curl|wget|kubectl)\b|\/dev\/tcp|get-master-addr/;
/** The commands of Redis that tell a role. An argument that a function passes on may be any of them. */
const roleCommand =
  /(?<![\w./$-]|-h\s)(role|info|sentinel\W+(master|primar|slaves|replicas))|-cli\b.*\$\{?[@*]/i;

/** Whether the start may ask another pod who the master is. A PING only waits for that pod. */
export function asksPeers({ beforeStart: { text } }: Server): boolean {
  return otherClient.test(text) || (/-cli\b/.test(text) && roleCommand.test(text));
}

export function announcesNoIp(server: Server): boolean {
  return server.setting('cluster-announce-ip').state === 'default';
}

export function requiresFullCoverage(server: Server): boolean {
  return (
    settingValue(server, 'cluster-enabled') === true &&
    settingValue(server, 'cluster-require-full-coverage') === true
  );
}

export function lacksMasterauth(server: Server): boolean {
  return asksForPassword(server.login()) && server.setting('masterauth').state === 'default';
}

/** The setting whose 0 switches the write fence off; null with a fence, or when that is not known. */
export function writeFenceOffBy(server: Server): string | null {
  const names = ['min-replicas-to-write', 'min-replicas-max-lag'] as const;
  return names.find((name) => settingValue(server, name) === 0) ?? null;
}

/** Whether the loss of one Sentinel leaves too few for the quorum or for a majority. */
export function needsEverySentinel(quorum: number, sentinels: number): boolean {
  return votesNeeded(sentinels, quorum || 0) >= sentinels;
}

/** Whether an exporter's container names no password, Secret or credentials. */
export function getsNoPassword(container: Container): boolean {
  const { variables, unknownSources, mounts } = container;
  const given = [
    commandOf(container),
    ...variables.keys(),
    ...plainValues(container),
    ...mounts.flatMap(({ name, path, subPath }) => [name, path, subPath]),
  ];
  const hasHiddenValue = [...variables.values()].some(({ from, value }) => from && !isPlain(value));
  return unknownSources.length === 0 && !hasHiddenValue && !signOfLogin.test(given.join(' '));
}

export interface RoleRule {
  readonly rule: JsonMap;
  /** The origin of the rule's `resourceNames`. */
  readonly origin: Origin;
}

/** The rules of these Roles that allow changing a resource. */
export function rulesThatWrite(
  roles: readonly KubeObject[],
  resource: string,
): readonly RoleRule[] {
  const has = (rule: JsonMap, field: string, ...wanted: string[]) =>
    asList(rule[field]).some((one) => one === '*' || wanted.includes(String(one)));
  return roles
    .flatMap((object) =>
      asList(object.rules).map((rule, index) => ({
        rule: asMap(rule),
        origin: { object, path: ['rules', index, 'resourceNames'] },
      })),
    )
    .filter(
      ({ rule }) => has(rule, 'resources', resource) && has(rule, 'verbs', 'patch', 'update'),
    );
}

/** The pods of a StatefulSet that these rules leave out, although they name its first. */
export function unnamedPods({ workload, replicas }: Server, rules: readonly RoleRule[]): string[] {
  const { kind, metadata, spec } = workload;
  if (kind !== 'StatefulSet' || asMap(spec).ordinals) return [];
  const lists = rules.map(({ rule }) => asList(rule.resourceNames));
  const named = new Set(lists.flat());
  if (lists.some(({ length }) => length === 0) || !named.has(`${metadata.name}-0`)) return [];
  const length = Math.min(replicas ?? 0, named.size + maxUnnamedPods);
  return Array.from({ length }, (_, at) => `${metadata.name}-${at}`).filter(
    (pod) => !named.has(pod),
  );
}

/** `replicas` may be any number in a manifest. */
const maxUnnamedPods = 1000;

/** A script with Windows line ends that a container runs. */
export interface CrlfScript {
  readonly workload: string;
  readonly container: string;
  /** `start.sh in ConfigMap redis` */
  readonly name: string;
  /** `start.sh in ConfigMap redis has CRLF line ends` */
  readonly problem: string;
}

const runFields = [
  'command',
  'args',
  'lifecycle',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
];

/**
 * The mounted scripts with CRLF that a command, probe or hook names. The kernel takes the CR for a part
 * of the interpreter's name, and a shell for a part of each line's last word. Redis reads a
 * configuration with CRLF correctly, and so do most other interpreters.
 */
export function crlfScripts(objects: readonly KubeObject[]): readonly CrlfScript[] {
  return objects.flatMap((workload) =>
    containersOf(objects, workload).flatMap((container) =>
      crlfFiles(container).map(({ key, origin }) => ({
        workload: workload.metadata.name,
        container: container.name,
        name: `${key} in ${objectName(origin.object)}`,
        problem: `${key} in ${objectName(origin.object)} has CRLF line ends`,
      })),
    ),
  );
}

/** The container's mounted scripts that CRLF line endings break. */
export function crlfFiles({ files, spec }: Container): readonly MountedFile[] {
  return [...files]
    .filter(([path, { text }]) => text.includes('\r\n') && breaksOnCr(baseName(path), text, spec))
    .map(([, file]) => file);
}

/** A warning for each script with CRLF line endings, for `plan` and the report. */
export function crlfWarnings(objects: readonly KubeObject[]): readonly string[] {
  const problems = new Set(crlfScripts(objects).map(({ problem }) => problem));
  return [...problems].map((problem) => `${problem}, which break a script; save it with LF`);
}

function breaksOnCr(name: string, text: string, container: JsonMap): boolean {
  const isFile = (word: unknown) => String(word).split('/').at(-1) === name;
  if (/^#![^\n]*\r\n/.test(text) && isFile(asList(container.command)[0])) return true;
  const isShell = name.endsWith('.sh') || /^#![^\n]*\b(ba|da|a)?sh\b/.test(text);
  const words = JSON.stringify(runFields.map((field) => container[field]));
  return isShell && words.split(/\\.|[\s"';&|()]/).some(isFile);
}
