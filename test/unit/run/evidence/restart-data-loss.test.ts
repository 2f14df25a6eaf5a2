import { describe, expect, test } from 'vitest';
import { mayLoseDataOnRestart } from '../../../../src/run/evidence/restart-data-loss.ts';

function forgets(
  change: {
    readonly aof?: boolean | null;
    readonly stateFolder?: string | null;
    readonly command?: string;
    readonly script?: string;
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
  const redis = { name: 'redis', command: ['sh', '-c', command] };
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
    spec: { template: { spec: { containers: [{ ...redis, volumeMounts: mounts }], volumes } } },
  };
  const disk = { aof, dataFolder: '/data', stateFolder };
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
    '[ -f x ] && rm x',
    'redis-server --rename-command FLUSHDB "" & redis-cli flushall',
  ])('is true when a script may delete the data: %s', (text) => {
    expect(forgets({ command: text })).toBe(true);
    expect(forgets({ script: text })).toBe(true);
  });
});
