import { startsUnder, tooLittleMemory } from '../../expectations/capacity.ts';
import { advisedClaimGib, diskNeed } from '../../expectations/claim-size.ts';
import { mountAt } from '../../kube/resolved/mounts.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { below } from '../../kube/resolved/origin.ts';
import { bytesOf, memoryLimitBytes, quantityOf } from '../../kube/validation/quantity.ts';
import { fieldAt, valueAt } from '../../model/json-value.ts';
import { formatBytes, sizeArgument } from '../../model/size.ts';
import { raisedLimit } from '../../remedy/pod.ts';
import type { Correction } from '../../remedy/remedy.ts';
import { persistenceOf } from '../../source/server/persistence.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import { valueGoal } from '../exact-goals.ts';
import type { LintRule } from '../rule.ts';
import type { Subject } from '../subject.ts';
import { dataFlag, shardsOf } from './capacity.ts';

/** A lower CPU limit is reported. bench/results.md has the measurement and the margin. */
export const minSentinelMillicores = 100;
const advisedMillicores = 5 * minSentinelMillicores;

/** The claim or claim template of the data folder; null when the manifests do not have it. */
function dataClaimOf(server: Subject): Origin | null {
  const folder = dataFolderOf(server);
  const mount = folder === null ? null : mountAt(server.container, folder);
  if (mount?.source !== 'persistentVolumeClaim') return null;
  const name = valueIn(below(mount.origin, 'persistentVolumeClaim', 'claimName'));
  if (name === undefined) return mount.origin;
  const object = server.namespace.objects.find(
    ({ kind, metadata }) => kind === 'PersistentVolumeClaim' && metadata.name === name,
  );
  // A volume that is bound by name may be larger than the request.
  return object && !valueAt(object, ['spec', 'volumeName']) ? { object, path: [] } : null;
}

function valueIn({ object, path }: Origin): unknown {
  return fieldAt(object, path);
}

function largerClaim(origin: Origin, size: string): Correction {
  const isTemplate = origin.object.kind === 'StatefulSet';
  return {
    title: `Request a claim of ${size}`,
    goals: [valueGoal(origin, size)],
    migration: {
      reason: isTemplate ? 'volumeClaimTemplates is immutable' : 'not every volume can be expanded',
      kind: 'other',
      trap: `An existing claim grows only if you raise its own request to ${size}, and if its StorageClass has allowVolumeExpansion`,
    },
  };
}

export const resourceRules: readonly LintRule[] = [
  {
    id: 'claim-too-small',
    severity: 'warning',
    description: 'the claim cannot hold the files of a server at maxmemory during a rewrite',
    fix: { summary: 'Request a larger claim, or lower maxmemory' },
    confirm: '--data 32Mi --project-to 1Gi',
    of: 'data',
    check(server) {
      const maxBytes = settingValue(server, 'maxmemory');
      const { appendOnly, snapshots } = persistenceOf(server);
      if (!maxBytes || appendOnly === null || snapshots === null) return null;
      const claim = dataClaimOf(server);
      if (claim === null) return null;
      const origin = below(claim, 'spec', 'resources', 'requests', 'storage');
      const claimBytes = bytesOf(valueIn(origin));
      const persistence = { appendOnly, snapshots };
      const { peakBytes } = diskNeed(maxBytes, persistence);
      if (claimBytes === 0 || peakBytes <= claimBytes) return null;
      const maxMib = Math.ceil(maxBytes / 2 ** 20);
      return {
        origin,
        confirm: `${dataFlag(32, server)} --project-to ${sizeArgument(maxMib * shardsOf(server) * 2 ** 20)}`,
        message: `the claim has ${formatBytes(claimBytes)}, but at a maxmemory of ${formatBytes(maxBytes)} the files and their rewrite need ${formatBytes(peakBytes)} unless the data compresses: on a full disk the server refuses writes`,
        correction: largerClaim(origin, `${advisedClaimGib(maxBytes, persistence)}Gi`),
      };
    },
  },
  {
    id: 'memory-limit-too-low',
    severity: 'error',
    description: `the memory limit is at most ${formatBytes(tooLittleMemory)}, under which no server starts`,
    fix: { summary: 'Raise the memory limit, and write mebibytes as Mi' },
    confirm: '--provider kind --assert-only',
    of: 'both',
    check({ container }) {
      const limit = memoryLimitBytes(container.spec);
      if (startsUnder(limit)) return null;
      const origin = below(container.origin, 'resources', 'limits', 'memory');
      const unit = String(valueIn(origin)).endsWith('m')
        ? '; the suffix m means thousandths of a byte'
        : '';
      return {
        origin,
        message: `no server starts under a memory limit of ${formatBytes(limit)}${unit}`,
      };
    },
  },
  {
    id: 'sentinel-cpu-throttled',
    severity: 'warning',
    description: `a Sentinel with an exec probe has a CPU limit below ${minSentinelMillicores}m`,
    fix: { summary: "Raise or remove the Sentinel's CPU limit" },
    confirm: '--provider kind --fault master-delete',
    of: 'sentinel',
    check({ container }) {
      const origin = below(container.origin, 'resources', 'limits', 'cpu');
      const millicores = Number(quantityOf(valueIn(origin)) ?? 0n);
      if (millicores === 0 || millicores >= minSentinelMillicores) return null;
      const probes = ['livenessProbe', 'readinessProbe'];
      if (!probes.some((probe) => valueAt(container.spec, [probe, 'exec']))) return null;
      return {
        origin,
        message: `a CPU limit of ${millicores}m, which exec probes share, can stall the Sentinel: after a stall of 2 s it enters TILT mode and starts no failover for 30 s`,
        correction: ({ server }) => ({
          ...raisedLimit(server, 'cpu', `${millicores}m`, `${advisedMillicores}m`),
          title: `Raise the Sentinel's CPU limit to ${advisedMillicores}m`,
        }),
      };
    },
  },
];
