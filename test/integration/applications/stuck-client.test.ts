import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { openWorkspace, readReport, runTool } from '../../support/run-tool.ts';

const redis = join(
  import.meta.dirname,
  '../../fixtures/cases/worker-never-reconnects/manifests.yaml',
);

function worker(name: string, { reconnects = false, complains = false }): string {
  const script = `
    let socket, hasWorked;
    (function connect() {
      const next = require('net').connect(6379, process.env.REDIS_HOST, () => { socket = next; });
      next.on('data', () => { hasWorked = true; }).on('error', () => {}).on('close', () => {
        socket = null;
        if (${reconnects} || !hasWorked) setTimeout(connect, 500);
      });
    })();
    setInterval(() => {
      console.log('alive at', Date.now());
      if (socket) socket.write('INCR mails\\r\\n');
      else if (${complains}) console.log('mail postponed');
    }, 500);`;
  const env = [{ name: 'REDIS_HOST', value: 'kv' }];
  const containers = [{ name, image: 'node:26-slim', env, command: ['node', '-e', script] }];
  const template = { metadata: { labels: { name } }, spec: { containers } };
  const spec = { selector: { matchLabels: { name } }, template };
  return stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec });
}

test('tells a stuck client from an idle, a probed and a healthy one', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const file = join(workspace.dir, 'workers.yaml');
  const workers = [
    worker('stuck', { complains: true }),
    worker('probed', { complains: true }),
    worker('idle', {}),
    worker('healthy', { reconnects: true, complains: true }),
  ];
  writeFileSync(file, workers.join('---\n'));
  const { exitCode, stdout } = await runTool(workspace, [
    ...['run', '--provider', 'embedded', '--manifests', redis, '--manifests', file, '--rate', '60'],
    ...['--client', 'none', '--green-within', '25s', '--probe', 'deployment/probed: true'],
  ]);
  expect(exitCode, stdout).toBe(2);
  const { workloads, notJudged } = readReport(workspace.reportDir).report;
  expect(workloads?.filter(({ verdict }) => verdict !== 'pass')).toMatchObject([
    { name: 'Deployment/stuck', reason: expect.stringContaining('(mail postponed)') },
  ]);
  expect(notJudged).toMatchObject([{ type: 'work-unseen', subject: { name: 'Deployment/idle' } }]);
});
