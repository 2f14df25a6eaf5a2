import type { AddressInfo } from 'node:net';
import { createServer as plain, type Socket } from 'node:net';
import { createServer, type TlsOptions } from 'node:tls';
import { afterEach, describe, expect, test } from 'vitest';
import { issueServingCertificate } from '../../../../src/platform/certificates.ts';
import { loginsOf } from '../../../../src/pod/logins.ts';
import { ask } from '../../../../src/pod/observer/ask.ts';
import type { AskReply, AskRequest } from '../../../../src/pod/observer/observer-protocol.ts';
import { tlsProblemOf } from '../../../../src/redis/tls.ts';

/**
 * Goal: TLS is spoken with the set-up's own CA and with a certificate of ours where one is wanted; each
 * thing that can be wrong with either is told in its own words, and nothing that was refused counts as sent.
 */
const open: (() => void)[] = [];
afterEach(() => {
  for (const close of open.splice(0)) close();
});

const authority = { authority: 'set-up', peers: true };
const own = issueServingCertificate(['redis'], [], authority);
const foreign = issueServingCertificate(['redis'], [], authority);
const expired = issueServingCertificate(['redis'], [], { ...authority, validDays: -1 });

/** Answers PONG to whatever comes. */
const answer = (socket: Socket) =>
  socket.on('error', () => {}).on('data', () => socket.write('+PONG\r\n'));

async function listen(server: ReturnType<typeof plain>): Promise<string> {
  const sockets: Socket[] = [];
  server.on('connection', (socket: Socket) => sockets.push(socket.on('error', () => {})));
  server.on('tlsClientError', () => {});
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  open.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
const secure = (options: TlsOptions) => listen(createServer(options, answer));
const shown = ({ certificate: cert, key }: typeof own) => ({ cert, key });
/** Asks for a certificate that its own CA signed, as `tls-auth-clients yes`. */
const asking = { ...shown(own), ca: own.ca, requestCert: true, rejectUnauthorized: true };

async function asked(
  address: string,
  env: Readonly<Record<string, string>>,
  more: Partial<AskRequest> = {},
): Promise<AskReply | undefined> {
  const request = { address, timeoutMs: 2000, ...more };
  const [reply] = await ask(request, [['PING']], loginsOf(env));
  return reply;
}
const believing = (ca: string) => ({ REDIS_TLS_CA: ca });
const showing = ({ certificate, key }: typeof own) => ({
  REDIS_TLS_CERT: certificate,
  REDIS_TLS_KEY: key,
});
const pong = { ok: true, reply: 'PONG' };

test('a server of the CA answers, by its address, with and without a password of ours', async () => {
  const address = await secure(shown(own));
  expect(await asked(address, believing(own.ca))).toEqual(pong);
  expect(await asked(address, { ...believing(own.ca), REDIS_PASSWORD: 'x' })).toEqual(pong);
});

test('one that wants a certificate of ours gets it', async () => {
  const address = await secure(asking);
  expect(await asked(address, { ...believing(own.ca), ...showing(own) })).toEqual(pong);
});

test('without a password it is still TLS; a plain client gets no answer', async () => {
  const address = await secure(shown(own));
  expect(await asked(address, believing(own.ca), { auth: false })).toEqual(pong);
  expect(await asked(address, believing(own.ca), { tls: false })).toMatchObject({ ok: false });
});

describe('failures are distinguished, and never counted as sent', () => {
  test.each<[string, () => Promise<string>, Readonly<Record<string, string>>, RegExp]>([
    [
      'a wrong CA',
      () => secure(shown(own)),
      believing(foreign.ca),
      /not signed by the CA of --tls/,
    ],
    [
      'an expired certificate',
      () => secure(shown(expired)),
      believing(expired.ca),
      /servers' certificate.*has expired/,
    ],
    ['no certificate of ours', () => secure(asking), believing(own.ca), /--tls-client secret:NAME/],
    [
      'the same before TLS 1.3',
      () => secure({ ...asking, maxVersion: 'TLSv1.2' }),
      believing(own.ca),
      /has no certificate \(--tls-client\)/,
    ],
    [
      'a server that speaks no TLS',
      () => listen(plain((socket) => socket.on('data', () => socket.write('-ERR what\r\n')))),
      believing(own.ca),
      /do not speak TLS on this port/,
    ],
  ])('%s', async (_, server, env, words) => {
    const reply = await asked(await server(), env);
    if (reply?.ok !== false) throw new Error('it answered');
    expect(reply.error.outcome).toBe('rejected');
    expect(tlsProblemOf(reply.error.class)).toMatch(words);
  });
});

test.each([
  ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', /do not accept the client certificate/],
  ['ERR_SSL_SSL/TLS_ALERT_CERTIFICATE_EXPIRED', /client certificate of --tls-client has expired/],
  ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED', /client certificate of --tls-client has expired/],
])('what Redis says of a certificate of ours: %s', (said, words) => {
  expect(tlsProblemOf(said)).toMatch(words);
});

test('what has nothing to do with TLS is no trouble of TLS', () => {
  for (const one of ['ECONNREFUSED', 'timeout', 'closed', 'NOAUTH', 'CLUSTERDOWN']) {
    expect(tlsProblemOf(one)).toBeNull();
  }
});

test('what is no PEM is refused at once, and not repeated', () => {
  expect(() => loginsOf(believing('hunter22'))).toThrow(/^the CA for TLS cannot be read/);
  const mixed = { ...believing(own.ca), ...showing({ ...own, key: foreign.key }) };
  expect(() => loginsOf(mixed)).toThrow(/^our certificate for TLS cannot be read/);
});
