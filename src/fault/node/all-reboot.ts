import { UnsuitableFaultError } from '../../model/errors.ts';
import { loneSentinels } from '../companions.ts';
import type { Fault, Injection } from '../fault.ts';
import { everyServer } from '../targets.ts';
import { nodeStop, powerOff } from './node-stop.ts';

/** `node-stop` of every node with a server or a Sentinel. The pods stay, so their init containers meet their old files. */
export const allReboot: Fault = {
  ...nodeStop,
  name: 'all-reboot',
  victimWas: 'rebooted with every other server',
  summary:
    'Reboots every node that has a server or a Sentinel: the pods restart in place, with their emptyDirs',
  class: 'all',
  returnsOlderFiles: true,
  takesSentinelNodes: true,
  aims: 'itself',
  choose: (choice) => everyServer(choice, 'all-reboot'),
  async before(_, injection) {
    const { provider, nodeOf, signal } = injection;
    const kept = await provider.list('Node', 'node-role.kubernetes.io/control-plane', signal);
    const there = rebooted(injection).find((one) =>
      kept.some(({ metadata }) => metadata.name === nodeOf(one)),
    );
    if (there)
      throw new UnsuitableFaultError(
        `fault all-reboot: ${there.pod} runs on the control plane, which must stay up; remove its toleration for the test`,
      );
  },
  inject(injection) {
    const nodes = [...new Set(rebooted(injection).map(injection.nodeOf))];
    return powerOff(injection, nodes, nodes.map((node) => `node ${node}`).join(', '));
  },
};

function rebooted({ targets, servers }: Injection): Injection['targets'] {
  return [...targets, ...loneSentinels(servers().world)];
}
