import { describe, expect, test } from 'vitest';
import { mayLoseDataOnRestart } from '../../../../src/source/parts/restart-data-loss.ts';

function forgets(
  change: {
    readonly aof?: boolean | null;
    readonly stateFolder?: string | null;
    readonly command?: string;
    readonly script?: string;
    readonly aofFolder?: string;
    readonly init?: object;
    readonly volumes?: readonly object[];
  } = {},
): boolean | null {
  const { aof = true, stateFolder = null, command = 'exec redis-server', script = '' } = change;
  const configMap = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'scripts' },
    data: { 'start.sh': script },
  };
  const env = [{ name: 'DATA', value: '/data' }];
  const redis = { name: 'redis', command: ['sh', '-c', command], env };
  const mounts = [
    { name: 'data', mountPath: '/data' },
    { name: 'state', mountPath: '/state' },
    { name: 'scripts', mountPath: '/scripts' },
  ];
  const scripts = { name: 'scripts', configMap: { name: 'scripts' } };
  const volumes = [scripts, ...(change.volumes ?? [])];
  const workload = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'redis' },
    spec: {
      template: {
        spec: {
          initContainers: [change.init ?? []].flat(),
          containers: [{ ...redis, volumeMounts: mounts }],
          volumes,
        },
      },
    },
  };
  const disk = { aof, dataFolder: '/data', stateFolder, aofFolder: change.aofFolder ?? null };
  return mayLoseDataOnRestart(disk, [configMap, workload], workload, 'redis');
}

describe('mayLoseDataOnRestart', () => {
  test('is false with an append-only file on a claim', () => {
    expect(forgets()).toBe(false);
    expect(forgets({ script: 'platform=arm; exec redis-server' })).toBe(false);
  });
  test.each([
    'rename-command FLUSHDB ""\nrename-command "FLUSHALL" ""',
    'redis-server --rename-command FLUSHALL ""',
    'user app on +@all -flushall -flushdb',
  ])('is false when a flush is only forbidden: %s', (text) => {
    expect(forgets({ command: text })).toBe(false);
    expect(forgets({ script: text })).toBe(false);
  });
  test.each([
    'rm -f /data/generated.conf\nexec redis-server /data/generated.conf --dir /data',
    '[ -f x ] && rm x',
    'rm -rf /tmp/* /state/*',
    'rm -f /data/*.pid /data/temp-*.rdb',
    'rm -f /data/dump.rdb',
    'rm -rf /data/lost+found',
    'rm -f "$DATA/redis.conf" "$UNKNOWN/redis.sock"',
    'conf=$DATA/redis.conf; rm -f "$conf"',
    'tmp=$(mktemp); rm "$tmp"',
    "trap 'rm -f /tmp/ready' EXIT",
  ])('is false when a script removes other files: %s', (text) => {
    expect(forgets({ command: text })).toBe(false);
    expect(forgets({ script: text })).toBe(false);
  });
  test('goes by the names that the server gives its files', () => {
    const command = 'rm -rf /data/log';
    expect(forgets({ command })).toBe(false);
    expect(forgets({ command, aofFolder: 'log' })).toBe(true);
  });
  test('follows the data volume to its path in another container', () => {
    const init = (name: string) => ({
      name: 'prepare',
      command: ['rm'],
      args: ['-rf', '/mnt/appendonlydir'],
      volumeMounts: [{ name, mountPath: '/mnt' }],
    });
    expect(forgets({ init: init('data') })).toBe(true);
    expect(forgets({ init: init('state') })).toBe(false);
  });
  test('is false when only a comment mentions a deletion', () => {
    expect(forgets({ script: '# never rm the data\nexec redis-server' })).toBe(false);
  });
  test('is true with RDB snapshots only, which a killed server does not write', () => {
    expect(forgets({ aof: false })).toBe(true);
    expect(forgets({ aof: null })).toBeNull();
  });
  test('is true when the data is in an emptyDir and nodes.conf persists', () => {
    const volumes = [{ name: 'data', emptyDir: {} }];
    expect(forgets({ volumes })).toBe(true);
    expect(forgets({ volumes, stateFolder: '/state' })).toBe(true);
    // It returns with a new id, which no replica follows.
    expect(forgets({ volumes, stateFolder: '/data' })).toBe(false);
  });
  test.each([
    'rm -f /data/*.aof; redis-server',
    'redis-cli shutdown NOSAVE',
    '[ -f x ] && rm appendonly.aof',
    'echo start\nrm -rf /data/*',
    '/bin/rm -rf -- /data/',
    'cd /data && rm -rf ./*',
    'cd /data && rm -rf .',
    'rm -f /tmp/x \\\n  /data/appendonlydir/*.incr.aof',
    'rm -rf /data/{appendonlydir,dump.rdb}',
    'rm -rf "$DATA"/append*',
    'dir=$DATA/appendonlydir; rm -r "$dir"',
    'for f in /tmp/x /data/*; do rm -r $f; done',
    'rm -rf "$UNKNOWN"',
    'rm -rf $(ls)',
    'ls /data | xargs rm -rf',
    'find /data -type f -exec rm {} +',
    "trap 'rm -rf /data/appendonlydir' EXIT",
    "trap 'echo bye; rm -rf /data/appendonlydir' EXIT",
    'rm -f /tmp/x; rm -rf /data',
    'redis-server --rename-command FLUSHDB "" & redis-cli flushall',
  ])('is true when a script may delete the data: %s', (text) => {
    expect(forgets({ command: text })).toBe(true);
    expect(forgets({ script: text })).toBe(true);
  });
});
