import { traitsOf } from '../../fault/catalogue.ts';
import type { Cause } from './circumstances.ts';

/** Recognises a pod that came back as a new node. */
export const newNode: Cause = (_, { wrong, fault }) => {
  if (!wrong.some(({ kind }) => kind === 'other-node')) return null;
  if (fault && traitsOf(fault.name).takesClaim) {
    return 'The fault deleted the volume too, so an empty new node came back. Somebody has to introduce it to the others (CLUSTER MEET), make it a replica, and remove the old node';
  }
  if (wrong.some((one) => one.kind === 'node-count' && one.knows > one.expected)) {
    return 'The pod came back as a new node and was let in, but the node that it was before stays on the list as failed: somebody has to remove it from every node (CLUSTER FORGET)';
  }
  return wrong.some(({ kind }) => kind === 'slots-claimed-twice')
    ? 'nodes.conf is not on the volume but the data is, or its name changes with the pod (an address in cluster-config-file): the pod came back as a new node that claims the slots of its data on its own'
    : 'The pod came back as a new node that nobody knows: nodes.conf is not on a volume that outlives the pod, its name changes with the pod (an address in cluster-config-file), or something deletes it when the pod starts';
};
