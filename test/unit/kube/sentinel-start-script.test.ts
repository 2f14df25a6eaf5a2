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
[ "$1" != --raw ] || shift
host=\${2%%.*}; shift 2
port=6379; [ "$1" != -p ] || { port=$2; shift 2; }
if [ $port = 26379 ]; then up=$SENTINELS; error=$SENTINEL_ERROR; else up=$SERVERS; error=$SERVER_ERROR; fi
[ "$(wc -c < "$DIR/pauses")" -lt "\${REFUSE_AFTER:-999}" ] || error='Connection refused'
case " $up " in *" $host "*) ;; *)
  # Without an error, it ends as the script's timeout would end it.
  [ -n "$error" ] || exit 124
  echo "Could not connect to Redis at $host:$port: $error" >&2; exit 1 ;;
esac
[ "$1" = ping ] && { echo PONG; exit; }
[ "$1" = info ] && exec echo "slave_priority:\${PRIORITY:-100}"
[ "$(cat "$DIR/pauses")" = .. ] && master=1 || master=0
[ "$2" = get-master-addr-by-name ] && exec echo "redis-$master.nodes"
printf '%s\\n' ip "redis-$master.nodes" config-epoch $master
`;

/** Starts redis-0 among such peers. @returns Whom it follows (null as a master), and after how many pauses. */
async function start(peers: Readonly<Record<string, string>>, dataFolder: string) {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-sentinel-start-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  for (const folder of ['conf', dataFolder, 'run/redis', 'etc']) {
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
    getent: `#!/bin/sh\n[ "$(wc -c < "$DIR/pauses")" -ge ${peers.DNS_AFTER ?? 0} ] || exit 2\n`,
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
  const pauses = readFileSync(join(dir, 'pauses'), 'utf8').length;
  return { follows: /^replicaof (\S+)/m.exec(conf)?.[1] ?? null, pauses };
}

const startOldMaster = async (peers: Readonly<Record<string, string>>) =>
  (await start(peers, 'data/appendonlydir')).follows;

describe('sentinel-claims: pod 0 without data, which no Sentinel answers', () => {
  const refused = 'Connection refused';

  test('waits for DNS before it takes silent peers for a first start', async () => {
    const peers = { SENTINEL_ERROR: refused, SERVER_ERROR: refused, DNS_AFTER: '50' };
    expect((await start(peers, 'data')).pauses).toBeGreaterThanOrEqual(50);
  });

  test.each([
    refused,
    'Name or service not known',
    'No address associated with hostname',
    'Name does not resolve',
  ])('is the first master when its peers fail with "%s"', async (error) => {
    const peers = { SERVER_ERROR: error, SENTINEL_ERROR: error };
    expect(await start(peers, 'data')).toEqual({ follows: null, pauses: 3 });
  });

  test.each([
    ['a server times out', '', refused],
    ['a Sentinel times out', refused, ''],
    ['a peer has no route', 'No route to host', 'No route to host'],
    ['a look-up fails', 'Temporary failure in name resolution', refused],
  ])('waits while %s, until all refuse', async (_, SERVER_ERROR, SENTINEL_ERROR) => {
    const peers = { SERVER_ERROR, SENTINEL_ERROR, REFUSE_AFTER: '6' };
    expect(await start(peers, 'data')).toEqual({ follows: null, pauses: 6 });
  });
});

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
