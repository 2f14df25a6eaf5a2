/** Two servers that write the same files. Redis takes no lock, so both start. */

import { posix } from 'node:path';
import { declaredPodNames } from '../../kube/declared-pods.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { mountAt, pathInVolume } from '../../kube/resolved/mounts.ts';
import { indexOf } from '../../kube/resolved/objects.ts';
import { type Storage, storageOf } from '../../kube/resolved/volumes.ts';
import { cachedByObject } from '../../model/collections.ts';
import { asList, asMap, canonicalJson, valueAt } from '../../model/json-value.ts';
import { matchesSelector } from '../../model/kube/label-selector.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { nodesConfOf } from '../../source/server/mistakes.ts';
import { persistenceOf } from '../../source/server/persistence.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import type { LintRule } from '../rule.ts';
import { isDefault } from '../rule.ts';
import type { Namespace, Subject } from '../subject.ts';

/** A file that one pod of a server may write. */
interface Use {
  readonly server: Subject;
  readonly pod: string;
  readonly storage: Storage;
  /** From the root of the node, of the NFS server or of the claim. */
  readonly file: string;
}

/** The files that the server surely writes under a name that is the same in each pod. */
function writtenFiles(server: Subject): readonly string[] {
  const folder = dataFolderOf(server);
  const { appendOnly, snapshots } = persistenceOf(server);
  // Before Redis 7 the append-only file has no folder, so only one that a line names is shown.
  const aofFolder = isDefault(server, 'appenddirname') ? '' : settingValue(server, 'appenddirname');
  const names = [
    snapshots ? settingValue(server, 'dbfilename') : null,
    appendOnly && aofFolder !== null
      ? posix.join(aofFolder, settingValue(server, 'appendfilename') ?? '$')
      : null,
  ];
  return [
    nodesConfOf(server) ?? [],
    names.flatMap((name) =>
      folder && name && !/[$%{]/.test(name) ? posix.join(folder, name) : [],
    ),
  ].flat();
}

function usesOf(server: Subject): readonly Use[] {
  const { container, workload, namespace } = server;
  const pods =
    workload.kind === 'StatefulSet'
      ? declaredPodNames(workload)
      : ['first', 'second'].slice(0, replicasOf(workload));
  return writtenFiles(server).flatMap((path) => {
    const mount = mountAt(container, path);
    const inVolume = mount && pathInVolume(mount, path);
    // A variable may give each pod a folder of its own.
    if (!mount || !inVolume || mount.hasVariable) return [];
    const uses = pods.flatMap((pod) =>
      storageOf(indexOf(namespace.objects), mount, pod).map((storage) => ({
        server,
        pod,
        storage,
        file: posix.join(storage.path, inVolume),
      })),
    );
    // Two pods of a volume show every clash, and keep the search linear in the pods.
    const byVolume = Map.groupBy(uses, ({ storage }) => storage.volume ?? storage.host);
    return [...byVolume.values()].flatMap((group) => group.slice(0, 2));
  });
}

/** The uses of each file that has several. */
const contestedFiles = cachedByObject((namespace: Namespace): readonly (readonly Use[])[] => {
  const uses = namespace.servers.filter(({ kind }) => kind === 'data').flatMap(usesOf);
  const byFile = Map.groupBy(uses, ({ storage, file }) =>
    [storage.kind, storage.host, file].join(),
  );
  return [...byFile.values()].filter(({ length }) => length > 1);
});

/** Whether the pod needs a node without the other server. */
function needsOwnNode({ container: { pod, spec } }: Subject, other: Subject): boolean {
  const path = ['affinity', 'podAntiAffinity', 'requiredDuringSchedulingIgnoredDuringExecution'];
  const hasHostPort = asList(spec.ports).some((port) => asMap(port).hostPort);
  const repels = asList(valueAt(pod, path)).some((term) =>
    matchesSelector(asMap(term).labelSelector, other.labels),
  );
  return repels || hasHostPort || pod.hostNetwork === true;
}

/** What ties a pod to certain nodes; empty where nothing does. */
function pinsOf({ server: { container }, storage }: Use): readonly unknown[] {
  const { nodeName, nodeSelector, affinity } = container.pod;
  const ofVolume = valueAt(storage.volume, ['spec', 'nodeAffinity']);
  return [ofVolume, nodeName, nodeSelector, asMap(affinity).nodeAffinity];
}

function clash(a: Use, b: Use): boolean {
  if (a.server === b.server && a.pod === b.pod) return false;
  // A volume is bound to one claim only.
  if (
    a.storage.volume &&
    a.storage.volume === b.storage.volume &&
    a.storage.claim !== b.storage.claim
  )
    return false;
  if (a.storage.kind !== 'node' || (a.server.workload === b.server.workload && a.pod === b.pod))
    return true;
  const others = pinsOf(b);
  const arePinnedApart = pinsOf(a).some(
    (pin, at) => pin && others[at] && canonicalJson(pin) !== canonicalJson(others[at]),
  );
  return !arePinnedApart && !needsOwnNode(a.server, b.server) && !needsOwnNode(b.server, a.server);
}

function messageOf(own: Use, other: Use): string {
  const { kind, host, volume } = own.storage;
  const folder = plainWord(posix.dirname(own.file)) ?? 'one folder';
  const where = { node: folder, nfs: `${folder} of one NFS server`, claim: `the claim ${host}` }[
    kind
  ];
  const otherVolume = other.storage.volume;
  const subject =
    volume && otherVolume && volume !== otherVolume
      ? `the volumes ${volume.metadata.name} and ${otherVolume.metadata.name} both lead to`
      : own.server.workload === other.server.workload
        ? 'all pods use'
        : `${objectName(other.server.workload)} also uses`;
  return `${subject} ${where}, so two servers${kind === 'node' ? ' on one node' : ''} overwrite each other's ${plainWord(posix.basename(own.file)) ?? 'files'}`;
}

export const sharedFolderRule: LintRule = {
  id: 'servers-share-folder',
  description: 'the volumes of two servers lead to the same folder',
  severity: 'warning',
  fix: {
    summary:
      'Give each server a folder of its own: a claim from volumeClaimTemplates, and another path in each PersistentVolume',
  },
  confirm:
    '--provider kind --fault all-delete --claims one-pod,all # the embedded provider gives each claim a folder of its own',
  of: 'data',
  check(server) {
    for (const uses of contestedFiles(server.namespace)) {
      for (const [at, own] of uses.entries()) {
        const other =
          own.server.container === server.container &&
          uses.slice(0, at).find((use) => clash(own, use));
        if (other) return { origin: own.storage.origin, message: messageOf(own, other) };
      }
    }
    return null;
  },
};
