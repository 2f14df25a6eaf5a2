import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import type { ContainerRuntime } from '../../../../src/provider/kind/container-runtime.ts';
import { startHostPulls, tryLoadFromHost } from '../../../../src/provider/kind/host-pulls.ts';
import { cannotPull } from '../../../../src/run/setup/start/start-failure.ts';
import { folderOf } from '../../kube/manifest-files.ts';

const pod = (
  image: string,
  imagePullPolicy = 'IfNotPresent',
  message = '429 Too Many Requests',
) => ({
  spec: { containers: [{ name: 'main', image, imagePullPolicy }] },
  status: { containerStatuses: [{ name: 'main', state: { waiting: { message } } }] },
});

test('the host pulls a rate-limited image once, unless it has it or a load would not help', async () => {
  const dir = await folderOf({
    mock: `#!/bin/sh
case "$*" in
  "image inspect local:1") ;;
  "image inspect"* | "pull refused:1") exit 1 ;;
  pull* | load*) echo "$1 $2" >> "$0.calls" ;;
esac`,
  });
  const program = join(dir, 'mock');
  chmodSync(program, 0o755);
  const items = [
    pod('missing:1', 'IfNotPresent', 'not found'),
    pod('always:1', 'Always'),
    ...['pinned@sha256:00', 'new:1', 'new:1', 'local:1', 'refused:1'].map((image) => pod(image)),
  ];
  const lines: string[] = [];
  await using _pulls = startHostPulls({
    connection: { sendPersistently: async () => JSON.stringify({ items }) },
    runtime: { program } as ContainerRuntime,
    kind: { path: program, version: 'v0.33.0' },
    clusterName: 'rkc-test',
    log: (line) => lines.push(line),
  });
  await expect.poll(() => lines.join()).toContain('refused:1 was not loaded');
  expect(readFileSync(`${program}.calls`, 'utf8')).toBe(
    'pull new:1\nload image-archive\nload image-archive\n',
  );
});

test('a refused image comes from the host, if that has it or can pull it', async () => {
  const dir = await folderOf({
    mock: `#!/bin/sh
case "$*" in
  "image inspect refused:1" | "pull refused:1") exit 1 ;;
  load*) echo "$1" >> "$0.calls" ;;
esac`,
  });
  const program = join(dir, 'mock');
  chmodSync(program, 0o755);
  const runtime = { program } as ContainerRuntime;
  const host = { runtime, kind: { path: program, version: 'v0.33.0' }, clusterName: 'rkc-test' };
  const loads = ['local:1', 'refused:1', 'pinned@sha256:00'].map((image) =>
    tryLoadFromHost(host, image, AbortSignal.timeout(20_000)),
  );
  expect(await Promise.all(loads)).toEqual([true, false, false]);
  expect(readFileSync(`${program}.calls`, 'utf8')).toBe('load\n');
});

test.each([
  ['toomanyrequests: pull rate limit reached', '; the registry limits'],
  ['redis:429: not found', '; check its name'],
])('the advice for %j', (message, advice) => {
  const container = { name: 'main', image: 'redis:429', reason: 'ErrImagePull', message };
  expect(cannotPull(container as ContainerState, 'kind')?.next).toContain(advice);
});
