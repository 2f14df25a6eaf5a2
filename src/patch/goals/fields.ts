import type { Origin } from '../../kube/resolved/origin.ts';
import { below } from '../../kube/resolved/origin.ts';
import { asList, asMap, asText, canonicalJson, fieldAt, isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { FieldGoal, LineGoal, ValueGoal } from '../../remedy/goal.ts';
import type { Server } from '../../source/server/server.ts';
import { serverFacts } from '../../source/server-facts.ts';
import type { Edit } from '../edits.ts';
import { type Reading, stateOf, unreachable } from './reading.ts';

/** To Kubernetes a null field is an absent one, and Helm drops it from values. A `|` block ends its line. */
function isSame(a: unknown, b: unknown): boolean {
  if (typeof a === 'string' && typeof b === 'string') return a.trimEnd() === b.trimEnd();
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, at) => isSame(item, b[at]));
  if (!isMap(a) || !isMap(b)) return canonicalJson(a ?? null) === canonicalJson(b ?? null);
  return Object.keys({ ...a, ...b }).every((key) => isSame(a[key], b[key]));
}

/** Edits only the keys that differ, so that the others keep their comments. */
function editsTo(origin: Origin, value: unknown): readonly Edit[] {
  const old = fieldAt(origin.object, origin.path);
  if (canonicalJson(old) === canonicalJson(value)) return [];
  if (value === undefined) return [{ kind: 'remove', origin }];
  if (Array.isArray(old) && Array.isArray(value) && isSame(old, value.slice(0, old.length)))
    return value.slice(old.length).map((item) => ({ kind: 'append', origin, item }));
  if (Array.isArray(old) && Array.isArray(value) && old.length === value.length)
    return value.flatMap((item, at) => editsTo(below(origin, at), item));
  if (typeof value === 'string' && asText(old)?.endsWith('\n'))
    return [{ kind: 'set', origin, value: `${value.trimEnd()}\n` }];
  if (!isMap(old) || !isMap(value)) return [{ kind: 'set', origin, value }];
  return Object.keys({ ...value, ...old }).flatMap((key) =>
    editsTo(below(origin, key), value[key]),
  );
}

export function readField(
  goal: FieldGoal,
  server: Server,
  objects: readonly KubeObject[],
): Reading {
  const { kind, of, path, value, container: name = server.container.name, isAlsoMet } = goal;
  const container = server.containers.find((one) => one.name === name);
  if (!container) return unreachable;
  const workload = { object: server.workload, path: ['spec'] };
  const origin = below(
    { container: container.origin, pod: container.podOrigin, workload }[of],
    ...path,
  );
  const old = fieldAt(origin.object, origin.path);
  const facts = isAlsoMet && serverFacts(server, objects);
  const hasValue = (kind === 'entry' ? asList(old) : [old]).some((one) => isSame(one, value));
  const state = stateOf(hasValue || Boolean(facts && isAlsoMet(facts)));
  if (kind === 'field') return { state, edits: editsTo(origin, value), mayChange: [origin] };
  const keyOf = (item: unknown) => asMap(item).mountPath ?? asMap(item).name ?? item;
  const isTaken = asList(old).some((one) => keyOf(one) === keyOf(value));
  return {
    state,
    edits: isTaken ? null : [{ kind: 'append', origin, item: value }],
    mayChange: [origin],
  };
}

export function readValue({ path, value }: ValueGoal, object: KubeObject): Reading {
  const origin = { object, path };
  return {
    state: stateOf(isSame(fieldAt(object, path), value)),
    edits: editsTo(origin, value),
    mayChange: [origin],
  };
}

export function readLine({ path, from, to }: LineGoal, object: KubeObject): Reading {
  const lines = asText(fieldAt(object, path))?.split('\n');
  if (!lines) return unreachable;
  // From the end, so that no edit moves the line of the next.
  const edits = lines
    .flatMap((text, line): Edit[] =>
      text === from ? [{ kind: 'line', origin: { object, path, line }, from, to }] : [],
    )
    .toReversed();
  const isMet =
    to.every((line) => lines.includes(line)) && (edits.length === 0 || to.includes(from));
  return {
    state: stateOf(isMet),
    edits: edits.length > 0 ? edits : null,
    mayChange: [{ object, path }],
  };
}
