import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport } from '../../support/run-tool.ts';

/** Only the delay of the sidecar's startup probe makes the next container wait for the file. */
const initContainers = `      initContainers:
        - name: writer
          image: redis:8.0
          restartPolicy: Always
          command: [sh, -c, 'sleep 5; echo "timeout 0" > /data/late.conf; exec sleep 3600']
          startupProbe: {exec: {command: ['true']}, initialDelaySeconds: 9}
          volumeMounts: [{name: data, mountPath: /data}]
        - name: reader
          image: redis:8.0
          command: [sh, -c, 'cp /data/late.conf /data/used.conf || echo "no-such-setting 1" > /data/used.conf']
          volumeMounts: [{name: data, mountPath: /data}]
`;

test('a set-up that relies on a delay is installed again with the real delays, and passes', async () => {
  using workspace = openWorkspace();
  const path = join(workspace.dir, 'redis.yaml');
  const shipped = readFileSync(
    join(import.meta.dirname, '../../../manifests/standalone.yaml'),
    'utf8',
  );
  writeFileSync(
    path,
    shipped
      .replace('      containers:\n', `${initContainers}$&`)
      .replace('    port 6379\n', '$&    include /data/used.conf\n'),
  );
  const args = ['run', '--provider', 'embedded', '--manifests', path, '--rate', '60'];
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [...args, '--fault', 'noop']);
  expect(exitCode, stderr + stdout).toBe(0);

  const shortcut = expect.stringContaining('before their initialDelaySeconds');
  const { report: first } = readReport(join(workspace.reportDir, 'first-run'));
  expect(finding(first, 'topology-formed').verdict).not.toBe('pass');
  expect(first.environment.fidelity).toContainEqual(shortcut);
  const { environment } = readReport(workspace.reportDir).report;
  expect(environment.secondRun).toBe('early-probes');
  expect(environment.fidelity).not.toContainEqual(shortcut);
});
