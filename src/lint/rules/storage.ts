import { mountAt } from '../../kube/resolved/mounts.ts';
import { below } from '../../kube/resolved/origin.ts';
import { cachedByObject } from '../../model/collections.ts';
import { asMap } from '../../model/json-value.ts';
import * as remedies from '../../remedy/remedies.ts';
import { ephemeralFolder, persistentFolder } from '../../source/server/mistakes.ts';
import {
  evictionPolicy,
  hasDataVolume,
  isCacheWithNodesConf,
  mayKeepData,
  mayOutlivePod,
  persistenceOf,
} from '../../source/server/persistence.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import { isDefault, type LintRule, originOf } from '../rule.ts';
import { whenOnlyCopy } from '../severity.ts';
import { isOnlyReplica, mayBeReplica, redundancyOf, type Subject } from '../subject.ts';
import { misplacedClaim } from './claims.ts';

/** Half a repair of such a server, which adds a claim or persistence, makes nothing worse. */
function keptNothing(old: Subject | undefined): boolean {
  return !!old && whenOnlyCopy.isError(old) && !mayOutlivePod(old);
}

/** A claim at another path has its own rule, and a link may lead to a claim. */
function mayMeanOtherFolder(server: Subject): boolean {
  return (
    misplacedClaim(server) !== null ||
    server.beforeStart.steps.some(({ program }) => program === 'ln')
  );
}

/** Whether the data goes with the pod, and no other rule says so. */
function lacksClaim(server: Subject): boolean {
  // The rule data-not-persistent reports this case.
  if (ephemeralFolder(server) !== null && persistenceOf(server).isAskedFor) return false;
  return !hasDataVolume(server) && !mayMeanOtherFolder(server);
}

const mayPromote = cachedByObject(({ servers }: Subject['namespace']) =>
  servers.some(({ management }) => management.maySend('promote')),
);

/** Whether the server surely runs a master, and no Sentinel, cluster, operator or script promotes another. */
function isFixedMaster(server: Subject): boolean {
  const { namespace, replicas } = server;
  const isAlone = namespace.servers.length === 1 && !isOnlyReplica(server);
  return (
    replicas !== 0 &&
    (isAlone || isDefault(server, 'replicaof')) &&
    redundancyOf(server).elector === 'none' &&
    !mayPromote(namespace)
  );
}

