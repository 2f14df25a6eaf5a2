import { accessSync, constants } from 'node:fs';
import { expect, test } from 'vitest';
import { runProcess } from '../../../src/platform/process.ts';
import { delayArguments, delayCountsScript, endDelayScript } from '../../../src/provider/delay.ts';
import { findTools } from '../../../src/provider/embedded/agent/image/tools.ts';
import { inNewNode } from '../../../src/provider/embedded/namespaces.ts';

function hasTun(): boolean {
  try {
    accessSync('/dev/net/tun', constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Sends one packet in a network of its own, and prints the settings before and after the delay. */
const script = `set -e
ip=$1; shift
mount -t tmpfs tmpfs /run
$ip link add eth0 type veth peer name peer
$ip addr add 192.0.2.1/24 dev eth0
for link in lo eth0 peer; do $ip link set $link up; done
echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter
settings() { $ip rule; grep . /proc/sys/net/ipv4/conf/*/rp_filter; echo ---; }
settings
"$@"
bash -c 'echo > /dev/udp/192.0.2.2/9'
until { ${delayCountsScript('test')}; } | grep -q '^1 1 '; do sleep 0.05; done
settings
${endDelayScript('test')}
${endDelayScript('test')}
settings`;

test.skipIf(!hasTun())(
  'the relay sends packets on, and leaves no device, rule or setting',
  async ({ signal }) => {
    const { tools } = findTools();
    const delay = { how: 'slow', ip: '192.0.2.1', delayMs: 50, jitterMs: 10 } as const;
    const relay = ['perl', ...delayArguments('test', tools.ip, delay)];
    const [command, args] = inNewNode(tools, script, [tools.ip, ...relay]);
    const { exitCode, stdout, stderr } = await runProcess(command, args, {
      timeoutMs: 30_000,
      signal,
    });
    expect(exitCode, stderr.toString()).toBe(0);
    const [before, during, after] = stdout.toString().split('---\n');
    expect(during).toMatch(/iif lo lookup.*rkc-delay/s);
    expect(after).toBe(before);
  },
);
