import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import type { NodeView } from '../../../../src/model/view.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import { loginsOf } from '../../../../src/pod/logins.ts';
import { TargetWatch } from '../../../../src/pod/observer/target-watch.ts';

/** Goal: a server in protected mode says why it hangs up, and that stays known between the looks. */
test.each([
  ['at once', false],
  ['once it was asked', true],
])(
  'a server that refuses all clients %s is reported as refusing, never just as gone',
  async (_, waits) => {
    const server = createServer((socket) => {
      const end = () => socket.end('-DENIED protected mode\r\n');
      socket.on('error', () => {});
      if (waits) socket.once('data', end);
      else end();
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const views: NodeView[] = [];
    const watch = new TargetWatch(
      { pod: 'redis-0', uid: 'u', address: `127.0.0.1:${port}` },
      { logins: loginsOf({}), pollMs: 5, clock: systemClock },
      { view: (view) => void views.push(view), offset: () => {}, late: () => {} },
    );
    try {
      for (let looks = 0; looks < 6; looks++) await once(server, 'connection');
      expect(views).toMatchObject([{ status: 'refused', error: 'DENIED protected mode' }]);
    } finally {
      watch.stop();
      server.close();
    }
  },
);

test('a server whose answers make no sense is unreadable, not out of reach', async () => {
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (sent) =>
      socket.write('+nonsense\r\n'.repeat(String(sent).match(/^\*\d/gm)?.length ?? 0)),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const first = Promise.withResolvers<NodeView>();
  const watch = new TargetWatch(
    { pod: 'redis-0', uid: 'u', address: `127.0.0.1:${(server.address() as AddressInfo).port}` },
    { logins: loginsOf({}), pollMs: 5, clock: systemClock },
    { view: first.resolve, offset: () => {}, late: () => {} },
  );
  try {
    expect(await first.promise).toMatchObject({ status: 'unreadable' });
  } finally {
    watch.stop();
    server.close();
  }
});
