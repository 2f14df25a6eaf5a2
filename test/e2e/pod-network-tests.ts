import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { findContainerRuntime, kubectl } from '../../src/provider/kind/container-runtime.ts';
import { removeFirewall } from '../../src/provider/kind/pod-firewall.ts';
import type { LabCluster } from './lab.ts';
import { untilPods } from './objects.ts';

/** Answers on TCP and UDP port 5000. */
const server = `require('net').createServer((c) => c.on('error', () => {}).end()).listen(5000);
const udp = require('dgram').createSocket('udp4').bind(5000);
udp.on('message', (text, from) => udp.send(text, from.port, from.address));`;

/** Prints each target's answer, or its answers on TCP and UDP if they differ. */
const dialer = `const dial = (start) => new Promise((end) => {
  setTimeout(end, 8000, 'silent');
  start(() => end('open')).on('error', ({ code }) => end(code));
});
const both = ([host, port]) => Promise.all([
  dial((open) => require('net').connect(port, host, open)),
  dial((open) => {
    const udp = require('dgram').createSocket('udp4').on('message', open);
    udp.connect(port, host, () => setInterval(() => udp.send('x'), 500));
    return udp;
  }),
]);
const targets = Object.entries(JSON.parse(process.argv[1]));
Promise.all(targets.map(async ([name, to]) => [name, [...new Set(await both(to))].join()]))
  .then((all) => process.stdout.write(JSON.stringify(Object.fromEntries(all)), process.exit));`;

/**
 * Stands for a silent network around the cluster, and counts what would have gone there. Only the
 * lab's nodes have the blackhole route. The dials come too fast for the usual rate of ICMP errors.
 */
const surround = `nft -f - <<RULES
table inet test_around {
  counter left {}
  chain leaving {
    type filter hook postrouting priority 0;
    ip daddr { 10.96.0.0/16, 10.244.0.0/16, 192.0.2.0/24 } rt ip nexthop $(ip -4 route show default | cut -d ' ' -f 3) counter name left drop
  }
}
RULES
ip route flush type blackhole
echo 0 > /proc/sys/net/ipv4/icmp_ratelimit`;

/** Like kindnet's rules, these drop a reply to the pod unless its connection has the label. */
const policy = (table: string, label: number, pod: string) => `nft -f - <<RULES
table inet ${table} {
  chain test {
    type filter hook postrouting priority srcnat - 5;
    ct label ${label} ct state established,related counter accept
    ip daddr ${pod} drop
    ct label set ${label}
  }
}
RULES`;

const refused = 'ECONNREFUSED';
const roles = ['control-plane', 'worker'];

