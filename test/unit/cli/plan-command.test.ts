import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { openWorkspace, runTool } from '../../support/run-tool.ts';
import { configMap, folderOf } from '../kube/manifest-files.ts';

const manifests = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: redis}
spec:
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      nodeSelector: {disk: ssd}
      containers: [{name: redis, image: redis}]
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec: {selector: {app: redis}, ports: [{port: 6379}]}
---
${configMap('web')}`;

test('plan says what is left out and what stands in, as text and as JSON', async () => {
  using workspace = openWorkspace();
  const file = join(await folderOf({ 'all.yaml': manifests }), 'all.yaml');
  const args = ['plan', '--provider', 'kind', '--only-redis', '--manifests', file];
  const { stdout } = await runTool(workspace, args);
  expect(stdout).toMatch(/^# a test of Redis alone leaves out .*web/m);
  expect(stdout).toMatch(/^# stand-in: label disk=ssd/m);
  expect(stdout).toMatch(/^# would inject:\n# {3}master-delete/m);
  expect(JSON.parse((await runTool(workspace, [...args, '--json'])).stdout)).toMatchObject({
    faults: expect.arrayContaining(['process-kill']),
    leftOut: ['ConfigMap/web'],
    standIns: [{ kind: 'node-label', name: 'disk=ssd' }],
  });
});

test.skipIf(!(await findOnPath('helm', process.env)))(
  "lint hides a chart's unused value, and a plan that has the mark warns of it",
  async () => {
    using workspace = openWorkspace();
    const chart = await folderOf({
      'Chart.yaml': 'apiVersion: v2\nname: kv\nversion: 1.0.0\n',
      'templates/all.yaml': manifests,
    });
    const given = ['--chart', chart, '--only-redis', '--set'];
    const linted = await runTool(workspace, [
      'lint',
      '--verbose',
      ...given,
      'misspelt=q7Lm2xV9pR4t',
    ]);
    expect(linted.stdout).toContain('misspelt=******');
    expect(linted.stdout).not.toContain('q7Lm2xV9pR4t');
    const planned = await runTool(workspace, [
      'plan',
      '--provider',
      'kind',
      ...given,
      'misspelt=******',
    ]);
    expect(planned.stdout + planned.stderr).toContain('the chart gets ****** for misspelt');
  },
);
