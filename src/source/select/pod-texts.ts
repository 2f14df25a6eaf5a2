/** What a workload's pods run and are configured with, as text to search. */

import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { mentions } from '../parts/mentions.ts';
import { containersIn } from '../server/pod.ts';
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
    const variables = variablesOf(container.spec, lookup);
    const expanded = text.replaceAll(
      /\$(?:\((\w+)\)|\{(\w+)\}|(\w+))/g,
      (whole, ...names) => variables.get(names[0] ?? names[1] ?? names[2]) ?? whole,
    );
    const files = [...container.files.values()].map((file) => withoutComments(file.text));
    const values = [...variables.values()].map((value) => `"value":"${value}"`);
    return {
      script: expanded.replaceAll('\\\n', ' '),
      rest: [...values, ...files].join('\n'),
    };
  });
  const script = parts.map((part) => part.script).join('\n');
  return { script, configuration: [script, ...parts.map(({ rest }) => rest)].join('\n') };
}

function variablesOf(
  { env, envFrom }: JsonMap,
  lookup: (kind: string, name: unknown) => KubeObject | undefined,
): ReadonlyMap<string, string> {
  const content = (configMap: unknown, secret: unknown): JsonMap =>
    contentOf(lookup(configMap ? 'ConfigMap' : 'Secret', asMap(configMap ?? secret).name));
  const whole = asList(envFrom)
    .map(asMap)
    .flatMap(({ configMapRef, secretRef, prefix = '' }) =>
      Object.entries(content(configMapRef, secretRef)).map(([key, value]) => [prefix + key, value]),
    );
  const single = asList(env)
    .map(asMap)
    .map(({ name, value, valueFrom }) => {
      const { configMapKeyRef, secretKeyRef } = asMap(valueFrom);
      const { key } = asMap(configMapKeyRef ?? secretKeyRef);
      return [name, value ?? content(configMapKeyRef, secretKeyRef)[String(key)]];
    });
  return new Map(
    [...whole, ...single].flatMap(([name, value]) =>
      value === undefined ? [] : [[String(name), String(value)]],
    ),
  );
}

/** The keys of a ConfigMap or a Secret, with their plain values. */
export function contentOf(object: KubeObject | undefined): JsonMap {
  if (object?.kind !== 'Secret') return { ...asMap(object?.binaryData), ...asMap(object?.data) };
  const decoded = Object.entries(asMap(object.data)).map(([key, value]) => [
    key,
    Buffer.from(String(value), 'base64').toString('utf8'),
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

/** A setting whose key says that it is an address, up to its value, in any usual format or language. */
const addressKey = String.raw`(host(_?name)?|addr(ess(es)?)?|server|endpoint|node|ur[il])s?(["']?[ \t]*(:-?|=>?|>)|["'],)(\s*[-[]\s*|[ \t]*)\\?["']?`;

/** Whether a text uses the name of a Service as a host. */
export function namesHost(text: string, name: string): boolean {
  if (!/^[a-z][a-z\d-]*$/.test(name) || !text.includes(name)) return false;
  const afterFlag = `(\\s-h|--host[= ]|nslookup|getent a?hosts|\\bdig|\\bping|://|@)\\s*["']?${name}(?![\\w-])`;
  const ofPod = `[\\d})]\\.${name}(?![\\w-])`;
  const ofSetting = `${addressKey}${name}(?![\\w.:/-])`;
  // A connection string of StackExchange.Redis, as in `kv,abortConnect=false`.
  const withOptions = `["']${name},\\s*\\w+=`;
  return (
    mentions(text, [name]) ||
    new RegExp(`${afterFlag}|${ofPod}|${withOptions}`).test(text) ||
    new RegExp(ofSetting, 'i').test(text)
  );
}
