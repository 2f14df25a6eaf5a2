import type { Fault } from '../fault.ts';
import { aimedMaster, masterTargets } from '../targets.ts';
import { lateMaster } from './late-master.ts';
import { masterDelete } from './master-delete.ts';

const { overlaps: _, ...deletion } = masterDelete;

/**
 * A held `master-delete` whose replacement finds no peer, so its start script takes the branch for a
 * first start. Scripts often let only the first pod become the master there.
 */
export const startWithoutDns: Fault = {
  ...deletion,
  name: 'start-without-dns',
  victimWas: 'deleted and started without DNS',
  summary:
    'Deletes the first pod while it is the master, and lets every lookup of its replacement fail for 20 s',
  startsWithoutDns: true,
  isAlwaysHeld: true,
  only: 'failover-capable',
  aims: 'itself',
  needs: () => ['hold', 'node-access'],
  unmetRequirement: (given) => lateMaster.unmetRequirement?.(given) ?? null,
  choose: (choice) => [
    masterTargets(choice).find(({ pod }) => pod.endsWith('-0')) ??
      aimedMaster(choice, 'start-without-dns'),
  ],
};
