import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { comparisonContext, lintObjects } from '../../../src/lint/findings.ts';
import { selectRedis } from '../../../src/source/select/select-redis.ts';
import { cronJob, externalSecret, ignoring, secret, server, store } from './releases.ts';

/** Goal: lint names what a release takes from a running Redis, also in objects that are left out. */

type Case = [name: string, before: string[], after: string[], severities: string[]];

function check(id: string) {
  const read = (texts: string[]) => {
    const { kept, leftOut } = selectRedis(parseManifests(texts.join('\n---\n'), 'all.yaml'));
    return { objects: kept, leftOut, remarks: [] };
  };
  return (...[, before, after, severities]: Case) => {
    const next = read(after);
    const { findings } = lintObjects(next.objects, comparisonContext(next, read(before)));
    expect(findings.filter((one) => one.id === id).map((one) => one.severity)).toEqual(severities);
  };
}

const web = (address = 'redis://store:6379/0') => `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: web:1
          env:
            - {name: REDIS, value: '${address}'}
            - {name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}
`;

describe('secret-or-configmap-removed', () => {
  const id = 'secret-or-configmap-removed';
  const plain = [server, secret('password: s3cret')];
  const external = [server, externalSecret];
  const renamed = (text: string) => text.replaceAll('login', 'credentials');
  const whole = server.replace(/env: .*/, 'envFrom: [{secretRef: {name: login}}]');
  const client = web().replace('name: PASSWORD', 'name: REDIS_PASSWORD');
  const inUrl = `${web('none')}            - {name: CACHE_URL, value: 'redis://:$(PASSWORD)@store:6379'}\n`;
  const fromMap = web().replace(/env:.*/s, 'envFrom: [{configMapRef: {name: web}}]');
  const address =
    '{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {REDIS_HOST: store}}';
  const noConfig = store.slice(store.indexOf('---') + 4);
  const vault = externalSecret.replace('ExternalSecret', 'VaultStaticSecret');
  const merging = externalSecret.replace('spec: {', '$&target: {creationPolicy: Merge}, ');
  const newKey = (text: string) => text.replace('password', 'pw');
  const hook = (policy: string) =>
    secret('password: a').replace(
      'login',
      `$&, annotations: {argocd.argoproj.io/hook: PreSync, argocd.argoproj.io/hook-delete-policy: ${policy}}`,
    );
  const naming = (kind: string, name = 'login') =>
    `{apiVersion: example.com/v1, kind: ${kind}, metadata: {name: x}, spec: {made: [{name: ${name}}]}}`;
  const empty = (key: string) => secret('').replace('login', `$&, annotations: {${key}: a}`);
  test.each<Case>([
    ['a move to an unknown controller', plain, [server, naming('SopsSecret')], ['warning']],
    ['a controller of another Secret', plain, [server, naming('SopsSecret', 'b')], ['error']],
    [
      'a resource that was there',
      [...plain, naming('MySecret')],
      [server, naming('MySecret')],
      ['error'],
    ],
    ['a resource that reads it', plain, [server, naming('SecretStore')], ['error']],
    ['a Secret that is filled later', plain, [server, empty('a.io/reflects')], ['warning']],
    ['an empty Secret with an owner', plain, [server, empty('a.io/owner')], ['error']],
    ['a key that the app still reads', [...plain, web()], [...plain.map(newKey), web()], ['error']],
    ['a key renamed everywhere', [...plain, web()], [...plain, web()].map(newKey), []],
    ['a Secret of the app alone', [store, web(), secret('password: a')], [store, web()], []],
    ["a client's password", [store, client, secret('password: a')], [store, client], ['error']],
    [
      "a password in a client's URL",
      [store, inUrl, secret('password: a')],
      [store, inUrl],
      ['error'],
    ],
    ["a client's address", [store, fromMap, address], [store, fromMap], ['error']],
    ['a Secret that goes with its reader', [store, client, secret('password: a')], [store], []],
    ['a hook that is deleted', plain, [server, hook('HookSucceeded')], ['error']],
    ['a hook that stays', plain, [server, hook('BeforeHookCreation')], []],
    ['the Secret of a merge', [...plain, merging], [server, merging], ['error']],
    ['a new merge', plain, [...plain, merging], []],
    ['a merge into a Secret from elsewhere', [server, merging], [server, merging], []],
    ['a removed Secret', plain, [server], ['error']],
    ['a renamed ExternalSecret', external, [server, renamed(externalSecret)], ['error']],
    ['a renamed reference', external, [renamed(server), externalSecret], ['error']],
    ['a removed resource of another controller', [server, vault], [server], ['error']],
    ['a blanked key', plain, [server, secret("password: ''")], ['error']],
    ['a removed key', plain, [server, secret('other: a')], ['error']],
    ['a blank key for an external one', external, [server, secret("password: ''")], ['error']],
    [
      'a blanked key of envFrom',
      [whole, secret('PASSWORD: a')],
      [whole, secret("PASSWORD: ''")],
      ['error'],
    ],
    [
      'a removed key of envFrom',
      [whole, secret('PASSWORD: a')],
      [whole, secret('B: a')],
      ['error'],
    ],
    ['a removed ConfigMap', [store], [noConfig], ['error']],
    ['an optional ConfigMap', [store], [noConfig.replace('Map: {', 'Map: {optional: true, ')], []],
    ['a rename on both sides', external, external.map(renamed), []],
    ['a move to an ExternalSecret', plain, external, []],
    ['a Secret that was never there', [server], [renamed(server)], []],
    [
      'a key that was blank',
      [server, secret("password: ''")],
      [server, secret("password: ''")],
      [],
    ],
    ['a key that nothing reads', [server, secret('password: a, b: c')], plain, []],
    ['the annotation', plain, [ignoring(server, id)], []],
  ])('%s', check(id));
});

