/** Claims that a server has, but that do not serve it. */

import { posix } from 'node:path';
import { replacementBeforeSave } from '../../checker/warnings/last-save.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { keepsRunning } from '../../kube/resolved/containers.ts';
import type { Mount } from '../../kube/resolved/mounts.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { below } from '../../kube/resolved/origin.ts';
import { startsBeforeStop } from '../../kube/surge.ts';
import { cachedByObject } from '../../model/collections.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { inContainer } from '../../remedy/forms.ts';
import { movedData, waitForOldPod } from '../../remedy/storage.ts';
import { recreate } from '../../remedy/workload.ts';
import { podReferences } from '../../source/select/related-objects.ts';
import { ephemeralFolder, persistentFolder } from '../../source/server/mistakes.ts';
import { persistenceOf } from '../../source/server/persistence.ts';
import { type Server, settingValue } from '../../source/server/server.ts';
import { plainValues } from '../../source/server/texts.ts';
import type { LintRule } from '../rule.ts';
import { whenOnlyCopy } from '../severity.ts';
import { isOnlyReplica, type Namespace, type Subject } from '../subject.ts';

/** The mounts of claims that the server may write to. */
export function claimMounts({ container }: Server): readonly Mount[] {
  return container.mounts.filter(
    ({ readOnly, source }) => !readOnly && source === 'persistentVolumeClaim',
  );
}

/** The names of the files and folders that a server saves in its data folder. */
function savedNames(server: Server): readonly (string | null)[] {
  return [
    settingValue(server, 'dbfilename'),
    settingValue(server, 'appendfilename'),
    settingValue(server, 'appenddirname'),
    settingValue(server, 'cluster-config-file'),
  ];
}

/** A backup job may delete old files on its claim. */
function otherUserOfClaims(
  workload: KubeObject,
  objects: readonly KubeObject[],
): KubeObject | undefined {
  const claimsOf = (one: KubeObject): string[] =>
    podReferences(one).flatMap(({ kind, name }) => (kind === 'PersistentVolumeClaim' ? name : []));
  const own = claimsOf(workload);
  return objects.find(
    (one) =>
      one !== workload && isWorkload(one) && claimsOf(one).some((name) => own.includes(name)),
  );
}

/** The one claim that nothing in the pod uses, while the server saves to a folder that is lost. */
export function misplacedClaim(server: Subject): { mount: Mount; folder: string } | null {
  const { container, containers, settings, inPod } = server;
  const folder = ephemeralFolder(server);
  const saves = persistenceOf(server).acrossCrash;
  if (folder === null || !saves || isOnlyReplica(server) || !inPod.isComplete) return null;
  const text = [
    inPod.text,
    ...plainValues(container),
    ...settings.directives.flatMap(({ words }) => words),
  ].join(' ');
  const saved = savedNames(server).map((name) => posix.resolve(folder, name ?? ''));
  const inSidecars = containers
    .filter((other) => other !== container && keepsRunning(other))
    .flatMap(({ mounts }) => mounts);
  const [mount, another] = claimMounts(server).filter(
    ({ name, path }) =>
      !text.includes(path) &&
      !saved.some((file) => `${file}/`.startsWith(`${path}/`)) &&
      !inSidecars.some((one) => one.name === name),
  );
  return mount && !another ? { mount, folder } : null;
}

const claimsIn = cachedByObject(({ objects }: Namespace): ReadonlyMap<string, KubeObject> => {
  const claims = objects.filter(({ kind }) => kind === 'PersistentVolumeClaim');
  return new Map(claims.map((claim) => [claim.metadata.name, claim]));
});

function accessModesOf({ spec }: KubeObject): readonly string[] {
  return asList(asMap(spec).accessModes).map(String);
}

/** A claim of the server that only one node or one pod can have. */
function exclusiveClaim(server: Subject): KubeObject | undefined {
  return claimMounts(server)
    .map(({ volume }) => String(asMap(volume.persistentVolumeClaim).claimName))
    .flatMap((name) => claimsIn(server.namespace).get(name) ?? [])
    .find((claim) => {
      const modes = accessModesOf(claim);
      return modes.length > 0 && modes.every((mode) => mode.startsWith('ReadWriteOnce'));
    });
}

