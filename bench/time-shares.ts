/** Where the wall time of a run goes, by the phases that it recorded. */
import type { PhaseName } from '../src/model/event/lifecycle.ts';
import type { RunEvent } from '../src/model/event.ts';
import type { Report } from '../src/model/report.ts';
import { readReport } from '../test/support/run-tool.ts';
import type { TimedRun } from './beside-release.ts';

/** The servers meet, sync, and rejoin after a fault. */
const redisPhases: readonly PhaseName[] = ['form', 'settle', 'recover'];
/** The baseline with its 10 s of steady pods, and the stability window. */
const windowPhases: readonly PhaseName[] = ['load-before', 'window'];
/** On embedded this is our own imitation. */
const kubernetesPhases: readonly PhaseName[] = ['provision', 'deploy', 'ready', 'dispose'];

function phaseSeconds(
  events: readonly RunEvent[],
  names: readonly PhaseName[],
  id?: string,
): number {
  return events.reduce((sum, event) => {
    if (event.kind !== 'phase' || !names.includes(event.name)) return sum;
    if (id !== undefined && event.faultId !== id) return sum;
    return sum + (event.edge === 'end' ? event.atUs : -event.atUs) / 1e6;
  }, 0);
}

/** A held fault is Redis's time until the promotion, and a stated window from then on. */
function holdSeconds({ faults }: Report, events: readonly RunEvent[]): number {
  return faults.reduce((sum, { id, hold, timeline: { promotedMs } }) => {
    if (hold === 'none' || promotedMs === null) return sum;
    return sum + Math.max(0, phaseSeconds(events, ['observe'], id) - promotedMs / 1000);
  }, 0);
}

/** `Redis 13.5 s, stated windows 21.1 s, ours 4.2 s`. Ours is the rest, with the start of the process. */
export function timeShares({ reportDir, seconds }: TimedRun): string {
  const { report, events } = readReport(reportDir);
  const held = holdSeconds(report, events);
  const isImitated = report.environment.provider === 'embedded';
  const shares = {
    Redis: phaseSeconds(events, [...redisPhases, 'observe']) - held,
    'stated windows': phaseSeconds(events, windowPhases) + held,
    ...(!isImitated && { Kubernetes: phaseSeconds(events, kubernetesPhases) }),
  };
  const ours = seconds - Object.values(shares).reduce((sum, one) => sum + one, 0);
  return Object.entries({ ...shares, ours })
    .map(([name, share]) => `${name} ${share.toFixed(1)} s`)
    .join(', ');
}
