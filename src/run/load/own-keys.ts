import { describeError } from '../../model/errors.ts';
import { ledgerKey } from '../../redis/ledger-key.ts';
import type { TopologyContext } from '../context.ts';
import type { RunKeys } from './keys.ts';

/**
 * Every key that the run wrote. All of them contain the run's id; the key of a user's app is not
 * ours.
 */
export function keysOfRun(keys: RunKeys, runId: string): readonly string[] {
  const own = `rkc:${runId}:`;
  const load = keys.load.filter((key) => key.startsWith(own));
  // The probes come last, because one that was running when they were stopped may have written once
  // more.
  const clients = new Set(keys.clients.map(({ key }) => key));
  return [...load, ...load.map(ledgerKey), ...keys.canaries, ...clients, ...keys.probes];
}

/**
 * Where the servers outlive the run, our keys go with the observer's pod: so also after an
 * interruption, and by `clean`. That pod has no successor that could take them for lost.
 */
export async function armKeyCleanup(
  { observer, setup, runId }: TopologyContext,
  keys: RunKeys,
): Promise<void> {
  if (setup.observerPod !== null) await observer.setKeys(keysOfRun(keys, runId));
}

/**
 * Deletes our keys from a user's set-up after they were read; a shipped set-up is removed as a
 * whole. A key that cannot be deleted is only a note, because the evidence is complete without it.
 */
export async function removeOwnKeys(context: TopologyContext, keys: RunKeys): Promise<void> {
  const { observer, recorder, setup, runId } = context;
  if (setup.shipped || context.signal.aborted) return;
  const left: string[] = [];
  const all = keysOfRun(keys, runId);
  try {
    await observer.setProbes([]);
    await observer.setClients([]);
    for (const key of all) {
      const owner = context.topology.ownerOf(recorder.world, key);
      // UNLINK frees a long ledger in the background and does not block other commands (Redis 4.0).
      const answer = owner ? await observer.ask(owner.address, ['UNLINK', key]) : null;
      if (!answer?.ok) left.push(`${key} (${answer?.error.message ?? 'nobody owns it'})`);
    }
  } catch (error) {
    left.push(describeError(error));
  }
  const text =
    left.length === 0
      ? `our ${all.length} keys rkc:${runId}:… were deleted`
      : `not all of our keys rkc:${runId}:… could be deleted: ${left.join(', ')}`;
  recorder.record({ kind: 'note', text });
}
