import { quantity } from '../model/text/quantity.ts';
import type { NodeName, Violation } from '../model/verdict/violation.ts';

/** Whether the pod had this address, `HOST:PORT`, right before the fault. */
export type WasAddressOf = (pod: string | null, address: string) => boolean;

/**
 * A violation in a few words, without node ids. It is in the past tense, because a relapse may have
 * healed. Null for one that only says what was not observed.
 */
export function violationHeadline(violation: Violation, wasOf: WasAddressOf): string | null {
  const address = (pod: string | null, seen: string) =>
    wasOf(pod, seen) ? 'the old address' : 'a wrong address';
  switch (violation.kind) {
    case 'pods-unlisted':
    case 'never-seen':
    case 'not-looked-at':
    case 'sentinel-unseen':
      return null;
    case 'pod-missing':
      return `${violation.pod} was missing`;
    case 'pod-not-ready':
      return `${violation.pod} was not ready`;
    case 'unreadable':
      return `${violation.server} sent an unreadable reply`;
    case 'unreachable':
      return `${violation.server} could not be reached`;
    case 'no-answer':
      return `${violation.server} did not serve the observer (${violation.status})`;
    case 'no-own-line':
    case 'no-node-id':
      return `${violation.pod} had no node id`;
    case 'own-address': {
      const { pod, own } = violation;
      if (wasOf(pod, own)) return `${pod} came back with its old address`;
      return own.startsWith(':')
        ? `${pod} announced no address`
        : `${pod} announced ${own}, which is not its address`;
    }
    case 'clients-astray':
    case 'peer-address': {
      const { kind, pod, node } = violation;
      const did = kind === 'peer-address' ? 'listed' : 'sent clients to';
      return node.pod === null
        ? `${pod} ${did} a node that no pod runs`
        : `${pod} ${did} ${address(node.pod, violation.address)} of ${node.pod}`;
    }
    case 'slots-claimed-twice':
      return `${violation.pods.join(' and ')} claimed the same slots`;
    case 'slots-unclaimed':
      return 'Some slots had no master';
    case 'no-slots-owned':
      return 'No master owned any slot';
    case 'slots-unknown':
      return `${violation.pod} knew no owner of some slots`;
    case 'slots-elsewhere':
      return `${violation.pod} sent clients to the wrong shard`;
    case 'cluster-state':
      return `${violation.pod} reported the cluster as down`;
    case 'other-node':
      return `${violation.pod} came back as a new node`;
    case 'node-twice':
      return `${violation.pods.join(' and ')} had the same node id`;
    case 'node-count':
      return `${violation.pod} knew ${quantity(violation.knows, 'node')} instead of ${violation.expected}`;
    case 'peer-flags':
      return `${violation.pod} flagged ${nameOf(violation.node)} as ${violation.flags.join(', ')}`;
    case 'two-roles':
    case 'listed-replica-only':
    case 'unlisted-replica':
      return `${violation.pod} reported conflicting roles`;
    case 'pods-disagree':
      return `The pods disagreed on the role of ${nameOf(violation.node)}`;
    case 'unreplicated':
      return `The shard of ${nameOf(violation.node)} had no replica in sync`;
    case 'lonely-slots':
      return `${violation.pod} had no replica in sync`;
    case 'lonely-master':
      return `${violation.master} had no replica in sync`;
    case 'too-few-replicas':
      return `${violation.now} of ${quantity(violation.before, 'replica')} stayed in sync`;
    case 'dials-elsewhere':
      return `${violation.pod} looked for its master at ${address(violation.node.pod, violation.dialled)}`;
    case 'link-down':
      return `${violation.pod} had no link to its master`;
    case 'follows-nobody':
    case 'follows-stranger':
      return `${violation.pod} followed a master that no pod runs`;
    case 'follows-no-master':
      return `${violation.pod} followed a server that was no master`;
    case 'follows-itself':
      return `${violation.pod} was its own replica`;
    case 'follows-unnamed':
      return `${violation.pod} followed another master than the Sentinels named`;
    case 'no-master':
      return 'No server was a master';
    case 'too-many-masters':
    case 'too-few-masters':
      return `The set-up had ${quantity(violation.pods.length, 'master')} instead of ${violation.wanted}`;
    case 'sentinels-disagree':
      return `The Sentinels disagreed on the master of ${violation.name}`;
    case 'named-astray':
      return 'The Sentinels named a master that no pod runs';
    case 'named-replica':
      return `The Sentinels named ${violation.who}, a replica, as the master`;
    case 'knows-no-master':
      return `${violation.sentinel} knew no master ${violation.name}`;
    case 'no-sentinel-knows':
      return `No Sentinel knew a master ${violation.name}`;
    case 'master-flags':
      if (violation.flags.includes('s_down')) return `${violation.sentinel} saw the master as down`;
      return `${violation.sentinel} flagged the master as ${violation.flags.join(', ')}`;
    case 'below-quorum':
      return `${violation.sentinel} reached too few Sentinels for its quorum`;
    case 'same-sentinel-id':
      return `${violation.sentinels.join(' and ')} had the same Sentinel id`;
    case 'tilt':
      return `${violation.sentinel} was in TILT mode`;
    case 'sentinel-count':
      if (violation.astray?.length)
        return `${violation.sentinel} still listed a Sentinel that is gone`;
      return `${violation.sentinel} listed ${quantity(violation.knows, 'other Sentinel')} instead of ${violation.there}`;
    case 'replica-count':
      return `${violation.sentinel} listed ${quantity(violation.knows, 'replica')} instead of ${violation.there}`;
    case 'listed-twice':
      return `${violation.sentinel} listed ${violation.pod} more than once`;
    case 'service-astray':
      return violation.addresses.length === 0
        ? `Service ${violation.service} led to no pod`
        : `Service ${violation.service} led to other pods than the master`;
  }
}

function nameOf(node: NodeName): string {
  return node.pod ?? 'a node that no pod runs';
}
