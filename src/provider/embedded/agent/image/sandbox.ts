import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../../../../model/errors.ts';
import { runCommand } from '../container/command.ts';
import { startPodInit } from '../kubelet/pod-init.ts';
import { gatewayMac, podGateway, podMac } from '../network/addresses.ts';
import { findProgram, type Tools } from './tools.ts';

/** What outlives a container's restart: the pod's network, host name and IPC namespaces. */
export interface Sandbox {
  readonly ip: string;
  readonly netFile: string;
  readonly utsFile: string;
  readonly ipcFile: string;
  /** The process namespace that the containers share; null when each has its own. */
  readonly pidFile: string | null;
  /**
   * Silences the pod's address: nothing comes from it, and nothing answers there, not even with a
   * refusal. That is how peers see a machine without power.
   */
  unplug(): Promise<void>;
  /**
   * Removes the sandbox after its containers have ended. Never throws, because whatever is left
   * dies with the node.
   */
  remove(): Promise<void>;
}

interface SandboxRequest {
  readonly tools: Tools;
  readonly hostname: string;
  readonly ip: string;
  /** A number that is unique in the run and names the interface and the namespace files. */
  readonly serial: number;
  readonly sharedProcesses: boolean;
}

/** `ip -n NAME` looks for namespaces in this folder. The node has its own /run. */
const netnsFolder = '/run/netns';
const namespaceFolder = '/run/pod-namespaces';

/**
 * Creates a pod's namespaces and connects them to the node with a routed /32 veth. There is no
 * bridge, and both ends have permanent neighbour entries, which was measured to avoid ARP delays of
 * a second.
 */
export async function createSandbox(request: SandboxRequest): Promise<Sandbox> {
  const { tools, ip, serial } = request;
  const name = `pod${serial}`;
  const hostInterface = `veth${serial}`;
  mkdirSync(netnsFolder, { recursive: true });
  mkdirSync(namespaceFolder, { recursive: true });
  const netFile = join(netnsFolder, name);
  const utsFile = join(namespaceFolder, `${name}.uts`);
  const ipcFile = join(namespaceFolder, `${name}.ipc`);
  for (const file of [netFile, utsFile, ipcFile]) writeFileSync(file, '');
  const script = `set -e
"$1" --net="$2" --uts="$3" --ipc="$4" "$0" -c '${podSettings}' "$5" "$7"
"$6" -batch - <<NODE
${nodeSide(ip, hostInterface, name)}
NODE
"$6" -n ${name} -batch - <<POD
${podSide(ip)}
POD`;
  await runCommand(tools.sh, [
    '-c',
    script,
    tools.sh,
    tools.unshare,
    netFile,
    utsFile,
    ipcFile,
    request.hostname,
    tools.ip,
    findProgram('hostname') ?? 'hostname',
  ]);
  const init = request.sharedProcesses ? await startPodInit(tools) : null;
  return {
    ip,
    netFile,
    utsFile,
    ipcFile,
    pidFile: init && `/proc/${init.pid}/ns/pid`,
    unplug: async () => {
      const commands = `link set ${hostInterface} down\nroute replace blackhole ${ip}/32\n`;
      await runCommand(tools.ip, ['-batch', '-'], commands).catch((error: unknown) => {
        // The pod was terminating and is gone, so its address is silent already.
        if (!/Cannot find device/.test(describeError(error))) throw error;
      });
    },
    remove: async () => {
      init?.end();
      await runCommand(tools.ip, ['link', 'del', hostInterface]).catch(() => {});
      await runCommand(tools.umount, ['-l', netFile, utsFile, ipcFile]).catch(() => {});
      for (const file of [netFile, utsFile, ipcFile]) rmSync(file, { force: true });
    },
  };
}

/**
 * Sets the host name `$0` and lets any user bind any port, as containerd and Docker do. Only the
 * machine's root may write the name to /proc; a plain user needs the program `hostname`, `$1`.
 */
export const podSettings = `set -e
echo "$0" 2>/dev/null > /proc/sys/kernel/hostname || "$1" -- "$0"
echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start`;

function nodeSide(ip: string, hostInterface: string, namespace: string): string {
  return `link add ${hostInterface} type veth peer name eth0 address ${podMac(ip)} netns ${namespace}
link set ${hostInterface} address ${gatewayMac} up
addr add ${podGateway}/32 dev ${hostInterface}
neigh replace ${ip} lladdr ${podMac(ip)} dev ${hostInterface} nud permanent
route replace ${ip}/32 dev ${hostInterface}`;
}

/** The machine is back, and its kernel answers at once that nobody has this address. */
export async function forgetAddress(tools: Tools, ip: string): Promise<void> {
  await runCommand(tools.ip, ['route', 'del', 'blackhole', `${ip}/32`]).catch((error: unknown) => {
    // The pod's network was gone before the power was, so there is no such route (ESRCH).
    if (!/No such process/.test(describeError(error))) throw error;
  });
}

function podSide(ip: string): string {
  return `link set lo up
addr add ${ip}/32 dev eth0
link set eth0 up
route add ${podGateway} dev eth0 scope link
neigh replace ${podGateway} lladdr ${gatewayMac} dev eth0 nud permanent
route add default via ${podGateway} src ${ip}`;
}
