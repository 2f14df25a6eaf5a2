/** Rules that compare whole releases, where no one server has a counterpart to compare with. */

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { destructiveWorkloads, indexWhole } from '../../source/select/left-out.ts';
import { podTexts } from '../../source/select/pod-texts.ts';
import { isBatch, podSpecOf } from '../../source/select/source-index.ts';
import { below, containersIn, mountAt } from '../../source/server/pod.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import { refusedUpdates } from '../../source/upgrade/refused-updates.ts';
import type { LintedRelease, ReleaseProblem, ReleaseRule } from '../rule.ts';
import { whenOnlyCopy } from '../severity.ts';
import { isOnlyReplica, type Subject } from '../subject.ts';
import { oneSidedPasswords } from './changed-password.ts';
import { claimMounts } from './claims.ts';
import { blockedClients, removedServices } from './lost-access.ts';
import { removedSources } from './removed-sources.ts';
import { persists } from './storage.ts';

/** The claim behind a volume; for a template, that of the first pod. */
function claimOf(workload: KubeObject, volume: unknown): string[] {
  const templates = asList(asMap(workload.spec).volumeClaimTemplates);
  if (templates.some((one) => valueAt(one, ['metadata', 'name']) === volume)) {
    const first = valueAt(workload, ['spec', 'ordinals', 'start']) ?? 0;
    return [`${volume}-${workload.metadata.name}-${first}`];
  }
  const found = asList(podSpecOf(workload).volumes).find((one) => asMap(one).name === volume);
  const name = valueAt(found, ['persistentVolumeClaim', 'claimName']);
  return typeof name === 'string' ? [name] : [];
}

/** Where a script hides the data folder, any claim of the server may hold the data. */
function dataClaims(server: Subject): readonly string[] {
  if (server.kind !== 'data' || isOnlyReplica(server) || persists(server) === false) return [];
  const folder = dataFolderOf(server);
  const mounts = folder === null ? claimMounts(server) : [mountAt(server.container, folder)];
  return mounts.flatMap((mount) => (mount ? claimOf(server.workload, mount.name) : []));
}

function mountedClaims(workload: KubeObject): readonly string[] {
  return containersIn(workload)
    .flatMap(({ spec }) => asList(spec.volumeMounts))
    .flatMap((mount) => claimOf(workload, asMap(mount).name));
}

/** Charts are rendered for `default` when nothing names a namespace, so that one is not known. */
function knownNamespace({ metadata }: KubeObject, release: LintedRelease): string | null {
  const namespace = metadata.namespace || release.namespace || 'default';
  return namespace === 'default' ? null : namespace;
}

/** A manifest that spells out `default` means it, for all that is deployed with it. */
function claimNamespace(workload: KubeObject, release: LintedRelease): string | null {
  const isInDefault = release.objects.some(
    (one) => one.metadata.namespace === 'default' && !chartOriginOf(one),
  );
  return knownNamespace(workload, release) ?? (isInDefault ? 'default' : null);
}

function claimsLeftBehind(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const workloads = indexWhole(release).workloads.filter((one) => !isBatch(one));
  const holders = previous.servers.filter((server) => dataClaims(server).length > 0);
  const isTakenOver = (server: Subject, by: KubeObject): boolean => {
    const [from, to] = [claimNamespace(server.workload, previous), claimNamespace(by, release)];
    const isNear = from === null || to === null || from === to;
    return isNear && dataClaims(server).some((claim) => mountedClaims(by).includes(claim));
  };
  const left = holders.filter((server) => !workloads.some((one) => isTakenOver(server, one)));
  const successors = release.servers
    .filter(({ kind }) => kind === 'data')
    .map((one) => one.workload);
  const oldNames = previous.servers.map(({ workload }) => objectName(workload));
  return left.flatMap((server) => {
    const name = objectName(server.workload);
    const replacement =
      successors.find((one) => objectName(one) === name) ??
      successors.find((one) => !oldNames.includes(objectName(one)));
    const object = replacement ?? successors[0] ?? release.objects.find(isCustomResource);
    if (object === undefined) return [];
    const policy = settingValue(server, 'maxmemory-policy', 'noeviction');
    const isCache = policy?.startsWith('allkeys-') === true;
    const mayBeCopy = replacement === undefined && left.length < holders.length;
    const namespace = claimNamespace(server.workload, previous);
    return {
      origin: { object, path: ['metadata', 'name'] },
      severity: isCache || mayBeCopy ? 'warning' : 'error',
      message: `${name} of the release before has its data on claim ${dataClaims(server).join(' or ')}${namespace ? ` in namespace ${namespace}` : ''}, which this release does not mount, so the data is left behind`,
    };
  });
}

