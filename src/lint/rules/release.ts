/** Rules that compare whole releases, where no one server has a counterpart to compare with. */

import { isDeepStrictEqual } from 'node:util';
import { objectName } from '../../kube/manifest-source.ts';
import { below } from '../../kube/resolved/origin.ts';
import { isCustomResource } from '../../kube/scope.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isHardened, needsNewClaims } from '../../source/parts/hardened.ts';
import { allObjects, destructiveWorkloads, indexWhole } from '../../source/select/left-out.ts';
import { isBatch } from '../../source/select/object-facts.ts';
import { podTexts } from '../../source/select/pod-texts.ts';
import { hasDataVolume } from '../../source/server/persistence.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import { refusedUpdates } from '../../source/upgrade/refused-updates.ts';
import {
  claimNamespaces,
  dataClaims,
  knownNamespace,
  mountedClaims,
  namespaceMatcher,
  placeInClaim,
  sharedClaim,
} from '../predecessors.ts';
import type { LintedRelease, Predecessors, ReleaseProblem, ReleaseRule } from '../rule.ts';
import { whenOnlyCopy } from '../severity.ts';
import { isOnlyReplica, type Subject } from '../subject.ts';
import { oneSidedPasswords } from './changed-password.ts';
import { blockedClients, removedServices } from './lost-access.ts';
import { claimDeletion, missingClaims } from './missing-claims.ts';
import { removedSources } from './removed-sources.ts';
import {
  lowerDurability,
  lowerMemoryLimit,
  orphanedValues,
  overlapOnClaim,
} from './replacement.ts';
import { persists } from './storage.ts';

function holdsData(server: Subject): boolean {
  return !isOnlyReplica(server) && persists(server) !== false && dataClaims(server).length > 0;
}

function claimsLeftBehind(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const workloads = indexWhole(release).workloads.filter((one) => !isBatch(one));
  const holders = previous.servers.filter(holdsData);
  const areNear = namespaceMatcher(release, previous);
  /** For each volume that may hold the data, a claim that is needed and that nothing mounts. */
  const unmounted = (server: Subject): readonly (string | undefined)[] => {
    const near = workloads.filter((one) => areNear(one, server.workload));
    const mounted = new Set(near.flatMap(mountedClaims));
    const stays = near.some((one) => objectName(one) === objectName(server.workload));
    return dataClaims(server).map((claims) => {
      // With Sentinels any pod may be the master, and in a cluster each may have other keys.
      if (server.sentinels.length > 0 && claims.some((one) => mounted.has(one))) return undefined;
      const needed = server.isCluster && !stays ? claims : claims.slice(0, 1);
      return needed.find((one) => !mounted.has(one));
    });
  };
  const left = holders.filter((server) => !unmounted(server).includes(undefined));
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
    const namespace = claimNamespaces(previous)(server.workload);
    const [deletion] = unmounted(server).flatMap(
      (claim) => claimDeletion(release, previous, server.workload, String(claim)) ?? [],
    );
    const fate = deletion
      ? `. Copy the data first: ${deletion.text}`
      : ', so the data is left behind';
    return {
      origin: { object, path: ['metadata', 'name'] },
      ...(movesToHardened(object, release, previous) && { summary: hardenedMove }),
      severity: isCache || mayBeCopy ? 'warning' : 'error',
      message: `${name} of the release before has its data on claim ${unmounted(server).join(' or ')}${namespace ? ` in namespace ${namespace}` : ''}, which this release does not mount${fate}`,
    };
  });
}

export const lastCopyRuleId = 'last-copy-removed';

/** Data that only pods hold lasts while one of them hands it to the next, within one workload. */
function removedLastCopy(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const masters = previous.servers.filter(
    (one) => one.kind === 'data' && one.replicas !== 0 && !isOnlyReplica(one),
  );
  const areNear = namespaceMatcher(release, previous);
  const outlives = (old: Subject): boolean =>
    (hasDataVolume(old) && persists(old) !== false) ||
    allObjects(release).some(
      (one) => objectName(one) === objectName(old.workload) && areNear(one, old.workload),
    );
  const [old] = masters;
  const object =
    release.servers.find(({ kind }) => kind === 'data')?.workload ??
    release.objects.find(isCustomResource);
  if (!old || !object || masters.some(outlives)) return [];
  return [
    {
      origin: { object, path: ['metadata', 'name'] },
      ...(movesToHardened(object, release, previous) && { summary: hardenedMove }),
      // Any restart of a lone pod loses as much.
      severity: old.namespace.onlyServer ? 'warning' : 'error',
      message: `${objectName(old.workload)} of the base keeps its data only in its pods, and this change removes it, so the data ends with them`,
    },
  ];
}

const movesFiles = /\b(mv|cp|ln|rsync)\b/;

/** A new name for the file that both servers load at their start. */
function renamedFile(server: Subject, old: Subject): string | undefined {
  const both = (name: string, absent: string) =>
    [old, server].map((one) => settingValue(one, name, absent));
  const defaults = {
    'yes,yes': { appenddirname: 'appendonlydir', appendfilename: 'appendonly.aof' },
    'no,no': { dbfilename: 'dump.rdb' },
  }[both('appendonly', 'no').join()];
  return Object.entries(defaults ?? {}).flatMap(([name, absent]) => {
    const [from, to] = both(name, absent);
    return from && to && from !== to ? `${name} ${to} in place of ${from}` : [];
  })[0];
}

