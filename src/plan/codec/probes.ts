import {
  type ProbeCommand,
  type ProbePlan,
  type ProbeTarget,
  probeUrl,
} from '../../model/application/probes/probe.ts';
import { isMap, type JsonMap } from '../../model/json-value.ts';
import { didYouMean } from '../../model/text/suggestion.ts';
import type { Reach } from '../reach.ts';
import { type Codec, choice, describeGiven, duration, integer, text } from './codec.ts';
import { type Parsed, parseProbeText, parseUrl, parseWorkload } from './probe-text.ts';
import { dnsLabel } from './setup.ts';

/** A probe before it is given its default name. */
export type GivenProbe = Omit<ProbePlan, 'name'> & { readonly name: string | null };

type Kind = ProbeTarget['kind'];
type Problem = NonNullable<ReturnType<NonNullable<Codec<unknown>['problem']>>>;

/** A try that hangs hides a recovery until its timeout, so these are short. */
const defaults: Readonly<Record<Kind, Pick<ProbePlan, 'timeoutMs' | 'everyMs'>>> = {
  url: { timeoutMs: 2000, everyMs: 250 },
  exec: { timeoutMs: 5000, everyMs: 1000 },
  image: { timeoutMs: 30_000, everyMs: 1000 },
};

const maxBodyBytes = 16 * 1024;

function durationWithin(minMs: number, maxMs: number, expected: string): Codec<number> {
  const any = duration();
  const fromYaml = (value: unknown): number | undefined => {
    const ms = any.fromYaml(value);
    return ms !== undefined && ms >= minMs && ms <= maxMs ? ms : undefined;
  };
  return { ...any, expected, fromYaml };
}

const isWord = (word: unknown): word is string => typeof word === 'string' && !word.includes('\0');

const command: Codec<ProbeCommand> = {
  ...text(),
  expected: 'a line for sh, or a list of a program and its arguments, each a text',
  schema: { anyOf: [text().schema, { type: 'array', minItems: 1, items: { type: 'string' } }] },
  fromYaml(value) {
    if (isWord(value)) return value.trim() === '' ? undefined : value;
    return Array.isArray(value) && value[0] && value.every(isWord) ? value : undefined;
  },
  toYaml: (value) => value,
  join: null,
};

