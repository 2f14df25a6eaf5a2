import { lineClass } from './line-classes.ts';

/** What the refusal of a change says, in the words of the API server, Helm or embedded. */
export interface RefusedChange {
  readonly kind: string;
  readonly name: string;
  /** The field cannot be changed, so a new object may have the same value. */
  readonly isImmutable: boolean;
}

const kind = '(?<kind>[A-Z][A-Za-z0-9]*)';
const name = '(?<name>[a-z0-9][a-z0-9.-]*)';
const objectPatterns = [
  new RegExp(`\\b${kind}(\\.[a-z0-9.]+)? "${name}" is invalid`),
  new RegExp(`cannot patch "${name}" with kind ${kind}`),
  new RegExp(`(^|\\d: |^apply )${kind}[ /]${name}(:| is invalid)`),
];
const isImmutable = lineClass(
  'immutable',
  /is immutable|cannot (be changed|change roleRef)|may not change|updates to statefulset spec/,
);

/** Null when the message names no object. */
export function refusedChange(message: string): RefusedChange | null {
  const found = objectPatterns.map((pattern) => pattern.exec(message)?.groups).find(Boolean);
  if (!found?.kind || !found.name) return null;
  return { kind: found.kind, name: found.name, isImmutable: isImmutable(message) };
}
