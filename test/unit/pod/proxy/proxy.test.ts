import { connect, type Socket } from 'node:net';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { HttpService } from '../../../../src/pod/http.ts';
import { startProxy } from '../../../../src/pod/proxy/proxy.ts';
import { majorityOf } from '../../../../src/pod/proxy/sentinel-votes.ts';
import { type FakeServer, fakeServer, list } from './fake-servers.ts';

/** Goal: a client is led to the master alone, and never stays with one that was demoted. */
const at = (host: string) => ({ host, port: 6379 });

describe('majorityOf', () => {
  it.each([
    ['all', ['a', 'a', 'a'], 'a'],
    ['two of three', ['a', 'b', 'a'], 'a'],
    ['two of three, one silent', ['a', null, 'a'], 'a'],
    ['one of three, the others silent', ['a', null, null], null],
    ['one against one, one silent', ['a', 'b', null], null],
    ['half of four', ['a', 'a', 'b', 'b'], null],
    ['nobody', [null, null], null],
  ])('%s', (_, votes, named) => {
    const found = majorityOf(votes.map((vote) => (vote === null ? null : at(vote))));
    expect(found).toEqual(named === null ? null : at(named));
  });
});

type Role = 'master' | 'slave' | 'silent';

/** Names itself to whoever says WHO, and says the role that the test gives it. */
async function redis(name: string, role: { now: Role }): Promise<FakeServer> {
  return fakeServer(([command]) => {
    if (command === 'AUTH') return '+OK\r\n';
    if (command === 'ROLE') return role.now === 'silent' ? null : list([role.now, '0']);
    return command === 'WAIT' ? null : `+${name}\r\n`;
  });
}

/** What one client sees. */
class Client {
  text = '';
  closed = false;
  readonly socket: Socket;
  constructor(port: number) {
    this.socket = connect({ host: '127.0.0.1', port });
    this.socket.on('data', (bytes) => {
      this.text += bytes;
    });
    this.socket.on('error', () => {});
    this.socket.on('close', () => {
      this.closed = true;
    });
  }
  ask(word: string): void {
    this.socket.write(list([word]));
  }
}

/** For what hangs only: how long anything takes is the machine's. */
const hangsMs = 30_000;
const until = <T>(holds: () => T | Promise<T>) =>
  vi.waitFor(holds, { timeout: hangsMs, interval: 20 });

/** A new client, once a server has named itself to it or the proxy has closed it. */
async function answered(port: number): Promise<Client> {
  const client = new Client(port);
  client.ask('WHO');
  await until(() => expect(client.closed || client.text.startsWith('+')).toBe(true));
  return client;
}

/** A proxy with two servers and the three Sentinels that name one of them. */
interface SetUp extends AsyncDisposable {
  readonly a: FakeServer;
  readonly b: FakeServer;
  readonly roles: { readonly a: { now: Role }; readonly b: { now: Role } };
  readonly sentinels: readonly FakeServer[];
  readonly proxy: HttpService;
  /** What each Sentinel says from now on; null: nothing. */
  name(...servers: readonly (FakeServer | null)[]): void;
  /** A client that is let in; one is refused until the first look is done. */
  letIn(): Promise<Client>;
  refused(): Promise<void>;
}

async function setUp(): Promise<SetUp> {
  const roles = { a: { now: 'master' as Role }, b: { now: 'slave' as Role } };
  const [a, b] = await Promise.all([redis('a', roles.a), redis('b', roles.b)]);
  let named: readonly (FakeServer | null)[] = [a, a, a];
  const sentinels = await Promise.all(
    [0, 1, 2].map((index) =>
      fakeServer(([command]) => {
        if (command === 'AUTH') return '+OK\r\n';
        const address = named[index]?.address;
        return address ? list(address) : null;
      }),
    ),
  );
  const proxy = await startProxy(
    {
      REDIS_SENTINELS: sentinels.map(({ address }) => address.join(':')).join(','),
      REDIS_PASSWORD: 'ours',
      PORT: '0',
      HEALTH_PORT: '0',
    },
    '127.0.0.1',
  );
  return {
    a,
    b,
    roles,
    sentinels,
    proxy,
    name: (...servers) => {
      named = servers;
    },
    letIn: () =>
      until(async () => {
        const client = await answered(proxy.port);
        expect(client.text).toMatch(/^\+/);
        return client;
      }),
    refused: () =>
      until(async () => {
        const { socket, closed, text } = await answered(proxy.port);
        socket.destroy();
        expect(closed).toBe(true);
        expect(text).toContain('-MASTERDOWN');
      }),
    async [Symbol.asyncDispose]() {
      await proxy.stop(0, 50);
      for (const server of [a, b, ...sentinels]) await server[Symbol.asyncDispose]();
    },
  };
}

