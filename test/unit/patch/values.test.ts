import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { openDraft } from '../../../src/patch/draft.ts';
import { makePatch } from '../../../src/patch/engine.ts';
import type { Writer } from '../../../src/patch/ports.ts';
import { parentChartWriter } from '../../../src/patch/writers/parent-chart.ts';
import { valuesWriter } from '../../../src/patch/writers/values/values.ts';
import { directives } from '../../../src/remedy/directives.ts';
import { fields } from '../../../src/remedy/fields.ts';
import { admitPeers } from '../../../src/remedy/network.ts';
import { disruptionBudget, spreadOverNodes } from '../../../src/remedy/pod.ts';
import type { Template } from '../../../src/remedy/remedy.ts';
import { asStatefulSet } from '../../../src/remedy/workload.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';

const hasHelm = spawnSync('helm', ['version', '--short'], { stdio: 'ignore' }).status === 0;

const template = `apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }} }
data:
  unread.conf: {{ .Values.redis.extraConfig | quote }}
  redis.conf: |
    maxmemory {{ .Values.maxmemory }}
    {{- .Values.configuration | nindent 4 }}
---
apiVersion: apps/v1
kind: {{ if eq (dig "cache" "type" "" .Values.controllers) "statefulset" }}StatefulSet{{ else }}Deployment{{ end }}
metadata: { name: {{ .Release.Name }} }
spec:
  replicas: {{ .Values.replicaCount }}
  selector:
    matchLabels: &labels { app.kubernetes.io/controller: cache, release: {{ .Release.Name }} }
  template:
    metadata: { labels: *labels }
    spec:
      affinity: {{ toJson .Values.affinity }}
      containers:
        - name: redis
          image: redis:7.4
          command: [redis-server, /conf/redis.conf]
          volumeMounts: [{ name: conf, mountPath: /conf }]
      volumes: [{ name: conf, configMap: { name: {{ .Release.Name }} } }]
{{- if .Values.pdb.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ .Release.Name }} }
spec:
  selector: { matchLabels: { release: {{ .Release.Name }} } }
  {{- omit .Values.pdb "enabled" | toYaml | nindent 2 }}
{{- end }}
`;
const defaults = `replicaCount: 3
maxmemory: 0
controllers: {}
redis: { extraConfig: '' }
pdb: { enabled: false, minAvailable: 1 }
configuration: |
  save 60 1
  appendonly no
`;
const chart = {
  'store/Chart.yaml': 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
  'store/values.yaml': defaults,
  'store/templates/all.yaml': template,
};
const archive = 'shop/charts/store-1.0.0.tgz';
const withValues = ['--chart', archive, '--values', 'prod.yaml'];

type Wish = Template['write'];
const setting =
  (line: string): Wish =>
  ({ server }) =>
    directives(server, line);
const fivePods: Wish = ({ server }) =>
  fields(server, { of: 'workload' }, { path: ['replicas'], value: 5 });

