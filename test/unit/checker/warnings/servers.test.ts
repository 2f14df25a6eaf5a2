import { describe, expect, test } from 'vitest';
import { serverWarnings } from '../../../../src/checker/warnings/servers.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { NodeView } from '../../../../src/model/view.ts';
import { parseClusterNodes } from '../../../../src/redis/cluster-nodes.ts';
import { commandTimes } from '../../../../src/redis/slow-commands.ts';
import { withMissedSettings } from '../../../../src/run/evidence/missed-settings.ts';
import { serversOf } from '../../../../src/source/server/server.ts';
import { object, store } from '../../source/select/objects.ts';
import { profile } from '../profile/build-profile.ts';
import { at } from '../small-index.ts';

/** Each line of evidence, after the id of its warning. */
function said(...bodies: EventBody[]): string[] {
  const run = { events: bodies.map((body, ms) => at(ms, body)), endUs: 1e6 };
  return Object.entries(serverWarnings).flatMap(([id, { detect }]) =>
    detect(run).flatMap(({ evidence }) => evidence.map((line) => `${id}: ${line}`)),
  );
}

describe('commands', () => {
  function served(
    argv: string[],
    calls: number,
    logged: number,
    us = 50_000,
    totalUs = logged * us,
  ) {
    const stats = new Map([[`cmdstat_${argv[0]}`, `calls=${calls},usec=${totalUs}`]]);
    const log = Array(logged).fill([1, 1, us, argv, '10.0.0.1:5', 'ann']);
    return profile('kv-0', { commandTimes: commandTimes(stats, log) });
  }

  test('KEYS counts however quick it was, also on a server that restarted since', () => {
    expect(said(served(['keys'], 2, 0), served(['keys'], 4, 0), profile('kv-0'))).toEqual([
      'keys-command: kv-0 ran KEYS 4 times since its start',
    ]);
  });

  test('a slow command is named, and neither its arguments nor its client are stored', () => {
    const event = served(['hgetall', 'ann@example.com'], 6, 5);
    expect(said(event).join()).toMatch(
      /^slow-command: kv-0 ran HGETALL 6 times .* 5 calls of up to 50/,
    );
    expect(JSON.stringify(event)).not.toMatch(/ann|10\.0\.0\.1/);
  });

  test('the mean decides once the slow log has overflowed', () => {
    expect(said(served(['sort', 'a'], 9000, 128, 50_000, 9000 * 50_000))).toHaveLength(1);
    expect(said(served(['sort', 'a'], 9000, 128))).toEqual([]);
  });

  test.each([
    ['a KEYS that was only rejected', served(['keys'], 0, 0)],
    ['our script', served(['eval', '-- redis-k8s-chaos busy-script\n'], 3, 3)],
    ['our keys', served(['smembers', '{rkc:a:0}:1'], 3, 3)],
    ["our reads of an app's ledger", served(['lrange', '{visits}:ledger'], 3, 3)],
    ['a cheap command', served(['incr', 'a'], 3, 3)],
    ['a few calls on a starved host', served(['smembers', 'a'], 200, 4)],
    ['one call in a long pause', served(['smembers', 'a'], 1, 1, 15e6)],
    ['a slow log that takes every call', served(['smembers', 'a'], 50, 50, 8)],
  ])('nothing is said of %s', (_, event) => {
    expect(said(event)).toEqual([]);
  });
});

