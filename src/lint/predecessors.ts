/** Which server of the release before a server continues, and which files it finds. */

import { posix } from 'node:path';
import { claimTemplateNames, namedClaims } from '../kube/claims.ts';
import { declaredPodNames } from '../kube/declared-pods.ts';
import { chartOriginOf, objectName } from '../kube/manifest-source.ts';
import { containersIn } from '../kube/resolved/containers.ts';
import { mountAt, mountsOf } from '../kube/resolved/mounts.ts';
import { groupByEach } from '../model/collections.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { dataFolderOf } from '../source/server/server.ts';
import type { LintedRelease, Predecessors } from './rule.ts';
import { claimMounts } from './rules/claims.ts';
import type { Subject } from './subject.ts';

/**
 * Pairs servers by name, or else by the claim that the new one takes over. Being the only server on
 * each side is not enough, because a new claim has none of the old files.
 */
export function predecessorsIn(release: LintedRelease, previous: LintedRelease): Predecessors {
  const keyOf = ({ kind, workload }: Subject): string => `${kind} ${objectName(workload)}`;
  const byName = Map.groupBy(previous.servers, keyOf);
  const areNear = namespaceMatcher(release, previous);
  const byClaim = groupByEach(previous.servers, (old) => dataClaims(old).flat());
  return new Map(
    release.servers.flatMap((server) => {
      const isNear = (old: Subject): boolean => areNear(server.workload, old.workload);
      const named = byName.get(keyOf(server))?.findLast(isNear);
      const claims = server.replicas === 0 ? [] : dataClaims(server).flat();
      const holders = claims.flatMap((claim) => byClaim.get(claim) ?? []).filter(isNear);
      // The server that ran on the claim wrote its files, even if this workload existed beside it.
      const writers = holders.filter(({ replicas }) => replicas !== 0);
      const old =
        writers.findLast((one) => keyOf(one) === keyOf(server)) ??
        writers[0] ??
        named ??
        holders[0];
      return old ? [[server, old] as const] : [];
    }),
  );
}

export function isRenamed(server: Subject, previous: Subject): boolean {
  return objectName(server.workload) !== objectName(previous.workload);
}

/** Charts are rendered for `default` when nothing names a namespace, so that one is not known. */
export function knownNamespace({ metadata }: KubeObject, release: LintedRelease): string | null {
  const namespace = metadata.namespace || release.namespace || 'default';
  return namespace === 'default' ? null : namespace;
}

/** A manifest that spells out `default` means it, for all that is deployed with it. */
export function claimNamespaces(release: LintedRelease): (object: KubeObject) => string | null {
  const isInDefault = release.objects.some(
    (one) => one.metadata.namespace === 'default' && !chartOriginOf(one),
  );
  return (object) => knownNamespace(object, release) ?? (isInDefault ? 'default' : null);
}

/** Returns whether an object of the first release and one of the second may see the same claims. */
export function namespaceMatcher(
  first: LintedRelease,
  second: LintedRelease,
): (ofFirst: KubeObject, ofSecond: KubeObject) => boolean {
  const [inFirst, inSecond] = [claimNamespaces(first), claimNamespaces(second)];
  return (ofFirst, ofSecond) => {
    const [one, other] = [inFirst(ofFirst), inSecond(ofSecond)];
    return one === null || other === null || one === other;
  };
}

/** The claims behind a volume. A template has one for each pod, and keeps the first at 0 replicas. */
export function claimsOf(workload: KubeObject, volume: unknown): readonly string[] {
  if (claimTemplateNames(workload).includes(String(volume)))
    return declaredPodNames(workload, 1).map((pod) => `${volume}-${pod}`);
  const name = namedClaims(workload).get(String(volume));
  return name === undefined ? [] : [name];
}

export function mountedClaims(workload: KubeObject): readonly string[] {
  return containersIn(workload)
    .flatMap((container) => mountsOf(container))
    .flatMap(({ name }) => claimsOf(workload, name));
}

/** The claims of the data folder, by volume. Where a script hides the folder, any claim may hold it. */
export function dataClaims(server: Subject): readonly (readonly string[])[] {
  if (server.kind !== 'data') return [];
  const folder = dataFolderOf(server);
  const mounts = folder === null ? claimMounts(server) : [mountAt(server.container, folder)];
  return mounts
    .map((mount) => (mount ? claimsOf(server.workload, mount.name) : []))
    .filter((claims) => claims.length > 0);
}

/** A claim on which both have their data folder. */
export function sharedClaim(server: Subject, previous: Subject): string | undefined {
  const old = new Set(dataClaims(previous).flat());
  return dataClaims(server)
    .flat()
    .find((claim) => old.has(claim));
}

/**
 * The data folder from the root of its claim, because charts mount a claim at different paths. Where
 * a script hides the folder, the mount's root stands for it.
 */
export function folderInClaim(server: Subject, claim: string): string | null {
  const found = placeInClaim(server, claim);
  return found && !found.hasVariable ? found.folder : null;
}

/** The same, also where the variable of a `subPathExpr` is a part of the folder. */
export function placeInClaim(
  server: Subject,
  claim: string,
): { readonly folder: string; readonly hasVariable: boolean } | null {
  const folder = dataFolderOf(server);
  const [mount] = server.container.mounts
    .filter(({ name }) => claimsOf(server.workload, name).includes(claim))
    .map(({ path, subPath, hasVariable }) => ({
      hasVariable,
      root: subPath,
      inner: folder === null ? '' : posix.relative(path, folder),
    }))
    .filter(({ inner }) => !inner.startsWith('..'))
    .toSorted((a, b) => a.inner.length - b.inner.length);
  return mount
    ? { folder: posix.resolve('/', mount.root, mount.inner), hasVariable: mount.hasVariable }
    : null;
}