describe('claims-left-behind', () => {
  const renamed = (text: string) => text.replaceAll('store', 'cache');
  const placed = (name: string) =>
    store.replaceAll('metadata: {name: store', `$&, namespace: ${name}`);
  const cache = store.replace('appendonly no', 'maxmemory-policy allkeys-lru');
  const unsaved = store.replace('appendonly no', 'save ""');
  const onVolume = (source: string) =>
    store.replace(/ {2}volumeClaimTemplates.*/s, `        - {name: data, ${source}}\n`);
  const adopting = renamed(onVolume('persistentVolumeClaim: {claimName: OLD}')).replace(
    'OLD',
    'data-store-0',
  );
  test.each<Case>([
    ['a renamed StatefulSet', [store], [renamed(store)], ['error']],
    ['another namespace', [placed('a')], [placed('b')], ['error']],
    ['a move out of default', [placed('default')], [placed('b')], ['error']],
    ['an emptyDir for the claim', [store], [onVolume('emptyDir: {}')], ['error']],
    ['a renamed cache', [cache], [renamed(cache)], ['warning']],
    ['one of two workloads removed', [store, renamed(store)], [store], ['warning']],
    ['a namespace that is now spelled out', [store], [placed('a')], []],
    ['a server that saved nothing', [unsaved], [renamed(unsaved)], []],
    ['a new workload on the old claim', [store], [adopting], []],
  ])('%s', check('claims-left-behind'));
});

describe('destructive-command-added', () => {
  const flush = cronJob('redis-cli -h store flushall');
  const inShop = store.replaceAll('metadata: {name: store', '$&, namespace: shop');
  const inOps = (host: string) =>
    cronJob(`redis-cli -h ${host} flushdb`).replace(
      '{name: clear}',
      '{name: clear, namespace: ops}',
    );
  test.each<Case>([
    [
      'a command that is only renamed',
      [store],
      [store, cronJob('echo store rename-command FLUSHALL x')],
      [],
    ],
    ['FLUSHALL', [store], [store, flush], ['error']],
    [
      'CLIENT KILL',
      [store],
      [store, cronJob('redis-cli -u $URL client kill type normal')],
      ['warning'],
    ],
    ['a new schedule', [store, flush], [store, flush.replace('daily', 'hourly')], ['warning']],
    ['a call from another namespace', [inShop], [inShop, inOps('store.shop.svc')], ['error']],
    ['a server of another namespace', [inShop], [inShop, inOps('store')], []],
    ['a command that was there', [store, flush], [store, flush], []],
    [
      'a word outside the call',
      [store],
      [store, cronJob('redis-cli -h store ping; echo shutdown')],
      [],
    ],
  ])('%s', check('destructive-command-added'));
});

describe('data-folder-changed', () => {
  const mounted = (how: string) => store.replace('mountPath: /data', `mountPath: ${how}`);
  const inFolder = (text: string, dir: string) =>
    text.replace('redis.conf]', `redis.conf, --dir, ${dir}]`);
  const below = mounted('/data, subPath: redis');
  const moving = below.replace(
    'containers:',
    'initContainers: [{name: move, image: busybox, command: [mv, a, b]}]\n      $&',
  );
  test.each<Case>([
    ['a subPath', [store], [below], ['error']],
    ['another dir', [store], [inFolder(store, '/data/redis')], ['error']],
    ['a script that moves files', [store], [moving], ['warning']],
    ['a dir that moves with its mount', [store], [inFolder(mounted('/db'), '/db')], []],
    ['a subPath in place of a dir', [inFolder(store, '/data/redis')], [below], []],
  ])('%s', check('data-folder-changed'));
});