/** The data folder from the root of its claim. Where a script hides it, the mount's root stands for it. */
function folderInClaim(server: Subject): string | null {
  const folder = dataFolderOf(server);
  const [mount] = asList(server.container.spec.volumeMounts)
    .map(asMap)
    .filter(({ name }) =>
      claimOf(server.workload, name).some((one) => dataClaims(server).includes(one)),
    )
    .map(({ mountPath, subPath, subPathExpr }) => ({
      root: String(subPath || subPathExpr || ''),
      inner: folder === null ? '' : posix.relative(String(mountPath), folder),
    }))
    .filter(({ inner }) => !inner.startsWith('..'))
    .toSorted((a, b) => a.inner.length - b.inner.length);
  return mount && !mount.root.includes('$') ? posix.resolve('/', mount.root, mount.inner) : null;
}

const movesFiles = /\b(mv|cp|ln|rsync)\b/;

function movedFolders(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  return release.servers.flatMap((server) => {
    const [claim = ''] = dataClaims(server);
    const holders = previous.servers.filter((one) => dataClaims(one).includes(claim));
    const old = holders.find(
      ({ workload }) => objectName(workload) === objectName(server.workload),
    );
    const isKnown = dataFolderOf(server) !== null;
    if (!old || isKnown !== (dataFolderOf(old) !== null)) return [];
    const [from, to] = [folderInClaim(old), folderInClaim(server)];
    if (from === null || to === null || from === to) return [];
    const index = indexWhole(release);
    const mayMove = index.workloads.some(
      (one) => mountedClaims(one).includes(claim) && movesFiles.test(podTexts(index, one).script),
    );
    return {
      origin: below(server.container.origin, 'volumeMounts'),
      severity: isKnown && !mayMove && whenOnlyCopy.isError(server) ? 'error' : 'warning',
      message: `the server now uses folder ${to} of claim ${claim} in place of ${from}, so it starts without its data unless the files are moved`,
    };
  });
}

function addedDestruction(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const known = new Map(
    destructiveWorkloads(previous).map(({ workload, effect }) => [objectName(workload), effect]),
  );
  return destructiveWorkloads(release)
    .filter(({ workload, effect }) => !isDeepStrictEqual(known.get(objectName(workload)), effect))
    .map(({ workload, effect: { commands, schedule } }) => ({
      origin: { object: workload, path: ['metadata', 'name'] },
      severity: 'warning',
      message: `it now sends ${commands.join(' and ')} to Redis${schedule ? ` on the schedule ${schedule}` : ''}${release.objects.includes(workload) ? '' : `; a run leaves it out unless you add --include ${workload.kind}/${workload.metadata.name}`}`,
    }));
}

function refusedChanges(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const before = Map.groupBy(previous.objects, objectName);
  const whole = [...release.objects, ...(release.leftOut ?? [])];
  return release.objects.flatMap((object) => {
    const to = knownNamespace(object, release);
    const old = before
      .get(objectName(object))
      ?.find((one) => to === null || (knownNamespace(one, previous) ?? to) === to);
    if (old === undefined) return [];
    const isSame = knownNamespace(old, previous) === to;
    return refusedUpdates(old, object, whole).map(({ message, path, isCertain, unless }) => {
      // A removed field has no line to point to.
      const field = path.join('.');
      const within = message.startsWith(field) ? '' : ` (${field} differs)`;
      const exception = unless ?? (isCertain ? null : 'the value in the cluster stays the same');
      const doubts = [
        ...(exception ? [` unless ${exception}`] : []),
        ...(isSame ? [] : [' if the namespace is the same']),
        ...(object.kind === 'Job' ? [' while the old Job exists'] : []),
      ];
      return {
        origin: { object, path },
        severity: doubts.length > 0 ? 'warning' : 'error',
        message: `${message}${within}, so the API server refuses this update${doubts.join(', and')}`,
      };
    });
  });
}

