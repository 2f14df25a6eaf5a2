import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport, type Workspace } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';

const nobody = 65534;

/** The user gets copies of Node and the built tool, because it may not be able to read root's. */
function asPlainUser(workspace: Workspace): Workspace {
  if (process.getuid?.() !== 0) return workspace;
  const { dir, program } = workspace;
  const node = join(dir, 'node');
  copyFileSync(process.execPath, node);
  cpSync(dirname(dirname(program)), join(dir, 'tool'), { recursive: true });
  execFileSync('chown', ['-R', `${nobody}:${nobody}`, dir]);
  return {
    ...workspace,
    program: join(dir, 'tool/dist/cli.cjs'),
    node: ['setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups', node],
    env: { HOME: dir, PATH: process.env.PATH },
  };
}

test('a Sentinel set-up that calls hostname fails over without root', async () => {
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
