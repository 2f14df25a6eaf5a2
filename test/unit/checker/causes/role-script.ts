import { rolesOf } from '../../../../src/checker/availability/master-periods.ts';
import { traceLoss } from '../../../../src/checker/seen/loss.ts';
import { topologyOf } from '../../../../src/topology/catalogue.ts';
import { serverView, unreachable } from '../../topology/replication-world.ts';
import { at, indexedFault } from '../small-index.ts';

/** Each step is `SECONDS POD [new] master|stops|follows POD|dials POD`, after redis-0 led three pods. */
export const scripts = {
  failover: '10 0 stops, 15 1 master',
  restart: '10 0 stops, 12 0 new master',
  restartOfAll: '10 0 stops, 10 1 stops, 10 2 stops, 12 1 new dials 0, 15 1 master',
  handover: '7 1 master, 10 0 stops',
  twoMasters: '20 1 master, 25 0 follows 1',
};

export function eventsOf(script: string) {
  const starts = [0, 0, 0];
  return `0 0 master, 0 1 follows 0, 0 2 follows 0, ${script}`.split(', ').map((step) => {
    const [seconds, pod, master = null] = step.match(/[\d.]+/g).map(Number);
    if (step.includes('new')) starts[pod]++;
    const view = serverView(pod, master);
    const replication = {
      ...view.server.replication,
      ...(step.includes('dials') && { masterLink: 'down' }),
    };
    const server = { ...view.server, runId: `run-${pod}-${starts[pod]}`, replication };
    return at(seconds * 1000, {
      kind: 'view',
      view: step.includes('stops') ? unreachable(view) : { ...view, server },
    });
  });
}

/** The loss behind the symptoms, where a fault hit redis-0 at 5 s. */
export function lossIn(script: string, symptoms, isEmptied = false) {
  const fault = indexedFault({ beginUs: 5e6, endUs: 60e6 });
  const roles = rolesOf({ events: eventsOf(script), topology: topologyOf('sentinel') });
  return traceLoss(
    { faults: [fault] },
    { ...roles, writes: [] },
    fault,
    symptoms,
    isEmptied ? 'redis-0' : undefined,
  );
}