/** The changed files after `git apply`, and the values that were tried. */
async function patched(
  files: Readonly<Record<string, string>>,
  flags: readonly string[],
  ...wishes: readonly Wish[]
) {
  const root = mkdtempSync(join(tmpdir(), 'rkc-values-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const run = (program: string, args: readonly string[], input = '') =>
    execFileSync(program, args, { cwd: root, input, stdio: 'pipe' });
  for (const [name, text] of Object.entries({ ...chart, ...files })) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  run('git', ['init']);
  run('helm', ['package', 'store', '-d', dirname(archive)]);
  const invocation = parseArguments([
    'run',
    ...flags.map((word) => (/^-|=/.test(word) ? word : join(root, word))),
  ]);
  if (invocation.command !== 'run') throw new Error('no run');
  const plan = await planFrom(null, invocation.flags, 'auto');
  const draft = await openDraft(
    plan,
    { namespace: 'default', clusterScoped: 'allow' },
    new AbortController().signal,
  );
  onTestFinished(draft.remove);
  const servers = factsOfServers({
    objects: (await draft.render())?.objects ?? [],
    selector: null,
  });
  const proposals = servers.flatMap((server) =>
    wishes.flatMap((wish) => {
      const correction = wish({ server, servers, victimWorkloads: [], outageBudgetMs: null });
      return correction
        ? ({ source: 'lint', id: '', reason: '', workload: '', title: '', correction } as const)
        : [];
    }),
  );
  expect(proposals).toHaveLength(wishes.length);
  const tried: unknown[] = [];
  const writer: Writer = async function* (task) {
    for await (const candidate of valuesWriter(task)) {
      tried.push(candidate.place.value);
      yield candidate;
    }
  };
  const result = await makePatch(
    {
      draft,
      proposals,
      earlier: [],
      findings: () => new Set(),
      followUps: () => [],
      redact: (text) => text,
    },
    [writer, parentChartWriter],
  );
  if (result.diff) run('git', ['apply'], result.diff);
  const texts = Object.fromEntries(
    result.files.map((name) => [name, readFileSync(join(root, name), 'utf8')]),
  );
  return { texts, tried, written: result.changes[0]?.written[0] };
}

const helmRelease = (rest: string) => `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: { name: flux-system }
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: &app cache
spec:
  chart:
    spec: { chart: ./store, sourceRef: { kind: GitRepository, name: flux-system } }
${rest}`;

const application = (helm: string) => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: { name: cache }
spec:
  source:
    repoURL: https://git.example.test/shop
    path: store
    helm:
${helm}`;

describe.skipIf(!hasHelm)('the writer of chart values', () => {
  test('extends a default text, keeps earlier fixes, and writes a large number as a string', async () => {
    const lines = ['appendonly yes', 'appendfsync always', 'maxmemory 209715200'];
    const { texts, tried } = await patched(
      { 'prod.yaml': '# ours\n' },
      withValues,
      ...lines.map(setting),
    );
    expect(texts).toEqual({
      'prod.yaml':
        '# ours\nconfiguration: |\n  save 60 1\n  appendonly yes\n  appendfsync always\nmaxmemory: "209715200"\n',
    });
    expect(tried).toEqual(['configuration', 'configuration', 'maxmemory']);
  });

  test('edits the winning file, and its snippet repeats none of the other lines', async () => {
    const own = 'configuration: |\n  timeout 77\n';
    const files = { 'prod.yaml': own, 'eu.yaml': own, 'test.yaml': 'other: 1\n' };
    const flags = [...withValues, '--values', 'eu.yaml', '--values', 'test.yaml'];
    const { texts, written } = await patched(files, flags, setting('appendonly yes'));
    expect(texts).toEqual({ 'eu.yaml': `${own}  appendonly yes\n` });
    expect(parse(written?.snippet?.text ?? '')).toEqual({ configuration: 'appendonly yes\n' });
  });

  test("reads a packed subchart's defaults under its alias", async () => {
    const files = {
      'shop/Chart.yaml':
        'apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{ name: store, version: 1.0.0, alias: db }]\n',
      'shop/values.yaml': 'replicaCount: 3\n',
    };
    const { texts, tried } = await patched(files, ['--chart', 'shop'], fivePods);
    expect(texts).toEqual({ 'shop/values.yaml': 'replicaCount: 3\ndb:\n  replicaCount: 5\n' });
    expect(tried).toEqual(['db.replicaCount']);
  });

  test.each([
    ['Ingress', 'from'],
    ['Egress', 'to'],
  ])(
    "opens only the blocked %s of a subchart's pods, in a template of the parent",
    async (direction, side) => {
      const wall = (rules: string) => ({
        'shop/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
        'shop/templates/wall.yaml': `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: { name: wall }\nspec: { podSelector: {}, policyTypes: [${direction}], ${direction.toLowerCase()}: [${rules}] }\n`,
      });
      const { texts } = await patched(wall(''), ['--chart', 'shop'], admitPeers.write);
      const podSelector = {
        matchLabels: { 'app.kubernetes.io/controller': 'cache', release: '{{ .Release.Name }}' },
      };
      expect(parse(texts['shop/templates/peers-networkpolicy.yaml'] ?? '').spec).toEqual({
        podSelector,
        policyTypes: [direction],
        [direction.toLowerCase()]: [{ [side]: [{ podSelector }], ports: [{ port: 6379 }] }],
      });
      expect((await patched(wall('{}'), ['--chart', 'shop'], admitPeers.write)).texts).toEqual({});
    },
  );

  test("clears a switch's weak default, and selects pods without the release's name", async () => {
    const { texts } = await patched(
      { 'prod.yaml': '' },
      withValues,
      disruptionBudget.write,
      spreadOverNodes.write,
    );
    const { pdb, affinity } = parse(texts['prod.yaml'] ?? '');
    expect(pdb).toEqual({ enabled: true, maxUnavailable: 1, minAvailable: null });
    expect(JSON.stringify(affinity)).toContain(
      '"matchLabels":{"app.kubernetes.io/controller":"cache"}',
    );
  });

  describe('a null that removes a default', () => {
    const parent = {
      'shop/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
      'shop/values.yaml': 'store:\n  pdb: { enabled: false }\n',
    };
    const budgetIn = async (files: Readonly<Record<string, string>>, ...flags: string[]) =>
      (await patched(files, ['--chart', ...flags], disruptionBudget.write)).texts;

    test('goes into the text of an Application that has no values', async () => {
      const release = { 'release.yaml': application('      releaseName: cache\n') };
      const { helm } = parse((await budgetIn(release, 'release.yaml'))['release.yaml'] ?? '').spec
        .source;
      expect(parse(helm.values).pdb).toMatchObject({ minAvailable: null });
    });

    test.each([
      [
        'valuesObject',
        { 'release.yaml': application('      valuesObject:\n        a: 1\n') },
        'release.yaml',
      ],
      ["a parent chart's values", parent, 'shop'],
    ])('is not written into %s', async (_, files, path) => {
      const text = Object.values(await budgetIn(files, path)).join();
      expect(text).toContain('enabled: true');
      expect(text).not.toContain('null');
    });

    test('goes into a values file beside the parent chart', async () => {
      const texts = await budgetIn({ ...parent, 'prod.yaml': '' }, 'shop', '--values', 'prod.yaml');
      expect(parse(texts['prod.yaml'] ?? '').store.pdb).toMatchObject({ minAvailable: null });
    });
  });

  test('makes no patch from a value whose line no server reads', async () => {
    const flags = [...withValues, '--set', 'configuration=appendonly no'];
    const { texts, tried } = await patched({ 'prod.yaml': '' }, flags, setting('appendonly yes'));
    expect({ texts, tried }).toEqual({ texts: {}, tried: ['redis.extraConfig'] });
  });

  test.each([
    ['a HelmRelease without values', helmRelease(''), '  values:\n    replicaCount: 5\n'],
    [
      'the text of an Application',
      application('      values: |\n        a: 1 # why\n'),
      '        replicaCount: 5\n',
    ],
    [
      'the map of an Application',
      application('      valuesObject:\n        a: 1\n'),
      '        replicaCount: 5\n',
    ],
  ])('writes into %s, and not into its chart', async (_, text, added) => {
    const { texts } = await patched(
      { 'release.yaml': text },
      ['--chart', 'release.yaml'],
      fivePods,
    );
    expect(texts).toEqual({ 'release.yaml': text + added });
  });

  test.each([
    ['release.yaml', application('      valueFiles: [../prod.yaml]\n')],
    ['helmfile.yaml', 'releases:\n  - { name: cache, chart: ./store, values: [prod.yaml] }\n'],
  ])('writes into the values file of %s', async (name, text) => {
    const { texts } = await patched(
      { [name]: text, 'prod.yaml': 'replicaCount: 2\n' },
      ['--chart', name],
      fivePods,
    );
    expect(texts).toEqual({ 'prod.yaml': 'replicaCount: 5\n' });
  });

  test.each([
    ['Secret', 'stringData', []],
    ['ConfigMap', 'data', ['replicaCount']],
  ])('overrides a value from a %s only if that is no Secret', async (kind, field, expected) => {
    const text = helmRelease(
      `  valuesFrom: [{ kind: ${kind}, name: more }]\n---\napiVersion: v1\nkind: ${kind}\nmetadata: { name: more }\n${field}: { values.yaml: 'replicaCount: 2' }\n`,
    );
    const { tried } = await patched(
      { 'release.yaml': text },
      ['--chart', 'release.yaml'],
      fivePods,
    );
    expect(tried).toEqual(expected);
  });

  test("keeps Flux's variables, and follows aliases in app-template's keys", async () => {
    const values = (line: string, type: string) =>
      helmRelease(`  values:
    replicaCount: \${PODS}
    configuration: |
      timeout \${PODS}${line}
    controllers:
      *app :
        containers: { redis: {} }${type}
`).replace('&app cache', `&app \${APP}`);
    const files = {
      'apps/release.yaml': values('', ''),
      'flux.yaml': `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: { name: apps }\nspec: { path: ./apps, postBuild: { substitute: { APP: cache, PODS: '2' } } }\n`,
    };
    const wishes: Wish[] = [
      fivePods,
      setting('appendonly yes'),
      ({ server }) => asStatefulSet(server),
    ];
    const { texts } = await patched(files, ['--chart', 'apps/release.yaml'], ...wishes);
    expect(texts).toEqual({
      'apps/release.yaml': values('\n      appendonly yes', '\n        type: statefulset'),
    });
  });
});
