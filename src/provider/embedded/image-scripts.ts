import type { ImagePair } from '../../kube/images.ts';
import { imagesOf, podTemplatePath } from '../../kube/pod-template.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { matchImage } from './agent/image/image-match.ts';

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
  const replaced = pairs.filter(({ from }) => matchImage(from) === null);
  for (const object of objects.filter((one) => imagesOf(one).length > 0)) {
    const pod = asMap(valueAt(object, [...(podTemplatePath(object) ?? []), 'spec']));
    for (const container of [...asList(pod.initContainers), ...asList(pod.containers)].map(asMap)) {
      const image = String(container.image);
      const pair = replaced.find(({ to }) => image === to || image.startsWith(`${to}:`));
      const script = pair && missingScript(container, asList(pod.volumes), objects);
      if (!pair || !script) continue;
      throw new InfrastructureError(
        `container ${String(container.name)} of ${object.kind} ${object.metadata.name} calls ${script}, which no volume provides. The image ${pair.from} needs scripts of its own, and the embedded provider has only local programs in its place; run with --provider kind and the real image, or mount the scripts`,
      );
    }
  }
}

function missingScript(
  container: Readonly<Record<string, unknown>>,
  volumes: readonly unknown[],
  objects: readonly KubeObject[],
): string | undefined {
  const mounts = asList(container.volumeMounts).map(asMap);
  const configMaps = volumes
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
  const text = lines.join('\n');
  const isMounted = (path: string) =>
    mounts.some(({ mountPath }) =>
      `${path}/`.startsWith(`${String(mountPath).replace(/\/$/, '')}/`),
    );
  // A script that is tested for is optional, and one that is written is the set-up's own.
  const isOptional = (path: string) =>
    new RegExp(`(-[efrsx] |>) *["']?${path.replaceAll('.', '\\.')}`).test(text);
  return text
    .match(imageScript)
    ?.find(
      (path) =>
        path !== '/usr/local/bin/docker-entrypoint.sh' && !isMounted(path) && !isOptional(path),
    );
}

function textsOf(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsOf) : [];
}
