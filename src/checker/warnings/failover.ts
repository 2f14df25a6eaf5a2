import { formatMs } from '../../model/duration.ts';
import { masteredShard } from '../../model/fault.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { promotionOf } from '../availability/timeline.ts';
import { stalledMs } from '../guards/host-stalls.ts';
import { during, type IndexedFault, ofKind, type RunIndex, worldAt } from '../run-index.ts';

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
  const downMs = Math.max(0, ...faults.map((fault) => masterDownMs(events, fault)));
  const message =
    downMs >= timing.silenceMs
      ? `The master has replicas, but no Sentinel watches it and nothing else promoted one in the ${formatMs(downMs)} that it was down. For automatic failover, use Sentinel or cluster mode. If your operator needs longer, raise --away`
      : 'The master has replicas, but no Sentinel watches it. This run does not show whether something else would promote one, because it did not keep the master down while they ran. Test that with a held master-delete or process-pause';
  return [{ message, evidence: [`replicas: ${pods.join(', ')}`] }];
}

/** For how long no master answered after a fault that hit the master alone; 0 for any other fault. */
function masterDownMs(events: RunIndex['events'], fault: IndexedFault): number {
  const [target, ...others] = fault.targets;
  if (target?.role !== 'master' || others.length > 0) return 0;
  const views = during(ofKind(events, 'view'), fault);
  const down = views.find(({ view }) => view.uid === target.uid && view.status === 'unreachable');
  if (!down) return 0;
  const back = views.find(
    ({ atUs, view }) => atUs > down.atUs && view.server?.replication.role === 'master',
  );
  return ((back?.atUs ?? fault.endUs) - down.atUs) / 1000;
}

/**
 * How long a master Service may have no endpoint; the same limit as for an address that follows a
 * failover late.
 */
const maxEmptyMs = 5000;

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
      // A later fault of the group may take the successor too.
      const next = run.faults.find(({ beginUs }) => beginUs > promoted.atUs);
      const endUs = Math.min(fault.endUs, next?.beginUs ?? Infinity);
      const changes = during(ofKind(run.events, 'endpoint'), { ...fault, endUs }).filter(
        (event) => event.service === service,
      );
      return changes.flatMap(({ atUs, addresses }, index) => {
        const fromUs = Math.max(atUs, promoted.atUs);
        const toUs = changes[index + 1]?.atUs ?? endUs;
        const forMs = (toUs - fromUs) / 1000;
        if (addresses.length > 0 || forMs - stalledMs(run, fromUs, toUs) <= maxEmptyMs) return [];
        return {
          subject: service,
          message:
            "The master's Service had no endpoint although a replica had taken over. Clients that use only this Service could not write meanwhile",
          evidence: [`during fault ${fault.id}, ${service} had none for ${formatMs(forMs)}`],
        };
      });
    });
  });
}
