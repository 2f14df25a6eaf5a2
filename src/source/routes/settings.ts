/** A container's variables, flags and mounted files, as one list of settings. */

import { type Container, linesBelow } from '../../kube/resolved/pod.ts';
import { isHeadless, portsOf } from '../../kube/service-ports.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { cachedByText } from '../../model/text/text-cache.ts';
import { variablesOf } from '../select/pod-texts.ts';
import { isEncrypted, redisWord, type SourceIndex, textsIn } from '../select/source-index.ts';
import { commandOf } from '../server/texts.ts';
import type { Setting } from './route.ts';
import { keysIn } from './text-keys.ts';

/** Something replaces such a value on its way to the pod, or in the app. */
export const placeholder =
  /\$\{.+\}|\{\{.+\}\}|<path:.+>|^(<.+>|\$\w+|\$\(.+\)|#\{.+\}#?|__\w+__|%s|[$\w]*\{.*\}|[A-Z]+\(.+\))$|^(vault:|[\w+]+:\/\/[^@]+$)/;

const redisFile = /^file (redis|valkey)\.(ya?ml|json|toml|properties)$/;
const programFile = /\.(py|[cm]?[jt]s|rb|php|lua|exs?|go|java)$/;
/** A variable may hold flags or a whole file. */
const holdsKeys = /(^|\s)-\S+[= ]|^[[\s]*\{\s*"|\n[^@]/;
/** Many workloads mount the same files. */
const keysOfFile = cachedByText(1_000_000, (text) => keysIn(text, false));

/** @param mention only the scripts and files that match are read */
export function settingsOf(index: SourceIndex, container: Container, mention: RegExp): Setting[] {
  const variables = variableSettings(index, container);
  const { lifecycle, readinessProbe, livenessProbe, startupProbe } = container.spec;
  const handlers = [lifecycle, readinessProbe, livenessProbe, startupProbe];
  const commands = Object.entries({
    'the command': commandOf(container),
    'a probe or hook': handlers.map((handler) => textsIn(handler).join(' ')).join('\n'),
  }).map(([what, text]) => ({
    kind: 'command' as const,
    label: `${what} of container ${container.name}`,
    value: text.replaceAll('\\\n', ' '),
    origin: container.origin,
  }));
  const files = [...container.files.values()].map(({ key, text, origin }) => ({
    kind: 'file' as const,
    label: `file ${key}`,
    value: text,
    origin,
  }));
  const nested = [...variables.values()].filter(
    ({ value }) =>
      value !== null && holdsKeys.test(value) && (mention.test(value) || /master/i.test(value)),
  );
  const keys = [...commands, ...files, ...nested].flatMap((text): Setting[] => {
    const { kind, label, origin } = text;
    const whole = text.value ?? '';
    if ((kind !== 'variable' && !mention.test(whole)) || isEncrypted(origin.object)) return [];
    const isProgram = kind === 'command' || programFile.test(label);
    return (isProgram ? keysIn(whole, true) : keysOfFile(whole)).map(({ name, value, line }) => ({
      isInherited: false,
      ...text,
      // The name of a file such as redis.yaml stands for the outermost key.
      name: name !== '' && redisFile.test(label) && !redisWord.test(name) ? `redis.${name}` : name,
      // In `pass=word@kv:6379`, the start of the password looks like a key.
      label:
        name === '' || (value?.includes('@') && !value.includes('://'))
          ? label
          : `${name} in ${label}`,
      value: value === null ? null : withVariables(value, variables),
      origin: linesBelow(origin, line),
      within: { text: label, line },
    }));
  });
  return [...[...variables.values()].filter((one) => !nested.includes(one)), ...keys];
}

/** A shell, or the app that reads a file, knows all variables. An unknown one stays a placeholder. */
export function withVariables(text: string, variables: ReadonlyMap<string, Setting>): string {
  return text.replaceAll(
    /\$(?:\((\w+)\)|\{(\w+)(?::-?([^}]*))?\}|(\w+))/g,
    (_, inParentheses, inBraces, fallback, bare) => {
      const name = inParentheses ?? inBraces ?? bare;
      return (variables.has(name) ? variables.get(name)?.value : fallback) ?? `\${${name}}`;
    },
  );
}

/** The kubelet expands `$(NAME)` only in `env[].value`, from `envFrom` and from earlier entries. */
function variableSettings(index: SourceIndex, container: Container): ReadonlyMap<string, Setting> {
  const {
    spec,
    origin: { object: workload },
  } = container;
  const env = asList(spec.env).map(asMap);
  const variables = variablesOf(index, container);
  const hasHiddenSource = asList(spec.envFrom)
    .map(asMap)
    .some(({ configMapRef, secretRef }) => {
      const { name } = asMap(configMapRef ?? secretRef);
      return index.named(workload, configMapRef ? 'ConfigMap' : 'Secret', name).length === 0;
    });
  const settings = new Map<string, Setting>();
  const entries = new Map(env.map((entry) => [entry.name, entry]));
  const inOrder = [...variables.values()]
    .map((variable) => ({
      ...variable,
      position: env.findLastIndex(({ name }) => name === variable.name),
    }))
    .sort((a, b) => a.position - b.position);
  for (const { name, value: given, origin } of inOrder) {
    const entry = entries.get(name);
    if (given === null && isUnset(index, workload, entry)) continue;
    const isNamespace =
      valueAt(entry, ['valueFrom', 'fieldRef', 'fieldPath']) === 'metadata.namespace';
    const written = isNamespace ? workload.metadata.namespace || 'default' : given;
    let unexpanded: string | undefined;
    const value = written?.replaceAll(/\$\$|\$\((\w+)\)/g, (whole, used?: string) => {
      const isExpanded = entry?.value != null;
      if (used === undefined) return isExpanded ? '$' : whole;
      const linked = isExpanded && !variables.has(used) && serviceLink(index, container, used);
      if (linked && (linked.exists || !hasHiddenSource)) return linked.value;
      const mayBeInherited = hasHiddenSource || variables.get(used)?.isInEnvFrom === true;
      const isDefined = isExpanded && (settings.has(used) || mayBeInherited);
      if (!isDefined && variables.has(used)) unexpanded = used;
      return (isDefined ? settings : variables).get(used)?.value ?? `\${${used}}`;
    });
    // A blank key of a Secret is filled on the way to the cluster.
    const isHidden =
      isEncrypted(origin.object) || (value === '' && origin.object.kind === 'Secret');
    settings.set(name, {
      kind: 'variable',
      name,
      label: `variable ${name}`,
      value: isHidden ? null : (value ?? null),
      origin,
      isInherited: entry === undefined,
      ...(unexpanded && { unexpanded }),
    });
  }
  return settings;
}

/** The kubelet gives a pod NAME_SERVICE_HOST and NAME_SERVICE_PORT for each Service of its namespace. */
function serviceLink(
  index: SourceIndex,
  { origin, pod }: Container,
  variable: string,
): { readonly value: string; readonly exists: boolean } | null {
  const [, prefix, part] = /^([A-Z\d_]+)_SERVICE_(HOST|PORT)$/.exec(variable) ?? [];
  if (!prefix || pod.enableServiceLinks === false) return null;
  const name = prefix.toLowerCase().replaceAll('_', '-');
  const service = index.named(origin.object, 'Service', name).at(-1);
  if (service && isHeadless(service)) return null;
  const value = part === 'HOST' ? name : service && portsOf(service)[0]?.port;
  return value ? { value: String(value), exists: service !== undefined } : null;
}

/** An optional key that a ConfigMap of the source lacks sets no variable. */
function isUnset(index: SourceIndex, workload: KubeObject, entry: unknown): boolean {
  const { name, optional } = asMap(valueAt(entry, ['valueFrom', 'configMapKeyRef']));
  return optional === true && index.named(workload, 'ConfigMap', name).length > 0;
}
