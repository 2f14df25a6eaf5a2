import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { refusalsIn } from '../../../../src/expectations/start-refusals.ts';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { sentinelDefaults } from '../../../../src/provider/embedded/agent/image/stand-ins.ts';
import { answeredVersion } from '../../../../src/redis/versions.ts';
import { hiddenRefusal } from '../../../../src/source/target/embedded-obstacle.ts';
import { objectsWith } from '../../lint/build.ts';
import { overTls, singleFile, withDefaultUser } from '../../lint/changed-default-cases.ts';

/** Goal: a default that only one of the image's version and its stand-in has decides no verdict. */

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'rkc-defaults-'));
  onTestFinished(() => {
    chmodSync(path, 0o700);
    rmSync(path, { recursive: true });
  });
  return path;
}

/** Puts first on PATH a server that only tells its version. */
function localServer(name: string, version: string): void {
  const bin = folder();
  for (const program of ['redis-server', 'valkey-server'])
    writeFileSync(join(bin, program), `#!/bin/sh\necho '${name} server v=${version} sha=0'\n`, {
      mode: 0o755,
    });
  vi.stubEnv('PATH', `${bin}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

const readOnly = { readOnlyRootFilesystem: true };
const byName = ['sentinel announce-ip kv.example'];

// biome-ignore format: one case in each line
test.each([
  ['Redis 8.8.0', /would hide.*certificate/, overTls('redis:8.12')],
  ['Redis 8.8.0', /would hide.*certificate/, overTls('redis:8.12', byName, { conf: ['replica-announce-ip kv.example'] })],
  ['Redis 8.8.0', null, overTls('redis:8.12', ['tls-replication no'])],
  ['Redis 8.12.2', null, overTls('redis:8.12')],
  ['Redis 8.12.2', null, overTls('redis:8.8')],
  ['Valkey 9.1.0', null, singleFile('valkey/valkey:9.2', readOnly)],
  ['Valkey 9.2.2', /unlike the image.*folder/, singleFile('valkey/valkey:9.1', readOnly)],
  ['Redis 8.8.0', /would hide.*transactions/, withDefaultUser('redis:7.4', 'off')],
  ['Redis 7.0.15', /unlike the image.*transactions/, withDefaultUser('redis:8.8', 'off')],
  ['Redis 7.0.15', null, withDefaultUser('redis:8.8', 'off ~* +@all')],
  ['Redis 7.0.15', null, withDefaultUser('redis:7.4', 'off')],
  ['Valkey 9.1.0', null, withDefaultUser('valkey/valkey:9.1', 'off')],
  ['Valkey 9.1.0', /unlike the image/, withDefaultUser('valkey/valkey:9.1.2', 'off')],
])('%#: with a local %s, the obstacle is %s', async (local, obstacle, parts) => {
  localServer(...local.split(' '));
  const why = await hiddenRefusal(objectsWith(parts));
  expect(why).toEqual(obstacle && expect.stringMatching(obstacle));
});

test.each(['redis:8.12', 'valkey/valkey:9.2'])(
  'sentinel-hardened has no obstacle as %s',
  async (image) => {
    localServer('Redis', '7.0.15');
    const text = readFileSync('manifests/sentinel-hardened.yaml', 'utf8');
    const objects = parseManifests(text.replaceAll(/image: redis:\S+/g, `image: ${image}`), 'it');
    expect(await hiddenRefusal(objects)).toBeNull();
  },
);

/** What a Sentinel's wrapper does before it starts the program, which here prints its arguments. */
function started(named: string, local: string, folderMode: number) {
  const cwd = folder();
  writeFileSync(join(cwd, 's.conf'), '');
  chmodSync(join(cwd, 's.conf'), 0o666);
  chmodSync(cwd, folderMode);
  const standIn = { named: answeredVersion(named), local: answeredVersion(local), chosen: false };
  const script = [...sentinelDefaults(standIn), 'echo "$@"'].join('\n');
  // Root may write to any folder.
  const user = process.getuid() === 0 ? { uid: 65534, gid: 65534 } : {};
  const result = spawnSync('sh', ['-c', script, 'sh', 's.conf'], {
    ...user,
    cwd,
    encoding: 'utf8',
  });
  expect(readdirSync(cwd)).toEqual(['s.conf']);
  return { ...result, refusal: refusalsIn([result.stderr])[0]?.id };
}

test.each([
  ['valkey 9.2', 0o555, { status: 1, refusal: 'read-only-folder' }],
  ['valkey 9.2', 0o777, { status: 0, stdout: 's.conf\n' }],
  ['valkey 9.1', 0o555, { status: 0, stdout: 's.conf\n' }],
])(
  'an older Sentinel in the place of %s, in a folder of mode %i, gives %j',
  (named, mode, result) => {
    expect(started(named, 'valkey 9.0.3', mode)).toMatchObject(result);
  },
);

test.each([
  ['8.8', 's.conf --sentinel tls-verify-hostnames no\n'],
  ['8.12', 's.conf\n'],
])('a Sentinel of Redis 8.12 in the place of %s gets %j', (named, stdout) => {
  expect(started(named, '8.12.2', 0o777).stdout).toBe(stdout);
});
