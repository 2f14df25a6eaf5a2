import { describeError, InfrastructureError } from '../../../model/errors.ts';
import type { TopologyContext } from '../../context.ts';
import { type InjectedFault, recordFault } from '../../injected-fault.ts';
import { isRestarted } from '../recovery/restarted.ts';

/**
 * The time limit for one hold. A busy node may take seconds to answer, and a fault may have a hold
 * on every pod.
 */
const releaseTimeoutMs = 20_000;

/** Records what the holds measured of their dose, and releases them. */
export async function measureAndRelease(
  context: TopologyContext,
  injected: InjectedFault,
): Promise<void> {
  if (injected.progress.released) return;
  const until = AbortSignal.any([context.signal, AbortSignal.timeout(releaseTimeoutMs)]);
  await Promise.all(
    injected.holds.map(async (hold) => {
      if (!hold.measureDose) return;
      const { hit, detail } = await hold.measureDose(until).catch((error: unknown) => {
        context.signal.throwIfAborted();
        return { hit: false, detail: describeError(error) };
      });
      context.recorder.record({ kind: 'dose', faultId: injected.id, reached: hit, detail });
    }),
  );
  await releaseHolds(context, injected);
}

/** Releases all holds in the order of injection, even if one release fails. */
export async function releaseHolds(
  context: TopologyContext,
  injected: InjectedFault,
): Promise<void> {
  if (injected.holds.length === 0 || injected.progress.released) return;
  injected.progress.released = true;
  recordFault(context, injected, 'release', 'releasing the hold');
  const timeoutMs = injected.fault.releasesWithinMs ?? releaseTimeoutMs;
  const failures: Error[] = [];
  for (const [index, hold] of injected.holds.entries()) {
    // Has its own deadline, so that healing goes on when the run is aborted or another release was
    // slow.
    const signal = AbortSignal.timeout(timeoutMs);
    const anomaly = await hold.release(signal).catch((error: unknown) => {
      const why = signal.aborted ? `no answer within ${timeoutMs} ms` : describeError(error);
      failures.push(
        new InfrastructureError(
          `cannot release ${hold.what}: ${why}; run \`redis-k8s-chaos clean\` once the cluster answers`,
          { cause: error },
        ),
      );
      return null;
    });
    if (anomaly === null) continue;
    const text = `${hold.what} at the release: ${anomaly}`;
    // Once a replica has taken over, or the kubelet has restarted a silent victim, the hold has done
    // its work.
    const isOver = injected.progress.promoted || isRestarted(context, injected, index);
    if (isOver) context.recorder.record({ kind: 'note', text });
    // The fault ended before its release, so its effects prove nothing.
    else recordFault(context, injected, 'missed', text);
  }
  if (failures[0]) throw failures[0];
  const what = injected.holds.map((hold) => hold.what).join(', ');
  recordFault(context, injected, 'released', what);
}
