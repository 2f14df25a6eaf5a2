import { InfrastructureError } from '../../model/errors.ts';
import { stateDir } from '../../platform/state-dir.ts';
import { clusterPrefix } from '../../provider/kind/cluster.ts';
import { openReusedKind, type ReuseOptions } from '../../provider/kind/reuse.ts';
import type { Provider, Undo } from '../../provider/provider.ts';
import { claimJournal, findJournals, journalDir, markUndone } from '../undo/journal.ts';
import { executeUndo } from '../undo/undo.ts';

/**
 * Opens the kind cluster of `--reuse-cluster`. Its undo is in a journal of its own in the user's
 * state folder. So `clean` finds it, while the Action's post step, which reads only the run's
 * journal in a folder that ends with the job, leaves it.
 * @throws InfrastructureError while another run has the cluster
 */
export async function openReusedCluster(
  name: string,
  options: Omit<ReuseOptions, 'clusterName' | 'clusterJournal' | 'settleDeadRuns'>,
): Promise<Provider> {
  const clusterName = name.startsWith(clusterPrefix) ? name : `${clusterPrefix}${name}`;
  const clusterJournal = claimJournal(journalDir(stateDir()), clusterName, options.runId);
  if ('heldBy' in clusterJournal) {
    throw new InfrastructureError(
      `kind cluster ${clusterName} is in use by ${clusterJournal.heldBy}, and the faults of two runs would disturb each other: wait for it, or give --reuse-cluster another name`,
    );
  }
  try {
    return await openReusedKind({
      ...options,
      clusterName,
      clusterJournal,
      stateDir: stateDir(),
      settleDeadRuns: () => settleDeadRuns(options.stateDir, clusterName, options.signal),
    });
  } catch (error) {
    clusterJournal.close();
    throw error;
  }
}

/**
 * Carries out what dead runs left to undo in a cluster that has been deleted. Otherwise the timer of
 * a node fault, or a later `clean`, would act on the node of the same name in its successor.
 */
export async function settleDeadRuns(
  runsStateDir: string,
  clusterName: string,
  signal: AbortSignal,
): Promise<void> {
  const isInside = ({ node, context }: Undo) =>
    context === `kind-${clusterName}` ||
    String(node).replace(/-(control-plane|worker\d*)$/, '') === clusterName;
  // The Action keeps its journals apart from those of the command line.
  const folders = [...new Set([runsStateDir, stateDir()])];
  for (const journal of folders.flatMap((folder) => findJournals(journalDir(folder)))) {
    const inside = journal.ownerAlive ? [] : journal.pending.filter(({ undo }) => isInside(undo));
    for (const { undo } of inside) await executeUndo(undo, signal);
    if (inside.length > 0) markUndone(journal, new Set(inside.map(({ id }) => id)));
  }
}
