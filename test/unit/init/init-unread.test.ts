import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { object, search, workload } from '../cli/searched-repository.ts';
import { chart, repository } from './init-repository.ts';

const terraform = `resource "helm_release" "a" {
  set {
    name  = "auth.password"
    value = "hunter2"
  }
  name       = "sessions"
  repository = "oci://charts.invalid/all"
  chart      = "redis"
  version    = var.version
  values     = [file("\${path.module}/a.yaml")]
}`;

test("prints a script's flags, quoted and without its secrets", async () => {
  const message = await repository({
    "it's/a.yaml": '',
    "it's/install.sh": `helm repo add --password hunter2 shelf "https://me:hunter2@charts.invalid?t=hunter2"
helm -n a upgrade --set auth.password=hunter2 --install "$(name)" shelf/redis \\
  --version '>=1.2' -f "$HERE/a.yaml" -f missing.yaml`,
  }).refusal();
  expect(message).toContain(
    String.raw`init --chart redis --repo https://charts.invalid --chart-version '>=1.2' --values 'it'\''s/a.yaml' --values FILE --release-name NAME`,
  );
  expect(message).toMatch(/install.sh: .*the values that it sets/);
  expect(message).not.toContain('hunter2');
});

test("prints the flags of Terraform's release", async () => {
  const message = await repository({ 'infra/a.tf': terraform, 'infra/a.yaml': '' }).refusal();
  expect(message).toContain(
    '--chart oci://charts.invalid/all/redis --chart-version VERSION --values infra/a.yaml --release-name sessions',
  );
  expect(message).not.toContain('hunter2');
});

test.each([
  ['compose.yaml', 'services: {a: {image: "redis:8"}}', 'only Kubernetes'],
  ['a.jsonnet', "{ kind: 'RedisCluster' }", 'Jsonnet is not read.*--manifests'],
  ['infra/index.ts', 'new Chart("a", { chart: "redis" })', 'Pulumi'],
  ['site.yml', '- helm:\n    chart_ref: shelf/redis', 'Ansible'],
  ['redis/values.yaml', 'size: 1', '--repo URL .* --values redis/values.yaml'],
  ['Makefile', 'up:\n\t@helm install a shelf/keydb', 'KeyDB is not supported'],
])('names %s', async (file, text, advice) => {
  const message = await repository({ 'infra/Pulumi.yaml': '', [file]: text }).refusal();
  expect(message).toMatch(new RegExp(`${file}: .*${advice}`));
});

test('names the chart of KeyDB', async () => {
  const files = { 'a/Chart.yaml': chart('a'), 'a/values.yaml': 'imageRepository: acme/keydb' };
  expect(await repository(files).refusal()).toContain('a/Chart.yaml: KeyDB is not supported');
});

test('names nothing that only uses Redis', async () => {
  const { unsupported } = await search({
    'compose.yaml': 'services: {a: {image: acme/redis-exporter}}',
    'a.sh': '# helm install a shelf/redis\nhelm install redis shelf/web',
    'a.jsonnet': "{ url: 'redis://a' }",
  });
  expect(unsupported).toEqual([]);
});

test('beside a set-up, names Terraform but not Compose', async () => {
  const { unsupported } = await search({
    'dev/a.yaml': workload('store'),
    'a.tf': terraform,
    'compose.yaml': 'services: {a: {image: redis}}',
  });
  expect(unsupported).toMatchObject([{ file: 'a.tf' }]);
});

test('names a file that is too large to search', async () => {
  const files = { 'release.yaml': '#'.repeat(4 * 1024 * 1024) };
  expect(await repository(files).refusal()).toMatch(/release.yaml: .* limit of 3 MiB/);
});

describe('a release that a chart renders', () => {
  const { PATH } = process.env;
  const platform = (name: string, values = '') => ({
    'platform/Chart.yaml': chart('platform'),
    'platform/values.yaml': values,
    'platform/templates/store.yaml': object(
      'HelmChart',
      'store',
      `spec:\n  repo: https://charts.invalid\n  chart: ${name}\n  version: 1.2.3`,
      'helm.cattle.io/v1',
    ),
  });

  test('is named by its template without Helm', async () => {
    expect(await repository(platform('redis')).refusal()).toMatch(
      /platform\/templates\/store.yaml: the release .* --chart redis --repo URL/,
    );
  });

  test.skipIf(spawnSync('helm', ['version']).status !== 0)(
    'is named with its flags if the rendering installs Redis',
    async () => {
      const named = async (values: string) =>
        (await search(platform('{{ .Values.store }}', values), PATH)).unsupported;
      expect(await named('store: redis')).toEqual([
        {
          file: 'platform/templates/store.yaml',
          description: expect.stringMatching(
            /HelmChart store .* --chart redis --repo https:\/\/charts.invalid --chart-version 1.2.3/,
          ),
        },
      ]);
      expect(await named('store: shop\nhost: redis')).toEqual([]);
    },
  );
});

test.each([{}, { 'k8s/kv.yaml': workload('kv') }])(
  'names each unread file that starts a server, case %#',
  async (beside) => {
    const template = (container: string) =>
      object(
        'Template',
        'ha',
        `objects: [{kind: Pod, spec: {containers: [{${container}}]}}]`,
        'template.openshift.io/v1',
      );
    const { unsupported } = await search({
      ...beside,
      'oc/by-image.yaml': template('image: "redis:7"'),
      'oc/by-program.yaml': template('image: own, command: [redis-server]'),
      'oc/web.yaml': template('image: web, args: ["redis://kv"]'),
      'tools/client.yaml': workload('client', 'image: redis:7\ncommand: [redis-cli, monitor]'),
    });
    expect(unsupported.map(({ file }) => file)).toEqual(['oc/by-image.yaml', 'oc/by-program.yaml']);
  },
);
