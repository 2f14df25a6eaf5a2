import { describe, expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { spelledPasswords } from '../../../src/source/login/candidates.ts';
import { corrected, correctionFor } from '../../support/remedied.ts';
import { mounts, objectsWith, type Parts } from './build.ts';

/** Goal: however a container gets a value, lint finds the same, or says why the value is hidden. */

const holder = (kind: string, data: object) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'values' },
  [kind === 'Secret' ? 'stringData' : 'data']: data,
});
const byKey = (kind: string, field: string) => (name: string, value: string) => ({
  container: { env: [{ name, valueFrom: { [field]: { name: 'values', key: 'key' } } }] },
  others: [holder(kind, { key: value })],
});
const whole =
  (kind: string, field: string, prefixLength = 0) =>
  (name: string, value: string) => ({
    container: { envFrom: [{ [field]: { name: 'values' }, prefix: name.slice(0, prefixLength) }] },
    others: [holder(kind, { [name.slice(prefixLength)]: value })],
  });
const plain = {
  env: (name: string, value: string) => ({ container: { env: [{ name, value }] }, others: [] }),
  'another variable': (name: string, value: string) => ({
    container: {
      env: [
        { name: 'FIRST', value },
        { name, value: '$(FIRST)' },
      ],
    },
    others: [],
  }),
  "a ConfigMap's key": byKey('ConfigMap', 'configMapKeyRef'),
  'a whole ConfigMap': whole('ConfigMap', 'configMapRef'),
  'a prefix': whole('ConfigMap', 'configMapRef', 4),
};
const secret = {
  "a Secret's key": byKey('Secret', 'secretKeyRef'),
  'a whole Secret': whole('Secret', 'secretRef'),
};

const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'redis' },
  spec: { selector: { app: 'redis' }, ports: [{ port: 6379 }] },
};

function server({ container, others }: Parts, ...command: string[]) {
  return objectsWith({ container: { ...container, command }, others: [service, ...others] });
}

const flagged = (given: Parts, flag: string, name: string) =>
  server(given, 'redis-server', flag, `$(${name})`);
const idsOf = ({ findings }) => findings.map(({ id }) => id);

describe.each(Object.entries(plain))('through %s', (_, give) => {
  test.each([
    ['a flag', ['redis-server', '--bind', '$(REDIS_BIND)']],
    ['a script', ['sh', '-c', `exec redis-server --bind "\${REDIS_BIND:-0.0.0.0}"`]],
  ])('the address in %s decides bound-to-loopback', (_, command) => {
    const linted = (address: string) =>
      lintObjects(server(give('REDIS_BIND', address), ...command));
    expect(idsOf(linted('127.0.0.1'))).toContain('bound-to-loopback');
    expect(idsOf(linted('0.0.0.0'))).not.toContain('bound-to-loopback');
    expect(linted('127.0.0.1').notes).toBeUndefined();
  });

  test('appendonly is seen to be switched on', () => {
    const [off, on] = ['no', 'yes'].map((value) =>
      flagged(give('REDIS_AOF', value), '--appendonly', 'REDIS_AOF'),
    );
    expect(idsOf(lintObjects(on, { previous: off }))).toContain('appendonly-switched-on');
    expect(idsOf(lintObjects(on, { previous: on }))).not.toContain('appendonly-switched-on');
  });

  test("Bitnami's entry point gets its variable", () => {
    const { container, others } = give('REDIS_EXTRA_FLAGS', '--appendfsync no');
    const image = { image: 'bitnamilegacy/redis:7.4', command: undefined };
    expect(
      idsOf(lintObjects(objectsWith({ container: { ...container, ...image }, others }))),
    ).toContain('aof-never-synced');
  });

  test.each([
    ['REDIS_ARGS', { command: ['sh', '-c', 'exec redis-server $REDIS_ARGS'] }],
    ['VALKEY_EXTRA_FLAGS', { image: 'valkey/valkey:8.1', command: undefined }],
  ])('several flags in %s are read', (name, start) => {
    const { container, others } = give(name, '--appendonly yes --appendfsync no');
    const objects = objectsWith({ container: { ...container, ...start }, others });
    expect(idsOf(lintObjects(objects))).toContain('aof-never-synced');
  });

  test('the correction changes the value, and leaves its use', () => {
    const given = give('REDIS_SYNC', 'no');
    const objects = server(
      given,
      'redis-server',
      '--appendonly',
      'yes',
      '--appendfsync',
      '$(REDIS_SYNC)',
    );
    const after = corrected(objects, correctionFor(objects, 'aof-never-synced'));
    expect(idsOf(lintObjects(after))).not.toContain('aof-never-synced');
    expect(JSON.stringify(after)).toContain('"--appendfsync","$(REDIS_SYNC)"');
  });

  test('a password is found', () => {
    const objects = flagged(give('REDIS_WORD', 'hunter2'), '--requirepass', 'REDIS_WORD');
    expect(spelledPasswords(objects)).toContainEqual(
      expect.objectContaining({ value: 'hunter2', isRequired: true }),
    );
  });
});

