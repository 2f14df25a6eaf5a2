import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { readShipped } from '../../../src/kube/shipped-files.ts';
import { asMap } from '../../../src/model/json-value.ts';

/** Stands for redis-cli. The Sentinels name redis-0 until the script has paused twice, then redis-1. */
const redisCli = `#!/bin/sh
# Its own server has synced at once.
case "$*" in '--raw info replication') exec echo master_link_status:up ;; *'config set'*) exec echo OK ;; esac
host=\${3%%.*}; shift 3
if [ "$1" = -p ]; then up=$SENTINELS; shift 2; else up=$SERVERS; fi
case " $up " in *" $host "*) ;; *) exit 1 ;; esac
[ "$1" = ping ] && { echo PONG; exit; }
[ "$1" = info ] && exec echo "slave_priority:\${PRIORITY:-100}"
[ "$(cat "$DIR/pauses")" = .. ] && master=1 || master=0
[ "$2" = get-master-addr-by-name ] && exec echo "redis-$master.nodes"
printf '%s\\n' ip "redis-$master.nodes" config-epoch $master
`;

/** Starts redis-0 with data while these peers answer. @returns Whom it follows; null as a master. */
async function startOldMaster(peers: { SENTINELS: string; SERVERS: string; PRIORITY?: string }) {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-sentinel-start-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  for (const folder of ['conf', 'data/appendonlydir', 'run/redis', 'etc']) {
    mkdirSync(join(dir, folder), { recursive: true });
  }
  const objects = parseManifests((await readShipped('sentinel-claims')) ?? '', 'shipped');
  const data = asMap(objects.find(({ kind }) => kind === 'ConfigMap')?.data);
  const script = (name: string) =>
    String(data[name]).replaceAll(/ (?=\/(conf|data|run|etc)\/)/g, ` ${dir}`);
  const files = {
    'conf/common.sh': script('common.sh'),
    'conf/redis.sh': script('redis.sh'),
    'etc/hosts': '10.0.0.1 redis-0.nodes redis-0\n',
    'redis-cli': redisCli,
    sleep: '#!/bin/sh\nprintf . >> "$DIR/pauses"\n',
    pauses: '',
  };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(dir, name), text, { mode: 0o755 });
  }
  const pod = { POD_NAME: 'redis-0', REPLICAS: '3', MASTER_NAME: 'm', REDISCLI_AUTH: 'p' };
  const { status, stderr } = spawnSync(join(dir, 'conf/redis.sh'), ['true'], {
    encoding: 'utf8',
    timeout: 60_000,
    env: { PATH: `${dir}:${process.env.PATH}`, DIR: dir, ...pod, ...peers },
  });
  expect(status, stderr).toBe(0);
  const conf = readFileSync(join(dir, 'run/redis/own.conf'), 'utf8');
  return /^replicaof (\S+)/m.exec(conf)?.[1] ?? null;
}

describe('sentinel-claims: a master that returns with its data and is still named', () => {
  test.each(['redis-1 redis-2', 'localhost redis-1', 'redis-1'])(
    'waits for the failover while the Sentinels %s answer',
    async (SENTINELS) => {
      expect(await startOldMaster({ SENTINELS, SERVERS: 'redis-1' })).toBe('redis-1.nodes');
    },
  );

  test.each([
    ['no other server answers', 'localhost redis-1 redis-2', ''],
    ['no replica has synced', 'localhost redis-1', 'redis-1'],
  ])('starts as the master when %s', async (_, SENTINELS, SERVERS) => {
    expect(await startOldMaster({ SENTINELS, SERVERS, PRIORITY: '0' })).toBeNull();
  });
});
