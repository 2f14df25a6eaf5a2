import { describe, expect, test } from 'vitest';
import { serverWarnings } from '../../../src/checker/warnings/servers.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { lintProposals } from '../../../src/lint/proposals.ts';
import type { ServerSettings } from '../../../src/model/event/settings.ts';
import { unjudgedSettingsOf } from '../../../src/model/event/settings.ts';
import { withMissedSettings } from '../../../src/run/evidence/missed-settings.ts';
import { serversOf } from '../../../src/source/server/server.ts';
import { at } from '../checker/small-index.ts';
import { mounts, objectsWith, type Parts, shell } from './build.ts';

const id = 'setting-without-effect';
const defaults = {
  appendonly: 'no',
  'client-output-buffer-limit': 'normal 0 0 0 slave 268435456 67108864 60',
  loglevel: 'notice',
  maxclients: '4064',
  maxmemory: '0',
  'maxmemory-policy': 'noeviction',
  'notify-keyspace-events': 'AKE',
  port: '6379',
  'replica-priority': '100',
  replicaof: '',
  requirepass: '',
  save: '3600 1 300 100',
  timeout: '0',
};

function compared(parts: Parts, settings = {}, more: Partial<ServerSettings> = {}): ServerSettings {
  const objects = objectsWith(parts);
  const reported = {
    pod: 'redis-0',
    workload: 'redis',
    role: 'master',
    configFile: '/conf/redis.conf',
    settings: { ...defaults, ...settings },
    ...more,
  } as const;
  return withMissedSettings(reported, { objects, servers: serversOf(objects) });
}

const missed = (...given: Parameters<typeof compared>) =>
  (compared(...given).missed ?? []).map(({ name, by }) => `${by.name}: ${name}`);
const linted = (parts: Parts, rule = id) =>
  lintObjects(objectsWith(parts)).findings.filter((one) => one.id === rule);
const variable = (value: string, container = {}): Parts => ({
  container: { env: [{ name: 'TUNING', value }], ...container },
});
const hiddenStart = { command: ['/opt/vendor/run.sh'] };
const start = 'exec redis-server /conf/redis.conf';
const flags = '--maxmemory 100mb';
const named = (kind: string, name: string, rest: object) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  ...rest,
});

