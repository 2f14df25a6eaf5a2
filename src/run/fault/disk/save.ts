import {
  type Asker,
  type Info,
  isForbidden,
  isSaving,
  persistenceInfo,
  refusalOf,
} from '../../../fault/server/persistence.ts';
import { DeadlineError, InfrastructureError, UnsuitableFaultError } from '../../../model/errors.ts';
import type { Durability } from '../../../model/event/disk.ts';
import type { FaultTarget } from '../../../model/fault.ts';
import type { TopologyContext } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';

const saveTimeoutMs = 120_000;
/** The longest save rule that the run waits for. A full disk must show within a minute. */
const longestRuleSeconds = 30;
const ownSnapshotTimeoutMs = longestRuleSeconds * 1000 + 10_000;

interface Save {
  /** The time up to which every write should be on disk, µs since run start. */
  readonly savedUs: number;
  readonly saveFailed: boolean;
}

/**
 * Sees the server through one snapshot or rewrite. One that fails is evidence, and no error.
 * @throws UnsuitableFaultError when the run may not ask for one, and none comes by itself
 */
export async function save(
  context: TopologyContext,
  asker: Asker,
  target: FaultTarget,
  durability: Durability,
): Promise<Save> {
  const [command, status] = durability.appendOnly
    ? ['BGREWRITEAOF', 'aof_last_bgrewrite_status']
    : ['BGSAVE', 'rdb_last_bgsave_status'];
  const wait = { what: `${target.pod} to save its data`, timeoutMs: saveTimeoutMs, everyMs: 100 };
  const { askedUs, refusal } = await waitExcludingStalls(context, wait, async () => {
    const askedUs = context.recorder.nowUs();
    const refusal = await refusalOf(asker, target, command);
    return refusal?.includes('in progress')
      ? { done: false, seen: refusal }
      : { done: true, value: { askedUs, refusal } };
  });
  if (refusal !== null && isForbidden(refusal)) {
    if (!durability.appendOnly) return ownSnapshot(context, asker, target, durability, refusal);
    throw new UnsuitableFaultError(
      `a power loss needs a rewrite to count from; allow BGREWRITEAOF in the tested set-up, or set appendfsync everysec (${refusal.trim()})`,
    );
  }
  const info = await waitExcludingStalls<Info>(context, wait, async () => {
    const value = await persistenceInfo(asker, target);
    return isSaving(value) ? { done: false, seen: 'it is saving' } : { done: true, value };
  });
  const saveFailed = info.get(status) === 'err';
  if (refusal !== null && !saveFailed) throw new InfrastructureError(refusal);
  return { savedUs: askedUs, saveFailed };
}

/** @throws UnsuitableFaultError when nothing would make the server write to a full disk */
export async function requireDiskWrites(
  context: TopologyContext,
  asker: Asker,
  target: FaultTarget,
  durability: Durability,
): Promise<void> {
  if (durability.appendOnly) return;
  // A server that allows the command answers with a syntax error, and saves nothing.
  const refusal = await refusalOf(asker, target, 'BGSAVE', 'no-such-option');
  if (refusal !== null && isForbidden(refusal)) {
    await ownSnapshot(context, asker, target, durability, `${target.pod} does not allow BGSAVE`);
  }
}

/** Waits for a snapshot by a save rule. It began after the last poll that found the server idle. */
async function ownSnapshot(
  context: TopologyContext,
  asker: Asker,
  target: FaultTarget,
  { save: rules }: Durability,
  refusal: string,
): Promise<Save> {
  const unsuitable = new UnsuitableFaultError(
    `this fault needs a snapshot, and save "${rules}" makes none within ${longestRuleSeconds} s; allow BGSAVE in the tested set-up, or add the rule save 10 1 (${refusal.trim()})`,
  );
  const periods = (rules ?? '').split(' ').filter((_, at) => at % 2 === 0);
  if (periods.every((seconds) => Number(seconds) > longestRuleSeconds)) throw unsuitable;
  const what = `${target.pod} to take a snapshot by itself`;
  const wait = { what, timeoutMs: ownSnapshotTimeoutMs, everyMs: 100 };
  let idle: { readonly atUs: number; readonly lastSave: string | undefined } | null = null;
  return waitExcludingStalls<Save>(context, wait, async () => {
    const atUs = context.recorder.nowUs();
    const info = await persistenceInfo(asker, target);
    const lastSave = info.get('rdb_last_save_time');
    const saveFailed = info.get('rdb_last_bgsave_status') === 'err';
    if (idle && (saveFailed || lastSave !== idle.lastSave)) {
      return { done: true, value: { savedUs: idle.atUs, saveFailed } };
    }
    if (!isSaving(info)) idle = { atUs, lastSave };
    return { done: false, seen: 'no new snapshot' };
  }).catch((error: unknown) => {
    throw error instanceof DeadlineError ? unsuitable : error;
  });
}
