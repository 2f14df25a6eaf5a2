import { bitnamiModuleDirective, hasBitnamiModules } from '../../expectations/image-modules.ts';
import type { ImagePair } from '../../kube/images.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import {
  bitnamiFiles,
  bitnamiPaths,
  isMounted,
  missingFunction,
  needsImageText,
} from './agent/image/bitnami.ts';
import { matchImage, whyUnknown } from './agent/image/image-match.ts';

/** An object of the manifests, or of the node's store. */
type Named = { readonly kind: string; readonly metadata: { readonly name: string } };

/** A script where images keep their own: under /opt or /usr/local, or in the root folder. */
const imageScript =
  /(?<![\w./})~*-]|[\w})]["'])\/(?:(?:opt|usr\/local)\/[\w./-]+|[\w.-]+)\.sh(?![\w.])/g;

/**
 * Refuses a set-up that calls scripts of an image which `--image` replaced by local programs. An
 * image that the manifests name themselves has no such scripts on a cluster either.
 * @throws InfrastructureError naming the script
 */
export function refuseImageScripts(
  objects: readonly KubeObject[],
  pairs: readonly ImagePair[],
): void {
  const replaced = pairs.filter(
    ({ from, to }) => (matchImage(from) === null || isBitnami(from)) && !isBitnami(to),
  );
  for (const object of objects) {
    const pod = podSpecOf(object);
    for (const container of containersOf(pod)) {
      const image = String(container.image);
      const pair = replaced.find(({ to }) => image === to || image.startsWith(`${to}:`));
      const script = pair && missingScripts(container, scriptsOf(container, pod, objects))[0];
      if (!pair || !script) continue;
      throw new InfrastructureError(
        `container ${String(container.name)} of ${object.kind} ${object.metadata.name} calls ${script}, which no volume provides. The image ${pair.from} needs scripts of its own, and the embedded provider has only local programs in its place; run with --provider kind and the real image, or mount the scripts`,
      );
    }
  }
}

/** Why no local program can stand in for a container's image, with the way out; null if one can. */
export function whyNoStandIn(
  container: JsonMap,
  pod: JsonMap,
  objects: readonly Named[],
): string | null {
  const image = String(container.image);
  const match = matchImage(image);
  if (match === null) return whyUnknown(image);
  if (!match.bitnami) return null;
  if (match.family !== 'shell' && asList(container.command).length === 0)
    return needsImageText('the entry point');
  const scripts = scriptsOf(container, pod, objects);
  // The local server starts without these lines.
  const modules = new RegExp(`^[ \\t]*${bitnamiModuleDirective}(?!\\S)`, 'gm');
  const text = hasBitnamiModules(image) ? scripts.replace(modules, '') : scripts;
  // Containers share a ConfigMap, so its scripts also name the mounts of the others.
  const mounts = containersOf(pod).flatMap(mountsOf);
  const missing =
    missingScripts(container, text).find((path) => !(path in bitnamiFiles)) ??
    bitnamiPaths(text).find((path) => !isMounted(path, mounts)) ??
    missingFunction(text);
  return missing === undefined ? null : needsImageText(missing);
}

export function imagesWithoutStandIn(objects: readonly KubeObject[]): readonly string[] {
  return objects.map(podSpecOf).flatMap((pod) =>
    containersOf(pod)
      .filter((container) => whyNoStandIn(container, pod, objects) !== null)
      .map(({ image }) => String(image)),
  );
}

/** Empty for an object that creates no pods. */
export function podSpecOf(object: KubeObject): JsonMap {
  const path = podTemplatePath(object);
  return path === null ? {} : asMap(valueAt(object, [...path, 'spec']));
}

export const isBitnami = (image: string) => matchImage(image)?.bitnami === true;
const mountsOf = (container: JsonMap) => asList(container.volumeMounts).map(asMap);
export const containersOf = (pod: JsonMap) =>
  [...asList(pod.initContainers), ...asList(pod.containers)].map(asMap);

/** A container's commands and mounted ConfigMaps, without comments. */
function scriptsOf(container: JsonMap, pod: JsonMap, objects: readonly Named[]): string {
  const mounts = mountsOf(container);
  const configMaps = asList(pod.volumes)
    .map(asMap)
    .filter((volume) => mounts.some(({ name }) => name === volume.name))
    .map(({ configMap }) => asMap(configMap).name);
  const { command, args, lifecycle, startupProbe, livenessProbe, readinessProbe } = container;
  const files = objects
    .filter(({ kind, metadata }) => kind === 'ConfigMap' && configMaps.includes(metadata.name))
    .map((configMap) => valueAt(configMap, ['data']));
  const lines = textsOf([
    command,
    args,
    lifecycle,
    startupProbe,
    livenessProbe,
    readinessProbe,
    files,
  ])
    .flatMap((text) => text.split('\n'))
    .filter((line) => !/^\s*#/.test(line));
  return lines.join('\n');
}

function missingScripts(container: JsonMap, text: string): readonly string[] {
  // A script that is tested for is optional, and one that is written is the set-up's own.
  const isOptional = (path: string) =>
    new RegExp(`(-[efrsx] |>) *["']?${path.replaceAll('.', '\\.')}`).test(text);
  return (text.match(imageScript) ?? []).filter(
    (path) =>
      path !== '/usr/local/bin/docker-entrypoint.sh' &&
      !isMounted(path, mountsOf(container)) &&
      !isOptional(path),
  );
}

function textsOf(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsOf) : [];
}
