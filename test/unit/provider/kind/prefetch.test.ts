import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { identify, isAlive } from '../../../../src/platform/process-identity.ts';
import { waitFor } from '../../../../src/platform/wait.ts';
import { imagesByNode, startPrefetch } from '../../../../src/provider/kind/prefetch.ts';

function workload(image: string, { pod = {}, container = {}, replicas = 1 } = {}): KubeObject {
  const template = { spec: { containers: [{ image, ...container }], ...pod } };
  const metadata = { name: 'a' };
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { replicas, template } };
}
const onOneNode = (objects: readonly KubeObject[], loaded: readonly string[] = []) =>
  [...imagesByNode({ name: 'c', nodes: 1 }, objects, loaded).values()].flat();

test.each([
  ['redis:8.0', 'docker.io/library/redis:8.0'],
  ['docker.io/valkey/valkey', 'docker.io/valkey/valkey:latest'],
  ['localhost/app:1', 'localhost/app:1'],
  ['registry:5000/a/b:1@sha256:00', 'registry:5000/a/b@sha256:00'],
])('%s is pulled as %s', (image, name) => {
  expect(onOneNode([workload(image), workload(image)])).toEqual([name]);
});

test('an image is left to the kubelet if any pod would not pull it anonymously', () => {
  const imagePullSecrets = [{ name: 'login' }];
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'private' } };
  const objects = [
    workload('never:1'),
    workload('never:1', { container: { imagePullPolicy: 'Never' } }),
    workload('secret:1', { pod: { imagePullSecrets } }),
    workload('account:1', { pod: { serviceAccountName: 'private' } }),
    { ...account, imagePullSecrets },
    workload('docker.io/library/loaded:1'),
    workload('idle:1', { replicas: 0 }),
    workload('--help'),
    workload('plain:1'),
  ];
  expect(onOneNode(objects, ['loaded:1'])).toEqual(['docker.io/library/plain:1']);
});

test('of several nodes, only those that will probably run an image pull it', () => {
  const tolerations = [{ key: 'node-role.kubernetes.io/control-plane' }];
  const objects = [
    workload('a.test/redis:1', { replicas: 6 }),
    workload('a.test/app:1'),
    workload('a.test/observer:1', { pod: { tolerations } }),
  ];
  expect(Object.fromEntries(imagesByNode({ name: 'c', nodes: 3 }, objects, []))).toEqual({
    'c-control-plane': ['a.test/observer:1'],
    'c-worker': ['a.test/redis:1'],
    'c-worker2': ['a.test/redis:1'],
  });
});

test('the node pulls what it lacks, a failure is ignored, and disposing ends a pull that hangs', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-prefetch-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const program = (name: string, script: string) =>
    writeFileSync(join(dir, name), `#!/bin/bash\n${script}\n`, { mode: 0o755 });
  // `exec -i NODE bash` runs here, with a ctr of our own.
  program('docker', `PATH=${dir}:$PATH; shift 4; exec bash --norc "$@"`);
  program('cat', 'true');
  program(
    'ctr',
    `case "\${@: -1}" in -q) echo present;; broken) exit 1;; slow) echo $$ >${dir}/p; mv ${dir}/p ${dir}/pid; exec sleep 60;; esac`,
  );
  const until = (what: string, holds: () => boolean) =>
    waitFor({ what, timeoutMs: 20_000, everyMs: 20, signal: new AbortController().signal }, () =>
      holds() ? { done: true, value: null } : { done: false, seen: 'not yet' },
    );
  const lines: string[] = [];
  const images = new Map([['node', ['present', 'broken', 'slow', 'quick']]]);
  using prefetch = startPrefetch(join(dir, 'docker'), images, (line) => lines.push(line));
  await until('the pulls', () => lines.length > 0 && existsSync(join(dir, 'pid')));
  const slow = identify(Number(readFileSync(join(dir, 'pid'), 'utf8')));
  expect(isAlive(slow)).toBe(true);
  prefetch[Symbol.dispose]();
  await until('the slow pull to end', () => !isAlive(slow));
  expect(lines).toEqual(['prefetched quick on node']);
});
