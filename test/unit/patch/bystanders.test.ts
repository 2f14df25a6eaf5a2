import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { type FixOptions, fix } from '../../../src/api.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { drafted } from './drafted.ts';

/** Goal: a patch changes only the workloads that its findings are about. Method: `fix --lint-only` on small repositories. */

interface Pod {
  readonly start?: string;
  readonly more?: string;
  readonly volume?: string | null;
  readonly labels?: string;
  readonly hasClaim?: boolean;
}

const mounted = '{ name: conf, configMap: { name: conf } }';
const claim = `  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`;

function workload(name: string, pod: Pod = {}): string {
  const { start = 'redis-server, /conf/redis.conf', more = '', volume = mounted } = pod;
  const { labels = `app: ${name}`, hasClaim = true } = pod;
  return `---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${name} }
spec:
  serviceName: ${name}
  selector: { matchLabels: { ${labels} } }
  template:
    metadata: { labels: { ${labels} } }
    spec:
      containers:
        - name: main
          image: ${start.includes('redis-server') ? 'redis:7.4' : 'example/app:1'}
          command: [${start}]
          ${more}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: conf, mountPath: /conf }
      volumes:
        - ${volume ?? '{ name: conf, emptyDir: {} }'}
${hasClaim ? claim : '        - { name: data, emptyDir: { medium: Memory } }\n'}`;
}

const configMap = (...lines: readonly string[]): string => `apiVersion: v1
kind: ConfigMap
metadata: { name: conf }
data:
  app.conf: threads 2
  redis.conf: |
    dir /data
    ${lines.join('\n    ')}
`;
const neverSynced = configMap('appendonly yes', 'appendfsync no');
const store = workload('store');

async function patched(files: Readonly<Record<string, string>>, options: FixOptions = {}) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'rkc-bystanders-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  execFileSync('git', ['init', '-q', root], { env: { PATH: process.env.PATH } });
  const folder = join(root, 'deploy');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const result = await fix({
    ...('Chart.yaml' in files ? { chart: folder } : { manifests: folder }),
    ...{ lintOnly: true, reportDir: join(root, 'report'), selector: 'app=store' },
    ...options,
  });
  const diff = result.patch ? readFileSync(join(root, 'report/fix.patch'), 'utf8') : '';
  return {
    ...result,
    diff,
    added: (diff.match(/^\+(?!\+\+).*/gm) ?? []).join('\n'),
    whyLeft: result.left.map(({ whyLeft }) => whyLeft).join('\n'),
  };
}

const inFile = /^\+ +appendfsync everysec$/m;
const asFlag = /--appendfsync,\s+everysec/;
const app = (pod: Pod): string => workload('app', { start: 'app', ...pod });
const fromKey = (key: string): string =>
  `env: [{ name: A, valueFrom: { configMapKeyRef: { name: conf, key: ${key} } } }]`;

