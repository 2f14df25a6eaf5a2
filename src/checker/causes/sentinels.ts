import { anySymptom, type Cause, has, symptomsOfKind } from './cause.ts';

/** Sentinels that disagree or list the wrong servers, and clients that do not reach the master. */
export const sentinelCauses: readonly Cause[] = [
  {
    id: 'duplicate-sentinel-id',
    checks: ['topology-formed', 'sentinels-agree'],
    evidence: 'Several Sentinels report the same id',
    explanation:
      'Several Sentinels have the same id, so each mistakes the others for itself. None can get a majority, and no replica is ever promoted',
    matches: anySymptom('same-sentinel-id'),
  },
  {
    id: 'sentinel-master-names-differ',
    checks: ['topology-formed'],
    evidence: 'A Sentinel does not know a master name that another monitors',
    explanation:
      'The Sentinels monitor the master under different names, so they do not discover each other and none gets a majority',
    matches: anySymptom('knows-no-master'),
  },
  {
    id: 'sentinels-below-quorum',
    checks: ['topology-formed'],
    evidence: 'A Sentinel reaches fewer Sentinels than its quorum',
    explanation:
      'The Sentinels reach fewer of each other than their quorum requires, so they can never replace a master',
    matches: anySymptom('below-quorum'),
  },
  {
    id: 'sentinel-cannot-reach-master',
    checks: ['topology-formed'],
    evidence: 'Before the fault a Sentinel flags its master as down or disconnected',
    explanation: 'The Sentinels get no valid answer from the master that they monitor',
    matches: (_, { world, hasPassword }) =>
      [...world.sentinels.values()]
        .flatMap(({ sentinel }) => sentinel?.masters ?? [])
        .some(({ flags }) => flags.includes('s_down') || flags.includes('disconnected')) &&
      (!hasPassword || 'The servers require a password'),
  },
  {
    id: 'sentinel-names-old-address',
    checks: ['sentinels-agree'],
    evidence: 'The master that the Sentinels name is no live pod',
    explanation:
      'The Sentinels send clients to an address that no Redis pod has any more: they know servers by address, and a recreated pod has a new one',
    matches: anySymptom('named-astray'),
  },
  {
    id: 'sentinel-failover-missing',
    checks: ['sentinels-agree'],
    evidence: 'A Sentinel flags the master s_down, and no replica was promoted during this fault',
    explanation: 'The Sentinels see that the master is down, and have not replaced it',
    matches: (symptoms, { promoted }) =>
      !promoted &&
      symptomsOfKind(symptoms, 'master-flags').some(({ flags }) => flags.includes('s_down')),
  },
  {
    id: 'replica-unknown-to-sentinel',
    checks: ['no-ghosts'],
    evidence: 'A Sentinel lists fewer live replicas than there are',
    explanation:
      'A Sentinel does not know every replica, and never promotes one that it does not know',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'replica-count').some(
        ({ knows, there, astray }) => knows - astray.length < there,
      ),
  },
  {
    id: 'stale-sentinel-entries',
    checks: ['no-ghosts'],
    evidence: 'A Sentinel lists a Sentinel that no longer exists',
    explanation:
      'The Sentinels still list a Sentinel that is gone. Stale entries count towards the majority that the next election needs',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'sentinel-count').some(
        ({ knows, there, astray = [] }) => knows > there || astray.length > 0,
      ),
  },
  {
    id: 'sentinel-unknown-to-peers',
    checks: ['no-ghosts'],
    evidence: 'A Sentinel lists fewer Sentinels than there are',
    explanation: 'A Sentinel does not know all the others, and an unknown one has no vote',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'sentinel-count').some(({ knows, there }) => knows < there),
  },
  {
    id: 'old-master-not-fenced',
    checks: ['single-master'],
    evidence: 'A replaced master acknowledged writes, and min-replicas-to-write is not set',
    explanation:
      'Nothing stops a replaced master that does not know it yet, so clients that stay connected to it write data that will be discarded',
    matches: (symptoms, { unfenced }) => unfenced && has(symptoms, 'wrote-to-old-master'),
  },
  {
    id: 'routed-to-old-master',
    checks: ['endpoint-follows-master'],
    evidence: "A replaced master acknowledged writes that were sent to the master's address",
    explanation:
      'Clients are routed to a master that has been replaced and still reports the master role',
    matches: anySymptom('wrote-to-old-master'),
  },
  {
    id: 'routed-to-non-master',
    checks: ['endpoint-follows-master'],
    evidence: "Clients of the master's address reach another server after the failover",
    explanation:
      'Clients are routed to a server that is not the master, although all servers and Sentinels agree on the master',
    matches: anySymptom('routed-to-non-master'),
  },
  {
    id: 'service-selects-replicas',
    checks: ['endpoint-follows-master'],
    evidence: "The master's Service has several endpoints",
    explanation:
      'The Service selects more pods than the master, so some connections reach a replica, which rejects writes (READONLY)',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'service-astray').some(({ addresses }) => addresses.length > 1),
  },
  {
    id: 'service-not-updated',
    checks: ['endpoint-follows-master'],
    evidence: "The master's Service has no endpoint, or one that is not the master",
    explanation:
      'The Service does not lead to the master: the role label on the pods did not follow the failover',
    matches: anySymptom('service-astray'),
  },
];