describe.concurrent('the proxy', () => {
  beforeEach(() => void vi.spyOn(console, 'log').mockImplementation(() => {}));

  it('leads to the one that they name, without a word of its own on the way', async () => {
    await using s = await setUp();
    const client = await s.letIn();
    expect(client.text).toBe('+a\r\n');
    const { connection } = s.a.heard.findLast(({ argv }) => argv[0] === 'WHO') ?? {};
    const said = s.a.heard.filter((one) => one.connection === connection);
    expect(said.map(({ argv }) => argv[0])).toEqual(['WHO']);
    client.socket.destroy();
  });

  it('closes what is connected once two of three name another, and leads there', async () => {
    await using s = await setUp();
    const client = await s.letIn();
    s.roles.b.now = 'master'; // and a still believes that it is the master
    s.name(s.b, s.a, s.b);
    await until(() => expect(client.closed).toBe(true));
    const next = await s.letIn();
    expect(next.text).toBe('+b\r\n');
    next.socket.destroy();
  });

  it('does not follow one Sentinel against two', async () => {
    await using s = await setUp();
    const client = await s.letIn();
    s.roles.b.now = 'master';
    s.name(s.b, s.a, s.a);
    await until(() => {
      const asked = s.sentinels[0]?.heard.length ?? 0;
      expect(asked).toBeGreaterThan(4);
    });
    const other = await s.letIn();
    expect(other.text).toBe('+a\r\n');
    expect(client.closed).toBe(false);
    for (const { socket } of [client, other]) socket.destroy();
  });

  it('keeps open connections and accepts no new ones while they disagree', async () => {
    await using s = await setUp();
    const client = await s.letIn();
    s.name(s.a, s.b, null);
    await s.refused();
    client.ask('WHO');
    await until(() => expect(client.text).toBe('+a\r\n+a\r\n'));
    client.socket.destroy();
  });

  it('closes connections to one that says that it is a replica now', async () => {
    await using s = await setUp();
    const client = await s.letIn();
    s.roles.a.now = 'slave';
    await until(() => expect(client.closed).toBe(true));
    await s.refused();
  });

  it('accepts no connection for a named master that does not answer', async () => {
    await using s = await setUp();
    const client = await s.letIn();
    s.roles.a.now = 'silent';
    await s.refused();
    expect(client.closed).toBe(false); // slow is not demoted
    client.socket.destroy();
  });

  it('closes its clients when the process behind is gone', async () => {
    await using s = await setUp();
    const client = await s.letIn();
    s.a.hangUp();
    await until(() => expect(client.closed).toBe(true));
  });

  async function waitingClient(s: SetUp): Promise<Client> {
    const client = await s.letIn();
    client.ask('WAIT');
    await until(() => expect(s.a.heard.some(({ argv }) => argv[0] === 'WAIT')).toBe(true));
    return client;
  }

  it('at its end closes who waits for no answer, and still serves who waits', async () => {
    await using s = await setUp();
    const [idle, waiting] = [await s.letIn(), await waitingClient(s)];
    const stopped = s.proxy.stop(0, 4 * hangsMs); // a grace that no wait below outlasts
    await until(() => expect(idle.closed).toBe(true));
    expect(waiting.closed).toBe(false);
    waiting.ask('WHO');
    await until(() => expect(waiting.text).toBe('+a\r\n+a\r\n'));
    waiting.socket.destroy();
    await stopped;
  });

  it('closes who still waits when the grace is over', async () => {
    await using s = await setUp();
    const waiting = await waitingClient(s);
    await s.proxy.stop(0, 50);
    await until(() => expect(waiting.closed).toBe(true));
  });
});
