import { podTemplatePath } from '../../kube/pod-template.ts';
import { valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { mountedFiles } from '../find/config-texts.ts';
import { outlivesPod } from '../setup/servers/data-volume.ts';

/** What scripts do that a server's data may not survive: removed files, an end without saving. */
const takesData = /(^|[\s;&|("'])rm\s|\bnosave\b|\bflush(all|db)\b/i;

/** Where a server keeps what. */
interface Disk {
  /** Whether it has an append-only file; null when unknown. */
  readonly aof: boolean | null;
  readonly dataFolder: string | null;
  /** Where the file is that tells it who it is (nodes.conf); null when there is none. */
  readonly stateFolder: string | null;
}

/**
 * Whether a plain delete may bring a server back as itself but without all of its data. Only an
 * append-only file on a volume that outlives the pod is sure to have it: snapshots need a server
 * that is told of its end and has time to save. Null when nobody knows. Pure.
 */
export function mayLoseDataOnRestart(
  { aof, dataFolder, stateFolder }: Disk,
  objects: readonly KubeObject[],
  workload: KubeObject | undefined,
  container: string,
): boolean | null {
  const isLasting = (folder: string | null) =>
    workload === undefined || folder === null || outlivesPod(workload, container, folder) !== false;
  // A node that lost its state file comes back as another one, whom no replica follows.
  if (!isLasting(stateFolder)) return false;
  if (aof === null) return null;
  if (!aof || !isLasting(dataFolder)) return true;
  if (workload === undefined) return false;
  const pod = valueAt(workload, podTemplatePath(workload) ?? []);
  const texts = [JSON.stringify(pod), ...mountedFiles(objects, workload).map(({ text }) => text)];
  return texts.some((text) => takesData.test(text));
}