export const releaseRules: readonly ReleaseRule[] = [
  {
    id: 'secret-or-configmap-removed',
    description: 'the next release reads a Secret, a ConfigMap or a key that it no longer creates',
    severity: 'error',
    fix: {
      summary: 'Restore it or correct the name; if it is now created elsewhere, suppress this rule',
    },
    confirm: 'kubectl get secrets,configmaps',
    of: 'release',
    check: removedSources,
  },
  {
    id: 'claims-left-behind',
    description: "the next release does not mount the claims that hold a server's data",
    severity: {
      errorWhen:
        'the server has no allkeys eviction policy, and is replaced or was the last with data',
    },
    fix: {
      summary:
        'Keep the names of the workload, its namespace and its claims; if you migrate the data or do not need it, suppress this rule',
    },
    confirm: 'kubectl get persistentvolumeclaims',
    of: 'release',
    check: claimsLeftBehind,
  },
  {
    id: 'destructive-command-added',
    description:
      'a workload of the next release newly sends a command such as FLUSHALL or SHUTDOWN',
    severity: 'warning',
    fix: { summary: 'Remove the command; if it is intended, suppress this rule' },
    confirm: 'redis-cli info commandstats',
    of: 'release',
    check: addedDestruction,
  },
  {
    id: 'data-folder-changed',
    description: "the next release looks for a server's data in another folder of its claim",
    severity: {
      errorWhen: `both folders are known, no script moves files, ${whenOnlyCopy.errorWhen}`,
    },
    fix: {
      summary:
        "Keep dir and the mount's subPath; if you move the files or do not need them, suppress this rule",
    },
    confirm: 'redis-cli config get dir',
    of: 'release',
    check: movedFolders,
  },
  {
    id: 'service-removed',
    description: 'the next release removes a Service of Redis, or a port that a workload names',
    severity: { errorWhen: 'a workload still has its address' },
    fix: {
      summary:
        'Keep the Service and its port until no client uses them; if it is now created elsewhere, suppress this rule',
    },
    confirm: 'kubectl get services',
    of: 'release',
    check: removedServices,
  },
  {
    id: 'policy-blocks-client',
    description: "the next release's NetworkPolicies cut a workload off from Redis",
    severity: {
      errorWhen:
        "the workload has the Service's address, and the release has no other kind of network policy",
    },
    fix: {
      summary:
        "Allow the workload's labels and the server's port; if a policy elsewhere does, suppress this rule",
    },
    confirm: 'kubectl describe networkpolicies',
    of: 'release',
    check: blockedClients,
  },
  {
    id: 'password-changed-on-one-side',
    description:
      'the next release changes a password, and does not restart both Redis and its client',
    severity: {
      errorWhen:
        'both values are known, the client has the key as a variable, it is left out or neither side restarts, and no script updates the other side',
    },
    fix: {
      summary:
        'Restart both with a checksum annotation or Reloader; if you restart them yourself, suppress this rule',
    },
    confirm: 'redis-cli acl log',
    of: 'release',
    check: oneSidedPasswords,
  },
  {
    id: 'immutable-field-changed',
    description:
      'the API server refuses a change of the next release, as to a claim template or a selector',
    severity: {
      errorWhen: 'the manifests show both values, and the object is not a Job or a role binding',
    },
    fix: {
      summary:
        'Keep the old value; if you recreate the object yourself (a StatefulSet with kubectl delete --cascade=orphan, which keeps its pods and claims as they are), suppress this rule',
    },
    confirm: 'kubectl apply --dry-run=server -f NEW_MANIFESTS',
    of: 'release',
    check: refusedChanges,
  },
];
