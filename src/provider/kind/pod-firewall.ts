/**
 * Rules on what the nodes forward for their pods. The rules apply after a Service's address is
 * translated, and need no network plugin that enforces policies. A node's own connections, such as
 * image pulls, are not forwarded.
 */
import { InfrastructureError } from '../../model/errors.ts';
import type { RefusedConnection } from '../provider.ts';
import { inspectNetwork } from './container-network.ts';
import { type ContainerRuntime, nodeContainers } from './container-runtime.ts';
import { onNode, saidBy } from './node-disturbance.ts';

export interface Nodes {
  readonly runtime: ContainerRuntime;
  readonly clusterName: string;
}

/** kind's defaults, which our clusters keep. */
export const podSubnet = '10.244.0.0/16';
const serviceSubnet = '10.96.0.0/16';
const rulesFolder = '/etc/rkc-firewall';
const reject = (match: string): string =>
  `${match} meta l4proto tcp reject with tcp reset\n${match} reject`;

/** @throws InfrastructureError unless every node has the rules */
export function confinePods(nodes: Nodes, signal: AbortSignal): Promise<void> {
  const remember = 'add @refused { ip saddr . ip daddr . th dport }';
  const rules = [
    // On Podman the cluster's DNS asks the gateway.
    '$(sed -nE "s/^nameserver +([0-9.]+) *$/ip daddr \\1 meta l4proto { tcp, udp } th dport 53 accept/p" /etc/resolv.conf)',
    // A deleted pod's address must stay silent: a refusal would spare clients their timeout.
    `ip daddr { ${podSubnet}, ${serviceSubnet} } drop`,
    `tcp flags & (syn | ack) == syn ${remember}`,
    `meta l4proto udp ${remember}`,
    reject(''),
  ];
  return setTable(nodes, { name: 'rkc_confine', priority: 10, rules }, signal);
}

/** No pod reaches these addresses outside the cluster. A call replaces the one before. */
export function blockAddresses(
  nodes: Nodes,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const rules = [reject(`ip daddr { ${addresses.join(', ')} }`)];
  return setTable(nodes, { name: 'rkc_own_addresses', priority: 9, rules }, signal);
}

/** What the running nodes have refused since their start. */
export async function refusedConnections(
  nodes: Nodes,
  signal: AbortSignal,
): Promise<readonly RefusedConnection[]> {
  const listed = await onRunningNodes(nodes, 'nft -nn list set inet rkc_confine refused', signal);
  return [...listed.matchAll(/([\d.]+) \. ([\d.]+) \. (\d+)/g)].map(
    ([, source = '', host = '', port]) => ({ source, host, port: Number(port) }),
  );
}

/** For the next run on the same cluster, once the pods of the last one are gone. */
export async function removeFirewall(nodes: Nodes, signal: AbortSignal): Promise<void> {
  const script = `shopt -s nullglob
for file in ${rulesFolder}/*; do nft delete table inet "$(basename "$file")" && rm "$file" || exit 1; done`;
  await onRunningNodes(nodes, script, signal);
}

interface Table {
  readonly name: string;
  /** Above 0, where kube-proxy refuses a Service without endpoints. */
  readonly priority: number;
  /** For the packets that would leave the cluster. */
  readonly rules: readonly string[];
}

/** After a node's restart, its kubelet starts only once the table is loaded again. */
async function setTable(nodes: Nodes, table: Table, signal: AbortSignal): Promise<void> {
  const { runtime, clusterName } = nodes;
  const all = await nodeContainers(runtime.program, clusterName, signal);
  const { containers } = await inspectNetwork(runtime, signal);
  const addresses = all.flatMap(({ name }) => containers.get(name) ?? []);
  if (all.length === 0 || addresses.length < all.length)
    throw firewallError(nodes, 'a node has no address');
  const script = `set -e
mkdir -p ${rulesFolder} /etc/systemd/system/kubelet.service.d
cat > /etc/systemd/system/kubelet.service.d/rkc-firewall.conf <<'UNIT'
[Service]
ExecStartPre=/bin/sh -c 'cat ${rulesFolder}/* | nft -f -'
UNIT
cat > ${rulesFolder}/${table.name} <<RULES
table inet ${table.name}
delete table inet ${table.name}
table inet ${table.name} {
  set refused { type ipv4_addr . ipv4_addr . inet_service; flags dynamic; size 1024; }
  chain outward {
    type filter hook forward priority ${table.priority};
    ct direction reply accept
    oifname "veth*" accept
    ip daddr { ${addresses.join(', ')} } accept
    ip daddr ${podSubnet} rt ip nexthop != $(ip -4 route show default | cut -d ' ' -f 3) accept
    ${table.rules.join('\n')}
  }
}
RULES
nft -f ${rulesFolder}/${table.name}`;
  await onRunningNodes(nodes, script, signal);
}

async function onRunningNodes(nodes: Nodes, script: string, signal: AbortSignal): Promise<string> {
  const { program } = nodes.runtime;
  const all = await nodeContainers(program, nodes.clusterName, signal);
  const results = await Promise.all(
    all.filter(({ running }) => running).map(({ name }) => onNode(program, name, script, signal)),
  );
  const failed = results.find(({ exitCode }) => exitCode !== 0);
  if (failed) throw firewallError(nodes, saidBy(failed));
  return results.map(({ stdout }) => stdout.toString('utf8')).join('\n');
}

function firewallError({ clusterName }: Nodes, why: string): InfrastructureError {
  return new InfrastructureError(
    `the firewall that keeps the pods inside ${clusterName} does not work: ${why}; use --provider embedded`,
  );
}
