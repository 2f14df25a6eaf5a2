import { X509Certificate } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { textsByKey } from '../../../../src/kube/resolved/objects.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { hiddenChanges } from '../../../../src/run/setup/upgrade/hidden-changes.ts';
import { requireConfigMaps } from '../../../../src/source/login/secret-references.ts';
import { requireAccess } from '../../../../src/source/parts/server-access.ts';
import { selectRedis } from '../../../../src/source/select/select-redis.ts';
import { blankPasswordStandIns } from '../../../../src/source/stand-ins/blank-passwords.ts';
import { nodeLabelsFor } from '../../../../src/source/stand-ins/node-labels.ts';
import { standInFields, withStandIns } from '../../../../src/source/stand-ins/stand-ins.ts';

function object(apiVersion: string, kind: string, name: string, rest: object = {}): KubeObject {
  return { apiVersion, kind, metadata: { name }, ...rest };
}

function workload(name: string, container: object, pod: object = {}, spec: object = {}) {
  const containers = [{ name, image: name === 'shop' ? 'shop:1' : 'redis:8.0', ...container }];
  const template = { metadata: { labels: { app: name } }, spec: { containers, ...pod } };
  return object('apps/v1', 'StatefulSet', name, { spec: { template, ...spec } });
}

const reading = (name: string, key: string, variable = 'REDIS_PASSWORD') => ({
  env: [{ name: variable, valueFrom: { secretKeyRef: { name, key } } }],
});
const server = workload('kv', reading('login', 'password'));
const external = (name: string, spec: object) =>
  object('external-secrets.io/v1', 'ExternalSecret', name, { spec });
const fetching = (key: string) => ({ data: [{ secretKey: key }] });

function planOf(provider = 'kind', setup: object = {}): Plan {
  const source = { manifests: 'k8s', chart: null, selector: null, auth: null, onlyRedis: true };
  return { provider: { name: provider, nodes: 1 }, setup: { ...source, ...setup } } as Plan;
}

function complete(objects: KubeObject[], leftOut: KubeObject[] = [], plan = planOf()) {
  return withStandIns(plan, 'r1', { objects, leftOut });
}

function valuesOf(completed: ReturnType<typeof complete>): Record<string, string> {
  return Object.fromEntries(
    (completed?.secrets ?? []).flatMap(({ name, secret }) =>
      [...textsByKey(secret)].map(([key, value]) => [`${name}/${key}`, value]),
    ),
  );
}

const random = expect.stringMatching(/^[\da-f]{32}$/);

