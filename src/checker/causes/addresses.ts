import { type Cause, ofKind } from './circumstances.ts';

/** A cause that is recognised by the address which a server gives for itself. */
const ownAddress =
  (isMeant: (address: string) => boolean, why: string): Cause =>
  (_, { wrong }) =>
    ofKind(wrong, 'own-address').some(({ own }) => isMeant(own)) ? why : null;

export const placeholder = ownAddress(
  (address) => /[{}$]/.test(address),
  'The start script wrote its placeholder instead of the address (no $, or quotes that keep it literal), and Redis accepts that',
);

export const tooManyOctets = ownAddress(
  (address) => /^(\d+\.){4,}\d+:/.test(address),
  "The start script's pattern covers only three of the four octets, so the address gets longer with every restart",
);

/** Recognises servers that give clients no address, or no name, for any node. */
export const tellsNone: Cause = (symptoms) =>
  symptoms.some((symptom) => symptom.kind === 'clients-astray' && symptom.address.startsWith(':'))
    ? 'Clients are told no address of any node, and so ask the same server again and again: cluster-preferred-endpoint-type is unknown-endpoint, or hostname without a cluster-announce-hostname'
    : null;

/** Recognises servers that still announce the address which their pod had before the fault. */
export const oldAddress: Cause = (symptoms, circumstances) => {
  const old = circumstances.fault?.targets.map(({ ip }) => `${ip}:`) ?? [];
  return ownAddress(
    (address) => old.some((begin) => address.startsWith(begin)),
    'No start script puts the new address into nodes.conf: the pod kept the address it had before, Redis never corrects its own, and as a master it hands that to clients',
  )(symptoms, circumstances);
};

/** Peers learn a new address by themselves, unless the server goes on telling them the old one. */
export const announcesOld: Cause = (_, { wrong }) => {
  const owns = ofKind(wrong, 'own-address');
  return wrong.some(
    (one) =>
      one.kind === 'peer-address' &&
      owns.some(({ pod, own }) => pod === one.node.pod && own === one.address),
  )
    ? 'The pod announces the address it had before (cluster-announce-ip), and its peers believe it: the setting is kept from an earlier start instead of being made anew at each'
    : null;
};

/** Recognises a pod that lists several others under its own address. */
export const rewritesEveryone: Cause = (_, { wrong }) => {
  const places = ofKind(wrong, 'peer-address').map(({ pod, address }) => `${pod} ${address}`);
  return new Set(places).size < places.length
    ? "The start script rewrites every node's address, not only the pod's own: the pod takes itself for all of them"
    : null;
};

/**
 * Recognises that every pod has a wrong address for its peers and no node is new, so nobody is left
 * who could tell the right ones.
 */
export const allStale: Cause = (_, { wrong, fault }) => {
  const pods = new Set(ofKind(wrong, 'peer-address').map(({ pod }) => pod));
  return fault && fault.expectation.ids.size > 1 && pods.size >= fault.expectation.ids.size
    ? 'All pods got new addresses at once, so every stored peer address is stale and nobody can tell the new ones: it needs CLUSTER MEET'
    : null;
};