describe('a variable', () => {
  test.each([flags, 'maxmemory 100mb\nport 6379'])('that nothing reads is named: %j', (value) => {
    expect(missed(variable(value))).toEqual(['TUNING: maxmemory']);
    expect(linted(variable(value))[0]?.message).toContain('maxmemory from the variable TUNING');
  });

  test("is not judged by lint if the image's entry point may read it", () => {
    const script = ['exec docker-entrypoint.sh redis-server /conf/redis.conf'];
    expect(linted({ ...variable(flags), script })).toEqual([]);
    expect(linted({ ...variable(flags), script: [start] })).toHaveLength(1);
  });

  test('that nothing reads is named although the file has another value', () => {
    const parts = { ...variable(flags), conf: ['maxmemory 1kb'] };
    expect(missed(parts, { maxmemory: '1024' })).toEqual(['TUNING: maxmemory']);
    expect(linted(parts)).toHaveLength(1);
  });

  test('of a hidden start is left to the server', () => {
    const parts = variable(flags, hiddenStart);
    expect(linted(parts)).toEqual([]);
    expect(missed(parts)).toEqual(['TUNING: maxmemory']);
    expect(missed(parts, { maxmemory: '104857600' })).toEqual([]);
  });

  test.each([
    ['--SLAVE-priority 10 --appendonly YES', { 'replica-priority': '10', appendonly: 'yes' }],
    ['--client-output-buffer-limit replica 256mb 64mb 60', {}],
    ['--save 3600 1 --save "300 100" --notify-keyspace-events KEA', {}],
    ['--replicaof redis-0 6379 --maxclients 100000', {}],
    ['--maxmemory 1gb --maxmemory 1k', { maxmemory: '1000' }],
    ['--requirepass tulip', { requirepass: '[the password]' }],
    ['--timeout 30 --port 8080', {}],
  ])('with %s is no finding', (value, settings) => {
    expect(missed(variable(value, hiddenStart), settings)).toEqual([]);
  });

  test.each<[string, Parts]>([
    ['a later flag overrides it', { script: [`${start} $TUNING --maxmemory 0`] }],
    ['a branch uses it', { script: ['[ -f /data/x ] && set -- "$@" $TUNING', `${start} "$@"`] }],
    ['a probe uses it', variable(flags, { readinessProbe: shell('check $TUNING') })],
    [
      'the entry point reads it',
      {
        container: {
          image: 'valkey/valkey:8.1',
          command: undefined,
          args: ['--port', '6379'],
          env: [{ name: 'VALKEY_EXTRA_FLAGS', value: '--appendonly no' }],
        },
      },
    ],
    ['an annotation accepts it', { annotations: { 'redis-k8s-chaos/lint-ignore': id } }],
    [
      'a Job changes the setting',
      {
        others: [named('ConfigMap', 'job', { data: { run: 'redis-cli config set maxmemory 0' } })],
      },
    ],
  ])('is no finding if %s', (_, parts) => {
    expect(missed({ ...variable(flags), ...parts })).toEqual([]);
    expect(linted({ ...variable(flags), ...parts })).toEqual([]);
  });

  test.each(['s3%cret', 's3$cret'])('with the password %s is never dropped', (password) => {
    const value = `--requirepass ${password}`;
    const [unread, hidden] = [compared(variable(value)), compared(variable(value, hiddenStart))];
    expect(unread.missed).toMatchObject([{ name: 'requirepass' }]);
    expect(hidden.missed).toBeUndefined();
    expect(unjudgedSettingsOf([hidden]).join()).toContain('the variable TUNING was not judged');
    expect(JSON.stringify([unread, hidden, unjudgedSettingsOf([hidden])])).not.toContain('cret');
    const arrived = compared(variable(value, hiddenStart), { requirepass: '[the password]' });
    expect([arrived.missed, arrived.undecided]).toEqual([undefined, undefined]);
  });

  test.each(['--maxmemory $LIMIT', '--appendonly yes --of-a-module 1'])(
    'with %s is not judged',
    (value) => {
      expect(compared(variable(value)).undecided).toEqual(['the variable TUNING']);
    },
  );

  test('is not judged where a runbook mentions CONFIG SET, and its other settings are', () => {
    const text = 'In an emergency: CONFIG SET appendonly no, or CONFIG SET requirepass x';
    const parts = {
      ...variable(`--appendonly yes --requirepass tulip ${flags}`),
      others: [named('ConfigMap', 'runbook', { data: { text } })],
    };
    const notesOf = (more: Parts) => lintObjects(objectsWith({ ...parts, ...more })).notes;
    expect(missed(parts)).toEqual(['TUNING: maxmemory']);
    expect(compared(parts).undecided).toEqual(['the variable TUNING']);
    expect(linted(parts)[0]?.message).toContain('on maxmemory from');
    expect(notesOf({})?.join()).toContain(
      'appendonly, requirepass from the variable TUNING was not judged',
    );
    expect(JSON.stringify([compared(parts), notesOf({})])).not.toContain('tulip');
    expect(notesOf({ others: [] })).toBeUndefined();
    expect(notesOf({ annotations: { 'redis-k8s-chaos/lint-ignore': id } })).toBeUndefined();
  });

  test("of an operator's server is not judged", () => {
    const objects = objectsWith(variable(flags, hiddenStart)).map((one) => ({
      ...one,
      metadata: {
        ...one.metadata,
        ownerReferences: [
          {
            apiVersion: 'example.com/v1',
            kind: 'Redis',
            name: 'redis',
            uid: 'u',
            controller: true,
          },
        ],
      },
    }));
    const server = withMissedSettings(compared({}), { objects, servers: serversOf(objects) });
    expect([server.missed, server.undecided]).toEqual([undefined, ['the variable TUNING']]);
  });

  test('of a shared ConfigMap may belong to another program', () => {
    const envFrom = [{ configMapRef: { name: 'env' } }];
    const others = [named('ConfigMap', 'env', { data: { OPTIONS: '--loglevel debug' } })];
    const alone = { container: { envFrom }, others };
    const shared = { ...alone, sidecar: { name: 'worker', image: 'worker', envFrom } };
    expect([missed(alone), linted(alone).length]).toEqual([['OPTIONS: loglevel'], 1]);
    expect([missed(shared), linted(shared)]).toEqual([[], []]);
  });

  test('from a Secret is named without its value', () => {
    const parts = {
      container: { envFrom: [{ secretRef: { name: 'env' } }] },
      others: [named('Secret', 'env', { stringData: { LOGIN: '--requirepass tulip' } })],
    };
    expect(missed(parts)).toEqual(['LOGIN: requirepass']);
    const plain = linted(variable('--requirepass tulip --tulip'));
    expect([linted(parts).length, plain.length]).toEqual([0, 1]);
    expect(JSON.stringify([compared(parts), plain])).not.toContain('tulip');
  });
});

