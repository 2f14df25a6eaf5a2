import { quantity } from '../../model/text/quantity.ts';
import type { CheckId } from '../../model/verdict/finding.ts';
import type { Risk } from '../../model/verdict/warning.ts';
import type { Expectation, FaultObservation, StructuralCheck } from '../topology.ts';
import { staleReplicas } from './sentinels.ts';
import { masterGroups, reportedMasters } from './shards.ts';
import { configuredMaster, type ReplicationSnapshot, replicationSnapshot } from './snapshot.ts';

type EvidenceOf = (
  snapshot: ReplicationSnapshot,
  observation: Pick<FaultObservation, 'after' | 'expectation'>,
) => readonly string[];

interface Check {
  readonly expected: string;
  readonly evidence: EvidenceOf;
  readonly risk?: (snapshot: ReplicationSnapshot) => Risk | null;
  readonly applies?: (expectation: Expectation) => boolean;
}

const roles: EvidenceOf = (snapshot) =>
  snapshot.seen.map((node) => {
    const { role } = node.server.replication;
    return `${node.pod.name} says ${role}${role === 'slave' ? ` of ${configuredMaster(node)}` : ''}`;
  });

const standalone: Readonly<Partial<Record<CheckId, Check>>> = {
  'topology-converged': {
    expected: 'every pod from before exists, is ready and answers',
    evidence: roles,
  },
  'single-master': {
    expected: 'exactly one server has the master role',
    evidence: (snapshot) => snapshot.masters.map(({ pod }) => `${pod.name} says master`),
  },
};

const replicationRestored: Check = {
  expected: 'as many replicas in sync as before, each connected to the master',
  evidence: (snapshot) =>
    snapshot.replicas.map(
      (replica) =>
        `${replica.pod.name} connects to ${configuredMaster(replica)}, link ${replica.server.replication.masterLink}`,
    ),
};

const withSentinels: Readonly<Partial<Record<CheckId, Check>>> = {
  ...standalone,
  'replication-restored': replicationRestored,
  'sentinels-agree': {
    expected:
      'every Sentinel reports the same master, without failure flags, and that server has the master role',
    evidence: (snapshot) =>
      reportedMasters(snapshot).flatMap(({ name, who, by }) =>
        by.map(
          ({ label, entry }) =>
            `${label} names ${who} for ${name}, config epoch ${entry.configEpoch}`,
        ),
      ),
  },
  'no-ghosts': {
    expected:
      'every Sentinel lists each replica and each other Sentinel once, with no stale entries',
    risk: (snapshot) => {
      const stale = staleReplicas(snapshot);
      if (stale.length === 0) return null;
      const message = `the Sentinels still list a replica at ${stale.join(', ')}, which no pod has any more: a failover may wait for it while live replicas stay with the old master, and only SENTINEL RESET removes it; an unrelated Redis that gets that address may be made a replica of this master (replica-announce-ip with the pod's host name leaves none behind)`;
      return { id: 'stale-sentinel-replicas', message };
    },
    evidence: (snapshot) =>
      snapshot.sentinels.flatMap(({ label, reply }) =>
        reply.masters.map(
          ({ name, sentinels, replicas }) =>
            `${label} knows ${quantity(sentinels.length, 'other Sentinel')} and ${quantity(replicas.length, 'replica')} of ${name}`,
        ),
      ),
  },
  'endpoint-follows-master': {
    expected: "the master's Service leads only to the current master",
    applies: ({ masterServices }) => (masterServices?.size ?? 0) > 0,
    evidence: (snapshot, { after, expectation }) =>
      [...(expectation.masterServices ?? [])].map(([service, shard]) => {
        const group = masterGroups(snapshot).find(({ name }) => name === shard);
        return `Service ${service} leads to ${(after.endpoints.get(service) ?? []).join(', ')}, ${group?.master.pod.name ?? 'no pod'} is the master`;
      }),
  },
};

/**
 * The checks of a master without Sentinels. Its replicas are checked only if some were in sync
 * before.
 */
export const singleChecks = toStructuralChecks({
  ...standalone,
  'replication-restored': {
    ...replicationRestored,
    applies: ({ shards }) => shards.some(({ replicas }) => replicas > 0),
  },
});
/** The checks of a master with replicas and Sentinels. */
export const replicationChecks = toStructuralChecks(withSentinels);

function toStructuralChecks(
  checks: Readonly<Partial<Record<CheckId, Check>>>,
): readonly StructuralCheck[] {
  return (Object.entries(checks) as (readonly [CheckId, Check])[]).map(
    ([id, { expected, evidence, applies, risk }]) => ({
      id,
      expected,
      ...(applies ? { applies } : {}),
      ...(risk
        ? { risk: ({ after, expectation }) => risk(replicationSnapshot(after, expectation)) }
        : {}),
      evidence: (observation) =>
        evidence(replicationSnapshot(observation.after, observation.expectation), observation),
    }),
  );
}
