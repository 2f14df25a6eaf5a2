import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createPlainServer, type RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { connectKube } from '../../../../src/kube/client/connection.ts';
import { execInPod } from '../../../../src/kube/client/exec.ts';
import { issueServingCertificate } from '../../../../src/platform/certificates.ts';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';

/**
 * Goal: a kubeconfig leads us to the same server, as the same user, as it leads kubectl.
 * Method: servers on loopback answer with their name and the login that they saw.
 */
const folder = mkdtempSync(join(tmpdir(), 'kubeconfigs-'));
const { signal } = new AbortController();
const read = { method: 'GET', path: '/x', what: 'read x' } as const;
const kubectl = await findOnPath('kubectl', process.env);
const issue = (name: string) =>
  issueServingCertificate([name], ['127.0.0.1'], { authority: name, peers: true });
const [serving, alice] = [issue('api'), issue('alice')];

async function listen(name: string, scheme = 'https') {
  const answer: RequestListener = ({ headersDistinct, socket }, response) => {
    const headers = Object.entries(headersDistinct).filter(([key]) =>
      /^(author|imperson)/.test(key),
    );
    const client = (socket as TLSSocket).getPeerCertificate?.().subject?.CN;
    response.end(JSON.stringify({ name, client, ...Object.fromEntries(headers) }));
  };
  const tls = {
    cert: serving.certificate,
    key: serving.key,
    requestCert: true,
    rejectUnauthorized: false,
  };
  const server = scheme === 'https' ? createServer(tls, answer) : createPlainServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterAll(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const sockets = promisify(server.getConnections.bind(server));
  return { name, port, url: `${scheme}://127.0.0.1:${port}`, sockets };
}
const [prod, staging, plain] = [
  await listen('prod'),
  await listen('staging'),
  await listen('plain', 'http'),
];
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string) {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o700 });
  return path;
}

function file({ name, url }: typeof prod, user: object = { token: name }, more: object = {}) {
  write(`${name}/${name}.crt`, serving.ca);
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': name,
    contexts: [
      { name, context: { cluster: name, user: 'admin' } },
      { name: 'unused', context: {} },
    ],
    clusters: [{ name, cluster: { server: url, 'certificate-authority': `${name}.crt` } }],
    users: [{ name: 'admin', user }],
    ...more,
  };
  return write(`${name}/${crypto.randomUUID()}`, JSON.stringify(config));
}

function plugin(name: string, status: object) {
  const apiVersion = 'client.authentication.k8s.io/v1beta1';
  write(
    `prod/${name}`,
    `#!/bin/sh\nprintf %s '${JSON.stringify({ apiVersion, kind: 'ExecCredential', status })}'`,
  );
  return { exec: { apiVersion, command: `./${name}` } };
}

const envOf = (files: string[]) => ({
  HOME: folder,
  PATH: process.env.PATH,
  KUBECONFIG: files.join(':'),
});
async function connect(files: string[], env: object = {}) {
  const connection = await connectKube(
    { kubeconfig: null, context: null, accountFolder: join(folder, 'account') },
    { ...envOf(files), ...env },
  );
  onTestFinished(() => connection.close());
  return { ...connection, ask: async () => JSON.parse(await connection.send(read, signal)) };
}
const askKubectl = (files: string[]) =>
  promisify(execFile)('kubectl', ['get', '--raw', '/x'], { env: envOf(files) });
const command = { namespace: 'n', pod: 'p', container: 'c', argv: ['true'], timeoutMs: 20_000 };
const seen = (name: string, token: string) => ({ name, authorization: [`Bearer ${token}`] });

write('prod/token', 'from-file\n');
write('prod/alice.crt', alice.certificate);
write('prod/alice.key', alice.key);
const login = plugin('login', { token: 'from-plugin' });

