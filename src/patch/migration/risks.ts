/** Why a patch cannot simply be rolled out where Redis already runs. */
import { isDeepStrictEqual } from 'node:util';
import { objectName } from '../../kube/manifest-source.ts';
import { valueAt } from '../../model/json-value.ts';
import type { Correction, Hazard } from '../../remedy/remedy.ts';
import { hasDataVolume, mayOutlivePod } from '../../source/server/persistence.ts';
import type { MadeChange } from '../ports.ts';
import type { ServerChange } from './servers.ts';

export interface Risk extends Hazard {
  /** Empty where the risk is not known to lie with certain workloads. */
  readonly workloads: readonly string[];
}

/** A finding of lint's comparison of the old objects with the patched ones. */
export interface Comparison {
  readonly id: string;
  readonly isError: boolean;
  readonly message: string;
  /** Kind and name. */
  readonly object: string;
}

/** These settings say where a server looks for its files. */
const fileSettings = [
  'dir',
  'dbfilename',
  'appendfilename',
  'appenddirname',
  'cluster-config-file',
];

export function migrationOf({ migration, goals = [] }: Correction): Hazard | undefined {
  const moved = goals
    .filter((goal) => goal.kind === 'setting')
    .find(({ name }) => fileSettings.includes(name));
  if (!moved || migration?.kind === 'other') return migration;
  const reason = `with another ${moved.name}, a server does not find its old files`;
  return { reason, ...migration, kind: 'files-left-behind' };
}

/** A change of a shared file is for several workloads. */
export function changedWorkloads({ proposals }: MadeChange): readonly string[] {
  return [...new Set(proposals.map(({ workload }) => workload))];
}

/** The comparing rules whose finding a migration answers. */
export const hazardOfRule: Readonly<Record<string, Hazard['kind']>> = {
  'immutable-field-changed': 'immutable-field',
  'data-folder-changed': 'files-left-behind',
  'claims-left-behind': 'files-left-behind',
  'appendonly-switched-on': 'append-only',
};

/** What the remedies state, and what only the comparison shows, as for a chart's side effect. */
export function risksOf(
  changes: readonly MadeChange[],
  comparisons: readonly Comparison[],
): readonly Risk[] {
  const stated = changes.flatMap((change): Risk[] => {
    const [hazard, workloads] = [migrationOf(change.correction), changedWorkloads(change)];
    return hazard
      ? [{ ...hazard, workloads, reason: `${workloads.join(', ')}: ${hazard.reason}` }]
      : [];
  });
  const compared = comparisons.flatMap(({ id, message, object }): Risk[] => {
    const kind = hazardOfRule[id];
    if (kind === undefined) return [];
    const [objectKind, name = ''] = object.split(' ');
    const workloads = objectKind === 'StatefulSet' || objectKind === 'Deployment' ? [name] : [];
    const reason = `${object}: ${message}`;
    if (kind === 'immutable-field' && workloads.length === 0) {
      const trap = `The ${object} has to be deleted and created anew, and is missing in between`;
      return [{ kind: 'other', reason, trap, workloads }];
    }
    // A migration that restores the data creates the workload and its files anew.
    const isStated = stated.some(
      (one) =>
        [kind, 'files-left-behind'].includes(one.kind) &&
        workloads.every((workload) => one.workloads.includes(workload)),
    );
    return isStated ? [] : [{ kind, reason, workloads }];
  });
  return [...stated, ...compared];
}

export const endsWithPod = 'the rollout replaces the only server, whose data ends with its pod';

export function getsNewPods({ before, after }: ServerChange): boolean {
  const [old, next] = [before, after].map(({ server: { workload } }) => [
    objectName(workload),
    valueAt(workload, ['spec', 'template']),
  ]);
  return !isDeepStrictEqual(old, next);
}

/**
 * The servers that the patch restarts without their data. A changed ConfigMap counts too, because only
 * a restart brings it into force.
 * @param isRolloutTested a run decides whether a failover saves the data
 */
export function emptiedServers(
  servers: readonly ServerChange[],
  changes: readonly MadeChange[],
  isRolloutTested: boolean,
): readonly Risk[] {
  const reconfigured = changes
    .filter(({ correction }) => correction.goals?.some(({ kind }) => kind === 'setting'))
    .flatMap(changedWorkloads);
  const hasSentinels = servers.some(({ before }) => before.facts.kind === 'sentinel');
  return servers.flatMap((change): Risk[] => {
    const {
      name,
      isAlone,
      before: { server, facts },
    } = change;
    if (facts.kind !== 'data' || !(getsNewPods(change) || reconfigured.includes(name))) return [];
    if (mayOutlivePod(server)) return [];
    const hasVolume = hasDataVolume(server);
    const risk = {
      kind: hasVolume ? 'pod-replaced' : 'files-left-behind',
      workloads: [name],
    } as const;
    if (isAlone) return [{ ...risk, reason: `${name}: ${endsWithPod}` }];
    const isSpared =
      hasSentinels || facts.nodesConf
        ? isRolloutTested
        : server.setting('replicaof').state === 'set';
    const reason = `${name}: the rollout restarts a master that keeps no data, and no run has shown that a replica takes over first`;
    return isSpared ? [] : [{ ...risk, reason }];
  });
}
