import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openWorkspace } from '../../support/run-tool.ts';

/** Goal: a command whose output is cut off says so, unless its reader wanted no more. */
test.each([
  ['a full device', 'tool > /dev/full', 3],
  // The limit lets a part of the text through, as a disk that fills up does.
  ['a file that takes only a part', 'trap "" XFSZ; ulimit -f 1; tool > "$1"', 3],
  ['a file', 'tool > "$1"', 0],
  ['a closed pipe', 'set -o pipefail; tool | true', 0],
])('with %s as its output', (_, line, code) => {
  using workspace = openWorkspace();
  const script = `tool() { "$0" src/cli.ts manifests cluster; }; ${line}`;
  const args = ['-c', script, process.execPath, join(workspace.dir, 'out.yaml')];
  const { status, stderr } = spawnSync('bash', args, { encoding: 'utf8' });
  expect(status).toBe(code);
  expect(stderr.includes('the output could not be written')).toBe(code === 3);
});
