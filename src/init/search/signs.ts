import { parseImageName } from '../../kube/image-name.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { asMap, isMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serversOf } from '../../source/server/server.ts';
import { unsupportedServers } from '../../source/server/unsupported.ts';

/** A file without one of these has no server, and is not parsed. */
export const redisWord = /redis|valkey|\b2?6379\b/i;
export const redisChart =
  /^(redis|valkey)(-(ha|cluster|sentinel|replication|standalone|stack|stack-server))?$/;
/** Words in the names of programs that work with Redis, and of the places where they run. */
const toolWords = new Set(
  `exporter metrics operator controller commander insight ui gui admin proxy haproxy cli client tools
  benchmark backup dump shake init wait check test tests job jobs cronjob migration hook hooks`.split(
    /\s+/,
  ),
);
/** What only the values of a server's chart have, unlike the settings of a connection. */
const serverValues = ['architecture', 'master', 'primary', 'replica', 'replicas', 'persistence'];

/** The words of a name in any style: `waitFor-redis` has three. */
export function wordsIn(name: string): string[] {
  return name
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .split(/[^a-z]+/)
    .filter(Boolean);
}

/** Whether an image is named as Redis's or a vendor's build of it: `vendor/valkey-alpine`. */
export function isServerImage(image: string): boolean {
  const words = wordsIn(parseImageName(image).name.split('/').at(-1) ?? '');
  return (
    words.some((word) => ['redis', 'valkey', 'rejson', 'redisearch'].includes(word)) &&
    !words.some((word) => toolWords.has(word))
  );
}

/** The name of a chart, from its path, its reference or the address of its archive. */
export function chartNameOf(reference: string): string {
  const last =
    reference
      .replace(/\/?(\?.*)?$/s, '')
      .split('/')
      .at(-1) ?? '';
  return last.replace(/(-v?(\d+\.|\{\{).*|\.tgz|[:@].*)$/s, '');
}

export interface ImageValue {
  /** The keys that lead to the map which names the image. */
  readonly path: readonly string[];
  readonly image: string;
}

/** The images in Helm values, except those of init containers, jobs and other helpers. */
export function imagesIn(values: unknown, path: readonly string[] = []): ImageValue[] {
  if (typeof values !== 'object' || values === null || path.length > 12) return [];
  return Object.entries(values).flatMap(([key, value]) => {
    const words = wordsIn(key);
    if (words.some((word) => word !== 'controller' && toolWords.has(word))) return [];
    if (typeof value !== 'string') return imagesIn(value, [...path, key]);
    const isInImage = /^images?$/.test(wordsIn(path.at(-1) ?? '').at(-1) ?? '');
    const isImage =
      /\bimage( repository| repo| name)?$/.test(words.join(' ')) ||
      key === 'repository' ||
      (isInImage && key !== 'tag');
    return isImage ? { path, image: value } : [];
  });
}

/** The Redis that a release's values show in a chart that we have not seen; null for none. */
export function redisInValues(values: JsonMap): string | null {
  const subchart = Object.entries(values).find(([key, value]) => {
    if (!redisChart.test(key) || !isMap(value) || value.enabled === false) return false;
    if (serverValues.some((name) => name in value)) return true;
    return value.enabled === true && !('host' in value || 'url' in value);
  });
  if (subchart) return `${subchart[0]} in its values`;
  const found = imagesIn(values).find(
    ({ path, image }) => isServerImage(image) && switchesAbove(values, path).length === 0,
  );
  return found ? `the image ${parseImageName(found.image).name}` : null;
}

/** The keys such as `enabled` that are false on the way to a value. */
export function switchesAbove(values: JsonMap, path: readonly string[]): string[][] {
  let map = values;
  return path.flatMap((key, index) => {
    map = asMap(map[key]);
    const name = ['enabled', 'enable', 'create', 'deploy'].find((one) => map[one] === false);
    return name === undefined ? [] : [[...path.slice(0, index + 1), name]];
  });
}

/** The servers or an operator's resources among objects; null for none. */
export function redisIn(objects: readonly KubeObject[]): { readonly description: string } | null {
  const workloads = new Set(
    serversOf(objects)
      .filter(({ workload }) => unsupportedServers([workload]).length === 0)
      .map(({ workload }) => objectName(workload)),
  );
  if (workloads.size > 0) return { description: [...workloads].join(', ') };
  const resources = objects.filter(isOperatorResource);
  return resources.length === 0 ? null : { description: resources.map(objectName).join(', ') };
}

/** Resources of these groups order a cloud's managed Redis, which has no pods. */
const cloudGroup = /crossplane\.io|upbound\.io|cnrm\.cloud\.google\.com|azure\.com|k8s\.aws/;

export function isOperatorResource({
  kind,
  apiVersion,
}: Pick<KubeObject, 'kind' | 'apiVersion'>): boolean {
  return (
    /^(Distributed)?(Redis|Valkey)/.test(kind) &&
    !/(Insight|User|Backup|Restore|Exporter|ACL)/.test(kind) &&
    !cloudGroup.test(apiVersion)
  );
}