function movedFolders(
  release: LintedRelease,
  _: LintedRelease,
  predecessors: Predecessors,
): ReleaseProblem[] {
  return [...predecessors].flatMap(([server, old]) => {
    const claim = sharedClaim(server, old);
    if (claim === undefined || !holdsData(old) || !holdsData(server)) return [];
    const isKnown = dataFolderOf(server) !== null;
    if (isKnown !== (dataFolderOf(old) !== null)) return [];
    const [before, after] = [placeInClaim(old, claim), placeInClaim(server, claim)];
    // Two variables may have the same value.
    if (!before || !after || (before.hasVariable && after.hasVariable)) return [];
    const [from, to] = [before.folder, after.folder];
    const move =
      from === to ? renamedFile(server, old) : `folder ${to} of claim ${claim} in place of ${from}`;
    if (move === undefined) return [];
    const index = indexWhole(release);
    const mayMove = index.workloads.some(
      (one) => mountedClaims(one).includes(claim) && movesFiles.test(podTexts(index, one).script),
    );
    return {
      origin: below(server.container.origin, 'volumeMounts'),
      severity:
        isKnown && !before.hasVariable && !mayMove && whenOnlyCopy.isError(server)
          ? 'error'
          : 'warning',
      message: `the server now uses ${move}, so it starts without its data unless the files are moved`,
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
  const whole = allObjects(release);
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
        ...adviceOnRefusal(object, release, previous),
        severity: doubts.length > 0 ? 'warning' : 'error',
        message: `${message}${within}, so the API server refuses this update${doubts.join(', and')}`,
      };
    });
  });
}

/** What recreating the object does to the data depends on its kind. */
function adviceOnRefusal(
  object: KubeObject,
  release: LintedRelease,
  previous: LintedRelease,
): Pick<ReleaseProblem, 'summary'> {
  if (movesToHardened(object, release, previous)) return { summary: hardenedMove };
  const how = recreation(
    object,
    release.servers.some(({ workload }) => workload === object),
  );
  return { summary: `Keep the old value; ${how}` };
}

function recreation({ kind }: KubeObject, runsServer: boolean): string {
  if (kind === 'PersistentVolumeClaim' || kind === 'PersistentVolume')
    return 'deleting this object can delete its data, so for another value create one with a new name, and copy the data';
  if (kind === 'StatefulSet')
    return 'if you recreate it yourself with kubectl delete --cascade=orphan, which keeps its pods and claims as they are, suppress this rule';
  const loss = runsServer
    ? ', which stops all its pods and loses the data that no claim holds'
    : '';
  return `if you recreate the object yourself${loss}, suppress this rule`;
}

const hardenedMove = `${needsNewClaims}. Take a copy, remove the old workload but not its claims, and copy the data in; with that planned, suppress this rule`;

function movesToHardened(
  workload: KubeObject,
  release: LintedRelease,
  previous: LintedRelease,
): boolean {
  return (
    release.servers.some((one) => one.workload === workload && isHardened(one)) &&
    !previous.servers.some(isHardened)
  );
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
        'Keep the names of the workload, its namespace and its claims, or mount the old claim (docs/replace-a-chart.md); if you migrate the data or do not need it, suppress this rule',
    },
    confirm: 'kubectl get persistentvolumeclaims',
    of: 'release',
    check: claimsLeftBehind,
  },
  {
    id: lastCopyRuleId,
    description:
      'with --base, a change renames or moves the workload whose pods hold the only copy of the data',
    severity: {
      errorWhen: 'the server has replicas or peers, so that its data survives a rollout today',
    },
    fix: {
      summary:
        'Keep the name and the namespace of the workload; if you migrate the data or do not need it, suppress this rule',
    },
    confirm: 'kubectl get statefulsets,deployments',
    of: 'release',
    check: removedLastCopy,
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
        'Keep the old value; the finding says what recreating an object of that kind does to the data',
    },
    confirm: 'kubectl apply --dry-run=server -f NEW_MANIFESTS',
    of: 'release',
    check: refusedChanges,
  },
  {
    id: 'claim-missing',
    description: 'the next release mounts a claim that it deletes, or that neither release knows',
    severity: { errorWhen: 'the claim has no mark that tells Helm, Flux or Argo CD to keep it' },
    fix: {
      summary:
        'Correct the name, or keep the claim as in docs/replace-a-chart.md; if you create it yourself, suppress this rule',
    },
    confirm: 'kubectl get persistentvolumeclaims',
    of: 'release',
    check: missingClaims,
  },
  {
    id: 'takeover-overlaps',
    description: 'a new server may start on the files of one that still runs',
    severity: { errorWhen: 'the old server stays, and both use one folder' },
    fix: {
      summary:
        'Scale the old server to 0, and let the new pod wait for it as in docs/replace-a-chart.md; if you stop it first, suppress this rule',
    },
    confirm: 'kubectl describe persistentvolumeclaims',
    of: 'release',
    check: overlapOnClaim,
  },
  {
    id: 'replacement-less-durable',
    description: 'a server is replaced by one that keeps less of its data over a restart',
    severity: 'warning',
    fix: {
      summary:
        "Give the new server a claim and the old one's appendonly and appendfsync; if it is a cache, suppress this rule",
    },
    confirm: "redis-cli config get 'append*'",
    of: 'release',
    check: lowerDurability,
  },
  {
    id: 'replacement-has-less-memory',
    description: 'a server is replaced by one with a lower memory limit',
    severity: 'warning',
    fix: { summary: 'Give the new server the old limit; if the data fits, suppress this rule' },
    confirm: 'redis-cli info memory',
    of: 'release',
    check: lowerMemoryLimit,
  },
  {
    id: 'values-of-removed-subchart',
    description: "the next release removes a server's subchart, and still has values under its key",
    severity: 'warning',
    fix: {
      summary:
        "Move these values to the new chart's keys or delete them; if something still reads them, suppress this rule",
    },
    confirm: 'helm dependency list CHART',
    of: 'release',
    check: orphanedValues,
  },
];
