import type { CheckId } from '../../model/finding.ts';
import type { FaultObservation, StructuralCheck } from '../topology.ts';
import { addressesText, nodeText } from '../violation-text/names.ts';
import { replaced } from './membership.ts';
import { formatRanges, parseRanges, sizeOf } from './slot-ranges.ts';
import { type ClusterSnapshot, clusterSnapshot, lineAddress, named } from './snapshot.ts';

type Seen = Pick<FaultObservation, 'after' | 'expectation'>;
type Told = (snapshot: ClusterSnapshot, observation: Seen) => readonly string[];

const expected = {
  'ip-rewrite': 'every pod and CLUSTER SLOTS name only addresses that lead to the right pod',
  'identity-kept': 'the same node id on every pod, and the same number of known nodes',
  'topology-converged':
    'every pod agrees, lists every node at its current address, and flags none as failed',
  'slots-covered': 'every pod says that all 16384 slots are served, each by one master',
  'replication-restored':
    "as many replicas in sync as before, connected to their master's current address",
} as const satisfies Partial<Readonly<Record<CheckId, string>>>;

/** For each green check, what a person can verify in the last views of the fault. */
const told: Readonly<Record<keyof typeof expected, Told>> = {
  'ip-rewrite': (snapshot) => [
    ...snapshot.seen.map(({ pod, myself }) => {
      const own = myself ? lineAddress(myself) : 'nothing';
      return `${pod.name} says ${own} of itself; its address is ${addressesText([...(snapshot.addressesOf.get(pod.name) ?? [])])}`;
    }),
    pairsTold(snapshot),
  ],
  'identity-kept': (snapshot, { expectation }) =>
    snapshot.seen.map(({ pod, id, server }) => {
      const before = expectation.ids.get(snapshot.standsFor.get(pod.name) ?? pod.name);
      const kept = before === id ? 'as before' : `${before ?? 'unknown'} before`;
      return `${pod.name} is node ${id ?? '(none)'}, ${kept}, and knows ${server.nodes.length} nodes`;
    }),
  'topology-converged': (snapshot) =>
    snapshot.seen.map(({ pod, server, myself }) => {
      const lines = server.nodes.map(
        (node) => `${nodeText(named(snapshot, node.id)).split(' ')[0]}=${lineAddress(node)}`,
      );
      return `${pod.name} (${myself?.flags.join(',') ?? 'no line'}) lists ${lines.join(' ')}`;
    }),
  'slots-covered': (snapshot) => {
    const owners = snapshot.seen.flatMap(({ pod, myself }) => {
      const ranges = myself?.flags.includes('master') ? parseRanges(myself.slots) : [];
      const count = sizeOf(ranges);
      return count > 0 ? [`${pod.name} claims ${formatRanges(ranges)}: ${count} slots`] : [];
    });
    const ok = snapshot.seen.filter(({ server }) => server.clusterState === 'ok').length;
    return [...owners, `cluster_state is ok on ${ok} of ${snapshot.seen.length} pods`];
  },
  'replication-restored': (snapshot) =>
    snapshot.seen.flatMap(({ pod, server, myself }) => {
      const { role, masterHost, masterPort, masterLink } = server.replication;
      if (role !== 'slave') return [];
      const master = myself?.masterId ? nodeText(named(snapshot, myself.masterId)) : 'nobody';
      return [`${pod.name} dials ${masterHost}:${masterPort} for ${master}, link ${masterLink}`];
    }),
};

/** The invariants of a cluster as checks. */
export const clusterChecks: readonly StructuralCheck[] = (
  Object.keys(expected) as (keyof typeof expected)[]
).map((id) => ({
  id,
  expected: expected[id],
  ...(id === 'identity-kept' && { note: newNodes }),
  evidence: (observation) =>
    told[id](clusterSnapshot(observation.after, observation.expectation), observation),
}));

/**
 * Somebody may rightly replace a lost node with a new one; that deserves a remark, not a failure.
 */
function newNodes({ after, expectation }: Seen): string | null {
  const snapshot = clusterSnapshot(after, expectation);
  const [first, ...others] = snapshot.seen.flatMap(({ pod, id }) => {
    const before = snapshot.standsFor.get(pod.name);
    const was = before === undefined ? undefined : expectation.ids.get(before);
    return was === undefined || id === was || !replaced(snapshot, pod, was)
      ? []
      : [{ pod, before }];
  });
  if (!first) return null;
  const more = others.length > 0 ? ` (and ${others.length} more)` : '';
  return `${first.pod.name} is a new node that ${first.pod.owner?.kind} ${first.pod.owner?.name} has in the place of ${first.before}${more}; the old one is forgotten`;
}

function pairsTold(snapshot: ClusterSnapshot): string {
  const pairs = snapshot.seen.flatMap(({ server }) =>
    server.slots.flatMap(({ nodes }) => nodes.map((node) => `${node.id}@${lineAddress(node)}`)),
  );
  return `CLUSTER SLOTS of ${snapshot.seen.length} pods name ${new Set(pairs).size} (node id, address) pairs, all live`;
}
