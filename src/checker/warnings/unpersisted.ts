/** Masters that may restart without data, unless a fault has shown what that does to the replicas. */

import { findFault, traitsOf } from '../../fault/catalogue.ts';
import { reportedPersistence } from '../../model/directives.ts';
import { defaultFault, masteredShard, masteredShards } from '../../model/fault.ts';
import { isShipped } from '../../model/plan.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { losesDataOnRestart } from '../../topology/fault-list.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { faultsThatPassed } from './detectors.ts';
import type { Occurrence } from './warning.ts';

/** The flags of the fault that would show the pod's risk; null if the run had that fault. */
function missingTest(run: RunIndex, pod: string): string | null {
  const unheld = run.faults.filter(
    ({ held, landing, targets }) =>
      !held && landing?.landed && targets.some((target) => masteredShard(target) !== null),
  );
  const profile = ofKind(run.events, 'server-profile').find((one) => one.pod === pod);
  // A graceful stop saves a snapshot, and a crash keeps the pod's volumes, so neither shows the other's loss.
  if (profile && reportedPersistence(profile.settings).appendOnly === false) {
    if (!unheld.some((one) => traitsOf(one).losses === 'sudden-death'))
      return '--fault process-kill';
    if (profile.container?.dataClaim) return null;
  }
  return unheld.some((one) => findFault(one.name).shownBy === 'uid-gone') ? null : '--hold none';
}

function risksIn(run: RunIndex, faults: readonly IndexedFault[]): readonly Occurrence[] {
  return faults.flatMap(({ id, targets }) => {
    const master = targets.find(
      (target) => masteredShard(target) !== null && losesDataOnRestart(run.events, id, target.uid),
    );
    const flags = master && missingTest(run, master.pod);
    if (!master || !flags) return [];
    return {
      message: `A master may restart without all of its data. If it returns before a replica is promoted, its replicas copy that loss. Run with ${flags} to test it`,
      evidence: [
        `before fault ${id}, ${master.pod} did not persist all of its data to a volume that outlives the pod`,
      ],
    };
  });
}

/** The failovers of a run that let no master return early. */
function heldFailovers(run: RunIndex, findings: readonly Finding[]): readonly IndexedFault[] {
  if (run.faults.some(({ held, hold }) => !held && hold === 'none')) return [];
  return faultsThatPassed('promotion', run, findings).filter(({ held }) => held);
}

/** Also where nothing promotes a replica. */
function replicatedDeletes({ plan, faults }: RunIndex): readonly IndexedFault[] {
  if (plan.assert.loss === 'any' || isShipped(plan.setup)) return [];
  return faults.filter(
    (fault) =>
      fault.name === defaultFault &&
      fault.expectation.shards.some(
        ({ name, members }) => members.length > 1 && masteredShards(fault.targets).includes(name),
      ),
  );
}

export function unpersistedMasters(
  run: RunIndex,
  findings: readonly Finding[],
): readonly Occurrence[] {
  return risksIn(run, [...heldFailovers(run, findings), ...replicatedDeletes(run)]);
}
