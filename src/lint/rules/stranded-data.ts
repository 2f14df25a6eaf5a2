/** Ways in which the next release starts without the data of the one before. */

import { isHardened, needsNewClaims } from '../../kube/hardened.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { isBatch } from '../../kube/object-facts.ts';
import { below } from '../../kube/resolved/origin.ts';
import { isCustomResource } from '../../kube/scope.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { allObjects, indexWhole } from '../../source/select/left-out.ts';
import { hasDataVolume, persistenceOf } from '../../source/server/persistence.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import { podTexts } from '../../source/server/texts.ts';
import {
  claimNamespaces,
  dataClaims,
  mountedClaims,
  namespaceMatcher,
  placeInClaim,
  sharedClaim,
} from '../predecessors.ts';
import type { LintedRelease, Predecessors, ReleaseProblem } from '../rule.ts';
import { whenOnlyCopy } from '../severity.ts';
import { isOnlyReplica, type Subject } from '../subject.ts';
import { claimDeletion } from './missing-claims.ts';

function holdsData(server: Subject): boolean {
  return (
    !isOnlyReplica(server) &&
    persistenceOf(server).acrossCrash !== false &&
    dataClaims(server).length > 0
  );
}

export function claimsLeftBehind(
  release: LintedRelease,
  previous: LintedRelease,
): ReleaseProblem[] {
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
    const policy = settingValue(server, 'maxmemory-policy');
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

/** Data that only pods hold lasts while one of them hands it to the next, within one workload. */
export function removedLastCopy(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const masters = previous.servers.filter(
    (one) => one.kind === 'data' && one.replicas !== 0 && !isOnlyReplica(one),
  );
  const areNear = namespaceMatcher(release, previous);
  const outlives = (old: Subject): boolean =>
    (hasDataVolume(old) && persistenceOf(old).acrossCrash !== false) ||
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
  const appendOnly = settingValue(server, 'appendonly');
  if (appendOnly === null || appendOnly !== settingValue(old, 'appendonly')) return undefined;
  const names = appendOnly
    ? (['appenddirname', 'appendfilename'] as const)
    : (['dbfilename'] as const);
  return names.flatMap((name) => {
    const [from, to] = [old, server].map((one) => settingValue(one, name));
    return from && to && from !== to ? `${name} ${to} in place of ${from}` : [];
  })[0];
}

export function movedFolders(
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

export const hardenedMove = `${needsNewClaims}. Take a copy, remove the old workload but not its claims, and copy the data in; with that planned, suppress this rule`;

export function movesToHardened(
  workload: KubeObject,
  release: LintedRelease,
  previous: LintedRelease,
): boolean {
  return (
    release.servers.some((one) => one.workload === workload && isHardened(one)) &&
    !previous.servers.some(isHardened)
  );
}
