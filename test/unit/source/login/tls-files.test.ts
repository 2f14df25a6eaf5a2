import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { certificateSource, keyPairSource } from '../../../../src/plan/codec/tls.ts';
import { issueServingCertificate } from '../../../../src/platform/certificates.ts';
import { tlsFilesOf, withTls } from '../../../../src/source/login/credentials.ts';

/** The TLS files are read or reported as missing, and reach our pods only through a Secret. */
const { ca, certificate, key } = issueServingCertificate(['redis'], [], { authority: 'set-up' });
const secret = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'kv-tls' },
  data: { 'ca.crt': Buffer.from(ca).toString('base64') },
  stringData: { 'tls.crt': certificate, 'tls.key': key, empty: '' },
} as KubeObject;
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'observer' },
  spec: { containers: [{ name: 'c', env: [{ name: 'A', value: 'b' }] }] },
} as KubeObject;

describe('the flags', () => {
  test.each([
    ['secret:kv-tls/ca.crt', { kind: 'secret', name: 'kv-tls', key: 'ca.crt' }],
    ['auto', { kind: 'auto' }],
    ['file:certs/ca.crt', { kind: 'file', path: 'certs/ca.crt' }],
  ])('--tls %s', (text, source) => {
    const codec = certificateSource();
    const read = codec.fromText(text);
    expect(read).toEqual(source);
    expect(read && codec.toYaml(read)).toBe(text);
  });
  test.each([
    ['secret:kv-tls', 'tls.crt', 'tls.key'],
    ['secret:kv-tls/client.pem,client-key.pem', 'client.pem', 'client-key.pem'],
    ['file:a.crt,a.key', 'a.crt', 'a.key'],
  ])('--tls-client %s', (text, certificate, key) => {
    const codec = keyPairSource();
    const read = codec.fromText(text);
    expect(read).toMatchObject({ certificate, key });
    expect(read && codec.fromText(String(codec.toYaml(read)))).toEqual(read);
  });
  test.each(['ca.crt', 'secret:kv-tls', 'env:CA', 'file:', 'secret:/ca.crt'])(
    'rejects --tls %s',
    (text) => expect(certificateSource().fromText(text)).toBeUndefined(),
  );
  test.each(['file:a.crt', 'secret:kv-tls/tls.crt', 'secret:', 'env:KEY'])(
    'rejects --tls-client %s',
    (text) => expect(keyPairSource().fromText(text)).toBeUndefined(),
  );
});

const tls = certificateSource().fromText('secret:kv-tls/ca.crt') ?? null;
const tlsClient = keyPairSource().fromText('secret:kv-tls') ?? null;

test('reads the files and passes them to our pods in a Secret', async () => {
  const files = await tlsFilesOf({ tls, tlsClient }, [secret]);
  expect(files).toEqual({ ca, client: { certificate, key } });
  const [own, changed] = withTls([pod], files);
  expect(own).toMatchObject({ kind: 'Secret', stringData: { 'ca.crt': ca, 'tls.key': key } });
  const text = JSON.stringify(changed);
  expect(text).not.toContain('BEGIN');
  for (const name of ['A', 'REDIS_TLS_CA', 'REDIS_TLS_CERT', 'REDIS_TLS_KEY']) {
    expect(text).toContain(`"name":"${name}"`);
  }
});

test('without --tls nothing changes', async () => {
  expect(await tlsFilesOf({}, [secret])).toBeNull();
  expect(withTls([pod], null)).toEqual([pod]);
});

test.each([
  ['auto', /found no ca.crt .* --tls secret:NAME\/KEY/],
  ['secret:other/ca.crt', /the manifests contain no Secret other/],
  ['secret:kv-tls/ca.pem', /secret:kv-tls\/ca.pem: the Secret has no such key/],
  ['secret:kv-tls/tls.key', /^the CA for TLS cannot be read/],
  ['file:/nowhere/ca.crt', /--tls: \/nowhere\/ca.crt does not exist/],
])('%s is refused', async (text, words) => {
  const wrong = certificateSource().fromText(text) ?? null;
  await expect(tlsFilesOf({ tls: wrong }, [secret])).rejects.toThrow(words);
});
