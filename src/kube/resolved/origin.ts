import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';

/** Where the manifests say something. */
export interface Origin {
  readonly object: KubeObject;
  readonly path: YamlPath;
  /** The line within the text at `path`, from 0. */
  readonly line?: number;
}

export function below({ object, path }: Origin, ...steps: YamlPath): Origin {
  return { object, path: [...path, ...steps] };
}

export function linesBelow(origin: Origin, lines: number): Origin {
  return origin.line === undefined ? origin : { ...origin, line: origin.line + lines };
}
