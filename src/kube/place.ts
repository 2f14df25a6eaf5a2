import { statSync } from 'node:fs';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Place } from '../model/verdict/fix.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import { type ChartOrigin, chartOriginOf, objectName, positionOf } from './manifest-source.ts';

/**
 * Where the user changes `path` of an object: the line of a manifest, or a file of a
 * chart. What kustomize built, standard input and a live object have only their name, because their
 * lines are in no file. `textLine`, from 0, names a line within a text.
 */
export function placeOf(object: KubeObject, path: YamlPath = [], textLine?: number): Place {
  const name = { object: objectName(object) };
  const chart = chartOriginOf(object);
  if (chart) return placeInChart(object, chart, path, textLine);
  const position = positionOf(object, path, textLine);
  return position && isFile(position.file)
    ? { ...name, file: position.file, line: position.line }
    : name;
}

/** The template, where the user has it, and otherwise their values file. */
function placeInChart(
  object: KubeObject,
  chart: ChartOrigin,
  path: YamlPath,
  textLine?: number,
): Place {
  const { template, templateFile } = chart;
  const position = templateFile === null ? null : positionOf(object, path, textLine);
  const line = position && chart.templateLine(position.line);
  return {
    object: objectName(object),
    ...(templateFile === null ? { ...chart.valuesFile(null), template } : { file: templateFile }),
    ...(line !== null && { line }),
  };
}

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