describe('a setting in a shared ConfigMap', () => {
  test.each([
    ['another server starts with the file', workload('cache')],
    ['a pod mounts it and names no file', app({})],
    ['a pod names the folder', app({ start: 'sh, -c, "cat /conf/app.conf /conf/*"' })],
    [
      'a variable names the file',
      app({ start: 'app, /conf/app.conf', more: 'env: [{ name: F, value: redis.conf }]' }),
    ],
    ['a variable has the key', app({ volume: null, more: fromKey('redis.conf') })],
    [
      'envFrom has the key',
      app({ volume: null, more: 'envFrom: [{ configMapRef: { name: conf } }]' }),
    ],
    [
      'a projected volume has it',
      app({ volume: '{ name: conf, projected: { sources: [{ configMap: { name: conf } }] } }' }),
    ],
    [
      'an operator may read it',
      '---\napiVersion: example.com/v1\nkind: Cache\nmetadata: { name: c }\nspec: { config: conf }\n',
    ],
  ])('becomes a flag where %s', async (_, other) => {
    const { added } = await patched({ 'all.yaml': neverSynced + store + other });
    expect(added).toMatch(asFlag);
    expect(added).not.toMatch(inFile);
  });

  test('becomes a flag where a workload that is left out starts with the file', async () => {
    const files = { 'all.yaml': neverSynced + store + workload('cache') };
    expect((await patched(files, { onlyRedis: true })).added).toMatch(asFlag);
  });

  test.each([
    ['nothing else mounts it', ''],
    ['a pod names only another file', app({ start: 'app, /conf/app.conf' })],
    [
      'a pod names a file whose name only ends alike',
      app({ start: 'app, /conf/app.conf, /own/my_redis.conf' }),
    ],
    ['a variable has another key', app({ volume: null, more: fromKey('app.conf') })],
    [
      'a volume has only another key',
      app({
        volume: '{ name: conf, configMap: { name: conf, items: [{ key: app.conf, path: a }] } }',
      }),
    ],
  ])('stays in the file where %s', async (_, other) => {
    const { added } = await patched({ 'all.yaml': neverSynced + store + other });
    expect(added).toMatch(inFile);
    expect(added).not.toMatch(asFlag);
  });

  test('does not give another server half of its correction', async () => {
    const forgetful = configMap('appendonly no', 'save ""') + store;
    const second = workload('second', { labels: 'app: store, part: second' });
    // Without lint's findings, which would object to this half too.
    const diffWith = async (other: string): Promise<string> => {
      const repository = drafted({ 'all.yaml': forgetful + other }, 'all.yaml');
      return (await repository.patch(undefined, () => new Set())).diff;
    };
    expect(await diffWith(second)).toMatch(/^\+ +appendonly yes$/m);
    // Its data is in memory, so it cannot get the claim that its correction needs.
    const inMemory = workload('second', { labels: 'app: store, part: second', hasClaim: false });
    expect(await diffWith(inMemory)).not.toMatch(/^\+ +appendonly yes$/m);
  });

  test('names each server that it changes, also in the migration', async () => {
    const second = workload('second', { labels: 'app: store, part: second' });
    const forgetful = configMap('appendonly no', 'save ""');
    const { changes, migrations } = await patched({ 'all.yaml': forgetful + store + second });
    expect(changes).toContainEqual(
      expect.objectContaining({
        workload: 'second',
        sideEffects: ['changes store in the same way'],
      }),
    );
    expect(migrations.map(({ reason }) => reason.split(':')[0])).toEqual(['second, store']);
  });

  test('stays in the file where every reader has the finding', async () => {
    const second = workload('second', { labels: 'app: store, part: second' });
    const { added } = await patched({ 'all.yaml': neverSynced + store + second });
    expect(added).toMatch(inFile);
    expect(added).not.toMatch(asFlag);
  });
});

test('a line that only the shared file can correct is left with a question', async () => {
  const misspelt = configMap('appendonly yes', 'maxclient 99') + store;
  const shared = await patched({ 'all.yaml': misspelt + workload('cache') });
  expect(shared.added).not.toContain('maxclients');
  expect(shared.whyLeft).toContain('would also reach StatefulSet cache');
  expect((await patched({ 'all.yaml': misspelt })).added).toContain('maxclients 99');
});

describe('a budget', () => {
  const cluster = (name: string, labels: string): string =>
    workload(name, { labels }).replace('  serviceName', '  replicas: 3\n  serviceName');
  const config = configMap('appendonly yes', 'cluster-enabled yes');

  test('is added only if it covers no other pods', async () => {
    const own = config + cluster('store', 'app: store');
    expect((await patched({ 'all.yaml': own })).added).toContain('PodDisruptionBudget');
    const other = app({ volume: null, labels: 'app: store, part: app' });
    const shared = await patched({ 'all.yaml': own + other });
    expect(shared.added).not.toContain('PodDisruptionBudget');
    expect(shared.whyLeft).toContain('would also reach StatefulSet app');
  });

  test('of leaders and followers is corrected for both', async () => {
    const rest = `---
apiVersion: v1
kind: Service
metadata: { name: store }
spec: { selector: { app: store }, ports: [{ port: 6379 }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: store }
spec: { maxUnavailable: 3, selector: { matchLabels: { app: store } } }
`;
    const servers = ['leader', 'follower'].map((name) => cluster(name, `app: store, is: ${name}`));
    const { added } = await patched({ 'all.yaml': config + servers.join('') + rest });
    expect(added).toContain('maxUnavailable: 1');
  });
});

