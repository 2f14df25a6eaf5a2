/** What a workload's pods run and are configured with, as text to search. */

import { below, type Container, containersIn, type Origin } from '../../kube/resolved/pod.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { commandOf, namedFiles, withoutComments } from '../server/texts.ts';
import { type SourceIndex, textsIn } from './source-index.ts';

export interface PodTexts {
  /** Commands, probes and hooks, the files that they name, and the variables that these use. */
  readonly script: string;
  /** The same with every variable and every mounted file. */
  readonly configuration: string;
}

const known = new WeakMap<SourceIndex, Map<KubeObject, PodTexts>>();

export function podTexts(index: SourceIndex, workload: KubeObject): PodTexts {
  const byWorkload = known.get(index) ?? new Map<KubeObject, PodTexts>();
  const texts = byWorkload.get(workload) ?? readTexts(index, workload);
  known.set(index, byWorkload.set(workload, texts));
  return texts;
}

function readTexts(index: SourceIndex, workload: KubeObject): PodTexts {
  const lookup = (kind: string, name: unknown): KubeObject | undefined =>
    index.named(workload, kind, name).at(-1);
  const containers = containersIn(workload, lookup);
  const parts = containers.map((container) => {
    const { lifecycle, readinessProbe, livenessProbe, startupProbe } = container.spec;
    const handlers = textsIn([lifecycle, readinessProbe, livenessProbe, startupProbe]).join(' ');
    const named = namedFiles(container, containers).map(({ text }) => text);
    const text = withoutComments([commandOf(container), handlers, ...named].join('\n'));
    const variables = variablesOf(index, container);
    const expanded = withValues(text, variables);
    const files = [...container.files.values()].map((file) => withoutComments(file.text));
    const values = [...variables.values()].flatMap(({ value }) =>
      value === null ? [] : `"value":"${value}"`,
    );
    return {
      script: expanded.replaceAll('\\\n', ' '),
      rest: [...values, ...files].join('\n'),
    };
  });
  const script = parts.map((part) => part.script).join('\n');
  return { script, configuration: [script, ...parts.map(({ rest }) => rest)].join('\n') };
}

export interface Variable {
  readonly name: string;
  /** Null when the source does not show it. */
  readonly value: string | null;
  /** Where the value is written, or else where the container asks for it. */
  readonly origin: Origin;
  /** Whether `envFrom` has this name, even if `env` overrides it. */
  readonly isInEnvFrom?: boolean;
}

/** A container's variables by name, with the values that its ConfigMaps and Secrets give them. */
export function variablesOf(
  index: SourceIndex,
  { spec, origin }: Container,
): ReadonlyMap<string, Variable> {
  const entries = (configMap: unknown, secret: unknown): Variable[] => {
    const kind = configMap ? 'ConfigMap' : 'Secret';
    const object = index.named(origin.object, kind, asMap(configMap ?? secret).name).at(-1);
    if (object === undefined) return [];
    return Object.entries(contentOf(object)).map(([name, value]) => {
      const path = [name in asMap(object.stringData) ? 'stringData' : 'data', name];
      return { name, value: String(value ?? ''), origin: { object, path } };
    });
  };
  const whole = asList(spec.envFrom)
    .map(asMap)
    .flatMap(({ configMapRef, secretRef, prefix = '' }) =>
      entries(configMapRef, secretRef).map((one) => ({ ...one, name: prefix + one.name })),
    );
  const single = asList(spec.env)
    .map(asMap)
    .map(({ name, value, valueFrom }, position): Variable => {
      const own = { name: String(name), origin: below(origin, 'env', position) };
      if (value != null) return { ...own, value: String(value) };
      const { configMapKeyRef, secretKeyRef } = asMap(valueFrom);
      const { key } = asMap(configMapKeyRef ?? secretKeyRef);
      const entry = entries(configMapKeyRef, secretKeyRef).find((one) => one.name === String(key));
      return entry ? { ...entry, name: own.name } : { ...own, value: null };
    });
  const inherited = new Set(whole.map(({ name }) => name));
  return new Map(
    [...whole, ...single].map((one) => [
      one.name,
      { ...one, isInEnvFrom: inherited.has(one.name) },
    ]),
  );
}

/** A text with the known variables replaced, as the kubelet or a shell would do it. */
function withValues(text: string, variables: ReadonlyMap<string, Variable>): string {
  return text.replaceAll(
    /\$(?:\((\w+)\)|\{(\w+)\}|(\w+))/g,
    (whole, ...names) => variables.get(names[0] ?? names[1] ?? names[2])?.value ?? whole,
  );
}

/** The keys of a ConfigMap or a Secret, with their plain values. */
export function contentOf(object: KubeObject | undefined): JsonMap {
  if (object?.kind !== 'Secret') return { ...asMap(object?.binaryData), ...asMap(object?.data) };
  const decoded = Object.entries(asMap(object.data)).map(([key, value]) => [
    key,
    Buffer.from(String(value ?? ''), 'base64').toString('utf8'),
  ]);
  return { ...Object.fromEntries(decoded), ...asMap(object.stringData) };
}

function escaped(name: string): string {
  return name.replaceAll(/[^\w-]/g, '\\$&');
}

/** Whether a text has this name as a whole word; a pod's index may follow. */
export function hasWord(text: string, name: string): boolean {
  return new RegExp(`(?<![\\w.-])${escaped(name)}(-\\d+)?(?![\\w-])`).test(text);
}
