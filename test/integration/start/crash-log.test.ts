import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openActionStep } from '../../support/action-step.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { openWorkspace, runTool } from '../../support/run-tool.ts';
import { toolProgram } from '../../support/tool-program.ts';

/** Goal: a Secret's value that a crashing server logs reaches neither `--json` nor an annotation. */
const manifests = `
apiVersion: v1
kind: Secret
metadata: { name: licence }
stringData: { code: 'tiger"lily' }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kv }
spec:
  serviceName: kv
  selector: { matchLabels: { app: kv } }
  template:
    metadata: { labels: { app: kv } }
    spec:
      containers:
        - name: redis
          image: redis:8.0
          command: [sh, -c, 'exec redis-server --maxmemory "is$code"']
          envFrom: [{ secretRef: { name: licence } }]
---
apiVersion: v1
kind: Service
metadata: { name: kv }
spec: { selector: { app: kv }, ports: [{ port: 6379 }] }
`;

test('a crash log is reported without the Secret in it', async () => {
  using workspace = openWorkspace();
  const path = join(workspace.dir, 'crash.yaml');
  writeFileSync(path, manifests);
  const [{ stdout, stderr }, annotations] = await Promise.all([
    runTool(workspace, ['run', '--provider', 'embedded', '--manifests', path, '--json']),
    annotationsOf(path),
  ]);
  for (const told of [stdout + stderr, annotations]) {
    expect(told).toContain('is******');
    expect(told).not.toMatch(/tiger|lily/);
  }
});

async function annotationsOf(path: string): Promise<string> {
  using _slot = await takeRunSlot();
  await using step = openActionStep({
    main: toolProgram('action'),
    post: toolProgram('post'),
    inputs: { provider: 'embedded', manifests: path },
  });
  const { output } = await step.startMain().ended;
  return (output.match(/^::error.*$/gm) ?? []).join('\n');
}
