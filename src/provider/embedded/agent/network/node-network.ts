import { writeFileSync } from 'node:fs';
import { runCommand } from '../container/command.ts';
import type { Tools } from '../image/tools.ts';
import { dnsIp, nodeIp, podCidr } from './addresses.ts';
import { serviceRoutes } from './service-proxy.ts';

/**
 * A link on which nobody answers ARP. An `unreachable` route would send its error within the
 * client's `connect` call, where the kernel only queues it, and a Sentinel then spins on the socket.
 */
const emptyLink = 'nobody0';

/**
 * The node's side of the network in its own namespace: forwarding between pods, the node's and the
 * DNS address, and Service addresses as local ones. An address without a pod is unreachable at
 * once, so clients get an error within milliseconds instead of a timeout.
 */
export async function setUpNodeNetwork(tools: Tools): Promise<void> {
  writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
  // Otherwise a client that keeps dialling gets one error a second, and timeouts for the rest.
  writeFileSync('/proc/sys/net/ipv4/icmp_ratemask', '0');
  const commands = [
    'link set lo up',
    `addr add ${nodeIp}/32 dev lo`,
    `addr add ${dnsIp}/32 dev lo`,
    ...serviceRoutes.map((cidr) => `route add local ${cidr} dev lo`),
    `link add ${emptyLink} type veth peer name nobody1`,
    'link set nobody1 arp off up',
    `link set ${emptyLink} up`,
    `ntable change name arp_cache dev ${emptyLink} mcast_probes 1 retrans 10`,
    `route add ${podCidr} dev ${emptyLink}`,
  ];
  await runCommand(tools.ip, ['-batch', '-'], `${commands.join('\n')}\n`);
}
