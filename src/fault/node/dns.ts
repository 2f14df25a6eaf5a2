import { InfrastructureError } from '../../model/errors.ts';
import type { FaultTarget } from '../../model/fault.ts';
import type { Fault, Injection } from '../fault.ts';
import { everyServer } from '../targets.ts';
import { disturbAll, halfTimeoutMs } from './disturb.ts';

const port = 53;
const witnessName = 'its connection to the DNS server';
const readTimeoutMs = 10_000;

/**
 * Names can no longer be resolved in the Redis pods, as when the cluster's DNS is down. Running
 * servers know each other by address and need no names; Sentinels that use host names do, and so do
 * probes that look one up.
 */
export const dns: Fault = {
  name: 'dns',
  victimWas: 'left without DNS',
  summary: 'Blocks DNS in the Redis pods; established connections are not affected',
  class: 'one-pod',
  ends: 'never',
  losses: 'none',
  takeover: 'none',
  refusesWrites: false,
  shownBy: 'cut-off',
  needs: () => ['node-access'],
  aims: 'itself',
  choose: (choice) => everyServer(choice, 'dns'),
  async inject(injection) {
    const [first] = injection.targets;
    if (!first) return [];
    const ip = await nameserver(injection, first); // all pods share the cluster's DNS server
    return disturbAll(injection, (target) => {
      const witness = { pod: { name: target.pod, uid: target.uid }, ip, port };
      return { how: 'cut', from: null, ports: [port], witness, witnessName };
    });
  },
  lastsMs: halfTimeoutMs,
};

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
