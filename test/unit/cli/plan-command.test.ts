import { join } from 'node:path';
import { expect, test } from 'vitest';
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
  expect(stdout).toMatch(/^# --only-redis leaves out .*web/m);
  expect(stdout).toMatch(/^# stand-in: label disk=ssd/m);
  expect(JSON.parse((await runTool(workspace, [...args, '--json'])).stdout)).toMatchObject({
    leftOut: ['ConfigMap/web'],
    standIns: [{ kind: 'node-label', name: 'disk=ssd' }],
  });
});
