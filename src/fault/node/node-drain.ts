import { describeError } from '../../model/errors.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { waitFor } from '../../platform/wait.ts';
import type { DisturbanceProof } from '../../provider/disturbance.ts';
import { companionTargets } from '../companions.ts';
import type { Fault, Hold, Injection } from '../fault.ts';
import { aimedMaster } from '../targets.ts';
import { disturbAll } from './disturb.ts';
import { onNodeOf } from './on-node.ts';

/** How long a disruption budget may refuse one pod; `kubectl drain` would ask for ever. */
const evictionTimeoutMs = 60_000;
const retryMs = 500;

/**
 * Drains the node of the slot's master as for maintenance. The node takes no new pods and every
 * Redis pod on it is evicted, as its disruption budget allows. A pod whose volume is on the node
 * returns only when the node takes pods again, so its replica takes over; any other pod starts
 * elsewhere at once. Proxies and Sentinels count as Redis pods.
 */
export const nodeDrain: Fault = {
  name: 'node-drain',
  victimWas: 'drained from a node',
  summary:
    "Drains the master's node, as for maintenance: it takes no new pods, and its Redis pods are evicted",
  class: 'one-pod',
  ends: 'exit',
  losses: 'none',
  takeover: 'free',
  refusesWrites: false,
  shownBy: 'uid-gone',
  needs: () => ['node-access'],
  takesNode: true,
  evictsPods: true,
  choose(choice) {
    const { world, companions } = choice;
    const master = aimedMaster(choice, 'node-drain');
    const nodeOf = ({ uid }: FaultTarget) => world.pods.get(uid)?.pod.nodeName;
    return [
      ...onNodeOf(choice, master, 'node-drain'),
      ...companionTargets(world, companions).filter((one) => nodeOf(one) === nodeOf(master)),
    ];
  },
  async inject(injection) {
    const [first] = injection.targets;
    if (!first) return [];
    const cordoned = await disturbAll({ ...injection, targets: [first] }, () => ({
      how: 'cordon',
    }));
    const holds: Hold[] = [];
    for (const target of injection.targets) {
      const refused = await evict(injection, target);
      const masterEvicted = holds[0] !== undefined && holds[0].answer === undefined;
      holds.push({
        what: `the node of ${target.pod}`,
        release: cordoned[holds.length]?.release ?? (async () => null),
        ...(refused !== null && { answer: refusalProof(refused, masterEvicted) }),
      });
    }
    return holds;
  },
  lastsMs: null,
};

/** @returns why the pod stayed, when its disruption budget never let it go; otherwise null */
async function evict(
  { provider, signal }: Injection,
  { pod: name, uid }: FaultTarget,
): Promise<string | null> {
  const what = `a disruption budget to let ${name} go`;
  return waitFor({ what, timeoutMs: evictionTimeoutMs, everyMs: retryMs, signal }, async () => {
    const answer = await provider.evictPod({ name, uid }, signal);
    return answer.evicted ? { done: true, value: null } : { done: false, seen: answer.reason };
  }).catch((error: unknown) => {
    signal.throwIfAborted();
    return describeError(error);
  });
}

/**
 * Whether a refused eviction counts as a hit. After the master went, a budget that protects the
 * next pod is right: the master cannot return while its volume is on this node. If the master
 * itself stayed, the drain missed.
 */
function refusalProof(refused: string, masterEvicted: boolean): DisturbanceProof {
  if (!masterEvicted) return { hit: false, detail: refused };
  return {
    hit: true,
    detail: `protected by its disruption budget, so the drain cannot finish (${refused})`,
  };
}
