import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { readShipped } from '../../../src/kube/shipped-files.ts';
import { asMap } from '../../../src/model/json-value.ts';
import { folderOf } from './manifest-files.ts';

/** Runs start.sh for the user `app` on a stand-in server, and returns the own.conf that it wrote. */
async function ownConf(version: string, beforeEachPrintf = ':'): Promise<string> {
  const folder = await folderOf({ server: `#!/bin/sh\necho '${version} sha=00000000:0'\n` });
  const server = join(folder, 'server');
  chmodSync(server, 0o755);
  const [config] = parseManifests((await readShipped('cluster-auth')) ?? '', 'cluster-auth.yaml');
  const start = String(asMap(config?.data)['start.sh']).replaceAll('/run/redis', folder);
  const script = `printf() { ${beforeEachPrintf}; command printf "$@"; }\n${start}`;
  const env = { PATH: process.env.PATH, POD_IP: '10.0.0.7', REDIS_USER: 'app', REDISCLI_AUTH: 'w' };
  const { status } = spawnSync('sh', ['-c', script, 'start', server], {
    env,
    stdio: 'ignore',
    timeout: 60_000,
  });
  expect(status).toBe(0);
  return readFileSync(join(folder, 'own.conf'), 'utf8');
}

test.each([
  ['Redis server v=6.0.16', ['~*', '+@all']],
  ['Redis server v=7.0.15', ['~*', '&*', '+@all']],
  ['Valkey server v=8.1.1', ['~*', '&*', '+@all']],
])('on %s the ACL user of cluster-auth gets %j', async (version, rules) => {
  const written = await ownConf(version);
  expect(/^user app on ">w" (.*)$/m.exec(written)?.[1]?.split(/ +/)).toEqual(rules);
  expect(written).toContain('\nmasteruser app\n');
});

test.runIf(process.platform === 'linux')(
  'a hook that writes to the log while the script runs does not damage own.conf',
  async () => {
    const version = 'Redis server v=7.0.15';
    expect(await ownConf(version, '(echo hook > /proc/$$/fd/1)')).toBe(await ownConf(version));
  },
);
