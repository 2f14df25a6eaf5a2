import { isMap } from '../../model/json-value.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { formatPath } from '../field-check.ts';

/** A value within an object, and its place there. A null counts as absent, as in the API. */
export interface Part {
  readonly path: YamlPath;
  readonly value: unknown;
}

/** Something that an API server refuses: the field as it names it, and the reason. */
export interface Problem {
  /** The place in the user's object. */
  readonly path: YamlPath;
  /** The API server's name for the field, if that differs from the path: `spec.ports[0].port`. */
  readonly field: string;
  readonly message: string;
}

export function problem(part: Part, message: string, field = formatPath(part.path)): Problem {
  return { path: part.path, field, message };
}

export function field(part: Part, ...names: readonly string[]): Part {
  return names.reduce<Part>(
    (at, name) => ({
      path: [...at.path, name],
      value: isMap(at.value) && Object.hasOwn(at.value, name) ? at.value[name] : undefined,
    }),
    part,
  );
}

export function items(part: Part): Part[] {
  if (!Array.isArray(part.value)) return [];
  return part.value.map((value: unknown, index) => ({ path: [...part.path, index], value }));
}

export function entries(part: Part): [string, Part][] {
  if (!isMap(part.value)) return [];
  return Object.keys(part.value).map((key) => [key, field(part, key)]);
}

export function isGiven(part: Part): boolean {
  return part.value !== undefined && part.value !== null;
}

/**
 * The text, or `''`, because the API does not distinguish absent from empty texts unless they are
 * pointers.
 */
export function stringValue(part: Part): string {
  return typeof part.value === 'string' ? part.value : '';
}

export function numberOf(part: Part): number | null {
  return typeof part.value === 'number' ? part.value : null;
}

/** Applies a rule to a text if there is one. */
export function* checkText(
  part: Part,
  rule: (text: string) => string | null,
  name?: string,
): Iterable<Problem> {
  const text = stringValue(part);
  const wrong = text === '' ? null : rule(text);
  if (wrong !== null) yield problem(part, wrong, name);
}

/** Like `checkText`, for a text that is required. */
export function* requireText(
  part: Part,
  rule: (text: string) => string | null = () => null,
  name?: string,
): Iterable<Problem> {
  if (stringValue(part) === '') yield problem(part, 'is missing', name);
  yield* checkText(part, rule, name);
}

/** Checks that a whole number is within a range, if there is one. */
export function* checkRange(
  part: Part,
  least: number,
  most = Number.POSITIVE_INFINITY,
): Iterable<Problem> {
  const number = numberOf(part);
  if (number === null || (number >= least && number <= most)) return;
  yield problem(
    part,
    most === Number.POSITIVE_INFINITY
      ? `is ${number}, must be ${least} or more`
      : `is ${number}, must be between ${least} and ${most}`,
  );
}

export function* checkNotNegative(part: Part, ...names: readonly string[]): Iterable<Problem> {
  for (const name of names) yield* checkRange(field(part, name), 0);
}

/** Refuses the second of two entries with the same key; entries without a key are ignored. */
export function* refuseTwice(
  parts: readonly Part[],
  keyOf: (part: Part) => string | null,
  at: (part: Part) => Part,
): Iterable<Problem> {
  const seen = new Set<string>();
  for (const part of parts) {
    const key = keyOf(part);
    if (key === null) continue;
    if (seen.has(key)) yield problem(at(part), `repeats ${key}`);
    seen.add(key);
  }
}

/** The fields that are set, among several of which only one may be; in the API's order. */
export function given(part: Part, names: readonly string[]): Part[] {
  return names.map((name) => field(part, name)).filter(isGiven);
}
