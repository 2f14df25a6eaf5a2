import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { textsByKey } from '../../../../src/kube/resolved/objects.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { hiddenChanges } from '../../../../src/run/setup/upgrade/hidden-changes.ts';
import { loadManifests, readManifests } from '../../../../src/source/render/manifests.ts';
import { selectRedis } from '../../../../src/source/select/select-redis.ts';
import { type Completed, withStandIns } from '../../../../src/source/stand-ins/stand-ins.ts';
import { folderOf } from '../../kube/manifest-files.ts';

const program =
  (await findOnPath('kustomize', process.env)) ?? (await findOnPath('kubectl', process.env));

type Files = Readonly<Record<string, string>>;

const server = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv}
spec:
  template:
    spec:
      containers:
        - name: redis
          image: redis:7.0
          args: [--requirepass, "$(PASSWORD)"]
          env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}]
`;
const cipher = (data = 'AAAA') => `ENC[AES256_GCM,data:${data},type:str]`;
const ksops = (fields: string) => `apiVersion: viaduct.ai/v1
kind: ksops
metadata:
  name: decrypt
  annotations: {config.kubernetes.io/function: "exec: {path: ksops}"}
${fields}
`;
const secret = (metadata = '', data = cipher(), kind = 'Secret') =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: {name: login, ${metadata}}\ndata:\n  password: ${data}\nsops: {}\n`;
const decrypting = (text: string, config = 'files: [login.enc]'): Files => ({
  'base/kustomization.yaml': 'resources: [kv.yaml]\ngenerators: [decrypt.yaml]\n',
  'base/decrypt.yaml': ksops(config),
  'base/login.enc': text,
});
const generating = (fields: string): Files => ({
  'base/kustomization.yaml': `resources: [kv.yaml]\nsecretGenerator: [{name: login, ${fields}}]\n`,
});

async function overlay(files: Files): Promise<string> {
  const folder = await folderOf({
    '.git/HEAD': '',
    'base/kv.yaml': server,
    'live/kustomization.yaml': 'resources: [../base]\nnamePrefix: live-\n',
    ...files,
  });
  return join(folder, 'live');
}

const setup = { manifests: 'live', chart: null, selector: null, auth: null, onlyRedis: true };
const plan = { provider: { name: 'kind', nodes: 1 }, setup } as Plan;

async function completed(files: Files, first: Completed | null = null): Promise<Completed> {
  const { kept, leftOut } = selectRedis(await readManifests(await overlay(files), {}, 'lenient'));
  return withStandIns(plan, 'r1', { objects: kept, leftOut }, { first }) as Completed;
}

describe.skipIf(program === null)('a generator of Secrets that cannot run', () => {
  const needsHash = 'annotations: {kustomize.config.k8s.io/needs-hash: "true"}';
  it.each<[string, Files, RegExp]>([
    ['KSOPS', decrypting(secret()), /^Secret live-login, which comes from a SOPS file/],
    ['KSOPS with a hash', decrypting(secret(needsHash)), /^Secret live-login-\w{10}, /],
    [
      "KSOPS's secretFrom",
      decrypting(
        `password=${cipher()}`,
        'secretFrom: [{metadata: {name: login}, envs: [login.enc]}]',
      ),
      /^Secret live-login, which comes from a SOPS file/,
    ],
    ['a missing env file', generating('envs: [a.env]'), /from the missing \.\.\/base\/a\.env,/],
    ['a missing file', generating('files: [password=pw.txt]'), /missing \.\.\/base\/pw\.txt,/],
  ])('gets a stand-in under the name that the server reads: %s', async (_, files, text) => {
    const { secrets, objects } = await completed(files);
    expect(secrets).toMatchObject([{ text: expect.stringMatching(text) }]);
    expect(Object.fromEntries(textsByKey(secrets[0]?.secret))).toEqual({
      password: expect.stringMatching(/^[\da-f]{32}$/),
    });
    expect(objects.map(({ kind }) => kind)).toEqual(['Secret', 'StatefulSet']);
  });

  it('leaves the files as they are, and gives nothing to apply on any cluster', async () => {
    const files = generating('envs: [a.env]');
    const folder = await overlay(files);
    const { kept } = selectRedis(await readManifests(folder, {}, 'lenient'));
    expect(kept.map(({ kind }) => kind)).toEqual(['StatefulSet']);
    expect(await readFile(join(folder, '../base/kustomization.yaml'), 'utf8')).toBe(
      files['base/kustomization.yaml'],
    );
  });

  it('keeps a Secret whose file exists', async () => {
    const files = { ...generating('envs: [a.env]'), 'base/a.env': 'password=own' };
    expect((await completed(files)).secrets).toEqual([]);
  });

  it('is refused for a key that the encrypted Secret lacks', async () => {
    await expect(completed(decrypting(secret().replace('password', 'pass')))).rejects.toThrow(
      /needs key password of Secret live-login, which comes from a SOPS file with only pass;/,
    );
  });

  it.each<[string, Files]>([
    ['a policy beside a Secret', decrypting(`${secret()}---\n${secret('', '', 'NetworkPolicy')}`)],
    ['an encrypted kind', decrypting(secret('', cipher(), cipher()))],
    ['a file that is missing', decrypting(secret(), 'files: [login.enc, other.enc]')],
    [
      'another plugin',
      {
        ...decrypting(secret()),
        'base/decrypt.yaml': ksops('files: [login.enc]').replace('kind: ksops', 'kind: Own'),
      },
    ],
  ])('still stops the build for %s', async (_, files) => {
    await expect(completed(files)).rejects.toThrow('external plugins disabled');
  });

  it.each([
    'resources: [kv.yaml, quota.yaml]',
    'resources: [kv.yaml]\nconfigMapGenerator: [{name: conf, files: [redis.conf]}]',
  ])('does not excuse another missing file: %j', async (fields) => {
    const text = `${fields}\nsecretGenerator: [{name: login, envs: [a.env]}]\n`;
    await expect(completed({ 'base/kustomization.yaml': text })).rejects.toThrow(
      /quota\.yaml|redis\.conf/,
    );
  });

  it('stops the build of a whole source, and names the flag', async () => {
    await expect(loadManifests(await overlay(decrypting(secret())))).rejects.toThrow(
      /external plugins disabled.*with --only-redis/,
    );
  });

  it.each<[string, Files, Files, number]>([
    ['the same ciphertext', decrypting(secret()), decrypting(secret()), 0],
    ['the same missing file', generating('envs: [a.env]'), generating('envs: [a.env]'), 0],
    ['new ciphertext', decrypting(secret()), decrypting(secret('', cipher('BBBB'))), 1],
    ['another missing file', generating('envs: [a.env]'), generating('envs: [b.env]'), 1],
    [
      'a file that was deleted',
      { ...generating('envs: [a.env]'), 'base/a.env': 'password=own' },
      generating('envs: [a.env]'),
      1,
    ],
  ])('in an upgrade with %s', async (_, before, after, doubts) => {
    const first = await completed(before);
    expect(hiddenChanges(plan, first, await completed(after, first)).undecided).toHaveLength(
      doubts,
    );
  });
});
