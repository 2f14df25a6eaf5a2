/** The part of `ip-rewrite` that reads nodes.conf. */
import type { SnapshotEvent } from '../../model/event/fault.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { livePods } from '../state.ts';
import { successorOf } from '../successor.ts';
import type { FaultObservation } from '../topology.ts';
import { announcesHostNames, staleAddressesWithHostNames } from './host-names.ts';
import { isNode, nodeIdOf } from './owner.ts';
import { clusterSnapshot } from './snapshot.ts';

/**
 * Adds what nodes.conf says to `ip-rewrite`. Where `cluster-announce-ip` is not set, the pod's own
 * address on disk decides, because a start script must have written it. Where it is set, the
 * running server is right and the file only lags behind. The addresses of peers lag on disk in
 * healthy set-ups too. Where clients get host names, the file adds nothing to CLUSTER NODES, so a
 * stale address is only a note.
 */
export function withDisk(
  fault: FaultObservation,
  snapshots: readonly SnapshotEvent[],
  finding: Finding,
): Finding {
  const mismatches = snapshots
    .filter(
      ({ stage, faultId, announceIp }) =>
        stage === 'after' && faultId === fault.id && announceIp === '',
    )
    .flatMap(({ pod, uid, diskMyselfIp }) => {
      const ips = fault.after.pods.get(uid)?.pod.ips;
      // If Kubernetes has not reported the pod's address yet, the file cannot have missed it.
      if (diskMyselfIp === null || !ips?.length || ips.includes(diskMyselfIp)) return [];
      const server = fault.after.views.get(uid)?.server;
      if (server && announcesHostNames(server)) return [];
      return [
        `nodes.conf of ${pod} has ${diskMyselfIp || 'no address'} as its own address, but the pod has ${ips.join(' or ')}`,
      ];
    });
  if (mismatches.length === 0) return finding;
  const evidence = [...finding.evidence, ...mismatches].slice(0, 12);
  if (finding.verdict === 'fail') return { ...finding, evidence };
  return { ...finding, verdict: 'fail', observed: mismatches[0] ?? '', evidence };
}

/** Recognises a server by its node id, which it keeps on disk. */
const byNodeId = { isTarget: isNode, identityOf: nodeIdOf };

/**
 * Adds a note when the new pod got the old pod's address, because then the rewrite was not tested.
 */
export function withAddressNote(fault: FaultObservation, finding: Finding): Finding {
  if (finding.verdict !== 'pass') return finding;
  const reusedAddress = livePods(fault.after).find((pod) =>
    fault.targets.some(
      (target) =>
        successorOf(byNodeId, fault.after, target, fault.expectation)?.uid === pod.uid &&
        target.uid !== pod.uid &&
        pod.ips.includes(target.ip),
    ),
  );
  return reusedAddress
    ? {
        ...finding,
        note: `${reusedAddress.name} came back with its old address, so no rewrite was tested`,
      }
    : finding;
}

/** Reports a risk when clients get host names and an address next to them is stale. */
export function withStaleAddressRisk(fault: FaultObservation, finding: Finding): Finding {
  if (finding.verdict !== 'pass') return finding;
  const stale = staleAddressesWithHostNames(clusterSnapshot(fault.after, fault.expectation));
  if (stale.length === 0) return finding;
  const more = stale.length > 1 ? ` (and ${stale.length - 1} more)` : '';
  const message = `clients get host names, which lead to the right pods, but ${stale[0]}${more}, which is stale: clients that read addresses there are misled`;
  return {
    ...finding,
    risks: [...(finding.risks ?? []), { id: 'stale-announced-address', message }],
    evidence: [...finding.evidence, ...stale].slice(0, 12),
  };
}

/** Pods whose nodes.conf would decide the check but was not read. */
export function disksUnread(
  fault: FaultObservation,
  snapshots: readonly SnapshotEvent[],
): readonly string[] {
  const read = snapshots.filter(({ stage, faultId }) => stage === 'after' && faultId === fault.id);
  return livePods(fault.after).flatMap(({ name, uid, ips }) => {
    const server = fault.after.views.get(uid)?.server;
    // Its clients get names, so the file says no more than CLUSTER NODES does.
    if (server && announcesHostNames(server)) return [];
    const snapshot = read.findLast((event) => event.uid === uid);
    if (!snapshot) return [`nodes.conf of ${name} after the fault`];
    const { announceIp, diskMyselfIp } = snapshot;
    if (announceIp) return [];
    if (diskMyselfIp !== null) {
      // Whether the address is right depends on a setting that could not be read.
      const isDecided = announceIp !== null || ips.includes(diskMyselfIp);
      return isDecided
        ? []
        : [`cluster-announce-ip of ${name}, whose nodes.conf has ${diskMyselfIp}`];
    }
    return [`nodes.conf of ${name}${snapshot.error ? `: ${snapshot.error}` : ''}`];
  });
}
