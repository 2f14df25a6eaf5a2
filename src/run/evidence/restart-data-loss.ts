import { podTemplatePath } from '../../kube/pod-template.ts';
import { mountedFiles, withoutComments } from '../../kube/server/texts.ts';
import { valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { outlivesPod } from '../setup/servers/data-volume.ts';

/** Script commands that may destroy a server's data: removing files, NOSAVE, a flush. */
const destroysData = /(^|[\s;&|("'])rm\s|\bnosave\b|\bflush(all|db)\b/i;
/** Settings that name a command in order to forbid it: `rename-command` and an ACL's `-command`. */
const forbiddenCommand = /(rename-command[\s"',\\]+|[\s"']-)flush(all|db)\b/gi;

/** A server's persistence settings. */
interface Disk {
  /** Whether it has an append-only file; null when unknown. */
  readonly aof: boolean | null;
  readonly dataFolder: string | null;
  /** The folder of its identity file (nodes.conf); null when there is none. */
  readonly stateFolder: string | null;
}

/**
 * Whether a plain delete may bring a server back with its identity but without all of its data.
 * Only an append-only file on a volume that outlives the pod is safe: an RDB snapshot needs a
 * graceful shutdown with time to save. Null when unknown. Pure.
 */
export function mayLoseDataOnRestart(
  { aof, dataFolder, stateFolder }: Disk,
  objects: readonly KubeObject[],
  workload: KubeObject | undefined,
  container: string,
): boolean | null {
  const isPersistent = (folder: string | null) =>
    workload === undefined || folder === null || outlivesPod(workload, container, folder) !== false;
  // A node that lost its state file returns with a new id, which no replica follows.
  if (!isPersistent(stateFolder)) return false;
  if (aof === null) return null;
  if (!aof || !isPersistent(dataFolder)) return true;
  if (workload === undefined) return false;
  const pod = valueAt(workload, podTemplatePath(workload) ?? []);
  const texts = [JSON.stringify(pod), ...mountedFiles(objects, workload).map(({ text }) => text)];
  return texts.some((text) =>
    destroysData.test(withoutComments(text).replaceAll(forbiddenCommand, '')),
  );
}
