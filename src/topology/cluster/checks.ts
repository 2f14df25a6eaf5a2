import { quantity } from '../../model/text/quantity.ts';
import type { CheckId } from '../../model/verdict/finding.ts';
import type { FaultObservation, StructuralCheck } from '../topology.ts';
import { addressesText, nodeText } from '../violation-text/names.ts';
import { wasReplaced } from './membership.ts';
import { formatRanges, parseRanges, sizeOf } from './slot-ranges.ts';
import { type ClusterSnapshot, clusterSnapshot, lineAddress, nodeName } from './snapshot.ts';

type Observation = Pick<FaultObservation, 'after' | 'expectation'>;
type EvidenceOf = (snapshot: ClusterSnapshot, observation: Observation) => readonly string[];

const expected = {
  'ip-rewrite': 'every address in CLUSTER NODES (myself) and CLUSTER SLOTS reaches the right pod',
  'identity-kept': 'the same node id on every pod, and the same number of known nodes',
  'topology-converged':
    'every pod agrees, lists every node at its current address, and flags none as failed',
  'slots-covered': 'every pod reports that all 16384 slots are served, each by one master',
  'replication-restored':
    "as many replicas in sync as before, connected to their master's current address",
} as const satisfies Partial<Readonly<Record<CheckId, string>>>;

/** The evidence for each check that passed, from the last views of the fault. */
const evidenceOf: Readonly<Record<keyof typeof expected, EvidenceOf>> = {
  'ip-rewrite': (snapshot) => [
    ...snapshot.seen.map(({ pod, myself }) => {
      const own = myself ? lineAddress(myself) : 'nothing';
      return `${pod.name} announces ${own}; its address is ${addressesText([...(snapshot.addressesOf.get(pod.name) ?? [])])}`;
    }),
    slotAddressesText(snapshot),
  ],
  'identity-kept': (snapshot, { expectation }) =>
    snapshot.seen.map(({ pod, id, server }) => {
      const before = expectation.ids.get(snapshot.replaces.get(pod.name) ?? pod.name);
      const kept = before === id ? 'as before' : `${before || 'unknown'} before`;
      return `${pod.name} is node ${id ?? '(none)'}, ${kept}, and knows ${quantity(server.nodes.length, 'node')}`;
    }),
  'topology-converged': (snapshot) =>
    snapshot.seen.map(({ pod, server, myself }) => {
      const lines = server.nodes.map(
        (node) => `${nodeText(nodeName(snapshot, node.id)).split(' ')[0]}=${lineAddress(node)}`,
      );
      return `${pod.name} (${myself?.flags.join(',') ?? 'no line'}) lists ${lines.join(' ')}`;
    }),
  'slots-covered': (snapshot) => {
    const owners = snapshot.seen.flatMap(({ pod, myself }) => {
      const ranges = myself?.flags.includes('master') ? parseRanges(myself.slots) : [];
      const count = sizeOf(ranges);
      return count > 0
        ? [`${pod.name} claims ${formatRanges(ranges)}: ${quantity(count, 'slot')}`]
        : [];
    });
    const ok = snapshot.seen.filter(({ server }) => server.clusterState === 'ok').length;
    return [...owners, `cluster_state is ok on ${ok} of ${quantity(snapshot.seen.length, 'pod')}`];
  },
  'replication-restored': (snapshot) =>
    snapshot.seen.flatMap(({ pod, server, myself }) => {
      const { role, masterHost, masterPort, masterLink } = server.replication;
      if (role !== 'slave') return [];
      const master = myself?.masterId ? nodeText(nodeName(snapshot, myself.masterId)) : 'no node';
      return [
        `${pod.name} connects to ${masterHost}:${masterPort} for ${master}, link ${masterLink}`,
      ];
    }),
};

/** The invariants of a cluster as checks. */
export const clusterChecks: readonly StructuralCheck[] = (
  Object.keys(expected) as (keyof typeof expected)[]
).map((id) => ({
  id,
  expected: expected[id],
  ...(id === 'identity-kept' && { note: replacedNodesNote }),
  evidence: (observation) =>
    evidenceOf[id](clusterSnapshot(observation.after, observation.expectation), observation),
}));

/** Replacing a lost node with a new one is legitimate: it gets a note, not a failure. */
function replacedNodesNote({ after, expectation }: Observation): string | null {
  const snapshot = clusterSnapshot(after, expectation);
  const [first, ...others] = snapshot.seen.flatMap(({ pod, id }) => {
    const before = snapshot.replaces.get(pod.name);
    const previousId = before === undefined ? undefined : expectation.ids.get(before);
    // A pod that an upgrade adds has an empty id in the expectation.
    return !previousId || id === previousId || !wasReplaced(snapshot, pod, previousId)
      ? []
      : [{ pod, before }];
  });
  if (!first) return null;
  const more = others.length > 0 ? ` (and ${others.length} more)` : '';
  return `${first.pod.name} is a new node that ${first.pod.owner?.kind} ${first.pod.owner?.name} created to replace ${first.before}${more}; the old one is forgotten`;
}

function slotAddressesText(snapshot: ClusterSnapshot): string {
  const pairs = snapshot.seen.flatMap(({ server }) =>
    server.slots.flatMap(({ nodes }) => nodes.map((node) => `${node.id}@${lineAddress(node)}`)),
  );
  return `CLUSTER SLOTS of ${quantity(snapshot.seen.length, 'pod')} name ${new Set(pairs).size} (node id, address) pairs, all live`;
}