describe('a Secret from outside', () => {
  test('gets one password for servers, apps and resources, which no line shows', () => {
    const resource = object('example.com/v1', 'RedisSentinel', 'watch', {
      spec: { redisSecret: { name: 'third', key: 'word' } },
    });
    const completed = complete([server, workload('shop', reading('app', 'pw')), resource]);
    const values = valuesOf(completed);
    const password = values['login/password'];
    expect(password).toEqual(random);
    expect(values).toEqual({
      'login/password': password,
      'app/pw': password,
      'third/word': password,
    });
    expect(JSON.stringify(standInFields(planOf(), [completed]))).not.toContain(password);
  });

  test('is the same when prepared again and after an upgrade, and differs between runs', () => {
    const first = complete([server]);
    const source = { objects: [server] };
    expect(valuesOf(complete([server]))).toEqual(valuesOf(first));
    expect(valuesOf(withStandIns(planOf(), 'r1', source, { first }))).toEqual(valuesOf(first));
    expect(valuesOf(withStandIns(planOf(), 'r2', source))).not.toEqual(valuesOf(first));
  });

  test('of a client holds the password that the servers have', () => {
    const login = object('v1', 'Secret', 'login', { stringData: { password: 'declared' } });
    const app = workload('shop', reading('app', 'pw'));
    expect(valuesOf(complete([login, server, app]))).toEqual({ 'app/pw': 'declared' });
  });

  test.each([
    [{}, random],
    [{ password: '' }, random],
    [{ password: '', host: 'kv', user: '' }, random],
    [{ host: 'kv' }, random],
    [{ password: 'for-tests' }, 'for-tests'],
    [{ password: 'for-tests', user: '' }, 'for-tests'],
  ])(
    'takes the place of a Secret with %j only if that waits to be filled',
    (stringData, password) => {
      const own = object('v1', 'Secret', 'login', { stringData });
      const reader = workload('kv', { envFrom: [{ secretRef: { name: 'login' } }] });
      const { objects } = complete([own, reader], [external('login', fetching('password'))]);
      expect(objects.filter(({ kind }) => kind === 'Secret')).toMatchObject([
        { stringData: { ...stringData, password } },
      ]);
    },
  );

  test('is refused for a key that neither a Secret nor what is merged into it has', () => {
    const own = object('v1', 'Secret', 'login', { stringData: { host: 'kv' } });
    const merged = (key) =>
      external('login', { ...fetching(key), target: { creationPolicy: 'Merge' } });
    expect(() => complete([own, server], [merged('other')])).toThrow('with only other, host');
    expect(valuesOf(complete([own, server], [merged('password')]))).toEqual({
      'login/host': 'kv',
      'login/password': random,
    });
  });

  test('does not fill a blank Secret whose ExternalSecret writes nothing', () => {
    const blank = object('v1', 'Secret', 'login', { stringData: { password: '' } });
    const standIns = (creationPolicy) =>
      complete(
        [blank, server],
        [external('login', { ...fetching('password'), target: { creationPolicy } })],
      )?.secrets ?? [];
    expect(standIns('Merge')).toHaveLength(1);
    expect(standIns('None')).toEqual([]);
  });

  test('never holds the ciphertext of SOPS', () => {
    const stringData = { password: 'ENC[AES256_GCM,data:AAAA,type:str]' };
    const completed = complete([object('v1', 'Secret', 'login', { stringData }), server]);
    expect(valuesOf(completed)).toEqual({ 'login/password': random });
    expect(JSON.stringify(completed?.objects)).not.toContain('ENC[');
  });

  test('has a placeholder in a key only if its variable is not read', () => {
    const bucket = reading('s3', 'bucket', 'BUCKET');
    expect(complete([workload('kv', bucket)])?.secrets).toMatchObject([
      {
        text: 'Secret s3, which the source does not create, has a placeholder in key bucket',
        secret: { stringData: { bucket: 'rkc-placeholder' } },
      },
    ]);
    expect(() => complete([workload('kv', { ...bucket, args: ['--dir', '$(BUCKET)'] })])).toThrow(
      'only a password gets a stand-in',
    );
  });

  test('is not made up on kubeconfig or without --only-redis', () => {
    expect(complete([server], [], planOf('kubeconfig'))).toBeNull();
    expect(complete([server], [], planOf('kind', { onlyRedis: false }))).toBeNull();
  });

  test('is refused for a key that its source lacks', () => {
    expect(() => complete([server], [external('login', fetching('pass'))])).toThrow(
      /needs key password of Secret login, which comes from ExternalSecret login with only pass;/,
    );
    for (const spec of [fetching('password'), { dataFrom: [{}] }]) {
      expect(valuesOf(complete([server], [external('login', spec)]))).toEqual({
        'login/password': random,
      });
    }
  });

  test('does not fill a key that a Secret of the manifests lacks', () => {
    const login = object('v1', 'Secret', 'login', { stringData: { other: 'x' } });
    expect(valuesOf(complete([login, server]))).toEqual({});
  });

  test("with a URL says how to give the servers' stand-in the same password", () => {
    const app = workload('shop', reading('app', 'url', 'REDIS_URL'));
    expect(() => complete([server, app])).toThrow('--auth env:VARIABLE');
    expect(() => complete([workload('kv', {}), app])).toThrow(/app\.test-secret\.yaml`$/);
  });

  test('does not hide a misspelt name', () => {
    expect(() => complete([server], [external('logni', fetching('password'))])).toThrow(
      /nothing reads Secret logni/,
    );
  });

  test.each(['tls.crt', 'users.acl', 'auth-user'])('is refused for %s', (key) => {
    const mounting = workload(
      'kv',
      { volumeMounts: [{ name: 'v', mountPath: '/v' }] },
      { volumes: [{ name: 'v', secret: { secretName: 'files', items: [{ key, path: key }] } }] },
    );
    expect(() => complete([mounting])).toThrow(`needs key ${key} of Secret files`);
    expect(() => complete([mounting])).toThrow(
      '--manifests k8s --manifests files.test-secret.yaml',
    );
  });

  test('that is read through envFrom has the keys that the command shows, or asks for --auth', () => {
    const envFrom = [{ secretRef: { name: 'login' } }];
    const shown = workload('kv', { envFrom, args: ['--requirepass', '$(WORD)'] });
    expect(valuesOf(complete([shown]))).toEqual({ 'login/WORD': random });
    const hidden = workload('kv', { envFrom });
    expect(() => complete([hidden])).toThrow('--auth secret:login/KEY');
    const plan = planOf('kind', { auth: { kind: 'secret', name: 'login', key: 'X' } });
    expect(valuesOf(complete([hidden], [], plan))).toEqual({ 'login/X': random });
  });

  test('is left to an init container that may create it', () => {
    const making = workload('kv', reading('login', 'password'), {
      initContainers: [{ name: 'make', image: 'maker' }],
    });
    const binding = object('rbac.authorization.k8s.io/v1', 'RoleBinding', 'make', {
      roleRef: { kind: 'ClusterRole', name: 'edit' },
      subjects: [{ kind: 'ServiceAccount', name: 'default' }],
    });
    expect(valuesOf(complete([making, binding]))).toEqual({});
    expect(valuesOf(complete([making]))).toEqual({ 'login/password': random });
  });
});

test('only a StorageClass that nothing provides gets a stand-in', () => {
  const volumeClaimTemplates = [{ spec: { storageClassName: 'nfs' } }];
  const claiming = workload('kv', {}, {}, { volumeClaimTemplates });
  const volume = object('v1', 'PersistentVolume', 'one', { spec: { storageClassName: 'nfs' } });
  expect(complete([claiming])?.classes).toMatchObject([{ kind: 'storage-class', name: 'nfs' }]);
  expect(complete([claiming, volume])?.classes).toEqual([]);
});

describe('node labels', () => {
  const on = (name: string, nodeSelector: object) => workload(name, {}, { nodeSelector });
  const labels = (objects: KubeObject[], nodes: number) =>
    nodeLabelsFor(complete(objects)?.objects ?? [], { nodes }).nodeLabels;

  test('that exclude each other go on different workers, or ask for more', () => {
    const objects = [on('a', { pool: 'a' }), on('b', { pool: 'b' }), on('c', { disk: 'ssd' })];
    expect(labels(objects, 3)).toEqual([
      { pool: 'a', disk: 'ssd' },
      { pool: 'b', disk: 'ssd' },
    ]);
    expect(() => labels(objects, 1)).toThrow('pass --nodes 3');
  });

  test('keep a pod that is tied to a host on one worker, whose own name stays', () => {
    const tied = on('a', { 'kubernetes.io/hostname': 'big', 'kubernetes.io/os': 'linux' });
    expect(labels([tied], 3)).toEqual([{ 'stand-in.kubernetes.io/hostname': 'big' }, {}]);
  });

  test('meet every operator of a required affinity', () => {
    const matchExpressions = [
      { key: 'pool', operator: 'In', values: ['a', 'b'] },
      { key: 'pool', operator: 'NotIn', values: ['a'] },
      { key: 'cores', operator: 'Gt', values: ['4'] },
      { key: 'fast', operator: 'Exists' },
      { key: 'spot', operator: 'DoesNotExist' },
    ];
    const required = { nodeSelectorTerms: [{ matchExpressions }] };
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
    expect(labels([workload('a', {}, { affinity })], 1)).toEqual([
      { pool: 'b', cores: '5', fast: 'true' },
    ]);
  });
});

test('a required ConfigMap is refused unless something may create it', () => {
  const needing = (optional: boolean) =>
    workload('kv', { envFrom: [{ configMapRef: { name: 'conf', optional } }] });
  const check =
    (objects: KubeObject[], mayExist = false) =>
    () =>
      requireConfigMaps(objects, { steps: undefined, mayExist });
  expect(check([needing(false)])).toThrow(/StatefulSet kv: needs ConfigMap conf/);
  expect(check([needing(false), object('v1', 'ConfigMap', 'conf')])).not.toThrow();
  expect(check([needing(true)])).not.toThrow();
  expect(check([needing(false)], true)).not.toThrow();
  expect(check([needing(false), object('example.com/v1', 'Bundle', 'conf')])).not.toThrow();
});

test.each([
  ['echo requirepass "$PW" > /c', true],
  ['if [ "$A" ]; then echo requirepass $PW > /c; else echo requirepass $PW >> /c; fi', true],
  ['exec redis-server --requirepass $PW', true],
  ['exec redis-server --requirepass "$PW"', false],
  ['exec redis-server --requirepass $(PW)', true],
  ['exec redis-server --requirepass "$(PW)"', false],
  ['exec redis-server --requirepass $(cat /s/pw)', true],
  ['exec redis-server --requirepass "$(cat /s/pw)"', false],
  ['P=$(cat /s/pw); exec redis-server --requirepass $P', true],
  [`exec redis-server --requirepass "\${PW:?}"`, true],
  [`exec redis-server --requirepass \${PW:-usual}`, false],
  [`printf 'requirepass "%s"' "$PW" > /c`, false],
  ['[ -n "$PW" ] && echo requirepass $PW > /c', false],
  ['[ "$AUTH" ] && echo requirepass $PW > /c', false],
])('a blank password in `%s` gets a stand-in: %s', (script, isFilled) => {
  const kv = workload(
    'kv',
    {
      command: ['sh', '-c', script],
      ...reading('login', 'pw', 'PW'),
      volumeMounts: [{ name: 's', mountPath: '/s' }],
    },
    { volumes: [{ name: 's', secret: { secretName: 'login' } }] },
  );
  const filled = (pw: string) =>
    blankPasswordStandIns(
      [object('v1', 'Secret', 'login', { data: { pw, other: '' } }), kv],
      [kv],
      () => ({ value: 'new', called: 'one' }),
    ).map(({ secret }) => Object.fromEntries(textsByKey(secret)));
  expect(filled('')).toEqual(isFilled ? [{ pw: 'new', other: '' }] : []);
  expect(filled(btoa('given'))).toEqual([]);
});

describe('a blank password without a stand-in', () => {
  const access = (word: string, more: object, onlyRedis: boolean) => () => {
    const command = ['sh', '-c', `exec redis-server --requirepass ${word}`];
    const kv = workload('kv', { command, ...reading('login', 'pw', 'PW') });
    const objects = [object('v1', 'Secret', 'login', { stringData: { pw: '', ...more } }), kv];
    const plan = planOf('kind', { onlyRedis });
    requireAccess(complete(objects, [], plan)?.objects ?? objects, [kv], plan.setup);
  };

  test('is no password where the server starts with it', () => {
    expect(access('"$PW"', {}, true)).not.toThrow();
  });

  test('is refused with the flag that gives it one', () => {
    expect(access('$PW', {}, false)).toThrow(/is blank.*--only-redis/);
  });

  test('is a mistake beside a filled one', () => {
    expect(access('$PW', { password: 'real' }, true)).toThrow(/is blank.*read its key password/);
  });
});

test("the Secret of an app whose sidecar Redis is does not count as Redis's", () => {
  const app = { name: 'shop', image: 'shop:1', envFrom: [{ secretRef: { name: 'login' } }] };
  const pod = workload('shop', {}, { containers: [app, { name: 'kv', image: 'redis:7.0' }] });
  expect(() => complete([pod])).toThrow(/keys; it is for container shop, whose sidecar Redis is/);
  expect(selectRedis([pod]).remarks).toEqual([expect.stringContaining('keeps container shop')]);
  expect(selectRedis([server]).remarks).toEqual([]);
});

describe('an upgrade', () => {
  function upgraded(before: KubeObject[], after: KubeObject[], nodes = 1) {
    const plan = { ...planOf(), provider: { ...planOf().provider, nodes } };
    const sourceOf = (all: KubeObject[]) => {
      const leftOut = all.filter(({ kind }) => /.Secret$|SecretStore$|^StorageClass$/.test(kind));
      return { objects: all.filter((one) => !leftOut.includes(one)), leftOut };
    };
    const first = withStandIns(plan, 'r1', sourceOf(before));
    const next = withStandIns(plan, 'r1', sourceOf(after), { first });
    if (!first || !next) throw new Error('the plan has no stand-ins');
    return {
      first,
      next,
      ...standInFields(plan, [first, next]),
      ...hiddenChanges(plan, first, next),
    };
  }

  describe('of a server that mounts a claim by its name', () => {
    const name = 'data-old-0';
    const pod = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] };
    const templates = { volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
    const mounting = workload('kv', {}, pod);
    const old = (replicas: number) => workload('old', {}, {}, { replicas, ...templates });
    const claim = object('v1', 'PersistentVolumeClaim', name, { spec: { volumeName: 'disk' } });

    test.each([
      ['nothing declares it', [mounting], [mounting], true],
      ['its StatefulSet never has a pod', [old(0), mounting], [old(0), mounting], true],
      ['the old template creates it', [old(1)], [old(0), mounting], false],
      ['the old set-up declares it', [claim, mounting], [mounting], false],
      ['a template replaces its volume', [workload('kv', {}, pod, templates)], [], false],
    ])('%s', (_, before, after, isMadeUp) => {
      const { standIns = [], assumed } = upgraded(before, after);
      expect(standIns).toMatchObject(isMadeUp ? [{ kind: 'claim', name }] : []);
      expect(assumed).toEqual([]);
    });

    test('leaves the stand-in unchanged, also if the new set-up declares the claim', () => {
      for (const after of [[mounting], [claim, mounting]]) {
        const { first, next } = upgraded([mounting], after);
        expect(next.objects).toEqual(first.objects);
      }
    });

    test('names a claim that only the new set-up needs', () => {
      expect(upgraded([workload('kv', {})], [mounting]).assumed.join()).toContain(name);
    });

    test("makes up none on the user's cluster", () => {
      expect(complete([mounting], [], planOf('kubeconfig'))).toBeNull();
    });
  });

  const sealed = (password: string, name = 'login', other = 'x') =>
    object('bitnami.com/v1alpha1', 'SealedSecret', name, {
      spec: { encryptedData: { password, other } },
    });
  const plain = (password: string, name = 'login') =>
    object('v1', 'Secret', name, { stringData: { password } });
  const sops = (data: string, name = 'login') => plain(`ENC[AES256_GCM,data:${data}]`, name);
  const stored = (key: string, rest = {}) =>
    external('login', { data: [{ secretKey: 'password', remoteRef: { key } }], ...rest });
  const extracted = (key: string) => external('login', { dataFrom: [{ extract: { key } }] });
  const nothing = { undecided: [], assumed: [] };
  const saying = (text: string) => [expect.stringContaining(text)];

  test.each([
    ['new sealed ciphertext', sealed('a'), sealed('b')],
    ['new SOPS ciphertext', sops('a'), sops('b')],
    ['another place in the store', stored('a'), stored('b')],
    ['another store', stored('a'), stored('a', { secretStoreRef: { name: 'new' } })],
    ['another dataFrom', extracted('a'), extracted('b')],
    ['a password that gets sealed', plain('a'), sealed('a')],
    ['a declaration that is gone', sealed('a'), sealed('a', 'credentials')],
  ])('is undecided about %s, and keeps the password', (_, from, to) => {
    const { first, next, undecided } = upgraded([server, from], [server, to]);
    expect(undecided).toEqual(saying('the source of key password of Secret login changes'));
    expect(valuesOf(next)).toEqual({ 'login/password': first.password().value });
  });

  test.each([
    ['a key that nothing reads', sealed('a'), sealed('a', 'login', 'y')],
    ['a refresh interval', stored('a'), stored('a', { refreshInterval: '1m' })],
    ['a plain password', plain('a'), plain('b')],
  ])('hides nothing when %s changes', (_, from, to) => {
    expect(upgraded([server, from], [server, to])).toMatchObject(nothing);
  });

  test('to another Secret is undecided, unless that has the same ciphertext', () => {
    const moved = workload('kv', reading('credentials', 'password'));
    expect(upgraded([server], [moved]).undecided).toEqual(saying('Secret credentials'));
    expect(upgraded([server, sops('a')], [moved, sops('a', 'credentials')])).toMatchObject(nothing);
  });

  test("of the servers' password does not take a client's Secret along unnoticed", () => {
    const both = [server, workload('shop', reading('app', 'password'))];
    const rotated = (...rest: KubeObject[]) =>
      upgraded([plain('old'), ...both, ...rest], [plain('new'), ...both, ...rest]);
    expect(valuesOf(rotated(sealed('a', 'app')).next)).toEqual({ 'app/password': 'old' });
    expect(rotated().undecided).toEqual(saying('Secret app follows'));
  });

  test('from a stand-in to a plain password says that the run rotates it', () => {
    expect(upgraded([server], [server, plain('a')])).toMatchObject({
      undecided: [],
      assumed: saying('had a stand-in'),
    });
  });

  test('keeps a change of access modes in a template, and names one in a claim', () => {
    const claim = (mode: string) =>
      object('v1', 'PersistentVolumeClaim', 'data', {
        spec: { storageClassName: 'efs', accessModes: [mode] },
      });
    const modes = ['ReadWriteOnce', 'ReadWriteMany', 'ReadOnlyMany'];
    const side = (mode: string) => [
      workload('kv', {}, {}, { volumeClaimTemplates: [claim(mode)] }),
      claim(mode),
    ];
    for (const from of modes) {
      for (const to of modes) {
        const { first, next, undecided } = upgraded(side(from), side(to));
        expect(JSON.stringify(first.objects[0]) === JSON.stringify(next.objects[0])).toBe(
          from === to,
        );
        expect(undecided).toEqual(from === to ? [] : saying(`from ${from} to ${to}`));
      }
    }
  });

  describe('that moves one of two readers of a Secret to another', () => {
    const secrets = [sealed('a'), sealed('b', 'second')];
    const variables = (...names: string[]) =>
      names.flatMap((name, index) => reading(name, 'password', `N${index}_PASSWORD`).env);
    const pod = (kv: string[], metrics?: string[]) => {
      const containers = [
        { name: 'kv', image: 'redis:8.0', env: variables(...kv) },
        ...(metrics ? [{ name: 'metrics', image: 'metrics:1', env: variables(...metrics) }] : []),
      ];
      return [workload('kv', {}, { containers }), ...secrets];
    };

    test.each([
      ['an exporter keeps the old one', pod(['login'], ['login']), pod(['second'], ['login'])],
      ['a new exporter reads the old one', pod(['login']), pod(['second'], ['login'])],
      ['an exporter had the new one', pod(['login'], ['second']), pod(['second'], ['second'])],
      ['only an exporter had one', pod([], ['login']), pod(['second'], ['login'])],
      ['another variable keeps the old one', pod(['login', 'login']), pod(['second', 'login'])],
    ])('is undecided when %s', (_, from, to) => {
      expect(upgraded(from, to).undecided).toEqual(saying('key password of Secret second changes'));
    });

    test.each([
      ['a new container', pod(['login']), pod(['login'], ['second'])],
      ['a new variable', pod(['login']), pod(['login', 'second'])],
      ["the server's Secret for an exporter", pod(['login'], []), pod(['login'], ['login'])],
    ])('differs from one that only adds %s', (_, from, to) => {
      expect(upgraded(from, to)).toMatchObject(nothing);
    });
  });

  test.each(['SecretStore', 'ClusterSecretStore'])(
    'is undecided when its %s changes provider',
    (kind) => {
      const store = (name: string, path: string, rest = {}) =>
        object('external-secrets.io/v1', kind, name, {
          spec: { provider: { vault: { path } }, ...rest },
        });
      const storeRef = { name: 'vault', ...(kind !== 'SecretStore' && { kind }) };
      const ofEntry = { sourceRef: { storeRef } };
      for (const secret of [
        stored('a', { secretStoreRef: storeRef }),
        external('login', { data: [{ secretKey: 'password', ...ofEntry }] }),
        external('login', { dataFrom: [ofEntry] }),
      ]) {
        const to = (...stores: KubeObject[]) =>
          upgraded(
            [server, secret, store('vault', 'a'), store('other', 'a')],
            [server, secret, ...stores],
          );
        expect(to(store('vault', 'b')).undecided).toEqual(saying('Secret login changes'));
        expect(to(store('vault', 'a', { refreshInterval: 60 }), store('other', 'b'))).toMatchObject(
          nothing,
        );
      }
    },
  );

  describe('that resizes a claim', () => {
    const claim = (storage: string, storageClassName?: string) =>
      object('v1', 'PersistentVolumeClaim', 'data', {
        spec: { storageClassName, resources: { requests: { storage } } },
      });
    const gp3 = (rest: object) => object('storage.k8s.io/v1', 'StorageClass', 'gp3', rest);

    test.each(['gp3', 'standard', undefined])('of class %s keeps its size and says so', (name) => {
      const { next, ...hidden } = upgraded([claim('1Gi', name)], [claim('2Gi', name)]);
      expect(next.objects).toEqual([claim('1Gi', name)]);
      expect(hidden).toMatchObject({ undecided: [], assumed: saying('allowVolumeExpansion') });
    });

    test.each([
      ['shrinks', claim('2Gi', 'gp3'), claim('1500Mi', 'gp3')],
      ['keeps its size', claim('1Gi', 'gp3'), claim('1024Mi', 'gp3')],
      ['has no class', claim('1Gi', ''), claim('2Gi', '')],
    ])('leaves one that %s to the API server', (_, from, to) => {
      expect(upgraded([from], [to])).toMatchObject({ ...nothing, next: { objects: [to] } });
    });

    test("leaves one that is bound to the source's own volume to the API server", () => {
      const volume = object('v1', 'PersistentVolume', 'disk', {
        spec: { storageClassName: 'nfs' },
      });
      const to = [claim('2Gi', 'nfs'), volume];
      expect(upgraded([claim('1Gi', 'nfs'), volume], to).next.objects).toEqual(to);
    });

    test("is undecided if the source's default class does not allow expansion", () => {
      const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
      const usual = gp3({ metadata: { name: 'gp3', annotations } });
      expect(upgraded([claim('1Gi')], [claim('2Gi'), usual]).undecided).toEqual(
        saying('gp3 lacks'),
      );
    });

    test("is undecided if the source's class does not allow expansion", () => {
      const grown = (rest: object) =>
        upgraded([claim('1Gi', 'gp3')], [claim('2Gi', 'gp3'), gp3(rest)]);
      expect(grown({}).undecided).toEqual(saying('StorageClass gp3 lacks allowVolumeExpansion'));
      expect(grown({ allowVolumeExpansion: true }).undecided).toEqual([]);
    });
  });

  describe('to other nodes', () => {
    const claiming = (pod: object) =>
      workload('kv', {}, pod, { volumeClaimTemplates: [{ spec: {} }] });
    const on = (nodeSelector: object) => claiming({ nodeSelector });
    const among = (...values: string[]) => {
      const nodeSelectorTerms = [{ matchExpressions: [{ key: 'pool', operator: 'In', values }] }];
      const nodeAffinity = {
        requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms },
      };
      return claiming({ affinity: { nodeAffinity } });
    };
    const app = (pool: string) => workload('shop', {}, { nodeSelector: { pool } });
    const zone = 'topology.kubernetes.io/zone';
    const templateOf = (one: KubeObject) => (one.spec as { template: { spec: object } }).template;

    test.each([
      ['pool', [on({ pool: 'old' })], [on({ pool: 'new' })], 3],
      ['pool on one node', [on({ pool: 'old' })], [on({ pool: 'new' })], 1],
      ['pool by affinity', [among('old')], [among('new')], 3],
      ['pool with an app', [on({ pool: 'old' }), app('old')], [on({ pool: 'new' }), app('new')], 3],
      ['zone', [on({ [zone]: 'eu-1a' })], [on({ [zone]: 'eu-1b' })], 3],
      ['pool from any node', [on({}), app('old')], [on({ pool: 'new' }), app('old')], 3],
    ])('leaves a pod with its volume, and is undecided: %s', (_, from, to, nodes) => {
      const { first, next, undecided } = upgraded(from, to, nodes);
      expect(undecided).toEqual(saying('StatefulSet kv moves to other nodes'));
      expect(JSON.stringify(next.objects.map((one) => templateOf(one).spec))).not.toMatch(
        /new|eu-1b/,
      );
      expect(templateOf(next.objects[0])).not.toEqual(templateOf(first.objects[0]));
    });

    test.each([
      ['without a volume', [app('old')], [app('new')]],
      ['beside a volume that stays', [among('old'), app('old')], [among('old'), app('new')]],
      ['that allows more nodes', [among('old')], [among('old', 'new')]],
      ['that no node can meet', [among('old')], [among()]],
      ['to another operating system', [on({})], [on({ 'kubernetes.io/os': 'windows' })]],
      [
        "away from the source's own volume",
        [among('old'), object('v1', 'PersistentVolume', 'disk')],
        [among('new')],
      ],
    ])('applies a change %s', (_, from, to) => {
      expect(upgraded(from, to, 3)).toMatchObject({ undecided: [], next: { objects: to } });
    });

    test('says that no volume moved where the same workers meet both set-ups', () => {
      const { undecided, assumed } = upgraded([on({})], [on({ pool: 'new' })], 3);
      expect(undecided).toEqual([]);
      expect(assumed).toContainEqual(expect.stringContaining('its volumes did not have to move'));
    });
  });

  test('names a node label that only the new set-up needs', () => {
    const [free, tied] = [workload('kv', {}), workload('kv', {}, { nodeSelector: { pool: 'a' } })];
    expect(upgraded([free], [tied]).assumed).toEqual(saying('node label pool=a'));
    expect(upgraded([tied], [tied])).toMatchObject(nothing);
    expect(upgraded([tied], [free])).toMatchObject(nothing);
  });
});

describe("a client's password beside that of the servers", () => {
  const from = (key: string, secretKey = 'password') => ({
    secretKey,
    remoteRef: { key, property: 'password' },
  });
  const login = external('login', { data: [from('redis'), from('postgres', 'db')] });
  function loginsOf(uses: readonly ReturnType<typeof reading>[], leftOut: KubeObject[]) {
    const app = workload('shop', { env: uses.flatMap(({ env }) => env) });
    return standInFields(planOf(), [complete([server, app], leftOut)]).assumedLogins ?? [];
  }

  test("is from another place if the database's and Redis's keys are swapped", () => {
    const keys = (redis: string, db: string) => [
      reading('login', redis),
      reading('login', db, 'DB_PASSWORD'),
    ];
    expect(loginsOf(keys('password', 'db'), [login])).toEqual([]);
    expect(loginsOf(keys('db', 'password'), [login])).toMatchObject([
      {
        workload: 'StatefulSet/shop',
        namesRedis: true,
        isFromOtherPlace: true,
        text: expect.stringMatching(/postgres.*servers.*redis/),
      },
    ]);
  });

  test('may be any of its passwords if none is named after Redis', () => {
    const db = reading('login', 'db', 'DB_PASSWORD');
    expect(loginsOf([db, reading('login', 'password', 'CACHE_PASSWORD')], [login])).toEqual([]);
    expect(loginsOf([db], [login])).toMatchObject([{ namesRedis: false }]);
  });

  test.each<[string, object, boolean[]]>([
    ['the same entry', { data: [from('redis')] }, []],
    ['the same entry by dataFrom', { dataFrom: [{ extract: { key: 'redis' } }] }, []],
    [
      'the same entry by a template',
      { data: [from('redis', 'a')], target: { template: { data: { password: '{{ .a }}' } } } },
      [],
    ],
    ['another entry by dataFrom', { dataFrom: [{ extract: { key: 'shop' } }] }, [true]],
    [
      'the same path of another store',
      { data: [from('redis')], secretStoreRef: { name: 'b' } },
      [false],
    ],
    ['a search', { dataFrom: [{ find: { path: 'shop' } }] }, [false]],
  ])('is compared when its own Secret fetches %s', (_, spec, expected) => {
    const found = loginsOf([reading('app', 'password')], [login, external('app', spec)]);
    expect(found.map(({ isFromOtherPlace }) => isFromOtherPlace)).toEqual(expected);
  });

  test("is not the database's when it comes in a URL", () => {
    const env = [
      ...reading('url', 'url', 'REDIS_URL').env,
      ...reading('other', 'db', 'DB_PASSWORD').env,
    ];
    const app = workload('shop', { env });
    const other = external('other', { data: [from('postgres', 'db')] });
    const template = { data: { url: 'redis://:{{ .password }}@kv' } };
    const leftOut = [
      login,
      other,
      external('url', { data: [from('redis')], target: { template } }),
    ];
    expect(() => complete([server, app], leftOut)).toThrow('only a password gets a stand-in');
    const plain = [
      object('v1', 'Secret', 'url', { stringData: { url: 'redis://:given@kv' } }),
      object('v1', 'Secret', 'login', { stringData: { password: 'given' } }),
    ];
    expect(
      standInFields(planOf(), [complete([...plain, server, app], leftOut)]).assumedLogins,
    ).toBeUndefined();
  });

  test("is not compared with that of the servers' sidecar", () => {
    const containers = [
      { name: 'kv', image: 'redis:8.0', ...reading('login', 'password') },
      { name: 'backup', image: 'backup:1', ...reading('login', 'db', 'DB_PASSWORD') },
    ];
    const objects = [workload('kv', {}, { containers }), workload('shop', reading('login', 'db'))];
    expect(standInFields(planOf(), [complete(objects, [login])]).assumedLogins).toMatchObject([
      { isFromOtherPlace: true },
    ]);
  });

  test('is only assumed if the ciphertexts differ, which no line shows', () => {
    const spec = { encryptedData: { password: 'AgAA', copy: 'AgBB' } };
    const sealed = object('bitnami.com/v1alpha1', 'SealedSecret', 'login', { spec });
    expect(loginsOf([reading('login', 'password')], [sealed])).toEqual([]);
    expect(loginsOf([reading('login', 'copy')], [sealed])).toMatchObject([
      { isFromOtherPlace: false, text: expect.not.stringContaining('Ag') },
    ]);
  });
});

describe("an ExternalSecret's template", () => {
  const mounting = (name: string) =>
    workload(
      name,
      { volumeMounts: [{ name: 'v', mountPath: '/login.conf', subPath: 'file' }] },
      { volumes: [{ name: 'v', secret: { secretName: 'login' } }] },
    );
  const data = ['a', 'b'].map((key) => ({ secretKey: key, remoteRef: { key } }));
  const login = (file: string, password = '{{ .a }}') => [
    external('login', { data, target: { template: { data: { file, password } } } }),
  ];
  const app = workload('shop', reading('login', 'password'));

  test.each([
    [
      'user default on >{{ .a }} +@all\nuser shop on >{{.b}}',
      'user default on >X +@all\nuser shop on >X',
    ],
    ['requirepass {{ .a | quote }}', 'requirepass "X"'],
  ])('%j gets the password, which no line shows', (text, filled) => {
    const completed = complete([mounting('kv'), app], login(text));
    const { 'login/password': password = '', 'login/file': file } = valuesOf(completed);
    expect(file).toBe(filled.replaceAll('X', password));
    expect(JSON.stringify(standInFields(planOf(), [completed]))).not.toContain(password);
  });

  test.each([
    '{{ .a }}',
    'requirepass {{ .a }}\nmaxmemory {{ .a }}',
    'requirepass {{ .a }}\nmasterauth {{ .a | b64dec }}',
    'requirepass {{ .unfetched }}',
    'user {{ .b }} on >{{ .a }}',
  ])('%j is refused', (text) => {
    expect(() => complete([mounting('kv')], login(text))).toThrow('needs key file');
  });

  test('is not filled for a client', () => {
    const url = login('postgres://shop:{{ .a }}@db.example');
    expect(() => complete([server, mounting('shop')], url)).toThrow('needs key file');
  });

  test("does not hide that a client's password comes from another place", () => {
    const loginsWith = (password: string) =>
      standInFields(planOf(), [
        complete([mounting('kv'), app], login('requirepass {{ .a }}', password)),
      ]).assumedLogins;
    expect(loginsWith('{{ .a }}')).toBeUndefined();
    expect(loginsWith('{{ .b }}')).toMatchObject([{ isFromOtherPlace: true }]);
  });
});

describe('a Certificate', () => {
  const declared = (name: string, more = {}) =>
    object('cert-manager.io/v1', 'Certificate', name, {
      spec: { secretName: name, dnsNames: [`${name}.shop`], ...more },
    });
  const mounting = (more = {}) =>
    workload(
      'kv',
      { volumeMounts: [{ name: 'tls', mountPath: '/tls' }] },
      { volumes: [{ name: 'tls', secret: { secretName: 'kv', ...more } }] },
    );

  test('gets a stand-in from one CA, if a pod or the plan needs it', () => {
    const plan = planOf('kind', { tlsClient: { kind: 'secret', name: 'app' } });
    const all = [declared('kv', { usages: ['server auth'] }), declared('app'), declared('web')];
    const values = valuesOf(complete([mounting()], all, plan));
    const { publicKey } = new X509Certificate(values['kv/ca.crt']);
    const [kv, app] = ['kv', 'app'].map((name) => new X509Certificate(values[`${name}/tls.crt`]));
    expect([kv.verify(publicKey), app.verify(publicKey)]).toEqual([true, true]);
    expect(kv.checkHost('kv.shop')).toBe('kv.shop');
    expect([kv.keyUsage.length, app.keyUsage.length]).toEqual([1, 2]);
    expect(values['web/tls.crt']).toBeUndefined();
    expect(valuesOf(complete([mounting()], all, plan))).toEqual(values);
  });

  test('gets no invented file', () => {
    const reader = mounting({ items: [{ key: 'keystore.jks', path: 'store' }] });
    expect(() => complete([reader], [declared('kv')])).toThrow('keystore.jks');
  });

  test.each([
    [{ duration: '48h' }, false],
    [{ issuerRef: { name: 'other' } }, true],
  ])('leaves an upgrade to %j undecided: %s', (change, isUndecided) => {
    const first = complete([mounting()], [declared('kv')]);
    const source = { objects: [mounting()], leftOut: [declared('kv', change)] };
    const next = withStandIns(planOf(), 'r1', source, { first });
    expect(hiddenChanges(planOf(), first, next).undecided.length > 0).toBe(isUndecided);
  });
});
