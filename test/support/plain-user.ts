import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '../../src/provider/embedded/agent/image/tools.ts';
import type { Workspace } from './run-tool.ts';

const nobody = 65534;

/** The user gets copies of Node, the built tool and `programs`, because it may not be able to read root's. */
export function asPlainUser(workspace: Workspace, programs: readonly string[] = []): Workspace {
  if (process.getuid?.() !== 0) return workspace;
  const { dir, program } = workspace;
  const copy = (from: string, to: string): void =>
    cpSync(from, join(dir, to), { recursive: true, dereference: true });
  copy(process.execPath, 'bin/node');
  for (const name of programs) copy(findProgram(name) ?? name, `bin/${name}`);
  for (const name of ['dist', 'manifests', 'clients', 'package.json']) {
    copy(join(program, '../..', name), `tool/${name}`);
  }
  execFileSync('chown', ['-R', `${nobody}:${nobody}`, dir]);
  return {
    ...workspace,
    program: join(dir, 'tool/dist/cli.cjs'),
    node: [
      'setpriv',
      `--reuid=${nobody}`,
      `--regid=${nobody}`,
      '--clear-groups',
      join(dir, 'bin/node'),
    ],
    env: { HOME: dir, PATH: `${dir}/bin:${process.env.PATH}` },
  };
}