describe.skipIf(!(await findOnPath('helm', process.env)))('a chart', () => {
  const chart = (values: string, templates: string) => ({
    'Chart.yaml': 'apiVersion: v2\nname: c\nversion: 1.0.0\n',
    'values.yaml': values,
    'templates/all.yaml': templates,
  });
  const fromValue = (name: string): string =>
    workload(name, {
      start: 'redis-server, --appendonly, "yes", --appendfsync, {{ .Values.appendfsync | quote }}',
      volume: null,
    });

  test('keeps a value that another server reads', async () => {
    const values = 'appendfsync: "no"\n';
    const alone = await patched(chart(values, fromValue('store')));
    expect(alone.added).toMatch(/appendfsync: "?everysec/);
    const shared = await patched(chart(values, fromValue('store') + fromValue('cache')));
    expect(shared.added).not.toMatch(/appendfsync: "?everysec/);
  });

  test.each([
    ['test', inFile],
    ['test,pre-upgrade', asFlag],
  ])('counts a hook of %s as a reader only if a release runs it', async (events, change) => {
    const hook = app({}).replace('name: app', `$&, annotations: { helm.sh/hook: "${events}" }`);
    expect((await patched(chart('', neverSynced + store + hook))).added).toMatch(change);
  });

  test('keeps a shared file that differs in every rendering', async () => {
    const values = 'conf: |\n  appendonly yes\n  appendfsync no\n';
    const own = configMap('# {{ randAlphaNum 9 }}', '{{- .Values.conf | nindent 4 }}') + store;
    expect((await patched(chart(values, own))).added).toMatch(inFile);
    expect((await patched(chart(values, own + workload('cache')))).added).not.toMatch(inFile);
  });

  const secret = (entry: string): string =>
    `apiVersion: v1\nkind: Secret\nmetadata: { name: conf }\nstringData:\n  ${entry}\n`;

  test('keeps a value that goes into a Secret', async () => {
    const server = workload('store', { volume: '{ name: conf, secret: { secretName: conf } }' });
    const templates = secret('redis.conf: {{ .Values.conf | quote }}') + server;
    const { diff } = await patched(
      chart('conf: |\n  appendonly yes\n  appendfsync no\n', templates),
    );
    expect(diff).not.toContain('values.yaml');
    expect(diff).toMatch(asFlag);
  });

  test('changes a value beside a mounted password that the chart draws', async () => {
    const server = fromValue('store').replace('emptyDir: {}', 'secret: { secretName: conf }');
    const templates = secret('password: {{ randAlphaNum 9 | quote }}') + server;
    expect((await patched(chart('appendfsync: "no"\n', templates))).diff).toContain('values.yaml');
  });

  test('keeps a switch that also changes a Secret', async () => {
    const server = fromValue('store').replace('emptyDir: {}', 'secret: { secretName: conf }');
    const templates = secret('mode: {{ .Values.appendfsync | upper | quote }}') + server;
    const { diff } = await patched(chart('appendfsync: "no"\n', templates));
    expect(diff).not.toContain('values.yaml');
  });

  test("has no Secret's value in the context of its patch", async () => {
    const values = 'notes: |\n  first\n  canary words\ncolour: dark blue\nappendfsync: "no"\n';
    const templates = secret('a: {{ .Values.notes | quote }}') + fromValue('store');
    const { diff } = await patched(chart(values, templates));
    expect(diff).toContain('dark blue');
    expect(diff).not.toContain('canary');
  });

  const hashed = (text: string): string =>
    text.replace(
      '    metadata: { labels',
      '    metadata: { annotations: { sum: a{{ .Values.conf | sha256sum }} }, labels',
    );
  const withConf = (other: string) =>
    chart(
      'conf: |\n  appendonly yes\n  appendfsync no\n',
      configMap('{{- .Values.conf | nindent 4 }}') + store + hashed(other),
    );

  test('says which other pods a checksum restarts', async () => {
    const { changes } = await patched(withConf(app({ start: 'app, /conf/app.conf' })));
    expect(changes.flatMap(({ sideEffects }) => sideEffects)).toEqual([
      'restarts the pods of StatefulSet app',
    ]);
  });

  test('restarts no other server that would lose its data', async () => {
    const cache = workload('cache', { start: 'redis-server, /conf/app.conf', hasClaim: false });
    expect((await patched(withConf(cache))).added).not.toMatch(inFile);
  });
});