function isHeader([name, value]: readonly [string, unknown]): boolean {
  return (
    /^[\w!#$%&'*+.^`|~-]+$/.test(name) &&
    !/^(content-length|transfer-encoding)$/i.test(name) &&
    typeof value === 'string' &&
    /^[\t -~]{0,8192}$/.test(value)
  );
}

const headers: Codec<Readonly<Record<string, string>>> = {
  ...text(),
  expected:
    'a map of header names to texts of one line in ASCII (numbers in quotes), without Content-Length and Transfer-Encoding',
  schema: { type: 'object', additionalProperties: { type: 'string' } },
  fromYaml: (value) =>
    isMap(value) && Object.entries(value).every(isHeader)
      ? (value as Record<string, string>)
      : undefined,
  fromText: () => undefined,
  toYaml: (value) => value,
  join: null,
  secret: true,
};

const body: Codec<string> = {
  ...text({
    expected: 'a text of at most 16 KiB (JSON in quotes)',
    test: (value) => Buffer.byteLength(value) <= maxBodyBytes,
  }),
  secret: true,
};

/** The keys of a probe in a plan file. `only`: the kinds of probe that have it. */
const keys = {
  name: {
    codec: text({
      expected: 'up to 63 letters, digits, dots, dashes and underscores',
      test: (value) => /^\w[\w.-]{0,62}$/.test(value),
    }),
    description: 'Its name in the report',
  },
  url: { codec: { ...text(), secret: true }, description: 'A URL of a Service in the set-up' },
  method: {
    codec: choice(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']),
    description: 'By default GET, or POST with a body',
    only: ['url'],
  },
  headers: { codec: headers, description: 'Headers of the request', only: ['url'] },
  body: { codec: body, description: 'Body of the request', only: ['url'] },
  expect: { codec: text(), description: "Text in the response's first MiB", only: ['url'] },
  status: {
    codec: integer(200, 499),
    description: 'The only status that is a success, such as 302 for a sign-in',
    only: ['url'],
  },
  workload: { codec: text(), description: 'KIND/NAME of the workload that runs the command' },
  container: { codec: dnsLabel, description: 'By default as for kubectl exec', only: ['exec'] },
  image: {
    codec: text({ expected: 'the name of an image', test: (value) => !/\s/.test(value) }),
    description: 'An image with sh, in which a pod of ours runs the command',
  },
  command: { codec: command, description: 'Exit code 0 is a success', only: ['exec', 'image'] },
  timeout: {
    codec: durationWithin(100, 600_000, 'a duration from 100ms to 10m'),
    description:
      'Timeout of one try; by default 2s for a URL, 5s in a workload, 30s in an image, and more under delay',
  },
  every: {
    codec: durationWithin(100, 60_000, 'a duration from 100ms to 1m'),
    description: 'How often a try starts; by default 250ms for a URL, else 1s',
  },
  outageBudget: { codec: duration(), description: "Longest outage allowed; by default the run's" },
} as const;

type Key = keyof typeof keys;
type Values = { readonly [K in Key]?: ReturnType<(typeof keys)[K]['codec']['fromYaml']> };

/** A probe's request comes from a pod, and its command runs in one. */
const parts: Readonly<Record<Key, Reach>> = {
  ...{ url: 'container', method: 'container', headers: 'container', body: 'container' },
  ...{ workload: 'container', container: 'container', image: 'container', command: 'container' },
  ...{ name: 'nothing', expect: 'nothing', status: 'nothing' },
  ...{ timeout: 'nothing', every: 'nothing', outageBudget: 'nothing' },
};

const keyNames = Object.keys(keys) as readonly Key[];
const kindKeys = { url: 'url', exec: 'workload', image: 'image' } as const;

function withDefaults(target: ProbeTarget, values: Values = {}): GivenProbe {
  return {
    name: values.name ?? null,
    timeoutMs: values.timeout ?? defaults[target.kind].timeoutMs,
    ...(values.timeout === undefined && { defaultTimeout: true }),
    everyMs: values.every ?? defaults[target.kind].everyMs,
    outageBudgetMs: values.outageBudget ?? null,
    target,
  };
}

function fromLine(line: string): GivenProbe | Problem {
  const target = parseProbeText(line.trim());
  return 'wrong' in target ? { path: [], message: target.wrong } : withDefaults(target);
}

function valuesOf(map: JsonMap): Values | Problem {
  const values: Record<string, unknown> = {};
  for (const [given, value] of Object.entries(map)) {
    const key = keyNames.find((one) => one === given);
    if (key === undefined) {
      const message = `unknown key ${given}${didYouMean(given, keyNames)} (there are: ${keyNames.join(', ')})`;
      return { path: [given], atKey: true, message };
    }
    if (value === null) continue;
    const { codec } = keys[key];
    values[key] = codec.fromYaml(value);
    if (values[key] !== undefined) continue;
    const got = codec.secret
      ? ''
      : `, got ${describeGiven(value, codec.expected)}${codec.hint(value)}`;
    return { path: [key], message: `expected ${codec.expected}${got}` };
  }
  return values;
}

function targetOf(kind: Kind, values: Values): Parsed<ProbeTarget> {
  if (kind === 'url') {
    const url = parseUrl(values.url ?? '');
    if ('wrong' in url) return url;
    const { headers: given = {}, body: sent = null, expect = null, status } = values;
    const method = values.method ?? (sent === null ? 'GET' : 'POST');
    if (method === 'HEAD' && expect !== null) return { wrong: 'HEAD gets no text to expect' };
    return { ...url, method, headers: given, body: sent, expect, ...(status && { status }) };
  }
  if (values.command === undefined) return { wrong: 'it needs a command' };
  if (kind === 'image') return { kind, image: values.image ?? '', command: values.command };
  const where = parseWorkload(values.workload ?? '');
  if ('wrong' in where) return where;
  const container = values.container ?? where.container;
  return { kind, workload: where.workload, container, command: values.command };
}

function fromMap(map: JsonMap): GivenProbe | Problem {
  const [[firstKey = '', firstValue] = [], ...others] = Object.entries(map);
  // Without quotes, YAML reads `deployment/web: python check.py` as a map.
  if (others.length === 0 && firstKey.includes('/') && typeof firstValue === 'string') {
    return fromLine(`${firstKey}: ${firstValue}`);
  }
  const values = valuesOf(map);
  if ('message' in values) return values;
  const kinds = (['url', 'exec', 'image'] as const).filter((one) => kindKeys[one] in values);
  const [kind] = kinds;
  if (kind === undefined || kinds.length > 1) {
    const got = kinds.map((one) => kindKeys[one]).join(' and ') || 'none of them';
    return { path: [], message: `expected a probe with one of url, workload, image, got ${got}` };
  }
  for (const key of keyNames.filter((one) => one in values)) {
    const { only }: { readonly description: string; readonly only?: readonly Kind[] } = keys[key];
    if (only === undefined || only.includes(kind)) continue;
    const message = `${key} goes with ${only.map((one) => kindKeys[one]).join(' or ')}`;
    return { path: [key], atKey: true, message };
  }
  const target = targetOf(kind, values);
  if ('wrong' in target) return { path: [kindKeys[kind]], message: target.wrong };
  return withDefaults(target, values);
}

function fromItem(item: unknown): GivenProbe | Problem {
  if (typeof item === 'string') return fromLine(item);
  return isMap(item) ? fromMap(item) : { path: [], message: 'expected a text or a map' };
}

/** All probes, or the first mistake with its place. */
function fromList(value: unknown): GivenProbe[] | Problem {
  if (!Array.isArray(value)) return { path: [], message: 'expected a list of probes' };
  const all: GivenProbe[] = [];
  for (const [index, item] of value.entries()) {
    const probe = fromItem(item);
    if ('message' in probe) return { ...probe, path: [index, ...probe.path] };
    all.push(probe);
  }
  return all;
}

function targetToYaml(target: ProbeTarget): JsonMap {
  if (target.kind === 'image') return { image: target.image, command: target.command };
  if (target.kind === 'exec') {
    return { workload: target.workload, container: target.container, command: target.command };
  }
  return {
    url: probeUrl(target),
    method: target.method,
    headers: Object.keys(target.headers).length > 0 ? target.headers : null,
    body: target.body,
    expect: target.expect,
    status: target.status ?? null,
  };
}

function toYaml({
  name,
  target,
  timeoutMs,
  defaultTimeout,
  everyMs,
  outageBudgetMs,
}: GivenProbe): JsonMap {
  const time = duration().toYaml;
  const all = {
    name,
    ...targetToYaml(target),
    timeout: defaultTimeout ? null : time(timeoutMs),
    every: time(everyMs),
    outageBudget: outageBudgetMs === null ? null : time(outageBudgetMs),
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== null));
}

/** Commas do not separate probes, because commands and URLs contain them. */
function linesOf(value: unknown): readonly string[] {
  return String(value)
    .split('\n')
    .filter((line) => line.trim() !== '');
}

/** `probes`. A flag has a URL or a workload's command; in a plan file an item may be a map too. */
export function probes(): Codec<readonly GivenProbe[]> {
  const read = (value: unknown): GivenProbe[] | undefined => {
    const all = fromList(value);
    return Array.isArray(all) ? all : undefined;
  };
  const problem = (value: unknown): Problem | null => {
    const all = fromList(value);
    return Array.isArray(all) ? null : all;
  };
  const properties = Object.fromEntries(
    Object.entries(keys).map(([key, { codec, description }]) => [
      key,
      { description, anyOf: [codec.schema, { type: 'null' }] },
    ]),
  );
  const map = {
    type: 'object',
    additionalProperties: false,
    properties,
    patternProperties: { '/': { type: 'string' } },
  };
  return {
    expected: 'a URL or KIND/NAME: COMMAND (in a plan file, a list of these or of maps)',
    schema: { type: 'array', items: { anyOf: [text().schema, map] } },
    parts,
    fromYaml: read,
    fromText: (value) => (linesOf(value).length > 0 ? read(linesOf(value)) : undefined),
    toYaml: (all) => all.map(toYaml),
    join: (values) => values.flat(),
    names: null,
    secret: true,
    problem,
    hint: (value) => `: ${problem(linesOf(value))?.message ?? 'it is empty'}`,
  };
}
