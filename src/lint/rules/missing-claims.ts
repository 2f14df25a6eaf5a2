/** Finds the claims that a release mounts and production will not have. A run's stand-in hides that. */

import { claimTemplateNames, namedClaims } from '../../kube/claims.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { isWorkload, podSpecOf } from '../../source/select/source-index.ts';
import { claimsOf, mountedClaims, namespaceMatcher } from '../predecessors.ts';
import type { LintedRelease, ReleaseProblem } from '../rule.ts';

function creates(object: KubeObject, claim: string): boolean {
  return object.kind === 'PersistentVolumeClaim'
    ? object.metadata.name === claim
    : claimTemplateNames(object).some((name) => claimsOf(object, name).includes(claim));
}

/** Whether Helm, Argo CD or Flux is told to leave it when a release no longer has it. */
function isKept(object: KubeObject): boolean {
  const marks = { ...object.metadata.labels, ...object.metadata.annotations };
  return (
    'helm.sh/hook' in marks ||
    marks['helm.sh/resource-policy'] === 'keep' ||
    marks['kustomize.toolkit.fluxcd.io/prune'] === 'disabled' ||
    /\bPrune=false\b/.test(marks['argocd.argoproj.io/sync-options'] ?? '')
  );
}

/** What deletes a claim that `old` created; `next` is that object in the next release. */
function deletion(claim: string, old: KubeObject, next: KubeObject | undefined): string | null {
  if (!next && isKept(old)) return null;
  if (old.kind === 'PersistentVolumeClaim')
    return next ? null : 'this release no longer creates, so Helm or a sync that prunes deletes it';
  if (next && asMap(next.spec).replicas !== 0 && creates(next, claim)) return null;
  const when = next ? 'whenScaled' : 'whenDeleted';
  return valueAt(next ?? old, ['spec', 'persistentVolumeClaimRetentionPolicy', when]) === 'Delete'
    ? `Kubernetes deletes, because ${objectName(old)} has ${when}: Delete`
    : null;
}

export function missingClaims(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const [isNow, wasBefore] = [
    namespaceMatcher(release, release),
    namespaceMatcher(release, previous),
  ];
  const lackOf = (workload: KubeObject, claim: string): string | null => {
    const now = allObjects(release).filter((one) => isNow(workload, one));
    const before = allObjects(previous).filter((one) => wasBefore(workload, one));
    const creator = before.find((one) => creates(one, claim));
    if (creator) {
      const next = now.find((one) => objectName(one) === objectName(creator));
      return deletion(claim, creator, next);
    }
    const exists =
      now.some((one) => creates(one, claim)) ||
      before.some((one) => mountedClaims(one).includes(claim));
    return exists
      ? null
      : 'this release does not create, and the one before neither created nor mounted: without it the pod stays Pending';
  };
  const running = release.objects.filter(
    (one) => isWorkload(one) && asMap(one.spec).replicas !== 0,
  );
  return running.flatMap((object) =>
    asList(podSpecOf(object).volumes).flatMap((volume, at): ReleaseProblem[] => {
      const field = ['persistentVolumeClaim', 'claimName'];
      const claim = namedClaims(object).get(String(asMap(volume).name));
      if (claim === undefined) return [];
      const lack = lackOf(object, claim);
      if (lack === null) return [];
      const path = [...(podTemplatePath(object) ?? []), 'spec', 'volumes', at, ...field];
      const message = `it mounts claim ${claim}, which ${lack}`;
      return [{ origin: { object, path }, severity: 'error', message }];
    }),
  );
}
