import type { CheckId } from '../../model/finding.ts';
import type { Expectation, FaultObservation, StructuralCheck } from '../topology.ts';
import { staleReplicas } from './sentinels.ts';
import { leading, namings } from './shards.ts';
import { dialled, type ReplicationSnapshot, replicationSnapshot } from './snapshot.ts';

type Told = (
  snapshot: ReplicationSnapshot,
  observation: Pick<FaultObservation, 'after' | 'expectation'>,
) => readonly string[];

interface Check {
  readonly expected: string;
  readonly told: Told;
  readonly note?: (snapshot: ReplicationSnapshot) => string | null;
  readonly applies?: (expectation: Expectation) => boolean;
}

const roles: Told = (snapshot) =>
  snapshot.seen.map((one) => {
    const { role } = one.server.replication;
    return `${one.pod.name} says ${role}${role === 'slave' ? ` of ${dialled(one)}` : ''}`;
  });

const single: Readonly<Partial<Record<CheckId, Check>>> = {
  'topology-converged': {
    expected: 'every pod from before exists, is ready and answers',
    told: roles,
  },
  'single-master': {
    expected: 'one server says that it is the master',
    told: (snapshot) => snapshot.masters.map(({ pod }) => `${pod.name} says master`),
  },
};

const restored: Check = {
  expected: 'as many replicas in sync as before, each connected to the master',
  told: (snapshot) =>
    snapshot.replicas.map(
      (one) => `${one.pod.name} dials ${dialled(one)}, link ${one.server.replication.masterLink}`,
    ),
};

const replicated: Readonly<Partial<Record<CheckId, Check>>> = {
  ...single,
  'replication-restored': restored,
  'sentinels-agree': {
    expected: 'every Sentinel names the same master without flags, and that server says the same',
    told: (snapshot) =>
      namings(snapshot).flatMap(({ name, who, by }) =>
        by.map(
          ({ called, entry }) =>
            `${called} names ${who} for ${name}, config epoch ${entry.configEpoch}`,
        ),
      ),
  },
  'no-ghosts': {
    expected: 'every Sentinel lists each replica and each other Sentinel once, and nobody else',
    note: (snapshot) => {
      const stale = staleReplicas(snapshot);
      return stale.length === 0
        ? null
        : `the Sentinels still list a replica at ${stale.join(', ')}, where no pod of these is any more: they pass it over and forget it only by SENTINEL RESET; a Redis of somebody else that is given that address may be made a replica of this master (replica-announce-ip with the pod's host name leaves none behind)`;
    },
    told: (snapshot) =>
      snapshot.sentinels.flatMap(({ called, says }) =>
        says.masters.map(
          ({ name, sentinels, replicas }) =>
            `${called} knows ${sentinels.length} other Sentinels and ${replicas.length} replicas of ${name}`,
        ),
      ),
  },
  'endpoint-follows-master': {
    expected: "the master's Service leads only to the current master",
    applies: ({ masterServices }) => (masterServices?.size ?? 0) > 0,
    told: (snapshot, { after, expectation }) =>
      [...(expectation.masterServices ?? [])].map(([service, shard]) => {
        const led = leading(snapshot).find(({ name }) => name === shard);
        return `Service ${service} leads to ${(after.endpoints.get(service) ?? []).join(', ')}, ${led?.master.pod.name ?? 'nobody'} is the master`;
      }),
  },
};

/**
 * The checks of a master without Sentinels. Its replicas are checked only if some were in sync
 * before.
 */
export const singleChecks = listed({
  ...single,
  'replication-restored': {
    ...restored,
    applies: ({ shards }) => shards.some(({ replicas }) => replicas > 0),
  },
});
/** The checks of a master with replicas and Sentinels. */
export const replicationChecks = listed(replicated);

function listed(checks: Readonly<Partial<Record<CheckId, Check>>>): readonly StructuralCheck[] {
  return (Object.entries(checks) as (readonly [CheckId, Check])[]).map(
    ([id, { expected, told, applies, note }]) => ({
      id,
      expected,
      ...(applies ? { applies } : {}),
      ...(note
        ? { note: ({ after, expectation }) => note(replicationSnapshot(after, expectation)) }
        : {}),
      evidence: (observation) =>
        told(replicationSnapshot(observation.after, observation.expectation), observation),
    }),
  );
}
