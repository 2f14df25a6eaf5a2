import type { WorldState } from '../../topology/state.ts';
import { anySymptom, type Cause, has, symptomsOfKind } from './cause.ts';

const checks = ['replication-restored'] as const;

function replicasIn({ views }: WorldState) {
  return [...views.values()]
    .flatMap(({ server }) => server?.replication ?? [])
    .filter(({ role }) => role === 'slave');
}

const unreplicated = ['lonely-slots', 'lonely-master', 'no-replicas'] as const;

/** Replicas that are missing or do not replicate. */
export const replicationCauses: readonly Cause[] = [
  {
    id: 'server-listed-twice',
    checks: [...checks, 'no-ghosts'],
    evidence: 'A Sentinel lists one pod under two addresses',
    explanation:
      'The Sentinels know one server by its host name and by its address, and treat it as two. When they promote it they also make it a replica of itself, and then no server accepts writes',
    matches: (symptoms, { violations }) =>
      has(symptoms, 'listed-twice') ||
      (has(symptoms, 'follows-itself') && has(violations, 'listed-twice')),
  },
  {
    id: 'replica-of-itself',
    checks,
    evidence: 'A server replicates from its own address',
    explanation:
      'A server was made a replica of itself, so it accepts no writes and receives no data',
    matches: anySymptom('follows-itself'),
  },
  {
    id: 'replica-has-old-master-address',
    checks,
    evidence: 'After the fault a replica connects to an address that its master does not have',
    explanation:
      "The replica still connects to its master's old address. When both were down together, Redis never tells it the new one",
    matches: (symptoms, { fault }) => fault !== null && has(symptoms, 'dials-elsewhere'),
  },
  {
    id: 'replica-follows-missing-master',
    checks,
    evidence: "A replica's link is down, and its master's address leads to no live pod",
    explanation:
      'The replica connects to an address that no Redis pod has any more, and was not given the new master',
    matches: (symptoms) => symptomsOfKind(symptoms, 'link-down').some(({ astray }) => astray),
  },
  {
    id: 'maxclients-reached',
    checks: [...checks, 'outage-within-budget'],
    evidence: 'After the fault began, a server answered "max number of clients reached"',
    explanation:
      'The servers are at maxclients, so they reject every new connection, from replicas too',
    matches: (_, { atMaxClients }) => atMaxClients,
  },
  {
    id: 'replica-follows-dead-master',
    checks,
    evidence: "A replica's link is down, and its master is unreachable",
    explanation: 'The replica still follows a master that does not answer, and was given no other',
    matches: (symptoms, { violations }) =>
      symptomsOfKind(symptoms, 'link-down').some(({ master }) =>
        symptomsOfKind(violations, 'unreachable').some(
          ({ server }) => server === (typeof master === 'string' ? master : master.pod),
        ),
      ),
  },
  {
    id: 'replica-cannot-sync',
    checks: [...checks, 'topology-formed'],
    evidence: "A replica's link to its master stays down",
    explanation: 'A replica cannot sync from its master, so it cannot replace it',
    matches: (symptoms, { world, hasPassword }) =>
      (has(symptoms, 'link-down') ||
        (has(symptoms, ...unreplicated) &&
          replicasIn(world).some(({ masterLink }) => masterLink === 'down'))) &&
      (!hasPassword || 'The servers require a password'),
  },
  {
    id: 'no-replicas',
    checks: ['topology-formed'],
    evidence: 'A master has no replica, and no replica has its link down',
    explanation: 'A master has no replica, so nothing can replace it',
    matches: anySymptom(...unreplicated),
  },
  {
    id: 'independent-masters',
    checks: ['topology-formed'],
    evidence: 'Several pods of one workload are masters before the fault',
    explanation: 'The pods are separate Redis servers, not copies of one',
    matches: anySymptom('too-many-masters'),
  },
  {
    id: 'old-master-not-demoted',
    checks: [...checks, 'single-master'],
    evidence: 'There are more masters at the end of the fault than before it',
    explanation:
      'Split brain: the old master is not a replica of the new one, so both accept writes, and those of one are lost when it becomes a replica',
    matches: (symptoms, { violations }) =>
      has([...symptoms, ...violations], 'too-many-masters') &&
      !has(symptoms, 'wrote-to-old-master'),
  },
];
