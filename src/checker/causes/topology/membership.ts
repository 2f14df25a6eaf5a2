import { traitsOf } from '../../../fault/catalogue.ts';
import { redisConf, shell } from '../../../model/verdict/fix.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { inScript, inWorkload } from '../../fixes/advice.ts';
import { type Cause, has, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';

const checks = [
  'identity-kept',
  'topology-converged',
  'slots-covered',
  'replication-restored',
  'one-owner',
] as const;

const forgetOldNode = 'for host in $HOSTS; do redis-cli -h "$host" cluster forget "$OLD_ID"; done';

/** Whether the victims' pods were replaced, and their data directory ends with its pod. */
function cameBackEmpty({ fault, world, servers = [], victimWorkloads }: CauseContext): boolean {
  const victims = servers.filter(({ workload }) => victimWorkloads.includes(workload.name));
  const isReplaced = fault?.targets.every(({ uid }) => !world.pods.has(uid)) ?? false;
  return (
    isReplaced && victims.length > 0 && victims.every(({ data }) => data?.isPersistent === false)
  );
}

/** Nodes that changed their identity, left the cluster, or disagree about who is a master. */
export const membershipCauses = [
  {
    id: 'volume-deleted',
    checks: [...checks, 'ip-rewrite'],
    shownBy: 'The fault deleted the claim, and the pod has a new node id',
    explanation: 'The fault deleted the volume too, so the pod came back as an empty new node',
    matches: (_, { violations, fault }) =>
      has(violations, 'other-node') && fault !== null && Boolean(traitsOf(fault.name).takesClaim),
    fix: {
      summary:
        'Introduce the pod to the others (CLUSTER MEET), make it a replica, and remove the old node',
      snippet: shell(
        'redis-cli --cluster add-node "$NEW_IP:6379" "$PEER_IP:6379" --cluster-slave --cluster-master-id "$MASTER_ID"',
        forgetOldNode,
      ),
      at: [],
    },
  },
  {
    id: 'old-node-not-forgotten',
    checks: [...checks, 'ip-rewrite'],
    shownBy: 'A pod has a new node id, and a node lists more nodes than there are pods',
    explanation: 'The pod rejoined as a new node, and its old node is still listed as failed',
    matches: (_, { violations }) =>
      has(violations, 'other-node') &&
      symptomsOfKind(violations, 'node-count').some(({ knows, expected }) => knows > expected),
    fix: {
      summary: 'Remove the old node from every node (CLUSTER FORGET), within one minute',
      snippet: shell(forgetOldNode),
      at: inWorkload,
      inVictim: true,
    },
  },
  {
    id: 'empty-node-claims-slots',
    checks: [...checks, 'ip-rewrite'],
    shownBy:
      'A replaced pod without a persistent data directory has a new node id, and two masters claim the same slots',
    explanation:
      'The pod came back as an empty new node, and was given slots that another master has: both accept writes for them. An empty node claims no slots by itself',
    matches: (_, context) =>
      has(context.violations, 'other-node') &&
      has(context.violations, 'slots-claimed-twice') &&
      cameBackEmpty(context),
    fix: {
      summary:
        'Keep nodes.conf and the data on a volume that outlives the pod, and assign slots only when the cluster is first created',
      remedy: remedies.keepNodesConf,
      rest: 'Assign slots only when the cluster is first created, and do not delete nodes.conf at the start',
      at: ['ephemeral-data-volume', ...inWorkload],
      inVictim: true,
    },
  },
  {
    id: 'nodes-conf-lost-data-kept',
    checks: [...checks, 'ip-rewrite'],
    shownBy: 'A pod has a new node id, and two masters claim the same slots',
    explanation:
      'The pod lost nodes.conf and came back as a new node with slots that another master has: both accept writes for them. A new node claims the slots of any keys that it loads',
    matches: (_, { violations }) =>
      has(violations, 'other-node') && has(violations, 'slots-claimed-twice'),
    fix: {
      summary:
        'Put cluster-config-file on the data volume, under a name that does not change with the pod',
      remedy: remedies.keepNodesConf,
      rest: 'Give cluster-config-file a name that does not change with the pod, and do not delete that file at the start',
      at: ['ephemeral-nodes-conf', ...inWorkload],
      inVictim: true,
    },
  },
  {
    id: 'nodes-conf-lost',
    checks: [...checks, 'ip-rewrite'],
    shownBy: 'A pod has a new node id',
    explanation: 'The pod lost nodes.conf, so it came back as a new node',
    matches: (_, { violations }) => has(violations, 'other-node'),
    fix: {
      summary:
        'Put cluster-config-file on a volume that outlives the pod, under a name that does not change with the pod, and do not delete it at the start',
      remedy: remedies.keepNodesConf,
      rest: 'Give cluster-config-file a name that does not change with the pod, and do not delete that file at the start',
      at: ['ephemeral-nodes-conf', 'ephemeral-data-volume', ...inWorkload],
      inVictim: true,
    },
  },
  {
    id: 'node-removed',
    checks,
    shownBy: 'A node lists fewer nodes than before, and no node id changed',
    explanation:
      'Nodes were removed from the cluster and not added again. Redis never forgets a node by itself',
    matches: (_, { violations }) =>
      symptomsOfKind(violations, 'node-count').some(({ knows, expected }) => knows < expected),
    fix: {
      summary:
        'Look for redis-cli --cluster del-node, CLUSTER FORGET or CLUSTER RESET in hooks, scripts, sidecars and operators',
      snippet: shell("grep -rniE 'del-node|cluster +(forget|reset)' ."),
      at: inWorkload,
    },
  },
  {
    id: 'split-brain',
    checks: ['slots-covered', 'one-owner'],
    suggestedBy: 'Two masters claim the same slots, or a key has two owners or values',
    toDecide: "see in the servers' logs how each became a master",
    explanation:
      'Split brain: two masters accept writes for the same keys, so the value that a client gets depends on the pod that it asks',
    matches: (symptoms) => has(symptoms, 'slots-claimed-twice', 'split-brain'),
    fix: {
      summary: 'Let only one server start as a master, and the others as its replicas',
      precondition: 'shown',
      snippet: redisConf('replicaof redis-0.redis 6379'),
      at: inWorkload,
      withSentinels: {
        summary: 'Let each server ask the Sentinels for the master when it starts',
        remedy: remedies.askSentinelsAtStart,
        at: inScript,
        inVictim: true,
      },
      inCluster: {
        summary:
          'Find the master that the other nodes do not list for those slots, and let its pod keep nodes.conf and never form a cluster of its own',
        snippet: shell(
          'for host in $HOSTS; do echo "$host:"; redis-cli -h "$host" cluster nodes | grep master; done',
        ),
        at: inWorkload,
      },
    },
  },
  {
    id: 'password-mismatch',
    checks,
    shownBy: 'After the fault a server rejects the password that worked before it',
    explanation:
      'A server came back with a different password than the others, so clients cannot log in to it',
    matches: (_, { violations }) =>
      symptomsOfKind(violations, 'no-answer').some(({ error }) => error?.startsWith('WRONGPASS')),
    fix: {
      summary: 'Keep the old password valid until every server and client has the new one',
      precondition: 'shown',
      snippet: redisConf(
        '# in place of requirepass, until the rotation is over',
        'user default on >OLD_PASSWORD >NEW_PASSWORD ~* &* +@all',
      ),
      at: inWorkload,
    },
  },
] as const satisfies readonly Cause[];
