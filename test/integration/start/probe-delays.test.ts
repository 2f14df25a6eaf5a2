import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport } from '../../support/run-tool.ts';

const [good, bad] = ['timeout 0', 'no-such-setting 1'];

/** The delay of the sidecar's startup probe decides which of its two lines the server gets. */
const initContainers = (first: string, later: string) => `      initContainers:
        - name: writer
          image: redis:8.0
          restartPolicy: Always
          command: [sh, -c, 'echo ${first} > /data/live.conf; sleep 3; echo ${later} > /data/live.conf; exec sleep 3600']
          startupProbe: {exec: {command: [test, -s, /data/live.conf]}, initialDelaySeconds: 7}
          volumeMounts: [{name: data, mountPath: /data}]
        - name: reader
          image: redis:8.0
          command: [cp, /data/live.conf, /data/used.conf]
          volumeMounts: [{name: data, mountPath: /data}]
`;

test.each([
  ['only before', 'fail', good, bad],
  ['only after', 'pass', bad, good],
])("an install that works %s a probe's delay gets %s", async (_, verdict, first, later) => {
  using workspace = openWorkspace();
  const path = join(workspace.dir, 'redis.yaml');
  const shipped = readFileSync(
    join(import.meta.dirname, '../../../manifests/standalone.yaml'),
    'utf8',
  );
  writeFileSync(
    path,
    shipped
      .replace('      containers:\n', `${initContainers(first, later)}$&`)
      .replace('    port 6379\n', '$&    include /data/used.conf\n'),
  );
  const args = ['run', '--provider', 'embedded', '--manifests', path, '--rate', '60'];
  const { stdout, stderr } = await runForVerdict(workspace, [...args, '--fault', 'noop']);
  const { report } = readReport(workspace.reportDir);
  expect(report.verdict, stderr + stdout).toBe(verdict);
  expect(finding(report, 'topology-formed').verdict).toBe(verdict);
  if (verdict === 'fail') expect(stdout).toContain('no-such-setting');
});
