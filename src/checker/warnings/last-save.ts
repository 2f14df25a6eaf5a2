/** The warning about a Deployment's new server that starts before the old one has saved. */

import { reportedPersistence } from '../../model/directives.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { waitForOldPod } from '../../remedy/storage.ts';
import { allowsAnyLoss } from '../data/allowed-loss.ts';
import { inWorkload } from '../fixes/advice.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import type { Occurrence, WarningEntry } from './warning.ts';

/** The run's small data set is saved before a new pod starts, so a pass says little about more data. */
function mastersRacingLastSave(run: RunIndex, findings: readonly Finding[]): readonly Occurrence[] {
  const hasLostData = findings.some(({ id, verdict }) => id === 'data-kept' && verdict === 'fail');
  if (hasLostData || allowsAnyLoss(run)) return [];
  const ofDeployments = new Set(
    ofKind(run.events, 'pod').flatMap(({ pod }) =>
      pod.owner?.kind === 'ReplicaSet' ? pod.name : [],
    ),
  );
  return ofKind(run.events, 'server-profile').flatMap(({ pod, master, settings, container }) => {
    const { appendOnly, snapshots } = reportedPersistence(settings);
    const hasOnlySnapshots = snapshots && appendOnly === false;
    if (!master || !hasOnlySnapshots || !container?.dataClaim || !ofDeployments.has(pod)) return [];
    return {
      message:
        "With more data, a Deployment's new server can start before the old one has saved, and lose writes, unless the claim is ReadWriteOncePod. Test your size with --data",
      evidence: [`${pod} writes only snapshots to claim ${container.dataClaim}`],
    };
  });
}

export const replacementBeforeSave = {
  summary: 'a master in a Deployment keeps its data on a claim by snapshots alone',
  detect: mastersRacingLastSave,
  fix: {
    summary:
      'Run the server in a StatefulSet with the same claim, which waits for the old pod to end; the strategy Recreate waits only in a rollout',
    remedy: waitForOldPod,
    at: inWorkload,
  },
} satisfies WarningEntry;
