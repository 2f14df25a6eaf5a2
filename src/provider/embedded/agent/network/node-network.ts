import { writeFileSync } from 'node:fs';
import { runCommand } from '../container/command.ts';
import type { Tools } from '../image/tools.ts';
import { dnsIp, nodeIp, podCidr } from './addresses.ts';
import { serviceRoutes } from './service-proxy.ts';

/**
 * The node's side of the network in its own namespace: forwarding between pods, the node's and the
 * DNS address, and Service addresses as local ones. An address without a pod is silent, as on
 * kind. After a quick error, Sentinels would find a returned master before they replace it, and
 * the error of an `unreachable` route makes them spin.
 */
export async function setUpNodeNetwork(tools: Tools): Promise<void> {
  writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
  const commands = [
    'link set lo up',
    `addr add ${nodeIp}/32 dev lo`,
    `addr add ${dnsIp}/32 dev lo`,
    ...serviceRoutes.map((cidr) => `route add local ${cidr} dev lo`),
    `route add blackhole ${podCidr}`,
  ];
  await runCommand(tools.ip, ['-batch', '-'], `${commands.join('\n')}\n`);
}