describe('a replaced server whose claim is waived', () => {
  const swapped = ignoring(store.replaceAll('store', 'valkey'), 'claims-left-behind');
  const withHost = (host: string): string => web(host).replace('REDIS', 'REDIS_HOST');
  test.each<Case>([
    ['a forgotten host', [store, withHost('store')], [swapped, withHost('store')], ['error']],
    ['the new host', [store, withHost('store')], [swapped, withHost('valkey')], []],
  ])('%s', check('service-removed'));
});

describe('service-removed', () => {
  const behind = (name: string, address: string, port = 6379) => [
    store,
    `{apiVersion: v1, kind: Service, metadata: {name: ${name}}, spec: {selector: {app: store}, ports: [{port: ${port}, targetPort: 6379}]}}`,
    web(address),
  ];
  const renamed = (from: string, to = from): [string[], string[]] => [
    behind('redis', from),
    behind('main', to),
  ];
  const running = (script: string): [string[], string[]] => [
    behind('redis', 'redis:6379'),
    behind('main', 'main:6379').map((text) =>
      text.replace('web:1', `$&\n          command: [sh, -c, '${script}']`),
    ),
  ];
  const configured = (name: string, image = 'web:1') => [
    ...behind(name, 'none').map((text) =>
      text.replace('web:1', `${image}\n          envFrom: [{configMapRef: {name: web}}]`),
    ),
    `{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {QUEUE_HOST: ${name}}}`,
  ];
  test.each<Case>([
    ['a new host that restarts nothing', configured('redis'), configured('main'), ['error']],
    ['a new host with a new image', configured('redis'), configured('main', 'web:2'), []],
    [
      'a wait for the old host',
      behind('redis', 'redis:6379'),
      behind('main', 'main:6379').map((text) =>
        text.replace(
          /containers:\s+- name: web/,
          'initContainers: [{name: wait, image: busybox, command: [sh, -c, nc -z redis 6379]}]\n      $&',
        ),
      ),
      ['error'],
    ],
    ['a trailing comment', ...running('serve # was "redis://redis:6379"'), []],
    ['a URL before a comment', ...running('serve redis://redis:6379 # old'), ['error']],
    ['a URL after a quoted #', ...running('serve "a # b" redis://redis:6379'), ['error']],
    ['a URL', ...renamed('redis://:a@redis/0'), ['error']],
    ['a bare name', ...renamed('redis'), ['warning']],
    ['no known client', ...renamed('redis.example.com:6379'), ['warning']],
    ['a client that follows', ...renamed('redis:6379', 'redis://redis:1@main'), []],
    ['a port', behind('redis', 'redis:6379'), behind('redis', 'redis:6379', 80), ['error']],
    ['a port on both sides', behind('redis', 'redis:6379'), behind('redis', 'redis:80', 80), []],
  ])('%s', check('service-removed'));
});

