import { shell } from '../../../model/verdict/fix.ts';
import { inWorkload } from '../../fixes/advice.ts';
import { type Cause, has, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';

const structureChecks = ['ip-rewrite', 'identity-kept', 'topology-converged'] as const;
const removeNode = 'redis-cli --cluster del-node "$PEER_IP:6379" "$NODE_ID"';

/** The masters that an upgrade removed together with all their replicas. */
function removedShards({ fault, removedPods }: CauseContext) {
  const targets = (fault?.targets ?? []).filter(({ pod }) => removedPods.includes(pod));
  const ids = targets.map(({ nodeId }) => nodeId);
  const staying = fault?.expectation.shards.flatMap(({ name, members }) =>
    members.some((id) => !ids.includes(id)) ? name : [],
  );
  return targets.filter(
    ({ role, slots, shard }) =>
      role === 'master' && (slots ?? []).length > 0 && !staying?.includes(shard ?? ''),
  );
}

/** A Redis Cluster whose new set-up has fewer pods. The peers' stale entries follow from these. */
export const scaleInCauses = [
  {
    id: 'removed-master-owned-slots',
    checks: [
      ...structureChecks,
      'slots-covered',
      'replication-restored',
      'one-owner',
      'outage-within-budget',
    ],
    shownBy: 'An upgrade removed a master with all its replicas, and no master claims some slots',
    explanation:
      'The new set-up has fewer pods, and a removed master still owned slots. No server serves them now',
    headline: 'A master was removed while it owned slots',
    matches: (_, context) => {
      const masters = removedShards(context).map(
        ({ pod, slots }) => `${pod} owned ${slots?.join(', ')}`,
      );
      return (
        has(context.violations, 'slots-unclaimed') &&
        masters.length > 0 &&
        `Before the upgrade ${masters.join(', and ')}`
      );
    },
    fix: {
      summary:
        'Before you lower replicas, move the slots to the masters that stay (reshard), and remove the nodes from the cluster',
      snippet: shell(
        '# on your own cluster; PEER_IP is a pod that stays, MASTER_ID the master that goes',
        'redis-cli --cluster rebalance "$PEER_IP:6379" --cluster-weight "$MASTER_ID=0"',
        '# then for each node that goes, the replicas first',
        removeNode,
      ),
      at: ['server-replicas', ...inWorkload],
      inVictim: true,
    },
  },
  {
    id: 'removed-node-not-forgotten',
    checks: structureChecks,
    shownBy: 'An upgrade removed pods, and a node lists more nodes than there are pods',
    explanation:
      'The new set-up has fewer pods, and the others still list the removed nodes. Redis never forgets a node by itself',
    matches: (_, { removedPods, violations }) =>
      removedPods.length > 0 &&
      symptomsOfKind(violations, 'node-count').some(({ knows, expected }) => knows > expected) &&
      // A pod that stays and has a wrong address or a new id is another defect.
      !has(violations, 'other-node', 'own-address'),
    fix: {
      summary: 'Before you lower replicas, remove the nodes that go from the cluster',
      snippet: shell('# on your own cluster; PEER_IP is a pod that stays', removeNode),
      at: ['server-replicas', ...inWorkload],
      inVictim: true,
    },
  },
] as const satisfies readonly Cause[];