describe.each<[string, string[], object]>([
  ['two current contexts', [file(prod), file(staging)], seen('prod', 'prod')],
  [
    'a user from an earlier file',
    [file(prod, undefined, { 'current-context': '' }), file(staging, { as: 'x' })],
    seen('staging', 'prod'),
  ],
  [
    'missing and empty files',
    [join(folder, 'gone'), '', write('empty', ''), file(staging)],
    seen('staging', 'staging'),
  ],
  ['a relative plugin', [file(prod, login)], seen('prod', 'from-plugin')],
  ['a token and a plugin', [file(prod, { ...login, token: 't' })], seen('prod', 't')],
  ['a tokenFile', [file(prod, { tokenFile: 'token' })], seen('prod', 'from-file')],
  [
    'a token and a tokenFile',
    [file(prod, { token: 't', tokenFile: 'token' })],
    seen('prod', 'from-file'),
  ],
  [
    'a certificate and a plugin',
    [file(prod, { ...login, 'client-certificate': 'alice.crt', 'client-key': 'alice.key' })],
    { name: 'prod', client: 'alice' },
  ],
  [
    "a plugin's certificate",
    [
      file(
        prod,
        plugin('certify', { clientCertificateData: alice.certificate, clientKeyData: alice.key }),
      ),
    ],
    { name: 'prod', client: 'alice' },
  ],
  [
    'plain HTTP',
    [file(plain, { token: 't', as: 'bob' })],
    { name: 'plain', 'impersonate-user': ['bob'] },
  ],
  [
    'impersonation',
    [
      file(prod, {
        token: 't',
        as: 'bob',
        'as-uid': '7',
        'as-groups': ['a', 'b'],
        'as-user-extra': { 'x/y': ['z'] },
      }),
    ],
    {
      ...seen('prod', 't'),
      'impersonate-user': ['bob'],
      'impersonate-uid': ['7'],
      'impersonate-group': ['a', 'b'],
      'impersonate-extra-x%2fy': ['z'],
    },
  ],
])('with %s, the server sees the same', (_, files, expected) => {
  test('from our requests and WebSockets', async () => {
    const connection = await connect(files);
    expect(await connection.ask()).toEqual(expected);
    const refusal = await execInPod(connection, command, signal).catch(({ detail }) => detail);
    expect(JSON.parse(refusal)).toEqual(expected);
  });

  test.skipIf(!kubectl)('from kubectl', async () => {
    expect(JSON.parse((await askKubectl(files)).stdout)).toEqual(expected);
  });
});

test.each([
  ['no authority', {}],
  ['another authority', { 'certificate-authority-data': btoa(alice.ca) }],
  ['another name', { 'certificate-authority': 'prod.crt', 'tls-server-name': 'other' }],
])(
  "with %s, the server's certificate is refused, whatever a later file says",
  async (_, fields) => {
    const files = [fields, { 'insecure-skip-tls-verify': true }].map((more) =>
      file(prod, login, { clusters: [{ name: 'prod', cluster: { server: prod.url, ...more } }] }),
    );
    const connection = await connect(files);
    await expect(connection.ask()).rejects.toThrow('certificate');
    await expect(execInPod(connection, command, signal)).rejects.toThrow('certificate');
  },
);

test('a broken file is named without its text, and is not skipped', async () => {
  const files = [write('broken', 'users:\n- token: secret: x\n'), file(prod)];
  await expect(connect(files)).rejects.toThrow(/broken: line 2 is not valid YAML$/);
  await expect(connect([])).rejects.toThrow('.kube/config is missing or has no current context');
});

test('a pod uses its service account, follows the rotated token and keeps no socket', async () => {
  const pod = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: `${staging.port}` };
  write('account/ca.crt', serving.ca);
  write('account/namespace', 'shop');
  write('account/token', 'first');
  expect((await connect([file(prod)], pod)).isInCluster).toBe(false);
  const connection = await connect([], pod);
  expect(connection.isInCluster).toBe(true);
  expect(connection.config.getContextObject('inClusterContext')?.namespace).toBe('shop');
  for (const token of ['second', 'third']) {
    write('account/token', token);
    expect(await connection.ask()).toEqual(seen('staging', token));
  }
  await connection.close();
  await expect.poll(() => staging.sockets(), { timeout: 20_000 }).toBe(0);
});
