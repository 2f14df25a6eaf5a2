import { isMap } from '../../model/json-value.ts';
import { type ClientPlan, clientText } from '../../model/plan.ts';
import { didYouMean } from '../../model/text/suggestion.ts';
import { type Codec, describeGiven, listOf } from './codec.ts';

/** A version goes into paths and to package managers, so it is an exact one and nothing else. */
const form = /^([a-z][a-z0-9-]*)(:tuned)?(?:@(v?\d[\w.+-]{0,40}))?$/;
const expected = 'NAME[:tuned][@VERSION], all, all:tuned or none';
const parts = { name: 'container', options: 'container', informational: 'nothing' } as const;
const keys = Object.keys(parts);

function fromText(text: unknown): ClientPlan | undefined {
  const [, name, tuned, version] = (typeof text === 'string' && form.exec(text)) || [];
  return name ? { name, tuned: tuned !== undefined, ...(version && { version }) } : undefined;
}

function problemOf(item: unknown): ReturnType<NonNullable<Codec<unknown>['problem']>> {
  const wrong = (path: readonly string[], wanted: string, value: unknown) => ({
    path,
    message: `expected ${wanted}, got ${describeGiven(value)}`,
  });
  if (!isMap(item)) return fromText(item) ? null : wrong([], expected, item);
  const unknown = Object.keys(item).find((key) => !keys.includes(key));
  if (unknown !== undefined) {
    const message = `unknown key ${unknown}${didYouMean(unknown, keys)} (there are: ${keys.join(', ')})`;
    return { path: [unknown], atKey: true, message };
  }
  if (!('name' in item)) return wrong([], 'a client with a name', item);
  if (!fromText(item.name)) return wrong(['name'], expected, item.name);
  if (!isMap(item.options ?? {})) return wrong(['options'], 'a map', item.options);
  if (typeof (item.informational ?? false) === 'boolean') return null;
  return wrong(['informational'], 'true or false', item.informational);
}

const name = { type: 'string', pattern: form.source };

const client: Codec<ClientPlan> = {
  expected,
  schema: {
    anyOf: [
      name,
      {
        type: 'object',
        additionalProperties: false,
        required: ['name'],
        properties: {
          name,
          options: { type: ['object', 'null'], description: "By the library's own option names" },
          informational: { type: ['boolean', 'null'], description: 'Whether it decides nothing' },
        },
      },
    ],
  },
  fromText,
  fromYaml(item) {
    if (!isMap(item)) return fromText(item);
    const named = problemOf(item) === null ? fromText(item.name) : undefined;
    return (
      named && {
        ...named,
        ...(isMap(item.options) && { options: item.options }),
        ...(item.informational === true && { informational: true }),
      }
    );
  },
  toYaml(plan) {
    const { options, informational } = plan;
    const more = { ...(options && { options }), ...(informational && { informational }) };
    return options || informational ? { name: clientText(plan), ...more } : clientText(plan);
  },
  join: null,
  names: null,
  secret: false,
  hint: () => '',
};

/** `workload.clients`. In a plan file an item may be a map, which can give options too. */
export function clients(): Codec<readonly ClientPlan[]> {
  return {
    ...listOf(client),
    parts,
    problem(value) {
      if (!Array.isArray(value)) return null;
      for (const [index, item] of value.entries()) {
        const problem = problemOf(item);
        if (problem) return { ...problem, path: [index, ...problem.path] };
      }
      return null;
    },
  };
}
