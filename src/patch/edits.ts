/** The edits that goals are met with. Each is null where the manifests leave a doubt. */

import { withSourceOf } from '../kube/manifest-source.ts';
import type { Origin } from '../kube/resolved/origin.ts';
import { below } from '../kube/resolved/origin.ts';
import type { Container } from '../kube/resolved/pod.ts';
import { asList, asMap, fieldAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { YamlPath } from '../model/yaml/document.ts';

/** One change of a rendered object. In a list, each applies to the result of those before it. */
export type Edit =
  /** Replaces a whole value. Maps above it may not exist yet. */
  | { readonly kind: 'set'; readonly origin: Origin; readonly value: unknown }
  /** Adds to a list, which may not exist yet. */
  | { readonly kind: 'append'; readonly origin: Origin; readonly item: unknown }
  | { readonly kind: 'remove'; readonly origin: Origin }
  /** Replaces one line of a text by any number of lines. */
  | {
      readonly kind: 'line';
      readonly origin: Origin;
      readonly from: string;
      readonly to: readonly string[];
    };

/** A new object, which belongs in the same place as `beside`. */
export interface Creation {
  readonly kind: 'create';
  readonly object: KubeObject;
  readonly beside: KubeObject;
}

export type ObjectEdit = Edit | Creation;

/** The objects as a faithful writer of these edits would render them. */
export function applyEdits(
  objects: readonly KubeObject[],
  edits: readonly ObjectEdit[],
): readonly KubeObject[] {
  const edited = objects.map((object) => {
    const own = edits.flatMap((edit) =>
      edit.kind !== 'create' && edit.origin.object === object ? edit : [],
    );
    const copy = own.reduce<unknown>(
      (value, edit) => editedAt(value, edit.origin.path, edit),
      object,
    );
    return withSourceOf(copy as KubeObject, object);
  });
  return [...edited, ...edits.flatMap((edit) => (edit.kind === 'create' ? edit.object : []))];
}

function editedAt(old: unknown, [step, ...rest]: YamlPath, edit: Edit): unknown {
  if (step === undefined) return editedValue(old, edit);
  const inner = editedAt(fieldAt(old, [step]), rest, edit);
  if (typeof step === 'number')
    return asList(old).toSpliced(step, 1, ...(inner === undefined ? [] : [inner]));
  const { [step]: _, ...others } = asMap(old);
  return inner === undefined ? others : { ...asMap(old), [step]: inner };
}

function editedValue(old: unknown, edit: Edit): unknown {
  switch (edit.kind) {
    case 'set':
      return edit.value;
    case 'remove':
      return undefined;
    case 'append':
      return [...asList(old), edit.item];
    case 'line':
      return String(old)
        .split('\n')
        .toSpliced(edit.origin.line ?? 0, 1, ...edit.to)
        .join('\n');
  }
}

export function lineAt({ object, path, line }: Origin): string | null {
  const text = fieldAt(object, path);
  return typeof text === 'string' && line !== undefined ? (text.split('\n')[line] ?? null) : null;
}

/** Replaces what matches in a line, if it does so exactly once. */
export function replaceInLine(origin: Origin, pattern: RegExp | string, by: string): Edit | null {
  const from = lineAt(origin);
  const [before, after, ...more] = from?.split(pattern) ?? [];
  if (from === null || after === undefined || more.length > 0) return null;
  return { kind: 'line', origin, from, to: [`${before}${by}${after}`] };
}

/** The entries of a container's `command` and `args`. */
export function argumentsOf({ spec, origin }: Container) {
  return ['command', 'args'].flatMap((field) =>
    asList(spec[field]).map((word, index) => ({
      word: String(word),
      origin: below(origin, field, index),
    })),
  );
}
