import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import {
  startContainer,
  writeInitScript,
} from '../../../src/provider/embedded/agent/container/container-process.ts';
import { nodeFolder } from '../../../src/provider/embedded/agent/kubelet/node-files.ts';

/** Goal: only the container's own process has its arguments. Method: the real start script, without namespaces. */

vi.mock('../../../src/provider/embedded/agent/kubelet/node-files.ts', async () => {
  const [{ mkdtempSync }, { tmpdir }] = [await import('node:fs'), await import('node:os')];
  return { nodeFolder: mkdtempSync(`${tmpdir()}/rkc-node-`) };
});
afterAll(() => rmSync(nodeFolder, { recursive: true }));

type Request = Parameters<typeof startContainer>[0];

/** What the command prints, and the arguments of the process that waits for it. */
async function run(argv: readonly string[]) {
  const [nsenter, seen, fifo] = ['nsenter', 'seen', 'fifo'].map((name) => join(nodeFolder, name));
  const script = `#!/bin/sh\necho "$@" > ${seen}\nuntil [ "$1" = setsid ]; do shift; done\nshift\n"$@"\n`;
  writeFileSync(String(nsenter), script, { mode: 0o700 });
  execFileSync('mkfifo', [String(fifo)]);
  writeInitScript();
  const output = Promise.withResolvers<string>();
  const chunks: Buffer[] = [];
  const idle = { mount: 'true', pivot_root: 'true', umount: 'true' };
  const container = await startContainer({
    tools: { ...idle, nsenter, unshare: 'unshare', setsid: 'setsid', sh: '/bin/sh' },
    sandbox: { pidFile: null },
    root: { mounts: [], folder: '/', workingDir: '/' },
    credentials: { uid: 0, setpriv: [] },
    environment: { PATH: '/usr/bin:/bin' },
    log: {
      append: (chunk: Buffer) => chunks.push(chunk),
      end: () => output.resolve(Buffer.concat(chunks).toString()),
    },
    fifos: { take: async () => fifo },
    argv,
  } as unknown as Request);
  expect(await container.exited).toBe(0);
  return { printed: await output.promise, wrapper: readFileSync(String(seen), 'utf8') };
}

test('the waiting process has none of the arguments, and the command gets them unchanged', async () => {
  const words = ['--requirepass', 'Canary-1', '', "it's", 'a  b\n$HOME `id` * \\n "é"'];
  const { printed, wrapper } = await run(['printf', '[%s]', ...words]);
  expect(printed).toBe(words.map((word) => `[${word}]`).join(''));
  expect(wrapper).not.toContain('Canary');
});

test('a command that cannot start leaves no file with its arguments', async () => {
  await expect(run(['no-such-program', 'Canary-2'])).rejects.toThrow('not found in $PATH');
  expect(readdirSync(nodeFolder).filter((name) => name.includes('.container.'))).toEqual([]);
});
