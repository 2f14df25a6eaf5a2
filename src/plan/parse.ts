import { UsageError } from '../model/errors.ts';
import { isMap, type JsonMap } from '../model/json-value.ts';
import { closestName } from '../model/text/suggestion.ts';
import { parseYaml, type YamlDocument } from '../model/yaml/document.ts';
import { apiVersion, planField, planFieldIds } from './fields.ts';
import { type Origin, type PlanSource, valueError } from './plan-source.ts';
import type { PlanFieldId, PlanValues } from './plan-values.ts';

const idByPath: ReadonlyMap<string, PlanFieldId> = new Map(
  planFieldIds.map((id) => [planField(id).path, id]),
);
/** Plans of 1.8.0 have this switch, for what is now always so. */
const formerPath = 'assert.blockRegressions';
const sections: ReadonlySet<string> = new Set(
  [...idByPath.keys()].flatMap((path) => (path.includes('.') ? (path.split('.')[0] ?? []) : [])),
);

/**
 * Reads a plan file: YAML of the shape that `planSchema` describes. This checks each value on its
 * own; resolvePlan checks that they fit together. A null is the same as leaving the key out.
 * @throws UsageError with file, line and column for a blank file, a syntax error, an unknown key
 * or an invalid value
 */
export function parsePlan(text: string, file: string): PlanSource {
  const [document, second] = parseYaml(text, file, 'core');
  if (!document) {
    // Comments show that someone wrote it; a blank file is more likely a command that failed.
    if (/^\s*#/m.test(text)) return { values: {}, origins: {} };
    throw new UsageError('the plan is empty; write settings into it, or run without a plan file', {
      position: { file, line: 1, column: 1 },
    });
  }
  if (isKubernetesObject(document.value)) {
    throw new UsageError(
      `these are Kubernetes manifests and not a plan; use --manifests ${file} (the flag once for each path, a glob in quotes)`,
      { position: document.positionOf([]) },
    );
  }
  if (second) {
    throw new UsageError('a plan file has only one YAML document; this is a second one', {
      position: second.positionOf([]),
    });
  }
  if (!isMap(document.value)) {
    throw new UsageError(`expected a plan (a map of ${[...sections].join(', ')} and more)`, {
      position: document.positionOf([]),
    });
  }
  const values: Partial<Record<PlanFieldId, unknown>> = {};
  const origins: Partial<Record<PlanFieldId, Origin>> = {};
  for (const [keys, value] of entries(document, document.value)) {
    const path = keys.join('.');
    const id = idByPath.get(path);
    if (path === formerPath) continue;
    if (!id) throw unknownKey(document, keys);
    if (value === null) continue;
    const items = Array.isArray(value)
      ? { items: value.map((_, index) => document.positionOf([...keys, index])) }
      : {};
    const origin: Origin = { kind: 'file', path, position: document.positionOf(keys), ...items };
    const parsed = planField(id).codec.fromYaml(value);
    if (parsed === undefined) throw wrongValue(document, keys, origin, id, value);
    values[id] = parsed;
    origins[id] = origin;
  }
  return { values: values as PlanValues, origins };
}

/** Whether a map is something else than a plan, such as a chart's values. A broken plan is not. */
export function isForeignMap(map: JsonMap): boolean {
  const keys = Object.keys(map);
  return isKubernetesObject(map) || (keys.length > 0 && !keysBelow(null).some((key) => key in map));
}

function isKubernetesObject(value: unknown): boolean {
  if (!isMap(value) || typeof value.apiVersion !== 'string') return false;
  return value.kind !== undefined && value.apiVersion !== apiVersion;
}

/** Points to the wrong part of the value, if it has parts. */
function wrongValue(
  document: YamlDocument,
  keys: readonly string[],
  origin: Origin,
  id: PlanFieldId,
  value: unknown,
): UsageError {
  const problem = planField(id).codec.problem?.(value);
  if (!problem) return valueError(origin, id, value);
  const where = [...keys, ...problem.path];
  const path = problem.path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`));
  return new UsageError(`${keys.join('.')}${path.join('')}: ${problem.message}`, {
    position: problem.atKey ? document.positionOfKey(where) : document.positionOf(where),
  });
}

function* entries(
  document: YamlDocument,
  root: Readonly<Record<string, unknown>>,
): Generator<[string[], unknown]> {
  for (const [key, value] of Object.entries(root)) {
    if (!sections.has(key)) {
      yield [[key], value];
    } else if (isMap(value)) {
      for (const [inner, innerValue] of Object.entries(value)) yield [[key, inner], innerValue];
    } else if (value !== null) {
      throw new UsageError(`${key}: expected a map of ${keysBelow(key).join(', ')}`, {
        position: document.positionOf([key]),
      });
    }
  }
}

function keysBelow(section: string | null): string[] {
  const top = [...idByPath.keys()].filter((path) => !path.includes('.'));
  if (section === null) return [...sections, ...top];
  const prefix = `${section}.`;
  return [...idByPath.keys()].flatMap((path) =>
    path.startsWith(prefix) ? path.slice(prefix.length) : [],
  );
}

/** Suggests a similar name nearby, or the right place of the same name (also if it is a flag's). */
function unknownKey(document: YamlDocument, keys: readonly string[]): UsageError {
  const key = keys.at(-1) ?? '';
  const siblings = keysBelow(keys.length > 1 ? (keys[0] ?? null) : null);
  const elsewhere = planFieldIds
    .map(planField)
    .find((field) => field.path.endsWith(`.${key}`) || field.path === key || field.flag === key);
  const suggestion = elsewhere?.path ?? closestName(key, siblings);
  return new UsageError(
    `unknown key ${keys.join('.')}${suggestion ? `; did you mean ${suggestion}?` : ''} (there are: ${siblings.join(', ')})`,
    { position: document.positionOfKey(keys) },
  );
}
