import type { FaultTarget, HoldMode } from '../../model/fault.ts';
import { systemClock } from '../../platform/clock.ts';
import type { Capability } from '../../provider/provider.ts';
import type { Hold, Injection } from '../fault.ts';

const releaseTimeoutMs = 10_000;

/** What every delete needs of a provider. */
export const deleteNeeds = (hold: HoldMode): readonly Capability[] =>
  hold === 'auto' ? ['hold'] : [];

/**
 * Deletes all targets. When they are held, the first is deleted alone: a StatefulSet that cannot
 * have two held pods then refuses before more are gone. Either all stay held or none: when one
 * cannot be deleted, the others are released.
 * @param firstLagMs deletes the first target last, so long after the others
 */
export async function deletePods(
  { provider, targets, hold, graceSeconds, ownerAway = false, besideOthers, signal }: Injection,
  firstLagMs?: number,
): Promise<readonly Hold[]> {
  const deleteOne = async (target: FaultTarget): Promise<Hold | null> => {
    const pod = { name: target.pod, uid: target.uid };
    const options = {
      graceSeconds,
      hold: hold === 'auto',
      ownerAway,
      ...(besideOthers && { besideOthers }),
    };
    const held = await provider.deletePod(pod, options, signal);
    return (
      held && {
        what: `pod ${held.pod}`,
        release: async (until) => {
          await provider.release(held, until);
          return null;
        },
      }
    );
  };
  const [first, ...others] = targets;
  if (!first) return [];
  const firstAlone = hold === 'auto';
  const earliest = firstLagMs ? others : firstAlone ? [first] : targets;
  const settled = await Promise.allSettled(earliest.map(deleteOne));
  if (settled.every(({ status }) => status === 'fulfilled')) {
    if (firstLagMs)
      settled.unshift(
        ...(await Promise.allSettled([
          systemClock.sleep(firstLagMs, signal).then(() => deleteOne(first)),
        ])),
      );
    else if (firstAlone) settled.push(...(await Promise.allSettled(others.map(deleteOne))));
  }
  const holds = settled.flatMap((result) =>
    result.status === 'fulfilled' ? (result.value ?? []) : [],
  );
  const failed = settled.find((result) => result.status === 'rejected');
  if (!failed) return holds;
  const until = AbortSignal.timeout(releaseTimeoutMs);
  // What cannot be released now is still in the journal, and the provider tries again when it ends.
  await Promise.allSettled(holds.map((held) => held.release(until)));
  throw failed.reason;
}
