import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { asPlainUser } from '../../support/plain-user.ts';
import { openWorkspace, readReport } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';

test('a Sentinel set-up that calls hostname fails over without root', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const example = readFileSync(join(root, 'examples/sentinel.yaml'), 'utf8');
  expect(example).toContain('$HOSTNAME');
  writeFileSync(join(workspace.dir, 'redis.yaml'), example.replaceAll('$HOSTNAME', '$(hostname)'));
  const { exitCode, stdout, stderr } = await runForVerdict(asPlainUser(workspace), [
    ...['run', '--provider', 'embedded', '--manifests', 'redis.yaml'],
    ...['--rate', '40', '--failovers', '1', '--away', '1s'],
  ]);
  expect(exitCode, stderr + stdout).toBe(0);
  const { report } = readReport(workspace.reportDir);
  expect(report.environment.fidelity.join()).toContain('without root');
  expect(report.faults.map(({ mode }) => mode)).toEqual(['promoted']);
});

test('an init container that hands the volume to the server passes without root', async () => {
  using workspace = openWorkspace();
  const init = `      initContainers:
        - name: permissions
          image: redis:8.0
          command: [sh, -ec, 'chown -R 999:999 /data; chgrp redis /data; ! chown 999 /data/missing || exit 1']
          volumeMounts: [{name: data, mountPath: /data}]
`;
  const shipped = readFileSync(join(root, 'manifests/standalone.yaml'), 'utf8');
  const manifests = shipped.replace('      containers:\n', `${init}$&`);
  expect(manifests).toContain('chown');
  writeFileSync(join(workspace.dir, 'redis.yaml'), manifests);
  const args = ['run', '--provider', 'embedded', '--manifests', 'redis.yaml', '--assert-only'];
  const { exitCode, stdout, stderr } = await runForVerdict(asPlainUser(workspace), args);
  expect(exitCode, stderr + stdout).toBe(0);
});
