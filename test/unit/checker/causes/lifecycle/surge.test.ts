import { expect, test } from 'vitest';
import { withoutSurge } from '../../../../../src/checker/causes/lifecycle/surge.ts';
import type { IndexedFault } from '../../../../../src/checker/run-index.ts';
import type { FaultName } from '../../../../../src/model/fault.ts';
import { emptyWorld } from '../../../../../src/topology/state.ts';
import { podOf } from '../../../topology/replication-world.ts';

function fixFor(name: FaultName, kind: string, topologyVariant: 'withSentinels' | null = null) {
  const pod = podOf(0, { owner: { kind, name: 'redis' } });
  const fault = {
    name,
    targets: [{ pod: pod.name, uid: pod.uid, role: 'master', slots: null, shard: 'redis' }],
    before: { ...emptyWorld, pods: new Map([[pod.uid, { pod, part: 'redis' }]]) },
  } as unknown as IndexedFault;
  return withoutSurge({ fault, topologyVariant });
}

test("two masters in the rollout of a single server's Deployment call for Recreate", () => {
  expect(fixFor('rolling-restart', 'ReplicaSet')?.summary).toContain('Recreate');
});

test('two masters keep the general fix without a rollout, in a StatefulSet and with Sentinels', () => {
  expect(fixFor('partition', 'ReplicaSet')).toBeNull();
  expect(fixFor('rolling-restart', 'StatefulSet')).toBeNull();
  expect(fixFor('rolling-restart', 'ReplicaSet', 'withSentinels')).toBeNull();
});
