import { describe, expect, onTestFinished, test } from 'vitest';
import { asList } from '../../../src/model/json-value.ts';
import { serversOf } from '../../../src/source/server/server.ts';
import { type OwnParts, ownSetup } from '../../support/own-setup.ts';
import { corrected, correctionFor } from '../../support/remedied.ts';
import { localContainer } from '../support/local-container.ts';
import { RedisProcess } from '../support/redis-process.ts';

/**
 * Goal: the commands that a patch adds to a start work in the shells of Debian and Alpine.
 * Method: run the patched container's command as a process, with `set -eu`.
 */

const monitor = (port: number, name = 'main') => `sentinel monitor ${name} 127.0.0.1 ${port} 2`;

async function startedServer(...args: string[]) {
  const server = await RedisProcess.start(args);
  onTestFinished(() => server.dispose());
  return server;
}

async function sentinelPort(masterPort: number): Promise<number> {
  const objects = ownSetup('command', { sentinel: [monitor(masterPort)] });
  const sentinel = serversOf(objects).find(({ kind }) => kind === 'sentinel');
  if (!sentinel) throw new Error('no Sentinel');
  const { start, port } = await localContainer(sentinel);
  await start();
  return port;
}

describe.each(['dash', 'busybox sh'])('in %s', (shell) => {
  async function outputAfter(rule: string, parts: OwnParts, reachable: number[] = []) {
    const objects = ownSetup('command', parts);
    const [server] = serversOf(corrected(objects, correctionFor(objects, rule)));
    if (!server) throw new Error('no server');
    const { run } = await localContainer(server, reachable);
    const [, ...words] = asList(server.container.spec.command);
    const { isServing, output } = await run([...shell.split(' '), '-eux', ...words]);
    expect(isServing, output).toBe(true);
    return output;
  }

  const asking = (master: number, sentinel: number, name?: string): OwnParts => ({
    conf: [`port ${master}`],
    sentinel: [`port ${sentinel}`, monitor(master, name)],
  });

  test.each(['main', '$NAME'])(
    'a server follows the master that is monitored as %s',
    async (name) => {
      const { port } = await startedServer();
      const sentinel = await sentinelPort(port);
      const output = await outputAfter('start-ignores-sentinels', asking(port, sentinel, name), [
        port,
        sentinel,
      ]);
      // A replica marks its log lines with S.
      expect(output).toMatch(/^\d+:S /m);
    },
  );

  test('a server does not wait for a failover to a replica that is not there', async () => {
    const { port } = await startedServer();
    const sentinel = await sentinelPort(port);
    const output = await outputAfter('start-ignores-sentinels', asking(port, sentinel), [sentinel]);
    expect(output).toContain('named_master=127.0.0.1');
    expect(output).not.toContain('sleep');
    expect(output).toMatch(/^\d+:M /m);
  });

  test('a Sentinel starts from a copy of its read-only file, and keeps its id', async () => {
    const { port } = await startedServer();
    const container = { command: ['redis-server', '/etc/cache/cache.conf', '--sentinel'] };
    const parts = { conf: [monitor(port)], mode: 0o444, container };
    const idAtStart = async () =>
      /Sentinel ID is (\w+)/.exec(await outputAfter('sentinel-identity-changes', parts))?.[1];
    const id = await idAtStart();
    expect(id).toHaveLength(40);
    expect(await idAtStart()).toBe(id);
  });
});