export const claimRules: readonly LintRule[] = [
  {
    id: 'claim-beside-data',
    description: 'the server has a claim, but saves its data to another folder',
    severity: whenOnlyCopy,
    fix: {
      summary: 'Mount the claim at the data folder',
      snippet: inContainer('volumeMounts:', '  - { name: data, mountPath: /data }'),
    },
    confirm: '--fault all-delete --claims one-pod,all',
    of: 'data',
    check(server, _, leftOut = []) {
      const found = misplacedClaim(server);
      if (found === null) return null;
      const { mount, folder } = found;
      const user = otherUserOfClaims(server.workload, [...server.namespace.objects, ...leftOut]);
      return {
        origin: below(mount.entry, 'mountPath'),
        message: `the claim ${mount.name} is mounted at ${mount.path}, but the server saves its data to ${folder}, which is deleted with the pod`,
        correction: ({ server: facts }) => ({
          goals: [
            {
              kind: 'claim',
              server: facts,
              folder,
              name: mount.name,
              size: null,
              movesMount: true,
            },
          ],
          migration: movedData(facts),
          ...(user && {
            question: `May the live data lie on a claim that ${objectName(user)} uses too?`,
          }),
        }),
      };
    },
  },
  {
    id: 'rollout-shares-claim',
    description: 'a Deployment starts its new pod while the old one has the ReadWriteOnce claim',
    severity: 'warning',
    fix: {
      summary: 'Stop the old pod first, with the strategy Recreate',
      remedy: recreate,
    },
    confirm: '--fault rolling-restart',
    of: 'data',
    check(server) {
      const claim =
        server.replicas === 1 && startsBeforeStop(server.workload)
          ? exclusiveClaim(server)
          : undefined;
      if (claim === undefined) return null;
      const { workload } = server;
      const isForOnePod = accessModesOf(claim).includes('ReadWriteOncePod');
      const effect = isForOnePod
        ? 'the new pod stays Pending, and the rollout never ends'
        : 'on another node it cannot attach the volume, and on the same node two servers use the same files';
      return {
        origin: { object: workload, path: ['spec', 'strategy'] },
        message: `a rollout starts the new pod while the old one has the ${isForOnePod ? 'ReadWriteOncePod' : 'ReadWriteOnce'} claim ${claim.metadata.name}: ${effect}`,
      };
    },
  },
  {
    id: 'replacement-before-save',
    description:
      "a Deployment's new server can start before the old one has saved its last snapshot",
    severity: 'warning',
    fix: { summary: replacementBeforeSave.fix.summary, remedy: waitForOldPod },
    confirm: '--fault master-delete --hold none --data 256Mi',
    of: 'data',
    check(server) {
      const { workload } = server;
      const folder = persistentFolder(server);
      const { appendOnly, snapshots } = persistenceOf(server);
      const hasOnlySnapshots = appendOnly === false && snapshots;
      if (workload.kind !== 'Deployment' || folder === null || !hasOnlySnapshots) return null;
      // The scheduler holds back the second pod of such a claim.
      const claim = exclusiveClaim(server);
      if (claim && accessModesOf(claim).includes('ReadWriteOncePod')) return null;
      if (isOnlyReplica(server)) return null;
      return {
        origin: { object: workload, path: ['kind'] },
        message: `after a delete or an eviction, the new server can start before the old one has saved to ${folder}, and then loses every write since the previous snapshot`,
      };
    },
  },
];

/** Helm's and Kubernetes' standard labels whose values have a version. */
const versionLabels: readonly string[] = ['helm.sh/chart', 'app.kubernetes.io/version'];

/**
 * This rule has no remedy, because removing the labels is itself an update that the API server
 * refuses.
 */
export const versionLabelRule: LintRule = {
  id: 'version-in-claim-template',
  description: "a claim template's labels have the version of the chart or of the app",
  severity: 'warning',
  fix: {
    summary:
      'Remove these labels before the first installation; where it already runs, that change needs kubectl delete statefulset --cascade=orphan first, which keeps the pods and claims',
  },
  confirm: '--fault rolling-restart # only a release with another version shows the refusal',
  of: 'both',
  check({ workload }) {
    for (const [at, template] of asList(asMap(workload.spec).volumeClaimTemplates).entries()) {
      const { name, labels } = asMap(asMap(template).metadata);
      const found = versionLabels.filter((label) => label in asMap(labels));
      if (found.length === 0) continue;
      return {
        origin: {
          object: workload,
          path: ['spec', 'volumeClaimTemplates', at, 'metadata', 'labels'],
        },
        message: `the claim template ${name} has ${found.join(' and ')} among its labels: a claim template is immutable, so the API server refuses a release with another version`,
      };
    }
    return null;
  },
};
