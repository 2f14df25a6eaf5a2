import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { waitFor } from '../../../../src/platform/wait.ts';
import type { Disturbance } from '../../../../src/provider/disturbance.ts';
import { Disturbances } from '../../../../src/provider/embedded/agent/disturbances.ts';
import type { Tools } from '../../../../src/provider/embedded/agent/image/tools.ts';

/**
 * Goal: a deed that the kernel refuses leaves nothing in force, and one that nobody heals heals by itself.
 * Method: nft and nsenter are scripts, the victim's port is a listener of this process.
 */
const dir = mkdtempSync(join(tmpdir(), 'disturbances-'));
const said = join(dir, 'said');
let server: Server;
let port = 0;

const program = (name: string, script: string) => {
  const file = join(dir, name);
  writeFileSync(file, `#!/bin/sh\n${script}\n`);
  chmodSync(file, 0o755);
  return file;
};
const tools = (nft: string) =>
  ({ nsenter: program('nsenter', 'shift; exec "$@"'), nft: program('nft', nft) }) as Tools;
const place = {
  network: 'victim',
  witness: 'peer',
  pid: null,
  node: { name: 'worker', is: () => false, set: () => {} },
};
const lossy = (): Disturbance => ({
  how: 'cut',
  from: null,
  ports: null,
  percent: 10,
  witness: { pod: { name: 'peer', uid: 'p' }, ip: '127.0.0.1', port },
});

beforeAll(async () => {
  server = createServer((socket) => socket.destroy());
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  const address = server.address();
  port = typeof address === 'object' && address ? address.port : 0;
});
afterAll(() => {
  server.close();
  rmSync(dir, { recursive: true });
});

describe('a disturbance', () => {
  test('that the kernel has no module for is an error in its words, and nothing is in force', async () => {
    const missing = `echo "$1" >> ${said}
[ "$1" = -f ] && { echo "Could not process rule: Operation not supported" >&2; exit 1; }
echo "No such file or directory" >&2; exit 1`;
    const disturbances = new Disturbances(tools(missing), () => {});
    const begin = () => disturbances.begin('rkc-f1-a', lossy(), 60_000, place);
    await expect(begin()).rejects.toThrow('Operation not supported');
    expect(readFileSync(said, 'utf8')).toBe('-f\ndelete\n');
    expect(await disturbances.proof('rkc-f1-a')).toEqual({
      hit: false,
      detail: 'it is healed already',
    });
    await expect(begin()).rejects.toThrow('Operation not supported'); // not "in force already"
  });

  test('heals itself when it is never released', async () => {
    const disturbances = new Disturbances(tools('exit 0'), () => {});
    let cordoned = false;
    const set = (on: boolean) => {
      cordoned = on;
    };
    const node = { name: 'worker', is: () => cordoned, set };
    await disturbances.begin('rkc-f1-b', { how: 'cordon' }, 30, { ...place, node });
    const signal = AbortSignal.timeout(10_000);
    await waitFor({ what: 'the heal', timeoutMs: 10_000, everyMs: 5, signal }, () =>
      cordoned ? { done: false, seen: 'cordoned' } : { done: true, value: null },
    );
    expect(await disturbances.heal('rkc-f1-b')).toBe(false);
  });
});
