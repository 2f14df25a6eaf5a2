/** Which containers and files are Redis's own or the tool's. All others count as an app's. */

import { isBatch } from '../kube/object-facts.ts';
import { type Container, containersOf } from '../kube/resolved/pod.ts';
import { asMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isCommonDirective } from '../redis/directive-names.ts';
import { declaredServer } from '../source/parts/declared-servers.ts';
import { markedPart } from '../source/parts/redis-service.ts';
import { isProxyProgram } from '../source/routes/proxy-program.ts';
import { administration, clientProgram } from '../source/select/supporting-workloads.ts';
import { type Server, serversOf } from '../source/server/server.ts';
import { commandOf, isSentinelConfig, namedFiles } from '../source/server/texts.ts';

export interface RedisParts {
  readonly servers: readonly Server[];
  /** The specs of the containers that run, prepare, form, label or proxy Redis. */
  readonly containers: ReadonlySet<JsonMap>;
  /** Whether a key of a ConfigMap is a file of such a container. */
  isFile(configMap: KubeObject, key: string): boolean;
  /** Whether only such containers take variables from a key. */
  isVariable(configMap: KubeObject, key: string): boolean;
}

const toolFiles = 'hit-counter-app';

/** The tool's own pods and their programs hold nothing of the user's. */
export function isToolObject(object: KubeObject): boolean {
  return object.kind === 'ConfigMap'
    ? object.metadata.name.startsWith(toolFiles)
    : !['redis', 'sentinel', 'other', null].includes(markedPart(object));
}

export function redisPartsOf(objects: readonly KubeObject[]): RedisParts {
  const selected = objects
    .filter((object) => markedPart(object) === 'redis')
    .map((workload) => [workload, declaredServer(objects, workload, true)?.name ?? ''] as const);
  const servers = serversOf(objects, new Map(selected));
  const serversByWorkload = Map.groupBy(servers, ({ workload }) => workload);
  const containers = new Set<JsonMap>();
  const [ofRedis, ofApps] = [emptyUses(), emptyUses()];
  const named = new Set<string>();
  for (const workload of objects) {
    const pod = containersOf(objects, workload);
    for (const container of pod) {
      const isOwn = servesRedis(container, serversByWorkload.get(workload) ?? []);
      addUses(isOwn ? ofRedis : ofApps, container);
      if (!isOwn) continue;
      containers.add(container.spec);
      for (const { origin, key } of namedFiles(container, pod)) named.add(idOf(origin.object, key));
    }
  }
  const readsVariable = ({ variables }: Uses, configMap: KubeObject, key: string): boolean =>
    variables.has(idOf(configMap, key));
  return {
    servers,
    containers,
    isFile(configMap, key) {
      const id = idOf(configMap, key);
      const text = String(asMap(configMap.data)[key]);
      if (named.has(id)) return true;
      if (readsVariable(ofApps, configMap, key)) return false;
      if (ofApps.files.has(id)) return ofRedis.files.has(id) && isRedisConfig(text);
      // An operator mounts its configuration itself.
      return ofRedis.files.has(id) ? /\s/.test(text.trim()) : isRedisConfig(text);
    },
    isVariable: (configMap, key) =>
      readsVariable(ofRedis, configMap, key) && !readsVariable(ofApps, configMap, key),
  };
}

/** Apps and backups borrow Redis's image too, so the image alone decides nothing. */
function servesRedis(container: Container, inPod: readonly Server[]): boolean {
  if (inPod.some((server) => server.container.name === container.name)) return true;
  if (isProxyProgram(container)) return true;
  // The shipped role labeller, exporter and proxy run the tool's program, which only a run adds.
  if (container.mounts.some(({ volume }) => asMap(volume.configMap).name === toolFiles))
    return true;
  const files = namedFiles(container, []);
  const script = [commandOf(container), ...files.map(({ text }) => text)].join('\n');
  const manages = clientProgram.test(script) && administration.test(script);
  const labels = /\bkubectl\b.*\b(label|patch)\b/.test(script);
  if (labels && (inPod.length > 0 || clientProgram.test(script))) return true;
  if (inPod.length === 0) return manages && isBatch(container.origin.object);
  const writesConfig = container.role !== 'main' && /\.conf\b/.test(script);
  const followsRole = clientProgram.test(script) && /\b(role|replication)\b/i.test(script);
  return manages || writesConfig || followsRole;
}

export function isRedisConfig(text: string): boolean {
  const names = [...text.matchAll(/^[ \t]*([a-z-]+) +[^\s=:]/gm)].map(([, name = '']) => name);
  return names.some(isCommonDirective) || isSentinelConfig.test(text);
}

interface Uses {
  readonly files: Set<string>;
  readonly variables: Set<string>;
}

function emptyUses(): Uses {
  return { files: new Set(), variables: new Set() };
}

/** By name, because an upgrade has two objects of one name. */
function idOf({ metadata }: KubeObject, key: string): string {
  return `${metadata.name}/${key}`;
}

function addUses({ files, variables }: Uses, container: Container): void {
  for (const { origin, key } of container.files.values()) files.add(idOf(origin.object, key));
  for (const { from } of container.variables.values())
    if (from?.kind === 'ConfigMap') variables.add(`${from.name}/${from.key}`);
}
