import type { NodeName, ReplicationViolation, ReplicaViolation } from '../../model/violation.ts';
import { nodeText } from './names.ts';

export function replicaText(wrong: ReplicaViolation): string {
  switch (wrong.kind) {
    case 'too-few-replicas':
      return `${wrong.now} replicas in sync, ${wrong.before} before the fault`;
    case 'link-down':
      return `${wrong.pod} has its link to ${masterText(wrong.master)} ${wrong.link ?? 'in no known state'}${wrong.astray ? ', and no live pod is there' : ''}`;
    case 'follows-no-master':
      return `${wrong.pod} follows ${masterText(wrong.master)}, which says that it is no master`;
  }
}

function masterText(master: NodeName | string): string {
  return typeof master === 'string' ? master : nodeText(master);
}

export function replicationText(wrong: ReplicationViolation): string {
  switch (wrong.kind) {
    case 'sentinel-unseen':
      return `the observer has no view of ${wrong.sentinel ?? 'a Sentinel'} yet: ${wrong.there} Sentinels, ${wrong.before} before`;
    case 'no-master':
      return 'no server says that it is a master';
    case 'too-many-masters':
      return `${wrong.pods.join(' and ')} all say that they are masters, ${wrong.wanted} is what there was`;
    case 'too-few-masters':
      return `only ${wrong.pods.join(' and ')} is a master, of ${wrong.wanted}`;
    case 'lonely-master':
      return `${wrong.master}, the master of ${wrong.name}, has no replica in sync`;
    case 'follows-itself':
      return `${wrong.pod} follows itself, at ${wrong.address}`;
    case 'follows-stranger':
      return `${wrong.pod} follows ${wrong.address}, which leads to no live pod, and no master names it among its replicas`;
    case 'follows-unnamed':
      return `${wrong.pod} follows ${wrong.master}, which is not the master that the Sentinels name`;
    case 'sentinels-disagree': {
      const sides = wrong.sides.map(({ by, who }) => `${by.join(', ')}: ${who}`);
      return `the Sentinels do not agree on the master of ${wrong.name}: ${sides.join('; ')}`;
    }
    case 'named-astray':
      return `the master of ${wrong.name} is at ${wrong.who}, which leads to no live pod`;
    case 'named-replica':
      return `${wrong.who} is named the master of ${wrong.name} and says that it is a replica`;
    case 'knows-no-master':
      return `${wrong.sentinel} knows no master ${wrong.name}`;
    case 'no-sentinel-knows':
      return `no Sentinel knows a master ${wrong.name}`;
    case 'master-flags':
      return `${wrong.sentinel} flags the master of ${wrong.name} ${wrong.flags.join(', ')}`;
    case 'below-quorum':
      return `${wrong.sentinel} reaches ${wrong.reaches} other Sentinels, and its quorum is ${wrong.quorum}`;
    case 'same-sentinel-id':
      return `${wrong.sentinels.join(' and ')} have the same id, ${wrong.id}: each takes the other for itself`;
    case 'tilt':
      return `${wrong.sentinel} is in TILT mode: its clock jumped or it stood still, and it acts on nothing`;
    case 'sentinel-count':
      return `${wrong.sentinel} knows ${wrong.knows} other Sentinels of ${wrong.name}, there are ${wrong.there}${amongThem(wrong.astray, 'is none of them')}`;
    case 'replica-count':
      return `${wrong.sentinel} knows ${wrong.knows} replicas of ${wrong.name}, there are ${wrong.there}${amongThem(wrong.astray, 'leads to no live pod')}`;
    case 'listed-twice': {
      const { sentinel, pod, name, addresses } = wrong;
      // Without announce-hostnames a Sentinel tells the address of a server that it knows by name.
      const at =
        new Set(addresses).size === 1
          ? `all at ${addresses[0]}, where a host name leads too`
          : `at ${addresses.join(' and at ')}`;
      return `${sentinel} takes ${pod} for ${addresses.length} servers of ${name}, ${at}`;
    }
    case 'service-astray': {
      const { service, addresses, pod, ips } = wrong;
      const leads = addresses.length === 0 ? 'nowhere' : `to ${addresses.join(', ')}`;
      return `Service ${service} leads ${leads}, the master is ${pod} at ${ips.join(' or ')}`;
    }
  }
}

function amongThem(astray: readonly string[] = [], which: string): string {
  return astray.length > 0 ? `, among them ${astray.join(', ')}, which ${which}` : '';
}
