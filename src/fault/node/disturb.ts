import { InfrastructureError, UnfitTargetError } from '../../model/errors.ts';
import type { FaultTarget } from '../../model/fault.ts';
import type { Disturbance } from '../../provider/disturbance.ts';
import type { Timing } from '../../topology/topology.ts';
import type { Hold, Injection, Peer } from '../fault.ts';

const releaseTimeoutMs = 10_000;

/**
 * How long a disturbance lasts without a hold: half the failure detection timeout, so no failover
 * should start.
 */
export const halfTimeoutMs = ({ silenceMs }: Pick<Timing, 'silenceMs'>): number => silenceMs / 2;

/** Disturbs every target from its node. When one fails, those already disturbed are healed. */
export async function disturbAll(
  injection: Injection,
  disturbanceOf: (target: FaultTarget) => Disturbance,
): Promise<readonly Hold[]> {
  const { provider, targets, faultId, healAfterMs, signal } = injection;
  const holds: Hold[] = [];
  try {
    for (const target of targets) {
      if (!provider.disturb) {
        throw new InfrastructureError(
          `${provider.name} has no access to the node of ${target.pod}`,
        );
      }
      const pod = { name: target.pod, uid: target.uid };
      const how = disturbanceOf(target);
      const disturbed = await provider.disturb(pod, how, { faultId, healAfterMs }, signal);
      holds.push({
        what: `pod ${target.pod}`,
        proof: (until) => disturbed.proof(until),
        release: async (until) => {
          // If the kubelet restarted the container meanwhile, the new process is not paused.
          const proof = how.how === 'pause' ? await disturbed.proof(until) : null;
          if (!(await disturbed.heal(until))) return 'it had healed before';
          return proof === null || proof.hit ? null : proof.detail;
        },
      });
    }
    return holds;
  } catch (error) {
    const until = AbortSignal.timeout(releaseTimeoutMs);
    await Promise.allSettled(holds.map((held) => held.release(until)));
    throw error;
  }
}

/** For a hold whose proof counts from its start, so that at its end it proves the whole dose. */
export function provenAgain(hold: Hold): Hold {
  return { ...hold, ...(hold.proof && { measureDose: hold.proof }) };
}

/** Proof of a cut: the data port of every target is tried from one of the other servers. */
export function cutFromPeers(
  injection: Injection,
  target: FaultTarget,
): Extract<Disturbance, { how: 'cut' }> {
  const others = requirePeers(injection, target);
  const [{ pod }] = others;
  const from = [...new Set(others.map((peer) => peer.ip))];
  const witness = { pod, ip: target.ip, port: injection.portOf(target) };
  return { how: 'cut', from, ports: null, witness };
}

/**
 * The other servers, from whose side a cut is checked.
 * @throws InfrastructureError when the victim is alone
 */
export function requirePeers(
  { peersOf }: Injection,
  target: FaultTarget,
): readonly [Peer, ...Peer[]] {
  const [first, ...rest] = peersOf(target);
  if (first) return [first, ...rest];
  throw new UnfitTargetError(`${target.pod} has no peer that it could be cut off from`);
}