describe('an argument', () => {
  const passing = (script: string): Parts => ({
    container: { command: ['sh', '-c', script, 'sh'], args: flags.split(' ') },
  });

  test.each([passing(start), { script: [start, `  ${flags}`] }])(
    'that the server never gets is named, case %#',
    (parts) => {
      expect(missed(parts)).toEqual(['redis: maxmemory']);
      expect(linted(parts)).toHaveLength(1);
    },
  );

  test.each([
    passing(`${start} "$@" --maxmemory 0`),
    { container: { args: [...flags.split(' '), '--maxmemory', '0'] } },
    { container: { command: ['/opt/wait', '--loglevel', 'debug', '--', 'redis-server'] } },
    { sidecar: { name: 'worker', image: 'worker', args: ['--loglevel', 'debug'] } },
  ])("that is overridden or another program's is no finding, case %#", (parts) => {
    expect([missed(parts), linted(parts)]).toEqual([[], []]);
  });
});

describe('a mounted file', () => {
  const files = { 'extra.conf': '# cache\nmaxmemory 100mb\nappendonly no' };

  test('that the loaded file does not include is named by the run', () => {
    expect(missed({ files })).toEqual(['/conf/extra.conf: maxmemory']);
    expect(compared({ files }).unloaded).toBeUndefined();
    expect(missed({ files, conf: ['include /conf/extra.conf', 'maxmemory 0'] })).toEqual([]);
  });

  test('is named by lint if the server loads none', () => {
    expect(linted({ files, container: { command: ['redis-server'] } })).toHaveLength(1);
    expect(linted({ files })).toEqual([]);
  });

  test('that a hidden start may have loaded is not judged', () => {
    const server = compared({ files, container: hiddenStart });
    expect(server.missed).toBeUndefined();
    expect(unjudgedSettingsOf([server]).join()).toContain('/conf/extra.conf was not judged');
  });

  test('of a hidden start is named if most settings differ and the start has no other', () => {
    const only = { 'extra.conf': 'maxmemory 100mb' };
    const roles = { ...only, 'master.conf': 'appendonly no' };
    expect(missed({ files: only, container: hiddenStart })).toEqual([
      '/conf/extra.conf: maxmemory',
    ]);
    expect(missed({ files: roles, container: hiddenStart })).toEqual([]);
  });

  test('is loaded although it is also mounted at a second path', () => {
    const volumeMounts = [...mounts, { name: 'conf', mountPath: '/health' }];
    expect(missed({ conf: ['maxmemory 100mb'], container: { volumeMounts } })).toEqual([]);
  });

  test("is compared with a Sentinel's settings of that master", () => {
    const parts = {
      sentinel: ['sentinel monitor main redis-0 6379 2'],
      files: { 'fast.conf': 'sentinel down-after-milliseconds main 5000' },
    };
    const withTimeout = (ms: string) =>
      missed(parts, { 'sentinel down-after-milliseconds main': ms }, { role: 'sentinel' });
    expect(withTimeout('30000')).toEqual(['/conf/fast.conf: sentinel down-after-milliseconds']);
    expect(withTimeout('5000')).toEqual([]);
  });
});

test('a server that refuses CONFIG is not judged', () => {
  const unread = { answer: 'ERR unknown command', isRefused: true };
  const server = compared(variable(flags), {}, { settings: {}, unread });
  expect(server.missed).toBeUndefined();
  expect(unjudgedSettingsOf([server]).join()).toContain('the variable TUNING was not judged');
});

test('the warning has the line of each setting, and leaves an unloaded file to config-not-loaded', () => {
  const place = { object: 'StatefulSet redis', file: 'redis.yaml', line: 7 };
  const server: ServerSettings = {
    ...compared({}),
    unloaded: { path: '/conf/a', names: ['save'], place },
    missed: [
      { name: 'maxmemory', by: { kind: 'variable', name: 'TUNING' }, place },
      { name: 'save', by: { kind: 'file', name: '/conf/a' }, place },
    ],
  };
  const events = [at(0, { kind: 'server-settings', stage: 'installed', servers: [server] })];
  const said = (warning: typeof id | 'config-not-loaded') =>
    serverWarnings[warning].detect({ events, endUs: 1 }).flatMap(({ evidence }) => evidence);
  expect(said(id)).toEqual(['redis.yaml:7: maxmemory in the variable TUNING did not arrive']);
  expect(said('config-not-loaded')).toContain(
    'redis.yaml:7: save in the file /conf/a did not arrive',
  );
});

test('a maxmemory that is supplied is not advised again', () => {
  const rule = 'limit-without-maxmemory';
  const limited = (value: string) => variable(value, { resources: { limits: { memory: '1Gi' } } });
  const proposed = (value: string) =>
    lintProposals(objectsWith(limited(value))).map((one) => one.id);
  expect(linted(limited(flags), rule)[0]?.fix.summary).toContain('the variable TUNING reach');
  expect(proposed(flags)).not.toContain(rule);
  expect(proposed('--appendonly yes')).toContain(rule);
});
