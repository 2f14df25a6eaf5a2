import { formatMs } from '../../model/duration.ts';
import { masteredShard } from '../../model/fault.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { promotionOf } from '../availability/timeline.ts';
import { stalledMs } from '../guards/host-stalls.ts';
import { during, ofKind, type RunIndex, worldAt } from '../run-index.ts';

/** Replicas without Sentinels or cluster mode, unless something else, such as an operator, promoted one. */
export function unpromotableReplicas({ timing, topologyName, faults, events, endUs }: RunIndex) {
  if (topologyName === 'unknown' || timing.promotion !== null) return [];
  const { views } = faults[0]?.before ?? worldAt(events, endUs);
  const replicas = [...views.values()].filter(({ server }) => server?.replication.role === 'slave');
  const isPromoted = during(ofKind(events, 'view'), {
    beginUs: faults[0]?.beginUs ?? endUs,
    endUs,
  }).some(
    ({ view }) =>
      view.server?.replication.role === 'master' && replicas.some(({ uid }) => uid === view.uid),
  );
  if (replicas.length === 0 || isPromoted) return [];
  const pods = replicas.map(({ pod }) => pod).sort();
  return [
    {
      message:
        'The master has replicas, but no Sentinel watches it and nothing else promoted one. While the master is down, nothing takes writes. For automatic failover, use Sentinel or cluster mode',
      evidence: [`replicas: ${pods.join(', ')}`],
    },
  ];
}

/** As for an address that leads to the new master late. */
const emptyForMs = 5000;

/**
 * Master Services that stayed without an endpoint although a replica had taken over. It needs no
 * client at that address, and is left out where one has shown the same.
 */
export function emptyMasterServices(run: RunIndex, findings: readonly Finding[]) {
  return run.faults.flatMap((fault) => {
    const isTold = findings.some(
      ({ faultId, risks = [] }) =>
        faultId === fault.id && risks.some(({ id }) => id === 'slow-endpoint-switch'),
    );
    if (isTold) return [];
    return [...(fault.expectation.masterServices ?? [])].flatMap(([service, shard]) => {
      const target = fault.targets.find((one) => masteredShard(one) === shard);
      const promoted = target && promotionOf(run, fault, target);
      if (!promoted) return [];
      const changes = during(ofKind(run.events, 'endpoint'), fault).filter(
        (event) => event.service === service,
      );
      return changes.flatMap(({ atUs, addresses }, index) => {
        const fromUs = Math.max(atUs, promoted.atUs);
        const toUs = changes[index + 1]?.atUs ?? fault.endUs;
        const forMs = (toUs - fromUs) / 1000;
        if (addresses.length > 0 || forMs - stalledMs(run, fromUs, toUs) <= emptyForMs) return [];
        return {
          message:
            "The master's Service had no endpoint although a replica had taken over. Clients that use only this Service could not write meanwhile",
          evidence: [`during fault ${fault.id}, ${service} had none for ${formatMs(forMs)}`],
        };
      });
    });
  });
}
