/** Rules that compare whole releases, where no one server has a counterpart to compare with. */

import { isDeepStrictEqual } from 'node:util';
import { objectName } from '../../kube/manifest-source.ts';
import { destructiveWorkloads } from '../../source/select/destructive.ts';
import { evictionPolicy, hasDataVolume, persistenceOf } from '../../source/server/persistence.ts';
import type { LintedRelease, ReleaseProblem, ReleaseRule } from '../rule.ts';
import { whenOnlyCopy } from '../severity.ts';
import { oneSidedPasswords } from './changed-password.ts';
import { blockedClients, removedServices } from './lost-access.ts';
import { missingClaims } from './missing-claims.ts';
import { refusedChanges } from './refused-changes.ts';
import { removedSources } from './removed-sources.ts';
import {
  lowerDurability,
  lowerMemoryLimit,
  orphanedValues,
  overlapOnClaim,
} from './replacement.ts';
import { claimsLeftBehind, movedFolders, removedLastCopy } from './stranded-data.ts';

export const lastCopyRuleId = 'last-copy-removed';

function addedDestruction(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const old = destructiveWorkloads(previous);
  const known = new Map(old.map((one) => [objectName(one.workload), one]));
  const servers = previous.servers.filter(({ kind }) => kind === 'data');
  // What the release before empties too is not kept.
  const keepsData =
    !old.some(({ empties }) => empties) &&
    servers.some(
      (one) => hasDataVolume(one) && persistenceOf(one).acrossStop === true && !evictionPolicy(one),
    );
  return destructiveWorkloads(release)
    .filter(({ workload, effect, empties }) => {
      const was = known.get(objectName(workload));
      return !isDeepStrictEqual(was?.effect, effect) || (empties && !was?.empties);
    })
    .map(({ workload, empties, effect: { commands, schedule } }) => ({
      origin: { object: workload, path: ['metadata', 'name'] },
      severity: empties && keepsData ? 'error' : 'warning',
      message: `it now sends ${commands.join(' and ')} to Redis${schedule ? ` on the schedule ${schedule}` : ''}${release.objects.includes(workload) ? '' : `; a run leaves it out unless you add --include ${workload.kind}/${workload.metadata.name}`}`,
    }));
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
    severity: {
      errorWhen:
        'its command connects to a server that saves to a claim and has no allkeys eviction policy, and flushes all keys or database 0, which nothing did before',
    },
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
