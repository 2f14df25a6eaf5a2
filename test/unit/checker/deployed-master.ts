import type { NodeView } from '../../../src/model/view.ts';
import { sentinelTopology } from '../../../src/topology/replication/replication.ts';
import { podOf, serverView, worldOf } from '../topology/replication-world.ts';
import { victim } from './script-plan.ts';
import { indexedFault } from './small-index.ts';

const owner = { kind: 'ReplicaSet', name: 'master' };
const named = (name: string, uid: string) => podOf(0, { name, uid, owner });
const before = worldOf(0, {
  pods: [named('master-a', 'uid-0')],
  views: [{ ...serverView(0, null), pod: 'master-a' }],
});
const pods = new Map(before.pods);
pods.delete('uid-0');
pods.set('uid-9', { pod: named('master-b', 'uid-9'), part: 'redis' });

/** The master of a Deployment, `master-a`, was deleted; `master-b` came in its place. */
export const deployedMaster = {
  fault: indexedFault({
    before,
    after: { ...before, pods },
    expectation: sentinelTopology.expect(before),
    targets: [{ ...victim, pod: 'master-a', uid: 'uid-0', shard: 'mymaster', slots: null }],
  }),
  again: { ...serverView(0, null), pod: 'master-b', uid: 'uid-9' } satisfies NodeView,
};