/** What a pod's dials get, with and without confinement, on a cluster with one worker. */
export function podNetworkTests(
  cluster: () => LabCluster,
  onNode: (script: string, node?: string) => string,
  signal: AbortSignal,
): void {
  const docker = (...args: string[]) => execFileSync('docker', args, { encoding: 'utf8' }).trim();
  const addressOf = (container: string) =>
    docker('inspect', '-f', '{{.NetworkSettings.Networks.kind.IPAddress}}', container);
  const clusterName = () => cluster().context.replace(/^kind-/, '');
  const listener = `rkc-e2e-outside-${process.pid}`;
  const ip: Record<string, string> = {};

  const answers = async (targets: Record<string, readonly [string, number]>) => {
    const argv = ['node', '-e', dialer, JSON.stringify(targets)];
    const done = await cluster().provider.exec(
      'dialer',
      'main',
      argv,
      { timeoutMs: 60_000 },
      signal,
    );
    expect(done.stderr.toString('utf8')).toBe('');
    return JSON.parse(done.stdout.toString('utf8'));
  };
  const unconfine = async () =>
    removeFirewall(
      { runtime: await findContainerRuntime(signal), clusterName: clusterName() },
      signal,
    );
  /** Whether each node let a packet out since the last call. */
  const leaks = () =>
    roles.map(
      (node) => !/packets 0 /.test(onNode('nft reset counter inet test_around left', node)),
    );

  const pod = (name: string, node: string) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: 'network', name } },
    spec: {
      nodeName: `${clusterName()}-${node}`,
      terminationGracePeriodSeconds: 1,
      containers: [
        {
          name: 'main',
          image: 'node:26',
          command: ['node', '-e', server],
          readinessProbe: { tcpSocket: { port: 5000 }, periodSeconds: 1 },
        },
      ],
    },
  });
  const service = (name: string, spec: object) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: {
      selector: { name },
      ports: ['TCP', 'UDP'].map((protocol) => ({
        name: protocol.toLowerCase(),
        protocol,
        port: 5000,
      })),
      ...spec,
    },
  });
  const services = [
    service('far', { clusterIP: '10.96.0.101', externalIPs: ['192.0.2.1'] }),
    service('empty', { clusterIP: '10.96.0.102', externalIPs: ['192.0.2.2'] }),
    service('balancer', { type: 'LoadBalancer' }),
  ];

  beforeAll(async () => {
    const { provider } = cluster();
    docker(
      'run',
      '--detach',
      '--name',
      listener,
      '--network',
      'kind',
      'node:26',
      'node',
      '-e',
      server,
    );
    ip.outside = addressOf(listener);
    ip.worker = addressOf(`${clusterName()}-worker`);
    for (const node of roles) onNode(surround, node);
    const pods = [
      ...['dialer', 'near', 'gone-near'].map((name) => pod(name, 'control-plane')),
      ...['far', 'gone-far'].map((name) => pod(name, 'worker')),
    ];
    await provider.apply([...pods, ...services], signal);
    const are = (count: number) => (seen) =>
      seen.length === count && seen.every((one) => one.ready);
    await untilPods(provider, 'network', 'ready', are(5), signal);
    for (const { metadata, status } of await provider.list('Pod', 'app=network', signal))
      ip[metadata.name] = (status as { podIP: string }).podIP;
    await provider.remove('name in (gone-near,gone-far)', signal);
    await untilPods(provider, 'network', 'two are gone', are(3), signal);
    onNode(`${kubectl} --namespace ${provider.namespace} patch service balancer --subresource status \
      --patch '{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.3"}]}}}'`);
    const served = () => answers({ far: ['10.96.0.101', 5000], balancer: ['192.0.2.3', 5000] });
    const wanted = { far: 'open', balancer: refused };
    await vi.waitFor(async () => expect(await served()).toEqual(wanted), 60_000);
  }, 240_000);
  afterAll(() => void docker('rm', '--force', listener));

  test('confinement changes only the answer from outside, and nothing leaves', async () => {
    const { provider } = cluster();
    onTestFinished(unconfine);
    const table = {
      'a pod on this node': [ip.near, 5000, 'open'],
      'a pod on another node': [ip.far, 5000, 'open'],
      'a closed port on this node': [ip.near, 5001, refused],
      'a closed port on another node': [ip.far, 5001, refused],
      "a node's closed port": [ip.worker, 5001, refused],
      'a deleted pod of this node': [ip['gone-near'], 5000, 'silent'],
      'a deleted pod of another node': [ip['gone-far'], 5000, 'silent'],
      'a Service': ['10.96.0.101', 5000, 'open'],
      "a Service's undeclared port": ['10.96.0.101', 5001, 'silent'],
      'an empty Service': ['10.96.0.102', 5000, refused],
      'an unallocated Service address': ['10.96.0.103', 5000, 'silent'],
      'an external IP': ['192.0.2.1', 5000, 'open'],
      "an empty Service's external IP": ['192.0.2.2', 5000, refused],
      'an empty LoadBalancer': ['192.0.2.3', 5000, refused],
    };
    const column = (pick) =>
      Object.fromEntries(Object.entries(table).map(([name, row]) => [name, pick(row)]));
    const targets = { ...column((row) => row.slice(0, 2)), outside: [ip.outside, 5000] };
    const inside = column((row) => row[2]);

    expect(await answers(targets)).toEqual({ ...inside, outside: 'open' });
    expect(leaks()).toEqual([true, true]);

    await provider.confine(signal);
    leaks();
    expect(await answers(targets)).toEqual({ ...inside, outside: refused });
    expect((await provider.readConfinement(signal)).refused).toEqual([
      { source: ip.dialer, host: ip.outside, port: 5000 },
    ]);

    await using _routing = await provider.routeOwnAddresses(services, signal);
    expect(await answers({ ...targets, ownPort: ['192.0.2.1', 5001] })).toEqual({
      ...inside,
      outside: refused,
      ownPort: refused,
    });
    expect(leaks()).toEqual([false, false]);
  });

  test("a node's refusals get the label that kindnet's loaded rules use, and no other", async () => {
    const targets = { empty: ['10.96.0.102', 5000], outside: [ip.outside, 5000] } as const;
    await cluster().provider.confine(signal);
    onTestFinished(unconfine);

    onNode(policy('another-plugin', 27, ip.dialer));
    expect(await answers(targets)).toEqual({ empty: 'silent', outside: 'silent' });
    onNode('nft delete table inet another-plugin');
    const tables = onNode('nft list tables');
    expect(tables.includes('rkc_refusals')).toBe(tables.includes('kindnet'));

    onNode(policy('kindnet-network-policies', 28, ip.dialer));
    onTestFinished(() => void onNode('nft delete chain inet kindnet-network-policies test'));
    await expect
      .poll(() => onNode('nft list tables'), { timeout: 30_000 })
      .toContain('rkc_refusals');
    expect(await answers(targets)).toEqual({ empty: refused, outside: refused });
    await unconfine();
    expect(await answers(targets)).toEqual({ empty: refused, outside: 'open' });
  });

  test('a stopped node answers alike, and returns with its routes and its label', async () => {
    const { provider } = cluster();
    const worker = `${clusterName()}-worker`;
    const stopped = () => {
      // With a remembered neighbour, the answer depends on the age of that entry.
      onNode('ip neigh flush dev eth0');
      return answers({ pod: [ip.far, 5000], node: [ip.worker, 5000] });
    };
    const unreachable = { pod: 'EHOSTUNREACH,silent', node: 'EHOSTUNREACH,silent' };
    await provider.confine(signal);
    await provider.breakNode(worker, 'stop', { healAfterMs: 240_000 }, signal);
    expect(await stopped()).toEqual(unreachable);
    await unconfine();
    expect(await stopped()).toEqual(unreachable);

    await provider.healNode(worker, signal);
    expect(onNode('ip route', 'worker')).toMatch(/^10\.244\.0\.0\/24 via /m);
    onNode(policy('kindnet-network-policies', 28, '192.0.2.9'), 'worker');
    const rules = () => onNode('nft list table inet rkc_refusals 2>&1 || true', 'worker');
    await expect.poll(rules, { timeout: 30_000 }).toContain('ct label set 28');
  });
}
