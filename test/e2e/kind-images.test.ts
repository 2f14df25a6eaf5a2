import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { imagesOf } from '../../src/kube/pod-template.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { replacingImages } from '../../src/run/setup/replace-images.ts';
import { runForVerdict } from '../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport } from '../support/run-tool.ts';
import { planWith, pullSecret, workload } from '../unit/run/setup/image-cases.ts';
import { findLab, openLabCluster } from './lab.ts';

/**
 * Goal: only a pull that fails replaces an image, and never a rate limit. Method: a real kubelet, and a registry of our own on the same
 * port of the node's and the host's loopback, because both are asked.
 */
const lab = findLab();
const script = join(import.meta.dirname, 'refusing-registry.cjs');

describe.skipIf(lab.missing !== null)('images on kind', { tags: 'nightly' }, () => {
  test('a refused image runs as its original, also in an outage; a login and a rate limit keep it', async () => {
    const onHost = spawn(process.execPath, [script, '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void onHost.kill());
    const port = String(await once(onHost.stdout, 'data')).trim();
    const cluster = await openLabCluster(lab);
    onTestFinished(() => cluster.close(), 120_000);
    const signal = AbortSignal.timeout(200_000);
    const command = ['node', '-e', readFileSync(script, 'utf8'), port];
    const containers = [{ name: 'registry', image: 'node:26-slim', command }];
    const spec = { hostNetwork: true, containers };
    const metadata = { name: 'registry' };
    await cluster.provider.apply([{ apiVersion: 'v1', kind: 'Pod', metadata, spec }], signal);
    const log = () => cluster.provider.logs('registry', 'registry', {}, signal).catch(() => '');
    await expect.poll(log, { timeout: 120_000 }).toContain(port);

    const imageIn = (folder: string) => `localhost:${port}/${folder}/library/redis:8.0`;
    const replace = async (objects: readonly KubeObject[]) => {
      const run = { plan: await planWith(), setup: { objects }, say: () => {} };
      const provider = replacingImages(cluster.provider, run);
      const result = (await provider.replaceImages?.(objects, signal)) ?? [];
      const reasons = provider.environment().replacedImages?.map(({ reason }) => reason) ?? [];
      return { images: result.flatMap(imagesOf), reasons: reasons.toSorted() };
    };
    const folders = ['missing', 'denied', 'private', 'limited', 'down'];
    expect(await replace(folders.map((name) => workload(imageIn(name), name)))).toEqual({
      images: ['redis:8.0', 'redis:8.0', 'redis:8.0', imageIn('limited'), 'redis:8.0'],
      reasons: ['denied', 'denied', 'no-address', 'not-found'],
    });
    const login = pullSecret(`localhost:${port}`);
    expect(await replace([login, workload(imageIn('private'))])).toEqual({
      images: [imageIn('private')],
      reasons: [],
    });
  }, 400_000);

  test('pods that keep apart get their nodes, and the originals of an unreachable mirror', async () => {
    using workspace = openWorkspace();
    const onHost = spawn(process.execPath, [script, '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void onHost.kill());
    // On the node's own loopback, this port is closed.
    const mirror = `localhost:${String(await once(onHost.stdout, 'data')).trim()}/down`;
    const originals = ['oliver006/redis_exporter:v1', 'redis:8.0'];
    const exporter = { name: 'exporter', image: `${mirror}/${originals[0]}` };
    const labelSelector = { matchLabels: { app: 'kv' } };
    const terms = [{ topologyKey: 'kubernetes.io/hostname', labelSelector }];
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
    const start =
      'if [ "$HOSTNAME" = kv-0 ]; then exec redis-server --protected-mode no; fi; exec redis-server --protected-mode no --replicaof kv-0.kv 6379';
    const command = ['bash', '-c', start];
    const server = workload(`${mirror}/library/redis:8.0`, 'kv', { command }, { affinity }, [
      exporter,
    ]);
    const spec = { clusterIP: 'None', selector: { app: 'kv' }, ports: [{ port: 6379 }] };
    const objects = [
      { apiVersion: 'v1', kind: 'Service', metadata: { name: 'kv' }, spec },
      { ...server, spec: { ...(server.spec as object), replicas: 2 } },
    ];
    const text = objects.map((object) => JSON.stringify(object)).join('\n---\n');
    writeFileSync(join(workspace.dir, 'all.yaml'), text);
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
      ...['run', '--provider', 'kind', '--node-image', lab.nodeImage, '--assert-only'],
      ...['--manifests', 'all.yaml', '--report-dir', workspace.reportDir],
    ]);
    expect(exitCode, stderr + stdout).toBe(0);
    expect(stderr + stdout).toContain('kind gets 3 nodes');
    const { plan, environment } = readReport(workspace.reportDir).report;
    expect(plan.provider.nodes).toBe(3);
    expect(environment.replacedImages?.map(({ original }) => original).toSorted()).toEqual(
      originals,
    );
  }, 400_000);

  test('a move from a mirror without an address to the original is rolled out, and named', async () => {
    using workspace = openWorkspace();
    const mirror = 'mirror.invalid/hub-cache/redis:8.0';
    const file = (name: string, image: string): string => {
      const ports = [{ name: 'redis', port: 6379 }];
      const spec = { selector: { app: 'kv' }, ports };
      const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'kv' }, spec };
      const server = workload(image, 'kv', {
        args: ['--save', ''],
        imagePullPolicy: image === mirror ? 'Always' : 'IfNotPresent',
      });
      const text = [service, server].map((object) => JSON.stringify(object)).join('\n---\n');
      writeFileSync(join(workspace.dir, name), text);
      return name;
    };
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
      ...['run', '--provider', 'kind', '--node-image', lab.nodeImage, '--rate', '60'],
      ...['--manifests', file('old.yaml', mirror), '--to-manifests', file('new.yaml', 'redis:8.0')],
      ...['--fault', 'upgrade', '--loss', 'any', '--report-dir', workspace.reportDir],
    ]);
    expect(exitCode, stderr + stdout).toBe(0);
    const stored = readReport(workspace.reportDir);
    expect(stored.report.environment.replacedImages).toEqual([
      { image: mirror, original: 'redis:8.0', reason: 'no-address' },
    ]);
    for (const text of [stderr + stdout, stored.file('summary.md'), stored.file('report.html')])
      expect(text).toContain('runs as its public original redis:8.0');
    const uids = stored.events.flatMap((event) =>
      event.kind === 'pod' && event.pod.name === 'kv-0' ? event.pod.uid : [],
    );
    expect(new Set(uids).size).toBe(2);
  }, 400_000);
});
