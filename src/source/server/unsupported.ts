import { objectError } from '../../kube/manifest-source.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { isCustomResource } from '../../kube/scope.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serversOf } from './server.ts';
import { type ContainerSpec, commandLineOf, imageWords } from './signs.ts';

/** A server that speaks Redis's protocol, but replicates and persists in its own way. */
export interface UnsupportedServer {
  readonly product: 'Dragonfly' | 'KeyDB';
  /** Its workload, or the resource from which an operator creates it. */
  readonly object: KubeObject;
}

export function unsupportedServers(objects: readonly KubeObject[]): UnsupportedServer[] {
  return objects.flatMap((object) => {
    // What --only-redis left out has not been validated.
    const isResource = isCustomResource({ apiVersion: String(object.apiVersion) });
    const product = isResource
      ? productOfResource(object)
      : productOfPods(containersOf(objects, object), object);
    return product === null ? [] : { product, object };
  });
}

/**
 * For a source without a Redis server: says what it has instead.
 * @throws UsageError when that is Dragonfly or KeyDB
 */
export function refuseUnsupported(objects: readonly KubeObject[]): void {
  const [first] = unsupportedServers(objects);
  if (first === undefined) return;
  throw objectError(
    first.object,
    [],
    `${first.product} is not supported: the checks are made for Redis and Valkey, and no workload runs one of those`,
  );
}

/**
 * The same before an operator has made its pods. Those of KeyDB are taken for servers.
 * @throws UsageError when Dragonfly is the only server that the objects run or ask for
 */
export function refuseOnlyDragonfly(objects: readonly KubeObject[]): void {
  const found = unsupportedServers(objects).find(({ product }) => product === 'Dragonfly');
  if (found === undefined || serversOf(objects).length > 0) return;
  if (objects.some(({ kind }) => /redis|valkey|keydb/i.test(kind))) return;
  refuseUnsupported([found.object]);
}

/** A remark for each unsupported server. Servers in `tested` are judged as if they were Redis. */
export function unsupportedRemarks(
  objects: readonly KubeObject[],
  tested: readonly KubeObject[],
): string[] {
  return unsupportedServers(objects).map(({ product, object }) => {
    const effect = tested.includes(object)
      ? 'it is judged as if it were Redis'
      : 'it is not checked';
    return `${object.kind} ${object.metadata.name} runs ${product}, which is not supported; ${effect}`;
  });
}

function productOfResource({ apiVersion, kind }: KubeObject): UnsupportedServer['product'] | null {
  if (apiVersion.startsWith('dragonflydb.io/')) return 'Dragonfly';
  return /^keydb(cluster)?$/i.test(kind) ? 'KeyDB' : null;
}

function productOfPods(
  pod: readonly Container[],
  workload: KubeObject,
): UnsupportedServer['product'] | null {
  if (['Job', 'CronJob'].includes(workload.kind)) return null;
  const main = pod.filter(({ role }) => role === 'main');
  if (main.some(({ spec }) => runsDragonfly(spec))) return 'Dragonfly';
  return main.some(runsKeydb) ? 'KeyDB' : null;
}

/** The images of dragonflyoss are a file distribution system of the same name. */
function runsDragonfly(container: ContainerSpec): boolean {
  return (
    /^dragonfly(db)?(-(weekly|dev))?$/.test(imageWords(container).join('-')) &&
    !String(container.image).includes('dragonflyoss/')
  );
}

function runsKeydb(container: Container): boolean {
  const commandLine = commandLineOf(container);
  if (/(^|[\s/])keydb-server(\s|$)/.test(commandLine)) return true;
  const words = imageWords(container.spec);
  return (
    words.includes('keydb') &&
    !words.some((word) => ['operator', 'exporter'].includes(word)) &&
    !/\b(keydb|redis)-cli\b/.test(commandLine)
  );
}
