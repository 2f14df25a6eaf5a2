import { UnsuitableFaultError } from '../../model/errors.ts';
import type { Fault } from '../fault.ts';
import { everyServer } from '../targets.ts';
import { nodeStop, powerOff } from './node-stop.ts';

/** `node-stop` of every node with a server. The pods stay, so their init containers meet their old files. */
export const allReboot: Fault = {
  ...nodeStop,
  name: 'all-reboot',
  victimWas: 'rebooted with every other server',
  summary: 'Reboots every node that has a server: the pods restart in place, with their emptyDirs',
  class: 'all',
  returnsOlderFiles: true,
  aims: 'itself',
  choose: (choice) => everyServer(choice, 'all-reboot'),
  async before(_, { provider, targets, nodeOf, signal }) {
    const kept = await provider.list('Node', 'node-role.kubernetes.io/control-plane', signal);
    const there = targets.find((one) => kept.some(({ metadata }) => metadata.name === nodeOf(one)));
    if (there)
      throw new UnsuitableFaultError(
        `fault all-reboot: ${there.pod} runs on the control plane, which must stay up; remove its toleration for the test`,
      );
  },
  inject(injection) {
    const nodes = [...new Set(injection.targets.map(injection.nodeOf))];
    return powerOff(injection, nodes, nodes.map((node) => `node ${node}`).join(', '));
  },
};
