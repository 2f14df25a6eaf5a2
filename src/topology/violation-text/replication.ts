import { isOrAre, quantity } from '../../model/text/quantity.ts';
import type {
  NodeName,
  ReplicationViolation,
  ReplicaViolation,
} from '../../model/verdict/violation.ts';
import { nodeText } from './names.ts';

export function replicaText(violation: ReplicaViolation): string {
  switch (violation.kind) {
    case 'too-few-replicas':
      return `${quantity(violation.now, 'replica')} in sync, ${violation.before} before the fault`;
    case 'link-down':
      return `${violation.pod} has its link to ${masterText(violation.master)} ${violation.link ?? 'in no known state'}${violation.astray ? ', and no live pod has that address' : ''}`;
    case 'follows-no-master':
      return `${violation.pod} follows ${masterText(violation.master)}, which is not a master`;
  }
}

function masterText(master: NodeName | string): string {
  return typeof master === 'string' ? master : nodeText(master);
}

export function replicationText(violation: ReplicationViolation): string {
  switch (violation.kind) {
    case 'sentinel-unseen':
      return `the observer has no view of ${violation.sentinel ?? 'a Sentinel'} yet: ${quantity(violation.there, 'Sentinel')}, ${violation.before} before`;
    case 'no-master':
      return 'no server has the master role';
    case 'too-many-masters':
      return `${violation.pods.join(' and ')} are all masters, expected ${violation.wanted}`;
    case 'too-few-masters':
      return `only ${violation.pods.join(' and ')} is a master, expected ${violation.wanted}`;
    case 'lonely-master':
      return `${violation.master}, the master of ${violation.name}, has no replica in sync`;
    case 'follows-itself':
      return `${violation.pod} follows itself, at ${violation.address}`;
    case 'follows-stranger':
      return `${violation.pod} follows ${violation.address}, which leads to no live pod, and no master names it among its replicas`;
    case 'follows-unnamed':
      return `${violation.pod} follows ${violation.master}, which is not the master that the Sentinels name`;
    case 'sentinels-disagree': {
      const sides = violation.sides.map(({ by, who }) => `${by.join(', ')}: ${who}`);
      return `the Sentinels do not agree on the master of ${violation.name}: ${sides.join('; ')}`;
    }
    case 'named-astray':
      return `${violation.by ? `for ${violation.by.join(', ')}, ` : ''}the master of ${violation.name} is at ${violation.who}, which leads to no live pod`;
    case 'named-replica':
      return `${violation.who} is named the master of ${violation.name} but reports the replica role`;
    case 'knows-no-master':
      return `${violation.sentinel} knows no master ${violation.name}`;
    case 'no-sentinel-knows':
      return `no Sentinel knows a master ${violation.name}`;
    case 'master-flags':
      return `${violation.sentinel} flags the master of ${violation.name} ${violation.flags.join(', ')}`;
    case 'below-quorum':
      return `${violation.sentinel} reaches ${quantity(violation.reaches, 'other Sentinel')}, and its quorum is ${violation.quorum}`;
    case 'same-sentinel-id':
      return `${violation.sentinels.join(' and ')} have the same id, ${violation.id}: they ignore each other's hello messages`;
    case 'tilt':
      return `${violation.sentinel} is in TILT mode: its clock jumped or it stalled, so it starts no failover`;
    case 'sentinel-count':
      return `${violation.sentinel} knows ${quantity(violation.knows, 'other Sentinel')} of ${violation.name}, there ${isOrAre(violation.there)} ${violation.there}${staleEntriesText(violation.astray, 'is not a live Sentinel')}`;
    case 'replica-count':
      return `${violation.sentinel} knows ${quantity(violation.knows, 'replica')} of ${violation.name}, there ${isOrAre(violation.there)} ${violation.there}${staleEntriesText(violation.astray, 'leads to no live pod')}`;
    case 'listed-twice': {
      const { sentinel, pod, name, addresses } = violation;
      // Without announce-hostnames, a Sentinel reports the IP of a server that it knows by name.
      const at =
        new Set(addresses).size === 1
          ? `all at ${addresses[0]}, where a host name leads too`
          : `at ${addresses.join(' and at ')}`;
      return `${sentinel} lists ${pod} as ${addresses.length} servers of ${name}, ${at}`;
    }
    case 'service-astray': {
      const { service, addresses, pod, ips } = violation;
      const routes = addresses.length === 0 ? 'nowhere' : `to ${addresses.join(', ')}`;
      return `Service ${service} leads ${routes}, the master is ${pod} at ${ips.join(' or ')}`;
    }
  }
}

function staleEntriesText(stale: readonly string[] = [], which: string): string {
  return stale.length > 0 ? `, among them ${stale.join(', ')}, which ${which}` : '';
}
