/** Walks the texts of an object that can hold a credential. */

import { isCustomResource } from '../../kube/scope.ts';
import { asMap, isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { redactionMark } from '../../model/text/hidden-values.ts';
import type { YamlPath } from '../../model/yaml/document.ts';

export interface TextPlace {
  readonly path: YamlPath;
  /** What a line would have before the text: its key, its variable, or the arguments before it. */
  readonly lead: string;
  /** False for a name, a label, an image or another field that holds the objects together. */
  readonly isContent: boolean;
}

const contentFields: readonly unknown[] = [
  'data',
  'command',
  'args',
  'annotations',
  'volumeAttributes',
];

/** A copy with each text replaced. */
export function mapTexts(
  object: KubeObject,
  change: (text: string, place: TextPlace) => string,
): KubeObject {
  const visit = (node: unknown, path: YamlPath, lead: string): unknown => {
    if (typeof node === 'string') {
      const isContent =
        path.at(-1) === 'value' ||
        path.some((key) => contentFields.includes(key)) ||
        (isCustomResource(object) && /\s/.test(node));
      return change(node, { path, lead, isContent });
    }
    if (Array.isArray(node)) {
      return node.map((item, index) => {
        // An item of several words is a line of its own, which the next item does not continue.
        const before = node
          .slice(0, index)
          .filter((word) => typeof word === 'string' && !/\s/.test(word));
        return visit(item, [...path, index], `${before.join(' ')} `);
      });
    }
    if (!isMap(node)) return node;
    return Object.fromEntries(
      Object.entries(node).map(([key, inner]) => {
        const name = key === 'value' ? (asMap(node).name ?? key) : key;
        return [key, visit(inner, [...path, key], `${name}=`)];
      }),
    );
  };
  return visit(object, [], '') as KubeObject;
}

export function textsOf(
  objects: readonly KubeObject[],
): readonly (TextPlace & { readonly text: string })[] {
  const found: (TextPlace & { readonly text: string })[] = [];
  for (const object of objects) {
    mapTexts(object, (text, place) => {
      found.push({ ...place, text });
      return text;
    });
  }
  return found;
}

/** Puts a replacement wherever `hide` puts its mark. A script may have a row of stars of its own. */
export function inPlaceOfHidden(
  text: string,
  hide: (text: string) => string,
  replacement: () => string,
): string {
  return text
    .split(redactionMark)
    .map((part) => hide(part).replaceAll(redactionMark, replacement))
    .join(redactionMark);
}
