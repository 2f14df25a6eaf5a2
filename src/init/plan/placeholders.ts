/** Placeholders for the values that a chart requires, and on which neither Redis nor a client's route depends. */
import { objectName } from '../../kube/manifest-source.ts';
import { UsageError } from '../../model/errors.ts';
import { asMap } from '../../model/json-value.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import { withoutUnreadFields } from '../../source/render/unread-fields.ts';
import { routingAround } from '../../source/routes/routing.ts';
import type { SplitSource } from '../../source/select/left-out.ts';
import { type Demand, demandOf, keyInMissingMap, unsetTextError } from './required-values.ts';

/** Long enough for a schema that wants a key of 32 characters, and a valid name of an object. */
export const placeholder = 'placeholder-that-redis-never-reads';
const otherPlaceholder = 'another-value-to-compare-the-objects';
const maxPlaceholders = 40;
/** The mere presence of such a value may change Redis, and two placeholders would not show that. */
const aboutRedis = /redis|valkey|sentinel/i;

/** Redis's objects and the rest, with these assignments added to the chart's values. */
export type Render = (assignments: readonly string[]) => Promise<SplitSource>;

export interface Placeholders {
  /** The keys whose value has no effect on Redis's objects. */
  readonly keys: readonly string[];
  /** What the user has to supply; null when the chart renders with the placeholders. */
  readonly problem: string | null;
}

/**
 * Answers a chart's demands one by one, and proves that Redis's objects do not depend on the answers.
 * @param refusal why the chart does not render without placeholders
 */
export async function findPlaceholders(
  source: PlanValues,
  refusal: UsageError,
  render: Render,
): Promise<Placeholders> {
  let keys: readonly string[] = [];
  let result: Attempt = refusal;
  while (result instanceof UsageError) {
    const demand = await demandOf(result.message, source);
    if (demand === null) {
      const key = keyInMissingMap(result.message);
      return { keys: [], problem: `${result.message}${key ? `\n${howToSupply([key])}` : ''}` };
    }
    const next: Answer | null =
      keys.length < maxPlaceholders ? await answer(demand, keys, result, render) : null;
    if (next === null) {
      const wanted = demand.keys.filter((key) => !keys.includes(key));
      const key = wanted.length === 1 ? wanted : ['KEY'];
      const before = keys.length > 0 ? ` It also requires ${keys.join(', ')}.` : '';
      return { keys: [], problem: `${result.message}\n${howToSupply(key)}${before}` };
    }
    ({ keys, result } = next);
  }
  return proven(keys, result, render);
}

type Attempt = SplitSource | UsageError;

interface Answer {
  readonly keys: readonly string[];
  readonly result: Attempt;
}

/** The first guess that gets the chart past this demand. */
async function answer(
  demand: Demand,
  known: readonly string[],
  refusal: UsageError,
  render: Render,
): Promise<Answer | null> {
  const open = demand.keys.filter((key) => !known.includes(key) && !aboutRedis.test(key));
  const guesses = demand.needs === 'all' ? [open] : open.map((key) => [key]);
  for (const guess of guesses.filter(({ length }) => length > 0)) {
    const keys = [...known, ...guess];
    const result = await attempt(render, keys);
    if (!(result instanceof UsageError)) return { keys, result };
    // A value of the wrong type breaks a template, which is no progress.
    const isBroken =
      /executing ".*" at <|YAML parse error/.test(result.message) &&
      !unsetTextError.test(result.message);
    if (result.message !== refusal.message && !isBroken) return { keys, result };
  }
  return null;
}

/** @param varied the keys that get the other placeholder */
async function attempt(
  render: Render,
  keys: readonly string[],
  varied: readonly string[] = [],
): Promise<Attempt> {
  try {
    return await render(
      keys.map((key) => `${key}=${varied.includes(key) ? otherPlaceholder : placeholder}`),
    );
  } catch (error) {
    if (error instanceof UsageError) return error;
    throw error;
  }
}

async function proven(
  keys: readonly string[],
  rendered: SplitSource,
  render: Render,
): Promise<Placeholders> {
  const first = fieldsOf(rendered);
  let random: ReadonlySet<string> | undefined;
  /** The objects that change with the values of these keys. */
  const changedBy = async (varied: readonly string[]): Promise<string[]> => {
    const result = await attempt(render, keys, varied);
    if (result instanceof UsageError) return ['whether the chart renders'];
    const second = fieldsOf(result);
    const changed = differences(first, second);
    // A generated password differs between any two renderings.
    if (changed.length > 0 && random === undefined) {
      const again = await attempt(render, keys);
      random = new Set(again instanceof UsageError ? [] : differences(first, fieldsOf(again)));
    }
    const real = changed.filter(
      (field) => !random?.has(field) || second.get(field)?.includes(otherPlaceholder),
    );
    return [...new Set(real.map((field) => field.split('\n')[0] ?? ''))];
  };
  const changed = await changedBy(keys);
  if (changed.length === 0) return { keys, problem: null };
  const culprits: string[] = [];
  for (const key of keys) {
    if (keys.length === 1 || (await changedBy([key])).length > 0) culprits.push(key);
  }
  const needed = culprits.length > 0 ? culprits : keys;
  return {
    keys: keys.filter((key) => !needed.includes(key)),
    problem: `the chart requires ${needed.join(', ')}, and no placeholder will do, because the value changes ${changed.join(', ')}\n${howToSupply(needed)}`,
  };
}

function howToSupply(keys: readonly string[]): string {
  const flags = keys.map((key) => `--set ${key}=VALUE`).join(' ');
  return `Give ${flags} to plan and run, or add it to the plan's setup.set or setup.values. A secret belongs in the workflow's input set, not in the plan.`;
}

/** Every scalar by its object and path, which are separated by line breaks. */
function fieldsOf(source: SplitSource): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  const add = (path: string, value: unknown): void => {
    if (typeof value !== 'object' || value === null) fields.set(path, JSON.stringify(value) ?? '');
    else for (const [key, inner] of Object.entries(value)) add(`${path}\n${key}`, inner);
  };
  for (const object of withoutUnreadFields(source.objects)) {
    const decoded = Object.entries(asMap(object.data)).map(([key, value]) => [
      key,
      Buffer.from(String(value), 'base64').toString('latin1'),
    ]);
    const isSecret = object.kind === 'Secret';
    add(objectName(object), isSecret ? { ...object, data: Object.fromEntries(decoded) } : object);
  }
  const { redis } = serverWorkloads(source.objects, null);
  for (const { name, routes } of routingAround({ ...source, redis }).clients) {
    const parts = routes
      .filter(({ isCertain }) => isCertain)
      .map(({ setting, addresses, masterName, login, sentinelLogin }) =>
        [setting, masterName, ...addresses.map(({ portSetting }) => portSetting)]
          .concat(login.user, login.password, sentinelLogin.user, sentinelLogin.password)
          .map((part) => part?.value),
      );
    add(`the route of ${name} to Redis`, parts);
  }
  return fields;
}

function differences(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): string[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter((field) => a.get(field) !== b.get(field));
}
