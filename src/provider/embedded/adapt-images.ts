import { exporterImage, exporterPort } from '../../kube/images.ts';
import { withSourceOf } from '../../kube/manifest-source.ts';
import { originalsIn } from '../../kube/original-image.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { withReplacedImages } from '../../kube/replaced-images.ts';
import { containersIn, type DeclaredContainer } from '../../kube/resolved/containers.ts';
import { asList, asMap, changeAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { matchImage } from './agent/image/image-match.ts';

interface ForEmbedded {
  readonly objects: readonly KubeObject[];
  /** The originals that stand for images which the embedded provider does not know by name. */
  readonly originals: ReadonlyMap<string, string>;
  /** One line for each exporter that is left out. */
  readonly notes: readonly string[];
}

/**
 * The objects as the embedded provider runs them.
 * @param others the rest of the set-up, which may use the same images
 */
export function forEmbedded(
  objects: readonly KubeObject[],
  others: readonly KubeObject[] = [],
): ForEmbedded {
  const originals = new Map(
    [...originalsIn([...objects, ...others])].filter(
      ([image, original]) => !matchImage(image) && matchImage(original),
    ),
  );
  const notes: string[] = [];
  const adapted = objects.map((declared) => {
    const object = withReplacedImages(declared, originals);
    const containers = containersIn(object).filter(({ role }) => role === 'main');
    const exporters = containers.filter(isUnknownExporter);
    if (exporters.length === 0 || exporters.length === containers.length) return object;
    for (const { name, spec } of exporters) {
      notes.push(
        `exporter ${name} of ${object.kind} ${object.metadata.name} is left out, because embedded has no stand-in for ${spec.image}; the provider kind runs it`,
      );
    }
    const kept = containers.filter((container) => !exporters.includes(container));
    const path = [...(podTemplatePath(object) ?? []), 'spec', 'containers'];
    const copy = changeAt(object, path, () => kept.map(({ spec }) => spec));
    return withSourceOf(copy as KubeObject, object);
  });
  return { objects: adapted, originals, notes };
}

/** Any other sidecar may set the role label, repair a split brain or delay readiness. */
function isUnknownExporter({ spec }: DeclaredContainer): boolean {
  const image = String(spec.image);
  const ports = asList(spec.ports).map((port) => Number(asMap(port).containerPort));
  const isExporter = exporterImage.test(image) || (ports.length === 1 && ports[0] === exporterPort);
  return isExporter && matchImage(image) === null;
}