describe('policy-blocks-client', () => {
  const open = [store, web()];
  const under = (...specs: string[]) => [
    ...open,
    ...specs.map(
      (spec, at) =>
        `{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p${at}}, spec: {podSelector: {}, ${spec}}}`,
    ),
  ];
  const from = (app: string, port = 6379) =>
    `ingress: [{from: [{podSelector: {matchLabels: {app: ${app}}}}], ports: [{port: ${port}}]}]`;
  test.each<Case>([
    ['another label', under(from('web')), under(from('shop')), ['error']],
    ['another port', open, under(from('web', 80)), ['error']],
    ['no egress', open, under('policyTypes: [Egress]'), ['error']],
    ['a second policy that allows it', open, under(from('shop'), from('web')), []],
    ['an address range', open, under('ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]'), []],
    ['a client that was blocked', under(from('a')), under(from('b')), []],
  ])('%s', check('policy-blocks-client'));

  const withJob = (name: string, allowed: string, app = 'web') => [
    ...under(from(app), from(allowed).replace('app', 'job-name')),
    `{apiVersion: batch/v1, kind: Job, metadata: {name: ${name}}, spec: {template: {spec: {containers: [{name: ${name}, image: 'web:1', env: [{name: REDIS_URL, value: 'redis://store:6379'}]}]}}}}`,
  ];
  const twoJobs = (version: number) => [
    ...withJob('a', 'warm-1').slice(0, -1),
    ...['migrate', 'warm'].map((task) =>
      withJob(`${task}-${version}`, '')
        .at(-1)
        .replace(/containers: \[\{name: [\w-]+/, `containers: [{name: app, args: [${task}]`),
    ),
  ];
  test.each<Case>([
    ['a renamed Job beside one that was blocked', twoJobs(1), twoJobs(2), ['warning', 'warning']],
    ['a renamed Job', withJob('a', 'a'), withJob('b', 'a'), ['warning']],
    ['a Job that is renamed in the policy too', withJob('a', 'a'), withJob('b', 'b'), []],
    ['a renamed Job that was blocked', withJob('a', 'c'), withJob('b', 'c'), []],
    ["an app beside a Job's rule", withJob('a', 'a'), withJob('a', 'a', 'shop'), ['error']],
  ])('%s', check('policy-blocks-client'));

  const label = 'kubernetes.io/metadata.name';
  const only = (selector: string) =>
    under(`ingress: [{from: [{namespaceSelector: {${selector}}}]}]`);
  const named = (name: string) => only(`matchLabels: {${label}: ${name}}`);
  const except = (name: string) =>
    only(`matchExpressions: [{key: ${label}, operator: NotIn, values: [${name}]}]`);
  const inShop = (texts: string[]) =>
    texts.map((text) => text.replace('{name: web}', '{name: web, namespace: shop}'));
  test.each<Case>([
    ['another namespace', inShop(open), inShop(named('monitoring')), ['error']],
    ['its namespace', inShop(open), inShop(named('shop')), []],
    ['all but its namespace', inShop(open), inShop(except('shop')), ['error']],
    ['all but another namespace', inShop(open), inShop(except('monitoring')), []],
    ['another label of a namespace', inShop(open), inShop(only('matchLabels: {team: a}')), []],
    ['a client in an unknown namespace', open, named('monitoring'), []],
  ])('%s', check('policy-blocks-client'));
});

describe('password-changed-on-one-side', () => {
  const reloaded = (text: string) =>
    text.replace(
      /(StatefulSet|Deployment)\nmetadata: \{/,
      "$&annotations: {reloader.stakater.com/auto: 'true'}, ",
    );
  const [first, second] = [secret('password: first'), secret('password: second')];
  const [onlyRedis, onlyApp] = [
    [reloaded(server), web()],
    [server, reloaded(web())],
  ];
  const old = [server, web(), first];
  const withBoth = server.replace('$(PASSWORD)', "$&, --user, default, 'on', '>first'");
  test.each<Case>([
    ['only Redis restarts', old, [...onlyRedis, second], ['error']],
    [
      'Redis is renamed',
      old,
      [server.replace(/(StatefulSet\nmetadata: .name: )store/, '$1next'), web(), second],
      ['error'],
    ],
    ['only the app restarts', old, [...onlyApp, second], ['error']],
    [
      'another remote key',
      [...onlyApp, externalSecret],
      [...onlyApp, externalSecret.replace('shop', 'new')],
      ['warning'],
    ],
    ...[`\${PASSWORD}`, '<path:kv/redis#password>', 'ref+vault://kv/redis'].flatMap(
      (text): Case[] => [
        [`to ${text}`, old, [...onlyApp, secret(`password: '${text}'`)], ['warning']],
        [
          `from ${text}`,
          [...onlyApp, secret(`password: '${text}'`)],
          [...onlyApp, first],
          ['warning'],
        ],
      ],
    ),
    ['a password with symbols', old, [...onlyApp, secret("password: 'a$b<c>{d'")], ['error']],
    ['both restart', old, [reloaded(server), web('store'), second], []],
    ['Redis accepts both', old, [withBoth, web(), second], []],
    ['another key', old, [...onlyRedis, secret('password: first, b: c')], []],
    ['a move to an ExternalSecret', old, [...onlyRedis, externalSecret], []],
  ])('%s', check('password-changed-on-one-side'));
});

describe('takeover-overlaps', () => {
  const [old = '', next = ''] = ['redis', 'next'].map((name) =>
    readFileSync(new URL(`../../../examples/guide/swap/${name}.yaml`, import.meta.url), 'utf8'),
  );
  const hasty = next.replace(/ +affinity:.*?app: old\n/s, '');
  test.each<Case>([
    ['a pod that waits', [old], [next], []],
    ['a pod that does not wait', [old], [hasty], ['warning']],
    ['a server that was stopped before', [old.replace('replicas: 1', 'replicas: 0')], [hasty], []],
    ['an old server that stays', [old], [next.replace('replicas: 0', 'replicas: 1')], ['error']],
  ])('%s', check('takeover-overlaps'));
});
