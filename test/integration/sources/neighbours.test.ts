import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openWorkspace, runTool } from '../../support/run-tool.ts';

/**
 * Goal: a neighbour's proxy or Sentinel gives no verdict on the selected servers and carries no write.
 * Method: both find the neighbour in a way that no reader of manifests sees.
 */
function workload(name: string, port: number, container: object): readonly object[] {
  const labels = { app: name };
  const containers = [{ name, image: 'redis:8.0', ports: [{ containerPort: port }], ...container }];
  const template = { metadata: { labels }, spec: { containers } };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name },
      spec: { serviceName: name, selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { selector: labels, ports: [{ port }] },
    },
  ];
}

const server = { command: ['redis-server', '--protected-mode', 'no'] };
const relay = `net.createServer((client) => stream.pipeline(client, net.connect(6379, 'que' + 'ue'), client, () => {})).listen(6379)`;
const proxy = workload('front', 6379, { image: 'node:26-slim', command: ['node', '-e', relay] });
const watch = `printf 'sentinel resolve-hostnames yes\\nsentinel monitor m que%s 6379 1\\n' ue >/tmp/c; exec redis-sentinel /tmp/c`;
const sentinel = workload('watch', 26_379, { command: ['sh', '-c', watch] });

test.concurrent.each([
  ['proxy', proxy, ['--through', 'front'], 'front leads to a Redis that is not under test'],
  ['Sentinel', sentinel, ['--green-within', '10s'], 'the Sentinel in watch-0 watches'],
])("a neighbour's %s is refused", async (_, theirs, flags, message) => {
  using workspace = openWorkspace();
  const path = join(workspace.dir, 'two.yaml');
  const objects = [
    ...workload('queue', 6379, server),
    ...workload('cache', 6379, server),
    ...theirs,
  ];
  writeFileSync(path, objects.map((object) => JSON.stringify(object)).join('\n---\n'));
  const args = ['run', '--provider', 'embedded', '--manifests', path, '--selector', 'app=cache'];
  const { exitCode, stdout, stderr } = await runTool(workspace, [...args, ...flags]);
  expect(stderr, stdout).toContain(message);
  expect(exitCode).toBe(64);
});
