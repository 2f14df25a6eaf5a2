import { statSync } from 'node:fs';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Place } from '../model/verdict/fix.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import {
  type ChartOrigin,
  chartOriginOf,
  kustomizeOriginOf,
  objectName,
  positionOf,
} from './manifest-source.ts';

/**
 * Where the user changes `path` of an object: the line of a manifest, of a kustomization's files, or
 * a file of a chart. Standard input and a live object have only their name, because their lines are
 * in no file. `textLine`, from 0, names a line within a text.
 */
export function placeOf(object: KubeObject, path: YamlPath = [], textLine?: number): Place {
  const name = { object: objectName(object) };
  const chart = chartOriginOf(object);
  if (chart) return placeInChart(object, chart, path, textLine);
  const kustomization = kustomizeOriginOf(object);
  if (kustomization) return { ...name, ...kustomization.lineOf(path, textLine) };
  const position = positionOf(object, path, textLine);
  return position && isFile(position.file)
    ? { ...name, file: position.file, line: position.line }
    : name;
}

/** Where the user annotates an object. */
export interface AnnotationSpot {
  readonly place: Place;
  /** The keys above an annotation's line. */
  readonly keys: readonly string[];
  /** The place in words, with the name that the user wrote. */
  readonly where: string;
}

/** A generated object has no metadata in any file, so its generator's options take the annotation. */
export function annotationSpot(object: KubeObject): AnnotationSpot {
  const place = placeOf(object, ['metadata']);
  const kustomization = kustomizeOriginOf(object);
  const generator = kustomization?.generatorName();
  const keys = [generator ? 'options' : 'metadata', 'annotations'];
  if (!kustomization || place.file === undefined) return { place, keys, where: place.object };
  if (place.line === undefined)
    return { place, keys, where: `a patch of ${place.object} in ${place.file}` };
  const what = generator ? `the generator of ${object.kind} ${generator}` : place.object;
  return { place, keys, where: `${place.file}:${place.line} (${what})` };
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
