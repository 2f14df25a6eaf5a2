/** Helm renders a key twice without a word. Then kustomize refuses the object, and kubectl drops one. */
import { visit } from 'yaml';
import { chartOriginOf, objectName } from '../kube/manifest-source.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Source } from '../source/source.ts';
import { rootsOf } from './yaml-edit.ts';

/** A key that `after` repeats more often than `before`, as `affinity of StatefulSet kv`. */
export function newlyRepeatedKey(before: Source, after: Source): string | null {
  const [old, now] = [byOutput(before), byOutput(after)];
  const known = [...old.keys()].filter((text) => !now.has(text)).flatMap(repeatedKeysIn);
  for (const [text, object] of now) {
    for (const key of old.has(text) ? [] : repeatedKeysIn(text)) {
      if (!known.includes(key)) return `${key} of ${objectName(object)}`;
      known.splice(known.indexOf(key), 1);
    }
  }
  return null;
}

function byOutput({ objects, leftOut = [] }: Source): ReadonlyMap<string, KubeObject> {
  return new Map(
    [...objects, ...leftOut].map((one) => [chartOriginOf(one)?.output.join('\n') ?? '', one]),
  );
}

function repeatedKeysIn(text: string): readonly string[] {
  const repeated: string[] = [];
  for (const root of rootsOf(text)) {
    visit(root, {
      Map(_, { items }) {
        const keys = items.map(({ key }) => String(key));
        repeated.push(...keys.filter((key, at) => keys.indexOf(key) < at));
      },
    });
  }
  return repeated;
}
