import { describeError, UsageError } from '../../model/errors.ts';
import { quantity, wasOrWere } from '../../model/text/quantity.ts';
import { deleteCommands, isUnavailable, keyPrefixOf } from '../../redis/run-keys.ts';
import type { TopologyContext } from '../context.ts';
import { removeDataSet, type ShardData } from '../data/fill.ts';
import { keysOfRun, type RunKeys } from '../keys.ts';
import { keysUndoOf } from '../undo/redis-keys.ts';

/** How a deletion went. */
interface Deletion {
  /** The commands that the server denies or does not have, each with its reply. */
  readonly refusals: readonly string[];
  /** Any other error. */
  readonly error: string | null;
}

/**
 * To be called before any key is written: tries to delete one on each master, and records the undo
 * for the keys of an existing set-up.
 * @throws UsageError when an existing set-up would let us delete none
 */
export async function prepareKeyRemoval(context: TopologyContext): Promise<void> {
  const { plan, setup, topology, recorder, runId, progress } = context;
  if (setup.shipped) return;
  const names = topology
    .shards(recorder.world)
    .map(({ name }) => topology.keyFor(`${keyPrefixOf(runId)}none:`, name));
  const trials = await Promise.all(names.map((name) => deleteKey(context, name)));
  const [{ refusals = [] } = {}] = trials.toSorted((a, b) => b.refusals.length - a.refusals.length);
  const refused = refusals.join('; ');
  if (refusals.length === deleteCommands.length) {
    if (plan.setup.existing) {
      throw new UsageError(
        `the run could not delete its keys from your Redis (${refused}). Nothing was written; allow UNLINK or DEL on the keys ~rkc:* ~{rkc:*, or name a user that may: --auth-user NAME`,
      );
    }
    progress.say(`our keys cannot be deleted (${refused}); they stay until the set-up is removed`);
  } else if (refusals.length > 0) progress.say(`our keys will be deleted with DEL (${refused})`);
  const undo = keysUndoOf(context);
  if (undo !== null) await context.keyCleanup?.arm(undo);
}

/**
 * Deletes our keys by name from a user's set-up after they were read; a shipped set-up is removed as
 * a whole. What remains is decided at the end of the run (undo/key-cleanup.ts).
 * @param audited whether the run got through its final read
 */
export async function removeOwnKeys(
  context: TopologyContext,
  keys: RunKeys,
  data: readonly ShardData[],
  audited: boolean,
): Promise<void> {
  const { observer, recorder, setup, runId, plan } = context;
  if (setup.shipped || context.signal.aborted) return;
  const errors = new Set<string>();
  const all = keysOfRun(keys);
  try {
    await observer.setProbes([]);
    await observer.setClients([]);
    for (const key of all) {
      const { refusals, error } = await deleteKey(context, key);
      if (error !== null) errors.add(error);
      if (refusals.length === deleteCommands.length) errors.add(refusals.join('; '));
    }
    for (const error of await removeDataSet(context, data)) errors.add(error);
  } catch (error) {
    errors.add(describeError(error));
  }
  const failure = errors.size === 0 ? null : [...errors].slice(0, 3).join('; ');
  // BullMQ names a key for each job, and consumers that were not stopped create their queue again.
  const { workload } = plan.load;
  const complete = workload !== 'bullmq' && (audited || workload !== 'queue');
  const hadOwnApp = setup.app.own || setup.clientAccess !== undefined;
  context.keyCleanup?.report({ failure, complete, hadOwnApp });
  const text =
    failure === null
      ? `our ${quantity(all.length, 'key')} ${keyPrefixOf(runId)}… ${wasOrWere(all.length)} deleted`
      : `not all of our keys ${keyPrefixOf(runId)}… could be deleted: ${failure}`;
  recorder.record({ kind: 'note', text });
}

async function deleteKey(
  { topology, recorder, observer }: TopologyContext,
  key: string,
): Promise<Deletion> {
  const refusals: string[] = [];
  const owner = topology.ownerOf(recorder.world, key);
  if (owner === null) return { refusals, error: `${key} has no owner` };
  for (const command of deleteCommands) {
    const answer = await observer.ask(owner.address, [command, key]);
    if (answer.ok) break;
    const { message } = answer.error;
    if (!isUnavailable(message)) return { refusals, error: `${owner.pod.name}: ${message}` };
    refusals.push(`${command}: ${message.replace(/, with args beginning.*/, '')}`);
  }
  return { refusals, error: null };
}
