import { statSync } from 'node:fs';
import type { Place } from '../model/fix.ts';
import type { KubeObject } from '../model/kube-object.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import { valueThatSets } from './helm/value-match.ts';
import { chartOriginOf, objectName, positionOf } from './manifest-source.ts';

/**
 * Where the user changes `path` of an object: the line of a manifest, or the template and value of a
 * chart. What kustomize built, standard input and a live object have only their name, because their
 * lines are in no file. `textLine`, from 0, names a line within a text.
 */
export function placeOf(object: KubeObject, path: YamlPath = [], textLine?: number): Place {
  const name = { object: objectName(object) };
  const chart = chartOriginOf(object);
  if (chart) {
    const value = valueThatSets(chart.values, object, path, textLine);
    return { ...name, file: chart.template, ...(value !== null && { value }) };
  }
  const position = positionOf(object, path, textLine);
  return position && isFile(position.file)
    ? { ...name, file: position.file, line: position.line }
    : name;
}

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
