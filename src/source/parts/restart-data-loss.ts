import { posix } from 'node:path';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { isPersistent, mountsOf } from '../../kube/resolved/mounts.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { defaultWord } from '../../model/directives.ts';
import { asList, isMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { hasDataVolume, persistenceOf } from '../server/persistence.ts';
import { mountedFiles, withoutComments } from '../server/texts.ts';
import { dataServerOf } from './declared-servers.ts';
import { mayRemove } from './removed-files.ts';

/** Redis commands in a script that may destroy a server's data: NOSAVE, a flush. */
const destroysData = /\bnosave\b|\bflush(all|db)\b/i;
/** Settings that name a command in order to forbid it: `rename-command` and an ACL's `-command`. */
const forbiddenCommand = /(rename-command[\s"',\\]+|[\s"']-)flush(all|db)\b/gi;

/** A server's persistence settings. */
interface Disk {
  /** Whether it has an append-only file; null when unknown. */
  readonly aof: boolean | null;
  readonly dataFolder: string | null;
  /** Its `appendfilename` and `appenddirname`; null or left out for the defaults. */
  readonly aofFile?: string | null;
  readonly aofFolder?: string | null;
  /** The folder of its identity file (nodes.conf); null when there is none. */
  readonly stateFolder: string | null;
}

/**
 * Whether a plain delete may bring a server back with its identity but without all of its data.
 * Only an append-only file on a volume that outlives the pod is safe: an RDB snapshot needs a
 * graceful shutdown with time to save. Null when unknown. Pure.
 */
export function mayLoseDataOnRestart(
  disk: Disk,
  objects: readonly KubeObject[],
  workload: KubeObject | undefined,
  container: string,
): boolean | null {
  const { aof, dataFolder, stateFolder } = disk;
  const isKept = (folder: string | null) =>
    workload === undefined || folder === null || outlivesPod(workload, container, folder) !== false;
  // A node that lost its state file returns with a new id, which no replica follows.
  if (!isKept(stateFolder)) return false;
  if (aof === null) return null;
  if (!aof || !isKept(dataFolder)) return true;
  if (workload === undefined) return false;
  const pod = valueAt(workload, podTemplatePath(workload) ?? []);
  const files = mountedFiles(objects, workload).map(({ text }) => text);
  const texts = [...textsIn(pod), ...files].map(withoutComments);
  if (texts.some((text) => destroysData.test(text.replaceAll(forbiddenCommand, '')))) return true;
  const containers = containersOf(objects, workload);
  // Without the server's word, its data may be in any of its volumes.
  const folders =
    dataFolder === null
      ? (containers.find(({ name }) => name === container)?.mounts ?? []).map(({ path }) => path)
      : [dataFolder];
  const data = folders.flatMap((folder) => aofFiles(disk).map((file) => posix.join(folder, file)));
  return mayRemove(texts, containers, container, data);
}

/**
 * Whether a server is known to lose all its data with its pod. Its own answers go before the
 * manifests; null is one that it did not give. A script that asks for a snapshot may copy it away. Pure.
 */
export function dataEndsWithPod(
  { saves, dataFolder }: Pick<Disk, 'dataFolder'> & { readonly saves: boolean | null },
  objects: readonly KubeObject[],
  workload: KubeObject | undefined,
): boolean {
  const server = workload && dataServerOf(objects, workload);
  if (!server) return false;
  const { savesOnRequest, acrossStop } = persistenceOf(server);
  if (savesOnRequest) return false;
  return (saves ?? acrossStop) === false || !hasDataVolume(server, dataFolder ?? undefined);
}

/**
 * The files that a server with an append-only file loads: one before Redis 7, and since then a
 * folder of them. It does not read its RDB snapshot.
 */
function aofFiles({ aofFile, aofFolder }: Disk): readonly string[] {
  const file = aofFile ?? defaultWord('appendfilename') ?? '';
  const parts = ['manifest', '1.base.rdb', '1.base.aof', '1.incr.aof'];
  return [
    file,
    ...parts.map((part) => `${aofFolder ?? defaultWord('appenddirname')}/${file}.${part}`),
  ];
}

/** Every text in a pod. A command with its arguments is one text, and a script among them another. */
function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  if (!isMap(value)) return asList(value).flatMap(textsIn);
  const { command, args, ...rest } = value;
  const words = [...asList(command), ...asList(args)].map(String);
  const scripts = words.filter((word) => /\s/.test(word));
  const line = words.filter((word) => !scripts.includes(word)).join(' ');
  return [line, ...scripts, ...Object.values(rest).flatMap(textsIn)];
}

/**
 * Whether what a container writes into a folder outlives its pod: the innermost volume mounted there
 * decides, and without one the files are the container's own. Null when nothing is known of the
 * workload. Pure.
 */
export function outlivesPod(
  workload: KubeObject | undefined,
  container: string,
  folder: string,
): boolean | null {
  if (!workload || podTemplatePath(workload) === null) return null;
  return containersIn(workload).some(
    (one) => one.name === container && isPersistent({ mounts: mountsOf(one) }, folder),
  );
}