describe("a cluster's slots", () => {
  function view(role: string, slots: string, peerSlots = ' 9-16383'): EventBody {
    const nodes = parseClusterNodes(
      `${'a'.repeat(40)} 10.0.0.1:6379@16379 myself,${role} - 0 0 1 connected${slots}\n` +
        `${'b'.repeat(40)} 10.0.0.2:6379@16379 master - 0 0 2 connected${peerSlots}\n`,
    );
    return {
      kind: 'view',
      view: { pod: 'kv-6', uid: 'u', server: { nodes } } as unknown as NodeView,
    };
  }
  const pod = { kind: 'pod', part: 'redis', pod: { name: 'kv-6', uid: 'u' } } as EventBody;

  test.each(['->-', '-<-'])('one that is open (%s) counts only at the end', (arrow) => {
    const open = view('master', ` 0-8 [8${arrow}${'b'.repeat(40)}]`);
    expect(said(pod, open).join()).toMatch(/^slots-still-migrating: .* kv-6 shows \[8-/);
    expect(said(pod, open, view('master', ' 0-8'))).toEqual([]);
  });

  test('an imported slot is misplaced unless its owner migrates it', () => {
    const [a, b] = ['a'.repeat(40), 'b'.repeat(40)];
    const importing = view('master', ` 0-8 [9-<-${b}]`);
    const owner = (open: string): EventBody => {
      const nodes = parseClusterNodes(
        `${b} 10.0.0.2:6379@16379 myself,master - 0 0 2 connected 9-16383${open}\n`,
      );
      return {
        kind: 'view',
        view: { pod: 'kv-7', uid: 'v', server: { nodes } } as unknown as NodeView,
      };
    };
    const peer = { kind: 'pod', part: 'redis', pod: { name: 'kv-7', uid: 'v' } } as EventBody;
    const ids = (open: string) =>
      new Set(said(pod, peer, importing, owner(open)).map((text) => text.split(':')[0]));
    expect(ids('')).toEqual(new Set(['keys-misplaced']));
    expect(ids(` [9->-${a}]`)).toEqual(new Set(['slots-still-migrating']));
  });

  test('names a member that stays empty', () => {
    expect(said(pod, view('master', '')).join()).toMatch(/^master-without-slots: .* kv-6 /);
  });

  test.each([
    ['gets slots', view('master', ' 0-8')],
    ['becomes a replica', view('slave', '')],
    ['is in a cluster that never formed', view('master', '', '')],
  ])('says nothing of one that %s', (_, last) => {
    expect(said(pod, view('master', ''), last)).toEqual([]);
  });
});

test('a snapshot that was not loaded is named', () => {
  const event = profile('kv-0', { unloadedSnapshot: '/data/dump.rdb' });
  expect(said(event).join()).toMatch(/^snapshot-not-loaded: \/data\/dump.rdb in kv-0/);
});

describe('a mounted file', () => {
  function mounting(text: string, configFile: string | null = null, args: string[] = []) {
    const declared = serversOf([
      object('ConfigMap', 'conf', { data: { main: text } }),
      store({
        container: { args, volumeMounts: [{ name: 'conf', mountPath: '/conf' }] },
        pod: { volumes: [{ name: 'conf', configMap: { name: 'conf' } }] },
      }),
    ]);
    const settings = {
      appendonly: 'no',
      maxmemory: '1024',
      maxclients: '4064',
      requirepass: '[the password]',
    };
    const reported = {
      pod: 'store-0',
      workload: 'store',
      role: 'master',
      configFile,
      settings,
    } as const;
    return said({
      kind: 'server-settings',
      stage: 'installed',
      servers: [withMissedSettings(reported, { objects: [], servers: declared })],
    });
  }

  test('that the server did not load is a warning', () => {
    expect(mounting('# durable\nappendonly yes\nmaxmemory 1kb')).toEqual([
      'config-not-loaded: store-0 reports no configuration file, and differs in appendonly',
    ]);
  });

  test.each([
    ['is overridden by an argument', 'appendonly yes', '/conf/main'],
    ['is in force without its path', 'maxmemory 1kb\nrequirepass tulip', null],
    ['is a script', 'cat <<EOF\nappendonly yes\nEOF', null],
  ])('that %s is none', (_, text, configFile) => {
    expect(mounting(text, configFile)).toEqual([]);
  });

  test.each([
    ['the server includes it', 'appendonly yes', ['--include', '/conf/main']],
    ['a flag overrides the setting', 'appendonly yes', ['--appendonly', 'no']],
    ['Redis lowers the setting itself', 'maxclients 2000000\nmaxmemory 1kb', []],
  ])('that differs is none if %s', (_, text, args) => {
    expect(mounting(text, null, args)).toEqual([]);
  });

  test.each([
    ['cp /conf/main /tmp/main; /opt/vendor/run.sh', 0],
    ['cp /conf/main /tmp/main; redis-server', 1],
    ['/opt/vendor/run.sh', 1],
  ])('and a start with %j give %i warnings', (script, count) => {
    expect(mounting('appendonly yes', null, ['sh', '-c', script])).toHaveLength(count);
  });

  test('is a warning although the server includes another', () => {
    expect(mounting('appendonly yes', null, ['--include', '/etc/other.conf'])).toHaveLength(1);
  });
});

describe('a failed save', () => {
  const persistenceFailures = ['its last save failed'];
  const first = profile('kv-0', { stage: 'before', faultId: 'f1' });

  test.each([null, 'f1'])('is a warning when no fault came before it (%s)', (faultId) => {
    expect(said(profile('kv-0', { stage: 'before', faultId, persistenceFailures }))).toEqual([
      'persistence-failed: kv-0: its last save failed',
    ]);
  });

  test("is none after a fault, which may have filled the server's disk", () => {
    const after = profile('kv-0', { stage: 'after', faultId: 'f1', persistenceFailures });
    const next = profile('kv-0', { stage: 'before', faultId: 'f2', persistenceFailures });
    expect(said(first, after, next)).toEqual([]);
  });
});
