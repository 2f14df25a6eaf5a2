import { asList, asMap, describeValue, isMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { didYouMean } from '../model/text/suggestion.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import { type ApiField, apiType, apiValues } from './api-schema.ts';
import { objectError } from './manifest-source.ts';
import { quantityOf } from './validation/quantity.ts';

/**
 * Checks a value against the API's type: missing fields, wrong types and values that are
 * not allowed. This is what kubectl's strict decoding does, but with the line. A null counts as
 * absent, as in the API. Messages never repeat the values of text fields, because they may be
 * secrets.
 */
export function checkFields(
  object: KubeObject,
  path: YamlPath,
  value: JsonMap,
  typeName: string,
): void {
  const type = apiType(typeName) ?? new Map<string, ApiField>();
  for (const [key, entry] of Object.entries(value)) {
    const field = type.get(key);
    const here = [...path, key];
    if (!field || entry === null || entry === undefined) continue;
    checkField(object, here, entry, field);
    checkValues(object, here, entry, `${typeName}.${key}`);
  }
  for (const [key, { required }] of type) {
    if (!required || (value[key] !== null && value[key] !== undefined)) continue;
    throw objectError(object, path, `${formatPath([...path, key])} is missing`);
  }
}

export interface UnknownField {
  readonly path: YamlPath;
  readonly parent: JsonMap;
  /** The fields that the API has in that place. */
  readonly known: readonly string[];
}

/** The fields that the API's type lacks, at any depth of a value that may be malformed. */
export function unknownFields(
  parent: unknown,
  typeName: string,
  at: YamlPath = [],
): UnknownField[] {
  const type = apiType(typeName);
  if (!type || !isMap(parent)) return [];
  return Object.entries(parent).flatMap(([key, value]) => {
    const [field, path] = [type.get(key), [...at, key]];
    if (!field) return { path, parent, known: [...type.keys()] };
    if (field.shape === 'one') return unknownFields(value, field.type, path);
    const items = field.shape === 'list' ? asList(value).entries() : Object.entries(asMap(value));
    return [...items].flatMap(([step, item]) => unknownFields(item, field.type, [...path, step]));
  });
}

/** Checks a value, or each item of a list, against a set of allowed values. */
function checkValues(object: KubeObject, path: YamlPath, value: unknown, name: string): void {
  const values = apiValues(name);
  if (values === null) return;
  for (const [index, one] of (Array.isArray(value) ? value : [value]).entries()) {
    if (values.includes(String(one))) continue;
    const at = Array.isArray(value) ? [...path, index] : path;
    const shown = values.filter(Boolean);
    const hint = didYouMean(String(one), shown);
    throw objectError(
      object,
      at,
      `${formatPath(at)} is ${String(one) || 'empty'}, must be one of ${shown.join(', ')}${hint}`,
    );
  }
}

function checkField(object: KubeObject, path: YamlPath, value: unknown, field: ApiField): void {
  if (field.shape === 'one') {
    checkOne(object, path, value, field.type);
  } else if (field.shape === 'list') {
    if (!Array.isArray(value)) throw wrongType(object, path, value, 'a list');
    for (const [index, item] of value.entries()) {
      checkOne(object, [...path, index], item, field.type);
    }
  } else {
    if (!isMap(value)) throw wrongType(object, path, value, 'a map');
    for (const [key, item] of Object.entries(value)) {
      if (item !== null) checkOne(object, [...path, key], item, field.type);
    }
  }
}

function checkOne(object: KubeObject, path: YamlPath, value: unknown, typeName: string): void {
  const type = apiType(typeName);
  if (type) {
    if (!isMap(value)) throw wrongType(object, path, value, 'a map');
    checkFields(object, path, value, typeName);
    return;
  }
  const expected = problem(value, typeName);
  if (expected !== null) throw wrongType(object, path, value, expected);
}

/** What was expected of a scalar; null when it is valid. */
function problem(value: unknown, type: string): string | null {
  switch (type) {
    case 'text':
      return typeof value === 'string' ? null : 'text';
    case 'bool':
      return typeof value === 'boolean' ? null : 'true or false';
    case 'int':
      if (!Number.isInteger(value)) return 'a whole number';
      return Math.abs(Number(value)) < 2 ** 31 ? null : 'a whole number of 32 bits';
    case 'long':
      return Number.isInteger(value) ? null : 'a whole number';
    case 'number':
      return typeof value === 'number' ? null : 'a number';
    case 'intOrText':
      return Number.isInteger(value) || typeof value === 'string' ? null : 'a whole number or text';
    case 'quantity':
      return quantityOf(value) !== null ? null : 'a quantity such as 250m, 64Mi or 1';
    default:
      return null;
  }
}

function wrongType(object: KubeObject, path: YamlPath, value: unknown, expected: string): Error {
  const scalarAsText = expected === 'text' && ['number', 'boolean'].includes(typeof value);
  const got = scalarAsText ? `a ${typeof value}; put it in quotes` : describeValue(value);
  return objectError(object, path, `${formatPath(path)}: expected ${expected}, got ${got}`);
}

/** `spec.template.spec.containers[0].image` */
export function formatPath(path: YamlPath): string {
  return path.reduce<string>(
    (text, step) =>
      typeof step === 'number' ? `${text}[${step}]` : text === '' ? step : `${text}.${step}`,
    '',
  );
}
