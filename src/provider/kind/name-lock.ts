/**
 * A lock on a cluster's name in the container daemon, which all its users share. It is held while
 * the cluster is created, so the containers that appear under the name meanwhile are the holder's.
 * The lock is a volume, because its name is unique and it keeps the labels of its first creator.
 */
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { runOrThrow, runProcess } from '../../platform/process.ts';

export interface NameLock {
  readonly provider: string;
  readonly name: string;
  /** Identifies one creation of the cluster. */
  readonly lockId: string;
}

const holderLabel = 'redis-k8s-chaos/lock';
const timeoutMs = 20_000;

const volumeOf = ({ name }: NameLock) => `${name}-lock`;

/** @throws UsageError when another run holds the lock; InfrastructureError */
export async function takeLock(lock: NameLock, signal: AbortSignal): Promise<void> {
  const { provider, name, lockId } = lock;
  const args = ['volume', 'create', '--label', `${holderLabel}=${lockId}`, volumeOf(lock)];
  // For a name that is taken Docker succeeds and Podman fails, so only the label tells.
  const { stderr } = await runProcess(provider, args, { timeoutMs, signal });
  if (await holdsLock(lock, signal)) return;
  const said = stderr.toString('utf8').trim();
  if (said !== '' && !/already exists/.test(said)) {
    throw new InfrastructureError(`${provider} volume create ${volumeOf(lock)}: ${said}`);
  }
  throw new UsageError(
    `another run is creating kind cluster ${name} on this ${provider} daemon: choose another name. If that run was killed, its user's \`redis-k8s-chaos clean\` frees the name, as does \`${provider} volume rm ${volumeOf(lock)}\``,
  );
}

export async function holdsLock(lock: NameLock, signal: AbortSignal): Promise<boolean> {
  const args = ['volume', 'ls', '--quiet', '--filter', `label=${holderLabel}=${lock.lockId}`];
  const { stdout } = await runOrThrow(lock.provider, args, { timeoutMs, signal });
  return stdout.toString('utf8').split('\n').includes(volumeOf(lock));
}

/** Idempotent; leaves the lock of another holder. */
export async function releaseLock(lock: NameLock, signal: AbortSignal): Promise<void> {
  if (!(await holdsLock(lock, signal))) return;
  await runOrThrow(lock.provider, ['volume', 'rm', volumeOf(lock)], { timeoutMs, signal });
}
