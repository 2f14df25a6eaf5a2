import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { kubectl } from '../../src/provider/kind/container-runtime.ts';
import { removeKindnetLimits } from '../../src/provider/kind/kindnet.ts';
import { findLab, type LabCluster, openLabCluster } from './lab.ts';
import { untilPods } from './objects.ts';
import { podNetworkTests } from './pod-network-tests.ts';

/** Goal: a registry's rate limit, kindnet, a slow disk and the confinement do not decide a run. */
const lab = findLab();

describe.skipIf(lab.missing !== null)('on kind', { tags: 'nightly', timeout: 300_000 }, () => {
  const signal = AbortSignal.timeout(900_000);
  let cluster: LabCluster;
  let name: string;
  const docker = (args: readonly string[], input: string | Buffer = '') =>
    execFileSync('docker', args, { input, encoding: 'utf8', timeout: 120_000 });
  const onNode = (script: string, node = 'control-plane') =>
    docker(['exec', '-i', `${name}-${node}`, 'bash', '-es'], script);

  beforeAll(async () => {
    cluster = await openLabCluster(lab, { nodes: 2 });
    name = cluster.context.replace(/^kind-/, '');
  });
  afterAll(() => cluster?.close());

  test('an image that a registry rate-limits comes from the host', async () => {
    const image = `localhost:5429/${name}:1`;
    docker(['import', '-', image], execFileSync('tar', ['-c', 'package.json']));
    onTestFinished(() => void docker(['rmi', image]));
    const registry = String.raw`$s = IO::Socket::INET->new(LocalAddr => "127.0.0.1:5429", Listen => 9);
      while ($c = $s->accept) { sysread $c, $_, 65536; print $c "HTTP/1.0 429 Too Many Requests\r\n\r\n"; close $c }`;
    docker(['exec', '-d', `${name}-worker`, 'perl', '-MIO::Socket::INET', '-e', registry]);
    const spec = {
      restartPolicy: 'Never',
      containers: [{ name: 'main', image, command: ['none'] }],
    };
    await cluster.provider.apply(
      [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'limited' }, spec }],
      signal,
    );
    const events = async () =>
      (await cluster.provider.list('Event', null, signal)).map(({ message }) => message).join('\n');
    await expect.poll(events, { timeout: 90_000, interval: 1000 }).toContain('already present');
    expect(await events()).toContain('429 Too Many Requests');
  });

  test('a claim waits for a disk that is slow to make', async () => {
    const { provider } = cluster;
    await provider.provideDisks?.({ sizeBytes: 2 ** 28, losesPower: false }, signal);
    const slowDown = String.raw`real=$(command -v mkfs.ext4); mkdir -p /usr/local/sbin
      printf '#!/bin/sh\nsleep 20; touch /tmp/slowed; exec %s "$@"\n' "$real" > /usr/local/sbin/mkfs.ext4
      chmod +x /usr/local/sbin/mkfs.ext4`;
    onNode(slowDown, 'worker');
    const manifests = parseAllDocuments(readFileSync('manifests/standalone.yaml', 'utf8'));
    await provider.apply(
      manifests.map((one) => one.toJS()),
      signal,
    );
    await untilPods(provider, 'redis', 'ready', (pods) => pods.some(({ ready }) => ready), signal);
    const argv = ['grep', ' /data ', '/proc/mounts'];
    const { stdout } = await provider.exec('redis-0', 'redis', argv, { timeoutMs: 20_000 }, signal);
    expect(stdout.toString('utf8')).toMatch(/^\/dev\/loop\d+ /);
    expect(onNode('ls /tmp', 'worker')).toContain('slowed');
  });

  test('kindnet loses its limits, and is left alone without any', async () => {
    const system = `${kubectl} --namespace kube-system`;
    const labels = { app: 'kindnet' };
    const containers = [{ name: 'idle', image: 'redis:8.0' }];
    const spec = {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    };
    // A node image with another network plugin gets a stand-in.
    const standIn = {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: { name: 'kindnet' },
      spec,
    };
    await removeKindnetLimits('docker', name, signal);
    onNode(`${system} get daemonset kindnet 2>&1 || ${system} create -f - <<< '${JSON.stringify(standIn)}'
      ${system} set resources daemonset kindnet --limits cpu=100m,memory=50Mi`);
    expect(await removeKindnetLimits('docker', name, signal)).toBe(true);
    expect(onNode(`${system} get daemonset kindnet -o 'jsonpath={..resources}'`)).not.toContain(
      'limits',
    );
    expect(await removeKindnetLimits('docker', name, signal)).toBe(false);
  });

  // Last, because they stop the worker.
  describe('the pod network', () => podNetworkTests(() => cluster, onNode, signal));
});
