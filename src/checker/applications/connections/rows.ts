import { wasEverConnected } from '../../../expectations/workloads/connected.ts';
import type { WorkloadResult } from '../../../model/application/workload.ts';
import { ofKind } from '../../run-index.ts';
import type { Occurrence } from '../../warnings/warning.ts';
import { judgeRefusal } from '../workloads/refusals.ts';
import { type ConnectionEvidence, reconnectionsOf, supportingWorkloads } from './reconnections.ts';

const worstFirst = ['missing', 'unknown', 'reached', 'not-applicable'] as const;

/** A workload's worst reconnection of all faults; nothing where no connections were listed. */
export function connectionOf(
  run: ConnectionEvidence,
  name: string,
): Pick<WorkloadResult, 'connection'> {
  const servers = ofKind(run.events, 'connections-before').flatMap((event) => event.servers);
  if (servers.length === 0) return {};
  const [worst] = run.faults
    .flatMap((fault) =>
      reconnectionsOf(run, fault)
        .filter(({ workload }) => workload === name)
        .map((one) => ({ ...one, fault, tookUs: (one.reachedUs ?? fault.endUs) - fault.beginUs })),
    )
    .sort(
      (a, b) => worstFirst.indexOf(a.state) - worstFirst.indexOf(b.state) || b.tookUs - a.tookUs,
    );
  if (worst) {
    const which = run.faults.length > 1 ? ` (${worst.fault.id})` : '';
    return { connection: { state: worst.state, text: `${worst.text}${which}` } };
  }
  const silent = servers.find(({ role, failure }) => role === 'master' && failure !== undefined);
  if (silent) {
    return { connection: { state: 'unknown', text: `not known: ${silent.pod} ${silent.failure}` } };
  }
  return {
    connection: wasEverConnected(run.events, name)
      ? { state: 'not-applicable', text: 'was connected, but to no master that a fault hit' }
      : { state: 'unknown', text: 'not seen connected (idle, or behind a proxy or mesh)' },
  };
}

/** The workloads that were connected to an old master and were not seen at the new one. */
export function missingConnections(run: ConnectionEvidence): readonly Occurrence[] {
  // The pods of an existing namespace are not under test.
  if (run.plan.setup.existing) return [];
  const supporting = supportingWorkloads(run);
  return run.faults.flatMap((fault) => {
    // A workload that logs refusals is not idle, and `app-survives` reports it.
    const missing = reconnectionsOf(run, fault).filter(
      ({ state, workload }) =>
        state === 'missing' && !supporting.has(workload) && !judgeRefusal(run, workload, fault.id),
    );
    const names = [...new Set(missing.map(({ workload }) => workload))].join(', ');
    return missing.map(({ workload, text }) => ({
      subject: workload,
      message: `Pods of ${names} were connected to the old master, and were not seen connected to the new one after ${fault.name}. They may be stuck, or only idle: a pool connects when it is used`,
      evidence: [`${fault.id}: ${workload}: ${text}`],
    }));
  });
}

/** The workloads that stayed away from a new master for as long as the old one was silent. */
export function connectionsAfterRelease(run: ConnectionEvidence): readonly Occurrence[] {
  if (run.plan.setup.existing) return [];
  const supporting = supportingWorkloads(run);
  const late = run.faults.flatMap((fault) =>
    reconnectionsOf(run, fault)
      .filter(({ afterRelease, workload }) => afterRelease && !supporting.has(workload))
      .map((one) => ({ ...one, faultId: fault.id })),
  );
  if (late.length === 0) return [];
  const names = [...new Set(late.map(({ workload }) => workload))].join(', ');
  return [
    {
      message: `${names} reached the new master only after the silent one came back. Unless it is only slow or idle, it hangs when a node is lost`,
      evidence: late.map(({ faultId, workload, text }) => `${faultId}: ${workload}: ${text}`),
    },
  ];
}
