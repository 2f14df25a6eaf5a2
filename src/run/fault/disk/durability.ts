import { syncedWithinMs } from '../../../expectations/durability.ts';
import { type Asker, persistenceInfo, readDurability } from '../../../fault/server/persistence.ts';
import { UnsuitableFaultError } from '../../../model/errors.ts';
import type { FaultTarget } from '../../../model/fault.ts';
import { serversUnderTest } from '../../../source/places.ts';
import { persistenceOf } from '../../../source/server/persistence.ts';
import type { TopologyContext } from '../../context.ts';
import type { AimedFault } from '../../injected-fault.ts';
import { requireDiskWrites, save } from './save.ts';

/** The load goes on for this long after a save, well beyond what `everysec` may lose. */
const unsavedMs = 5000;

/** @throws UnsuitableFaultError for a server that saves nothing, or not to a claim */
async function requireDurability(
  context: TopologyContext,
  asker: Asker,
  { fault }: AimedFault,
  target: FaultTarget,
): ReturnType<typeof readDurability> {
  const durability = await readDurability(asker, target);
  if (!durability.appendOnly && !durability.save) {
    const snapshots = durability.save === null ? 'does not answer CONFIG GET save' : 'no save rule';
    throw new UnsuitableFaultError(
      `${fault.name} needs a server that saves its data; ${target.pod} has no append-only file and ${snapshots}`,
    );
  }
  dataClaimOf(context, target);
  return durability;
}

/** @throws UnsuitableFaultError for a master that would not notice a fault of its disk */
export async function requireWrittenDisks(
  context: TopologyContext,
  asker: Asker,
  aimed: AimedFault,
): Promise<void> {
  for (const target of mastersAmong(aimed.targets)) {
    const durability = await requireDurability(context, asker, aimed, target);
    await requireDiskWrites(context, asker, target, durability);
  }
}

/**
 * Asks the masters how they keep their data. One that does not sync by itself saves once, as a
 * server in production has done. Otherwise it could lose everything within its promise, and a pass
 * would not show that its files load.
 */
export async function recordDurability(
  context: TopologyContext,
  asker: Asker,
  aimed: AimedFault,
): Promise<void> {
  const { id, targets } = aimed;
  for (const target of mastersAmong(targets)) {
    const durability = await requireDurability(context, asker, aimed, target);
    const withinMs = syncedWithinMs(durability);
    const saved =
      withinMs === null ? await save(context, asker, target, durability) : { savedUs: null };
    // What was written before the load must be older than anything that may be lost.
    await context.clock.sleep(withinMs ?? unsavedMs, context.signal);
    const now = await readDurability(asker, target);
    context.recorder.record({ kind: 'durability', faultId: id, uid: target.uid, ...now, ...saved });
  }
}

/**
 * Records from when on a lone server with only save rules may lose writes in a crash. It saves first,
 * as before a power loss, so that a pass shows that its snapshot loads. Without a rule the settings
 * promise no snapshot, so nothing is recorded and nothing may be lost.
 * @throws UnsuitableFaultError when neither that save nor an earlier fault can leave a snapshot
 */
export async function recordLastSnapshot(
  context: TopologyContext,
  asker: Asker,
  { id, targets }: AimedFault,
): Promise<void> {
  const { plan, recorder, clock, signal } = context;
  if (plan.assert.loss !== 'window') return;
  for (const target of mastersAmong(targets)) {
    const durability = await readDurability(asker, target);
    const hasRules = durability.save === null ? mayDeclareRules(context) : durability.save !== '';
    if (durability.appendOnly || !hasRules) continue;
    const saved = await save(context, asker, target, durability).catch((error: unknown) => {
      if (id === 'f1' || !(error instanceof UnsuitableFaultError)) throw error;
      return null;
    });
    if (saved) await clock.sleep(unsavedMs, signal);
    const last = saved ?? { savedUs: await lastSaveUs(context, asker, target) };
    recorder.record({ kind: 'durability', faultId: id, uid: target.uid, ...durability, ...last });
  }
}

/** Where the server hides its save rules, its files decide. */
function mayDeclareRules({ setup }: TopologyContext): boolean {
  const servers = serversUnderTest(setup).filter(({ kind }) => kind === 'data');
  return servers.length === 0 || servers.some((one) => persistenceOf(one).snapshots !== false);
}

/** When the last snapshot began, or else the server started. A server that we can kill has our clock. */
async function lastSaveUs(
  { recorder, clock }: TopologyContext,
  asker: Asker,
  target: FaultTarget,
): Promise<number | null> {
  const info = await persistenceInfo(asker, target);
  // The duration is rounded down, and is -1 without a snapshot.
  const tookSeconds = Number(info.get('rdb_last_bgsave_time_sec')) + 1;
  const ageMs = clock.wallMs() - (Number(info.get('rdb_last_save_time')) - tookSeconds) * 1000;
  return Number.isNaN(ageMs) ? null : Math.round(recorder.nowUs() - ageMs * 1000);
}

/** Records whether the masters' disks dropped unsynced bytes, once their power is back. */
export async function recordDroppedBytes(
  context: TopologyContext,
  { id, targets }: AimedFault,
): Promise<void> {
  const { provider, recorder, signal } = context;
  for (const target of mastersAmong(targets)) {
    const proof = await provider.powerLossProof?.(dataClaimOf(context, target), signal);
    if (proof)
      recorder.record({
        kind: 'unsynced-bytes',
        faultId: id,
        uid: target.uid,
        dropped: proof.hit,
        detail: proof.detail,
      });
  }
}

/** @throws UnsuitableFaultError when no claim is known to hold the target's data directory */
export function dataClaimOf({ recorder }: TopologyContext, { pod }: FaultTarget): string {
  const profile = recorder.events
    .filter((event) => event.kind === 'server-profile')
    .findLast((event) => event.pod === pod);
  if (profile?.container?.dataClaim) return profile.container.dataClaim;
  const dir = profile?.settings.dir;
  throw new UnsuitableFaultError(
    `a disk fault needs a server that saves its data to a claim; ${dir ? `no claim holds ${dir} of ${pod}` : `${pod} does not answer CONFIG GET dir`}`,
  );
}

function mastersAmong(targets: readonly FaultTarget[]): readonly FaultTarget[] {
  return targets.filter(({ role }) => role === 'master');
}
