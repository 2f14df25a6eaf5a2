import { InfrastructureError } from '../../model/errors.ts';
import { runProcess } from '../../platform/process.ts';
import { type DiskAction, diskScript } from '../disk.ts';
import { type StalledDisk, startStall } from '../disk-stall.ts';
import type { Undo, UndoLog } from '../provider.ts';

const thawTimeoutMs = 20_000;

/**
 * Finds the loop device by the name of its image, mounts it a second time and acts on that mount.
 * The node dies with the tool, and a disk stays frozen even when its last mount is gone. The open
 * descriptor keeps the kernel from giving the device to another image.
 */
const onDevice = `set -e
for file in $(grep -lsF "/$1.disk" /sys/block/loop*/loop/backing_file); do
  device=/dev/$(echo "$file" | cut -d/ -f4)
  exec 3<"$device"
  image=$(grep -sF "/$1.disk" "$file") || continue
  mount -t tmpfs tmpfs /run
  mkdir /run/disk
  mount -t ext4 "$device" /run/disk
  exec perl -e "$2" "$3" /run/disk "$image" "$4"
done
echo "the claim has no disk that this run made" >&2`;

/** A claim's uid is random, so no other image has its name. */
function commandFor(claimUid: unknown, action: DiskAction, seconds = 0): [string, ...string[]] {
  if (typeof claimUid !== 'string' || !/^[0-9a-f-]{36}$/.test(claimUid)) {
    throw new InfrastructureError(`not the uid of a claim: ${JSON.stringify(claimUid)}`);
  }
  const shell = ['sh', '-c', onDevice, 'rkc-disk', claimUid, diskScript, action, String(seconds)];
  return ['unshare', '--mount', '--propagation', 'private', ...shell];
}

/** Freezes a claim's disk from outside the node. */
export async function freezeDisk(
  claimUid: string,
  healAfterMs: number,
  undo: UndoLog,
  signal: AbortSignal,
): Promise<StalledDisk> {
  const command = commandFor(claimUid, 'freeze', Math.ceil(healAfterMs / 1000));
  const record = { kind: 'frozen-disk', claimUid };
  const undoId = await undo.record(record);
  const ensureThawed = async (during: AbortSignal) => {
    await undoFrozenDisk(record, during);
    await undo.done(undoId);
  };
  return startStall(command, { PATH: process.env.PATH }, ensureThawed, signal);
}

/** Idempotent: a disk that was thawed has gone with its node. */
export async function undoFrozenDisk(undo: Undo, signal: AbortSignal): Promise<void> {
  const [command, ...args] = commandFor((undo as { claimUid?: unknown }).claimUid, 'thaw');
  const { exitCode, stderr } = await runProcess(command, args, {
    timeoutMs: thawTimeoutMs,
    signal,
  });
  if (exitCode !== 0)
    throw new InfrastructureError(`cannot thaw a disk: ${stderr.toString().trim()}`);
}
