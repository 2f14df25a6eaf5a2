import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isAlive } from '../../../src/platform/process-identity.ts';
import { isRootless } from '../../../src/provider/embedded/namespaces.ts';
import { childrenOf } from '../../../src/provider/embedded/node-end.ts';
import { openWorkspace, runTool, startTool } from '../../support/run-tool.ts';

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return ''; // it is not there yet, or any more
  }
}

test.skipIf(isRootless()).for(['the tool', 'the tool and its freezer'])(
  'a SIGKILL of %s in disk-stall leaves no device or process',
  { tags: 'nightly' },
  async (killed) => {
    using workspace = openWorkspace();
    const { child, result } = startTool(workspace, [
      ...['run', '--provider', 'embedded', '--topology', 'standalone', '--rate', '40'],
      ...['--data', '0', '--fault', 'disk-stall', '--away', '2m'],
    ]);
    using _ = { [Symbol.dispose]: () => void child.kill('SIGKILL') };
    await expect
      .poll(() => textOf(join(workspace.reportDir, 'events.ndjson')), {
        timeout: 120_000,
        interval: 200,
      })
      .toContain('"stage":"landed"');
    const children = childrenOf(child.pid ?? expect.fail());
    const processes = children.flatMap((one) => [one, ...childrenOf(one.pid)]);
    const imageOf = ({ pid }: { pid: number }) =>
      /[0-9a-f-]{36}\.disk/.exec(textOf(`/proc/${pid}/cmdline`))?.[0];
    const freezer = children.find(imageOf) ?? expect.fail('nothing freezes the disk');
    const image = imageOf(freezer) ?? expect.fail();
    const devices = () =>
      readdirSync('/sys/block').filter((name) =>
        textOf(`/sys/block/${name}/loop/backing_file`).includes(image),
      );
    expect(devices()).toHaveLength(1);

    if (killed !== 'the tool') process.kill(freezer.pid, 'SIGKILL');
    child.kill('SIGKILL');
    await result;
    if (killed !== 'the tool') {
      const frozen = devices();
      const cleaned = await runTool(workspace, ['clean']);
      expect(cleaned.exitCode, cleaned.stderr).toBe(0);
      expect(frozen).toHaveLength(1);
    }
    await expect
      .poll(() => [...devices(), ...processes.filter(isAlive)], { timeout: 30_000 })
      .toEqual([]);
  },
);
