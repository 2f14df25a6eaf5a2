/** A container's variables, flags and mounted files, as one list of settings. */

import { isEncrypted, type SourceIndex } from '../../kube/resolved/objects.ts';
import { linesBelow } from '../../kube/resolved/origin.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import type { Part } from '../../kube/resolved/value.ts';
import { isHeadless, portsOf } from '../../kube/service-ports.ts';
import { cachedByText } from '../../model/text/text-cache.ts';
import { redisWord } from '../server/signs.ts';
import { commandOf, fillVariables, handlerTexts, revealedValueOf } from '../server/texts.ts';
import type { Setting } from './route.ts';
import { keysIn } from './text-keys.ts';

const redisFile = /^file (redis|valkey)\.(ya?ml|json|toml|properties)$/;
const programFile = /\.(py|[cm]?[jt]s|rb|php|lua|exs?|go|java)$/;
/** A variable may hold flags or a whole file. */
const holdsKeys = /(^|\s)-\S+[= ]|^[[\s]*\{\s*"|\n[^@]/;
/** Many workloads mount the same files. */
const keysOfFile = cachedByText(1_000_000, (text) => keysIn(text, false));

/** @param mention only the scripts and files that match are read */
export function settingsOf(index: SourceIndex, container: Container, mention: RegExp): Setting[] {
  const variables = variableSettings(index, container);
  const commands = Object.entries({
    'the command': commandOf(container),
    'a probe or hook': handlerTexts(container).join('\n'),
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
      value: value === null ? null : withSettings(value, variables),
      origin: linesBelow(origin, line),
      within: { text: label, line },
    }));
  });
  return [...[...variables.values()].filter((one) => !nested.includes(one)), ...keys];
}

/** A shell, or the app that reads a file, knows all variables. An unknown one stays a placeholder. */
export function withSettings(text: string, variables: ReadonlyMap<string, Setting>): string {
  return fillVariables(
    // Spring writes a default without the dash.
    text.replaceAll(/(\$\{\w+:)(?!-)/g, '$1-'),
    (name, fallback) =>
      (variables.has(name) ? variables.get(name)?.value : fallback) ?? `\${${name}}`,
  );
}

function variableSettings(index: SourceIndex, container: Container): ReadonlyMap<string, Setting> {
  const settings = [...container.variables.values()].map((variable): Setting => {
    const { name, origin, entry } = variable;
    let unexpanded: string | undefined;
    const meantBy = (used: string): string => {
      if (container.variables.has(used)) unexpanded = used;
      return revealedValueOf(container, used) ?? `\${${used}}`;
    };
    const texts = variable.value.map((part) => {
      if (part.kind === 'unexpanded') return meantBy(part.variable);
      const text = knownText(index, container, part);
      // The kubelet expands nothing in a ConfigMap or a Secret.
      const isOfObject = 'origin' in part && part.origin.object !== container.origin.object;
      return isOfObject ? text?.replaceAll(/\$\((\w+)\)/g, (_, used) => meantBy(used)) : text;
    });
    const [first] = variable.value;
    const isHidden = texts[0] === undefined && first !== undefined && nameOf(first) === name;
    const value = variable.value.map((part, at) => texts[at] ?? `\${${nameOf(part)}}`).join('');
    return {
      kind: 'variable',
      name,
      label: `variable ${name}`,
      value: isHidden ? null : value,
      origin: { object: origin.object, path: origin.path },
      isInherited: entry === null,
      ...(unexpanded && { unexpanded }),
    };
  });
  return new Map(settings.map((setting) => [setting.name, setting]));
}

function nameOf(part: Part): string {
  return part.kind === 'text' ? '' : part.variable;
}

/** What a part amounts to in an address; undefined when the source does not show it. */
function knownText(index: SourceIndex, container: Container, part: Part): string | undefined {
  if (part.kind === 'text') return part.text;
  // A blank key of a Secret is filled on the way to the cluster.
  if (part.kind === 'secret') return part.reveal() || undefined;
  if (part.kind === 'service') return serviceLink(index, container, part.variable);
  const isNamespace = part.kind === 'field' && part.fieldPath === 'metadata.namespace';
  return isNamespace ? container.origin.object.metadata.namespace || 'default' : undefined;
}

/** The kubelet gives a pod NAME_SERVICE_HOST and NAME_SERVICE_PORT for each Service of its namespace. */
function serviceLink(
  index: SourceIndex,
  { origin, pod, unknownSources }: Container,
  variable: string,
): string | undefined {
  const [, prefix, part] = /^([A-Z\d_]+)_SERVICE_(HOST|PORT)$/.exec(variable) ?? [];
  if (!prefix || pod.enableServiceLinks === false) return undefined;
  const name = prefix.toLowerCase().replaceAll('_', '-');
  const service = index.find(origin.object, 'Service', name);
  if (service ? isHeadless(service) : unknownSources.length > 0) return undefined;
  const value = part === 'HOST' ? name : service && portsOf(service)[0]?.port;
  return value ? String(value) : undefined;
}