export const storageRules: readonly LintRule[] = [
  {
    id: 'persistence-off',
    severity: whenOnlyCopy,
    description: 'the data folder is on a persistent volume, but neither AOF nor snapshots are on',
    fix: { summary: 'Turn on the append-only file', remedy: remedies.appendOnly },
    confirm: '--fault master-delete --hold none',
    of: 'data',
    check(server, previous) {
      const folder = persistentFolder(server);
      const { savesByItself, savesOnRequest } = persistenceOf(server);
      if (folder === null || savesByItself !== false || isOnlyReplica(server)) return null;
      // With replicas, the rule crash-loses-data reports a server that saves only on request.
      if (savesOnRequest && server.namespace.onlyServer !== server.workload) return null;
      if (isCacheWithNodesConf(server)) return null;
      return {
        origin: originOf(server, isDefault(server, 'appendonly') ? 'save' : 'appendonly'),
        message: savesOnRequest
          ? `writes are saved to ${folder} only on request, as at a stop: no setting bounds what a crash loses`
          : `writes are not saved to ${folder}: a master that restarts has lost them, and its replicas copy that`,
        ...(keptNothing(previous) && { isOld: true }),
      };
    },
  },
  {
    id: 'data-not-persistent',
    severity: whenOnlyCopy,
    description: 'persistence is configured, but the data folder is lost with the pod',
    fix: {
      summary: 'Mount a volume from volumeClaimTemplates at the data folder',
      remedy: remedies.dataClaim,
    },
    confirm: '--fault all-delete --claims one-pod,all',
    of: 'data',
    check(server, previous) {
      const folder = ephemeralFolder(server);
      if (folder === null || !persistenceOf(server).isAskedFor || mayMeanOtherFolder(server))
        return null;
      return {
        origin: mountAt(server.container, folder)?.origin ?? originOf(server, 'dir'),
        message: `the server saves its data to ${folder}, which is deleted with the pod`,
        ...(keptNothing(previous) && { isOld: true }),
      };
    },
  },
  {
    id: 'only-server-without-claim',
    severity: 'warning',
    description: 'the only server has neither a replica nor a data volume that outlives its pod',
    fix: {
      summary: 'Mount a claim at the data folder; for a cache, set assert.loss to any in the plan',
      remedy: remedies.dataClaim,
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      if (server.namespace.onlyServer !== server.workload || isOnlyReplica(server)) return null;
      if (!lacksClaim(server) || !mayKeepData(server)) return null;
      return {
        origin: server.container.origin,
        message: 'all data is deleted with the pod, so a run fails unless it accepts the loss',
      };
    },
  },
  {
    id: 'master-without-claim',
    severity: 'warning',
    description:
      'a master has no data volume that outlives its pod, and nothing can promote a replica',
    fix: {
      summary:
        'Mount a claim at the data folder, or add Sentinels; for a cache, set assert.loss to any in the plan',
    },
    confirm: '--fault master-delete',
    of: 'data',
    check(server) {
      const { namespace, workload, container } = server;
      if (namespace.onlyServer === workload || !isFixedMaster(server)) return null;
      // Replicas are a way to keep data too, unless the server may evict any key.
      const keepsCopies = namespace.servers.some(mayBeReplica) && evictionPolicy(server) === null;
      if (!lacksClaim(server) || !(mayKeepData(server) || keepsCopies)) return null;
      return {
        origin: container.origin,
        message:
          "the master's data is deleted with its pod, and nothing promotes a replica: the master returns empty, and any replica copies that",
      };
    },
  },
  {
    id: 'aof-never-synced',
    severity: 'warning',
    description:
      'appendfsync no leaves it to the kernel when the append-only file reaches the disk',
    fix: {
      summary: 'Sync the append-only file every second',
      remedy: remedies.syncEverySecond,
    },
    confirm: '--nodes 2 --fault node-stop',
    of: 'data',
    check(server) {
      if (settingValue(server, 'appendonly') !== true) return null;
      if (settingValue(server, 'appendfsync') !== 'no') return null;
      return {
        origin: originOf(server, 'appendfsync'),
        message:
          'a node that loses power loses about 30 s of writes, and may leave a file that does not load',
      };
    },
  },
  {
    id: 'claim-not-writable',
    severity: 'warning',
    description: 'runAsUser without fsGroup on a claim',
    fix: {
      summary: "Set the pod's fsGroup, so that the kubelet makes the volume writable",
      remedy: remedies.ownVolume,
    },
    confirm: '--provider kubeconfig --allow-context CONTEXT --fault noop',
    of: 'data',
    check(server) {
      const { container, beforeStart } = server;
      const folder = dataFolderOf(server);
      if (folder === null || mountAt(container, folder)?.source !== 'persistentVolumeClaim')
        return null;
      const [own, shared] = [
        asMap(container.spec.securityContext),
        asMap(container.pod.securityContext),
      ];
      const user = own.runAsUser ?? shared.runAsUser;
      if (!user || shared.fsGroup !== undefined || shared.supplementalGroups !== undefined)
        return null;
      if (!beforeStart.isComplete || /\bch(own|mod)\b/.test(beforeStart.text)) return null;
      const origin = own.runAsUser === undefined ? container.podOrigin : container.origin;
      return {
        origin: below(origin, 'securityContext', 'runAsUser'),
        message: `a new block volume belongs to root, so user ${user} cannot write to ${folder}`,
      };
    },
  },
];
