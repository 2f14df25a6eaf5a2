import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { issueServingCertificate } from '../../../src/platform/certificates.ts';
import { loginsOf } from '../../../src/pod/logins.ts';
import { ask } from '../../../src/pod/observer/ask.ts';
import { tlsProblemOf } from '../../../src/redis/tls.ts';
import { freePorts, RedisProcess } from '../support/redis-process.ts';

/** A real server that wants a certificate of everybody, as Redis does unless it is told else. */
const authority = { authority: 'set-up', peers: true };
const own = issueServingCertificate(['redis'], [], authority);
const foreign = issueServingCertificate(['redis'], [], authority);

let folder = '';
let server: RedisProcess | null = null;
let address = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'rkc-tls-'));
  const files = { ca: own.ca, cert: own.certificate, key: own.key };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const [port] = await freePorts(1);
  address = `127.0.0.1:${port}`;
  server = await RedisProcess.start([
    ...['--tls-port', String(port), '--tls-ca-cert-file', join(folder, 'ca')],
    ...['--tls-cert-file', join(folder, 'cert'), '--tls-key-file', join(folder, 'key')],
  ]);
});
afterAll(async () => {
  await server?.dispose();
  await rm(folder, { recursive: true, force: true });
});

async function asked(client: typeof own | null, more: { tls?: boolean } = {}) {
  const env = {
    REDIS_TLS_CA: own.ca,
    ...(client && { REDIS_TLS_CERT: client.certificate, REDIS_TLS_KEY: client.key }),
  };
  const [reply] = await ask({ address, timeoutMs: 2000, ...more }, [['PING']], loginsOf(env));
  return reply;
}

test('it answers who shows a certificate of its CA', async () => {
  expect(await asked(own)).toEqual({ ok: true, reply: 'PONG' });
});

test.each([
  ['none', null, /ask for a client certificate, and the run has none/],
  ['one that another CA signed', foreign, /do not accept the client certificate/],
])('it refuses %s, and says why', async (_, client, words) => {
  const reply = await asked(client);
  if (reply?.ok !== false) throw new Error('it answered');
  expect(reply.error.outcome).toBe('rejected');
  expect(tlsProblemOf(reply.error.class)).toMatch(words);
});

test('it hangs up on a plain client', async () => {
  const reply = await asked(own, { tls: false });
  if (reply?.ok !== false) throw new Error('it answered');
  expect(['ECONNRESET', 'closed']).toContain(reply.error.class);
});
