import { InfrastructureError } from '../../model/errors.ts';
import { zoneLabel } from '../../model/kube/placement.ts';
import type { Fault } from '../fault.ts';
import { aimedMaster } from '../targets.ts';
import { nodeStop, powerOff } from './node-stop.ts';
import { inZoneOf } from './on-node.ts';

/** `node-stop` of every node in the master's zone at once, including those without a Redis pod. */
export const zoneOutage: Fault = {
  ...nodeStop,
  name: 'zone-outage',
  victimWas: 'lost with a whole zone',
  summary: "Powers off every node in the master's zone, and with them every Redis pod there",
  takesZone: true,
  choose: (choice) => inZoneOf(choice, aimedMaster(choice, 'zone-outage'), 'zone-outage'),
  async inject(injection) {
    const { provider, targets, nodeOf, signal } = injection;
    const nodes = await provider.list('Node', null, signal);
    const home = targets[0] && nodeOf(targets[0]);
    const zone = nodes.find(({ metadata }) => metadata.name === home)?.metadata.labels?.[zoneLabel];
    if (zone === undefined) {
      throw new InfrastructureError(`zone-outage: node ${home} has no label ${zoneLabel}`);
    }
    const names = nodes
      .filter(({ metadata }) => metadata.labels?.[zoneLabel] === zone)
      .map(({ metadata }) => metadata.name);
    return powerOff(injection, names, `zone ${zone} (${names.join(', ')})`);
  },
};
