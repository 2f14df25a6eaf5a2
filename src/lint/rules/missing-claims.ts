/** Finds the claims that a release mounts and production will not have. A run's stand-in hides that. */

import { namedClaims } from '../../kube/claims.ts';
import { createdClaims } from '../../kube/declared-pods.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { isWorkload, podSpecOf } from '../../kube/resolved/objects.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { mountedClaims, namespaceMatcher } from '../predecessors.ts';
import type { LintedRelease, ReleaseProblem } from '../rule.ts';

/** A StatefulSet keeps its first pod's claims at 0 replicas. */
function creates(object: KubeObject, claim: string): boolean {
  return createdClaims(object, 1).includes(claim);
}

/** The tools that are told to leave an object when a release no longer has it. Each reads only its own mark. */
function keepersOf({ metadata }: KubeObject): readonly string[] {
  const annotations = { ...metadata.annotations };
  return Object.entries({
    Helm: 'helm.sh/hook' in annotations || annotations['helm.sh/resource-policy'] === 'keep',
    "Flux's Kustomization":
      { ...metadata.labels, ...annotations }['kustomize.toolkit.fluxcd.io/prune'] === 'disabled',
    'Argo CD': /\bPrune=false\b/.test(annotations['argocd.argoproj.io/sync-options'] ?? ''),
  }).flatMap(([tool, isMarked]) => (isMarked ? tool : []));
}

interface Lack extends Pick<ReleaseProblem, 'severity'> {
  /** A clause about the claim. */
  readonly text: string;
}

/** What deletes a claim that `old` created; `next` is that object in the next release. */
function deletion(claim: string, old: KubeObject, next: KubeObject | undefined): Lack | null {
  if (old.kind === 'PersistentVolumeClaim') {
    if (next) return null;
    const keepers = keepersOf(old).join(' or ');
    // The files do not show which tool deploys them.
    return {
      severity: keepers ? 'warning' : 'error',
      text: `this release no longer creates that claim, so ${keepers ? `any tool that prunes deletes it, except ${keepers}` : 'Helm or a sync that prunes deletes it'}`,
    };
  }
  if (next && asMap(next.spec).replicas !== 0 && creates(next, claim)) return null;
  // A StatefulSet gets other claim templates only by being deleted and created again.
  const stays = next !== undefined && createdClaims(old, 1).some((one) => creates(next, one));
  const why = stays ? deletingPolicy(next, 'whenScaled') : deletingPolicy(old, 'whenDeleted');
  return why === null ? null : { severity: 'error', text: `Kubernetes deletes that claim, ${why}` };
}

/** Says why a StatefulSet's claims go with it or with its pods, and what to do; null if they stay. */
export function deletingPolicy(
  workload: KubeObject,
  when: 'whenScaled' | 'whenDeleted',
): string | null {
  return valueAt(workload, ['spec', 'persistentVolumeClaimRetentionPolicy', when]) === 'Delete'
    ? `because ${objectName(workload)} has ${when}: Delete; set Retain one release earlier`
    : null;
}

/** What deletes a claim that a workload of the release before has. */
export function claimDeletion(
  release: LintedRelease,
  previous: LintedRelease,
  workload: KubeObject,
  claim: string,
): Lack | null {
  const [wasNear, isNear] = [
    namespaceMatcher(previous, previous),
    namespaceMatcher(previous, release),
  ];
  const creator = allObjects(previous).find((one) => wasNear(workload, one) && creates(one, claim));
  if (!creator) return null;
  const next = allObjects(release).find(
    (one) => isNear(creator, one) && objectName(one) === objectName(creator),
  );
  return deletion(claim, creator, next);
}

export function missingClaims(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const [isNow, wasBefore] = [
    namespaceMatcher(release, release),
    namespaceMatcher(release, previous),
  ];
  const lackOf = (workload: KubeObject, claim: string): Lack | null => {
    const before = allObjects(previous).filter((one) => wasBefore(workload, one));
    const creator = before.find((one) => creates(one, claim));
    if (creator) return claimDeletion(release, previous, creator, claim);
    const exists =
      allObjects(release).some((one) => isNow(workload, one) && creates(one, claim)) ||
      before.some((one) => mountedClaims(one).includes(claim));
    const text =
      'this release does not create that claim, and the one before neither created nor mounted it, so the pod stays Pending';
    return exists ? null : { severity: 'error', text };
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
      const message = `it mounts claim ${claim}, but ${lack.text}`;
      return [{ origin: { object, path }, severity: lack.severity, message }];
    }),
  );
}
