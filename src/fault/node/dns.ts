import { InfrastructureError } from '../../model/errors.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { companionTargets } from '../companions.ts';
import { tolerated } from '../dose.ts';
import type { Fault, Hold, Injection } from '../fault.ts';
import { sentinelTargets } from '../sentinel-targets.ts';
import { everyServer } from '../targets.ts';
import { disturbAll, halfTimeoutMs } from './disturb.ts';

const port = 53;
const witnessName = 'its connection to the DNS server';
const readTimeoutMs = 10_000;

/**
 * Lookups time out in the pods of servers, Sentinels and proxies, as when the cluster's DNS hangs.
 * Running servers know each other by address and need no names; Sentinels that use host names do,
 * and so do probes and proxies that look one up.
 */
export const dns: Fault = {
  name: 'dns',
  victimWas: 'left without DNS',
  summary:
    'Makes DNS lookups time out in the pods of servers, Sentinels and proxies; established connections are not affected',
  class: 'one-pod',
  ends: 'never',
  losses: 'none',
  takeover: 'none',
  refusesWrites: false,
  silencesDns: true,
  shownBy: 'cut-off',
  overlaps: 'held',
  needs: () => ['node-access'],
  aims: 'itself',
  choose: (choice) =>
    [
      ...everyServer(choice, 'dns'),
      ...sentinelTargets(choice.world),
      ...companionTargets(choice.world, choice.companions),
    ].filter(({ uid }, index, all) => all.findIndex((one) => one.uid === uid) === index),
  dosing: { traits: () => ({ ...tolerated, blocksSentinels: true }) },
  async inject(injection) {
    const [first] = injection.targets;
    if (!first) return [];
    const ip = await nameserver(injection, first); // all pods share the cluster's DNS server
    const holds = await disturbAll(injection, (target) => {
      const witness = { pod: { name: target.pod, uid: target.uid }, ip, port };
      return { how: 'cut', from: null, ports: [port], inboundOnly: true, witness, witnessName };
    });
    return holds.map((hold, index) =>
      whilePodLasts(injection, injection.targets[index] ?? first, hold),
    );
  },
  // An overlapping fault waits for a promotion, which may need DNS.
  async whileHeld(run) {
    await run.awaitDuration();
    if (run.isOpenEnded) await run.outlastLivenessProbes();
    await run.release();
  },
  lastsMs: halfTimeoutMs,
};

/** Proves the dose, which ends early in a pod that an overlapping fault deletes. */
function whilePodLasts({ servers }: Injection, { pod, uid }: FaultTarget, hold: Hold): Hold {
  const isDeleted = (): boolean => servers().world.pods.get(uid)?.pod.terminating ?? true;
  return {
    ...hold,
    async measureDose(signal) {
      const proof = await hold.proof?.(signal).catch((error: unknown) => {
        if (!isDeleted()) throw error;
      });
      return proof && !isDeleted()
        ? { hit: proof.hit, detail: `${pod} at the end: ${proof.detail}` }
        : { hit: isDeleted(), detail: `${pod} was deleted meanwhile` };
    },
  };
}

/**
 * The DNS server that the pod asks first.
 * @throws InfrastructureError when its resolv.conf cannot be read
 */
async function nameserver(injection: Injection, target: FaultTarget): Promise<string> {
  const { exitCode, stdout, stderr } = await injection.provider.exec(
    target.pod,
    injection.containerOf(target),
    ['cat', '/etc/resolv.conf'],
    { timeoutMs: readTimeoutMs },
    injection.signal,
  );
  const found = /^nameserver\s+(\S+)/m.exec(stdout.toString('utf8'))?.[1];
  if (exitCode === 0 && found !== undefined) return found;
  throw new InfrastructureError(
    `dns: ${target.pod} has no known nameserver: ${stderr.toString('utf8').trim() || 'its resolv.conf has no nameserver'}`,
  );
}