describe.each(Object.entries(secret))('through %s', (_, give) => {
  test.each(['--bind', '--dir', '--appendonly'])(
    '%s is hidden with a note, and never quoted',
    (flag) => {
      const result = lintObjects(flagged(give('REDIS_VALUE', '/hunter2'), flag, 'REDIS_VALUE'));
      expect(result.notes).toEqual([
        expect.stringMatching(/cannot see REDIS_VALUE.*Secret values/),
      ]);
      expect(JSON.stringify(result)).not.toContain('hunter2');
    },
  );

  test('a password gets no note', () => {
    const objects = flagged(give('REDIS_WORD', 'hunter2'), '--requirepass', 'REDIS_WORD');
    expect(lintObjects(objects).notes).toBeUndefined();
  });
});

test.each(Object.entries({ ...plain, ...secret }))(
  "a client's port through %s is judged",
  (_, give) => {
    const linted = (port: string) => {
      const { container, others } = give('REDIS_URL', `redis://:hunter2@redis:${port}`);
      const spec = { containers: [{ name: 'web', image: 'web', ...container }] };
      const web = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec };
      return lintObjects(objectsWith({ others: [service, web, ...others] }));
    };
    expect(idsOf(linted('6380'))).toContain('client-port-wrong');
    expect(idsOf(linted('6379'))).not.toContain('client-port-wrong');
    expect(JSON.stringify(linted('6380'))).not.toContain('hunter2');
  },
);

describe("a script's default", () => {
  const script = ['sh', '-c', `exec redis-server --bind "\${BIND:-127.0.0.1}"`];
  const unrelated = plain['a whole ConfigMap']('OTHER', 'x');

  test('holds beside an unrelated envFrom', () => {
    expect(idsOf(lintObjects(server(unrelated, ...script)))).toContain('bound-to-loopback');
  });

  test('is hidden, with a note, beside an envFrom that the source lacks', () => {
    const result = lintObjects(server({ ...unrelated, others: [] }, ...script));
    expect(idsOf(result)).not.toContain('bound-to-loopback');
    expect(result.notes).toEqual([
      expect.stringMatching(/cannot see BIND.*does not have ConfigMap values/),
    ]);
  });
});

test('a configuration that is mounted with subPathExpr is read', () => {
  const container = {
    env: [{ name: 'FILE', value: 'redis.conf' }],
    command: ['redis-server', '/etc/kv.conf'],
    volumeMounts: [{ name: 'conf', mountPath: '/etc/kv.conf', subPathExpr: '$(FILE)' }, mounts[1]],
  };
  const objects = objectsWith({ conf: ['bind 127.0.0.1'], container, others: [service] });
  expect(idsOf(lintObjects(objects))).toContain('bound-to-loopback');
});

test('an exporter that is a native sidecar needs the password too', () => {
  const exporter = {
    name: 'metrics',
    image: 'oliver006/redis_exporter:v1',
    restartPolicy: 'Always',
  };
  const objects = objectsWith({
    conf: ['requirepass a-password'],
    pod: { initContainers: [exporter] },
  });
  expect(idsOf(lintObjects(objects))).toContain('exporter-without-password');
});

test.each([
  [{ data: [{ secretKey: 'PASSWORD' }] }, undefined],
  [
    { dataFrom: [{ extract: { key: 'kv' } }] },
    [expect.stringContaining('cannot see VALKEY_EXTRA_FLAGS')],
  ],
])("an ExternalSecret with %j leaves Valkey's own flags readable", (spec, notes) => {
  const external = {
    apiVersion: 'external-secrets.io/v1',
    kind: 'ExternalSecret',
    metadata: { name: 'values' },
    spec,
  };
  const container = {
    image: 'valkey/valkey:8.1',
    command: undefined,
    args: ['--appendonly', 'yes', '--appendfsync', 'no', '--requirepass', '$(PASSWORD)'],
    envFrom: [{ secretRef: { name: 'values' } }],
  };
  const result = lintObjects(objectsWith({ container, others: [external] }));
  expect(idsOf(result)).toContain('aof-never-synced');
  expect(result.notes).toEqual(notes);
});

test('a new subPathExpr leaves the data behind', () => {
  const container = {
    env: [{ name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
    volumeMounts: [mounts[0], { ...mounts[1], subPathExpr: '$(POD)' }],
  };
  const [whole, perPod] = [objectsWith({}), objectsWith({ container })];
  expect(idsOf(lintObjects(perPod, { previous: whole }))).toContain('data-folder-changed');
  expect(idsOf(lintObjects(perPod, { previous: perPod }))).not.toContain('data-folder-changed');
});

test("Bitnami's snapshots are left behind when its append-only file is switched on", () => {
  const [off, on] = ['no', 'yes'].map((value) =>
    objectsWith({
      container: {
        image: 'bitnamilegacy/redis:7.4',
        command: undefined,
        env: [
          { name: 'REDIS_AOF_ENABLED', value },
          { name: 'REDIS_RDB_POLICY', value: '60#1 10#5' },
        ],
        volumeMounts: [{ name: 'data', mountPath: '/bitnami/redis/data' }],
      },
    }),
  );
  expect(idsOf(lintObjects(on, { previous: off }))).toContain('appendonly-switched-on');
});
