import { matchesSelector } from '../../../../model/kube/label-selector.ts';
import { isFinished } from '../kubelet/pod-facts.ts';
import type { Pod } from '../store/pod-objects.ts';
import type { ObjectStore } from '../store/store.ts';
import { dnsIp, nodeIp } from './addresses.ts';
import { keepLoaded, type RulesNode } from './loaded-rules.ts';
import { type Direction, type PolicyRule, rulesOf } from './policy-objects.ts';

/**
 * Something with an address and labels: a pod, or the cluster's DNS server, which has no pod here.
 */
interface Party {
  readonly ip: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly namespace: Readonly<Record<string, string>>;
  readonly ports: readonly { name?: string; containerPort: number }[];
}

/** The labels of the DNS server in clusters made by kubeadm, which charts rely on. */
const dnsServer: Party = {
  ip: dnsIp,
  labels: { 'k8s-app': 'kube-dns' },
  namespace: { 'kubernetes.io/metadata.name': 'kube-system' },
  ports: [],
};

/**
 * NetworkPolicies as one nftables table, which is always replaced as a whole. As with the usual
 * plugins, they decide about new connections, the kubelet reaches every pod, and a refused packet
 * is dropped. A connection must be allowed at both of its ends. What comes through a LoadBalancer
 * starts here at the node's address, and is judged as coming from outside, as on kind.
 */
export function policyRules(store: ObjectStore): string {
  const pods = store.list('Pod').flatMap((pod) => {
    const party = partyOf(store, pod);
    return party === null ? [] : [party];
  });
  const chains = pods.flatMap((pod) => [
    ...chainOf(store, pod, 'Egress', [...pods, dnsServer]),
    ...chainOf(store, pod, 'Ingress', pods),
  ]);
  const jumps = (direction: Direction) =>
    chains.filter((chain) => chain.direction === direction).map(({ jump }) => `    ${jump}\n`);
  return `add table ip policies
flush table ip policies
table ip policies {
${chains.map(({ text }) => text).join('')}  chain forward {
    type filter hook forward priority filter;
    ct state established,related accept
${jumps('Egress').join('')}${jumps('Ingress').join('')}  }
  chain input {
    type filter hook input priority filter;
    ct state established,related accept
${jumps('Egress').join('')}  }
  chain output {
    type filter hook output priority filter;
    ct state established,related accept
    ip saddr != ${nodeIp} accept
${jumps('Ingress').join('')}  }
}
`;
}

function partyOf(store: ObjectStore, pod: Pod): Party | null {
  const { podIP } = pod.status;
  if (!podIP || isFinished(pod)) return null;
  const { namespace } = store;
  const labels = store.get('Namespace', namespace)?.metadata.labels;
  return {
    ip: podIP,
    labels: pod.metadata.labels,
    namespace: { ...labels, 'kubernetes.io/metadata.name': namespace },
    ports: pod.spec.containers.flatMap(({ ports = [] }) => ports),
  };
}

interface Chain {
  readonly direction: Direction;
  readonly jump: string;
  readonly text: string;
}

/** All that the policies allow a pod in one direction; nothing when none selects it. */
function chainOf(
  store: ObjectStore,
  pod: Party,
  direction: Direction,
  others: readonly Party[],
): Chain[] {
  const rules = store.list('NetworkPolicy').flatMap((policy) => {
    const isSelected = matchesSelector(policy.spec.podSelector ?? {}, pod.labels);
    return isSelected ? [rulesOf(policy, direction)] : [];
  });
  const judged = rules.filter((some) => some !== null);
  if (judged.length === 0) return [];
  const [own, other] = direction === 'Ingress' ? ['daddr', 'saddr'] : ['saddr', 'daddr'];
  const name = `${direction.toLowerCase()}_${pod.ip.replaceAll('.', '_')}`;
  const allowed = judged.flat().flatMap((rule) => allowedBy(rule, { pod, direction, others }));
  const lines = [
    `ip ${other} ${pod.ip} return`, // a pod always reaches itself
    ...allowed.map(({ peer, port }) => `${peer && `ip ${other} ${peer} `}${port}return`),
    'drop',
  ];
  return [
    {
      direction,
      jump: `ip ${own} ${pod.ip} jump ${name}`,
      text: `  chain ${name} {\n${lines.map((line) => `    ${line}\n`).join('')}  }\n`,
    },
  ];
}

interface Allowed {
  /** An address or a set of them; empty for everybody. */
  readonly peer: string;
  /** A match that ends with a space; empty for every port. */
  readonly port: string;
}

function allowedBy(
  { peers, ports }: PolicyRule,
  end: { readonly pod: Party; readonly direction: Direction; readonly others: readonly Party[] },
): Allowed[] {
  const { pod, direction, others } = end;
  const parties = others.filter((party) =>
    peers.some(
      ({ podSelector, namespaceSelector, ipBlock }) =>
        !ipBlock &&
        matchesSelector(podSelector ?? {}, party.labels) &&
        (namespaceSelector
          ? matchesSelector(namespaceSelector, party.namespace)
          : party !== dnsServer),
    ),
  );
  const blocks = peers.flatMap(({ ipBlock }) => {
    if (!ipBlock) return [];
    const { cidr, except = [] } = ipBlock;
    const beside = direction === 'Ingress' ? 'saddr' : 'daddr';
    return except.length === 0 ? [cidr] : [`${cidr} ip ${beside} != { ${except.join(', ')} }`];
  });
  // A port is named by the pod that is connected to.
  const isNamed = ports.some(({ port }) => typeof port === 'string');
  const reached = (party: Party | null) =>
    portsOf(ports, direction === 'Ingress' ? pod : party).map((port) => ({
      peer: party?.ip ?? '',
      port,
    }));
  if (peers.length === 0) {
    return isNamed && direction === 'Egress' ? others.flatMap(reached) : reached(null);
  }
  return [
    ...parties.flatMap(reached),
    ...blocks.flatMap((peer) => reached(null).map((each) => ({ ...each, peer }))),
  ];
}

function portsOf(ports: PolicyRule['ports'], target: Party | null): string[] {
  if (ports.length === 0) return [''];
  return ports.flatMap(({ protocol = 'TCP', port, endPort }) => {
    const to = protocol.toLowerCase();
    if (port === undefined) return [`meta l4proto ${to} `];
    const number =
      typeof port === 'number'
        ? port
        : target?.ports.find(({ name }) => name === port)?.containerPort;
    return number === undefined
      ? []
      : [`${to} dport ${number}${endPort === undefined ? '' : `-${endPort}`} `];
  });
}

/** Updates the kernel's table whenever policies or pods change, once there is a policy. */
export function startNetworkPolicies(node: RulesNode): void {
  const { store } = node;
  let hasPolicies = false;
  keepLoaded(node, {
    what: 'network policies',
    kinds: ['NetworkPolicy', 'Pod'],
    rules: () => {
      // the last one that goes takes its rules with it
      hasPolicies ||= store.list('NetworkPolicy').length > 0;
      return hasPolicies ? policyRules(store) : null;
    },
  });
}
