import { expect, test } from 'vitest';
import { systemClock } from '../../../../src/platform/clock.ts';
import { ClusterCounter } from '../../../../src/pod/hit-counter/cluster-counter.ts';
import { type FakeServer, fakeServer } from '../proxy/fake-servers.ts';

/** Goal: a client finds the new master while the old one, cut off from the others, still answers. */
test('a master that is cut off and refuses is left for its successor, also by who knows only that one', async () => {
  let isCut = false;
  /** The old master goes on naming itself; the other learns who took over. */
  const slots = (owner: FakeServer) => {
    const [host, port] = owner.address;
    return `*1\r\n*3\r\n:0\r\n:16383\r\n*3\r\n$${host.length}\r\n${host}\r\n:${port}\r\n$1\r\nx\r\n`;
  };
  const transaction = (command: string | undefined, refuses: boolean) => {
    if (command === 'MULTI') return '+OK\r\n';
    const down = '-CLUSTERDOWN The cluster is down\r\n';
    if (command !== 'EXEC') return refuses ? down : '+QUEUED\r\n';
    return refuses ? '-EXECABORT Transaction discarded.\r\n' : '*2\r\n:1\r\n:1\r\n';
  };
  await using old: FakeServer = await fakeServer(([command, what]) => {
    if (command !== 'CLUSTER') return transaction(command, isCut);
    return what === 'SLOTS' ? slots(old) : '$1\r\na\r\n';
  });
  await using next: FakeServer = await fakeServer(([command, what]) => {
    if (command !== 'CLUSTER') return transaction(command, false);
    return what === 'SLOTS' ? slots(isCut ? next : old) : '$1\r\nb\r\n';
  });
  const [host, port] = next.address;
  const counter = new ClusterCounter(
    { host, port: Number(port) },
    {
      mode: 'cluster',
      password: null,
      clock: systemClock,
      connectTimeoutMs: 5000,
      commandTimeoutMs: 5000,
    },
  );
  const hit = async () => {
    const { outcome, errorClass, node } = await counter.increment({
      key: 'hits',
      opId: 'x',
      wait: null,
    });
    return errorClass ?? `${outcome} by ${node?.split('@')[0]}`;
  };
  try {
    // A request waits only briefly for its connection, which a busy machine opens later.
    await expect.poll(hit, { timeout: 10_000 }).toBe('ok by a');
    isCut = true;
    expect(await hit()).toBe('CLUSTERDOWN');
    await expect.poll(hit, { timeout: 10_000 }).toBe('ok by b');
  } finally {
    counter.close();
  }
});
