import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  missesSourcedFile,
  writeBusyboxShell,
} from '../../../../src/provider/embedded/agent/image/busybox-shell.ts';
import { findProgram } from '../../../../src/provider/embedded/agent/image/tools.ts';
import { folderOf } from '../../kube/manifest-files.ts';

/** Goal: an Alpine image's `sh` is BusyBox's, and still finds its programs on PATH. Method: real scripts. */
const busybox = findProgram('busybox');

/** @param programs the texts of the programs that come first on PATH */
async function run(script: string, programs: Readonly<Record<string, string>> = {}) {
  const folder = await folderOf(programs);
  for (const name of Object.keys(programs)) chmodSync(join(folder, name), 0o755);
  const shell = writeBusyboxShell(busybox, folder);
  if (shell === null) throw new Error(`${busybox} gives no shell`);
  const env = { PATH: `${folder}:/usr/bin:/bin` };
  return spawnSync(shell, ['-c', script], { cwd: folder, env, encoding: 'utf8', timeout: 10_000 });
}

describe.skipIf(busybox === null)("BusyBox's shell", () => {
  test('clears set -e inside a substitution, and keeps it outside', async () => {
    const script = 'set -e; size=$(false; echo 64mb); echo $size; false; echo reached';
    expect(await run(script)).toMatchObject({ status: 1, stdout: '64mb\n' });
  });

  test.each(['nc', 'nslookup', 'ping', 'grep', 'sed', 'chown', 'setpriv', 'ar', 'xargs'])(
    'runs the %s on PATH in place of its applet',
    async (name) => {
      const { stdout } = await run(`${name}; exec ${name}`, { [name]: '#!/bin/sh\necho ours\n' });
      expect(stdout).toBe('ours\nours\n');
    },
  );

  test.each([
    ['set -o pipefail; false | true || echo yes'],
    ['[[ master == ma* ]] && echo yes'],
    [`word=no; echo \${word/no/yes}`],
    ['[ $((10#08 << 32)) = 34359738368 ] && echo yes'],
    ['cat <(echo yes)'],
    ['sh -c "echo yes"'],
    ['without-first-line'],
  ])("runs %s as Alpine's does", async (script) => {
    expect((await run(script, { 'without-first-line': 'echo yes\n' })).stdout).toBe('yes\n');
  });

  test.each([
    ['. settings.sh', true],
    ['source settings.sh', true],
    ['. ./settings.sh', false],
    ['settings.sh', false],
  ])("whether Alpine's may have found the file of %s: %s", async (script, isDoubtful) => {
    const { status, stderr } = await run(script);
    expect(status).not.toBe(0);
    expect(missesSourcedFile(stderr)).toBe(isDoubtful);
  });
});

test('there is no shell without BusyBox, or from a program that only has its name', async () => {
  const folder = await folderOf({ busybox: '#!/bin/sh\necho ash; echo sh\n' });
  chmodSync(join(folder, 'busybox'), 0o755);
  expect(writeBusyboxShell(null, folder)).toBeNull();
  expect(writeBusyboxShell(join(folder, 'busybox'), folder)).toBeNull();
});
