import { InfrastructureError } from '../../model/errors.ts';
import type { Fault } from '../fault.ts';
import { missingClaim } from '../server/persistence.ts';
import { aimedMaster } from '../targets.ts';
import { nodeStop } from './node-stop.ts';
import { onNodeOf } from './on-node.ts';

/** `node-stop`, in which the node's disks also lose every byte that was not synced. */
export const powerLoss: Fault = {
  ...nodeStop,
  name: 'power-loss',
  victimWas: 'left without power',
  summary: "Powers off the master's node, whose disks lose every byte that was not synced",
  losses: 'unsynced',
  needs: () => ['node-power', 'disk-power'],
  unmetRequirement: missingClaim,
  choose: (choice) => onNodeOf(choice, aimedMaster(choice, 'power-loss'), 'power-loss', 'power'),
  before: (run) => run.recordDurability(),
  afterRelease: (run) => run.recordDroppedBytes(),
  async inject({ provider, targets, nodeOf, hold, healAfterMs, signal }) {
    const [node] = targets.map(nodeOf);
    if (node === undefined || !provider.cutPower || !provider.healNode) {
      throw new InfrastructureError(`${provider.name} cannot cut the power of a disk`);
    }
    await provider.cutPower(node, { healAfterMs }, signal);
    const release = async (until: AbortSignal) => {
      await provider.healNode?.(node, until);
      return null;
    };
    if (hold === 'auto') return [{ what: `node ${node}`, release }];
    await release(signal);
    return [];
  },
};
