import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseArguments } from '../../../../src/cli/arguments.ts';
import { checkValues, valueArguments } from '../../../../src/kube/helm/chart-values.ts';
import { InfrastructureError, UsageError } from '../../../../src/model/errors.ts';
import { asMap } from '../../../../src/model/json-value.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { renderChart } from '../../../../src/source/render/chart.ts';
import { objectsOf } from '../../../../src/source/source.ts';
import { upgradedPlan } from '../../../../src/source/upgrade/render-upgrade.ts';
import { configMap, folderOf } from '../manifest-files.ts';

/** Goal: charts and values mean what they mean to Helm. Method: helm itself, and servers on loopback. */
const hasHelm = spawnSync('helm', ['version', '--short'], { stdio: 'ignore' }).status === 0;
if (!hasHelm) console.log('skipped: helm is not on PATH');

const template = `${configMap('{{ .Release.Name }}-{{ .Chart.Name }}')}data:
  values: {{ toJson .Values | quote }}
  check: {{ if .Values.refuse }}{{ fail (print "refused " .Values.password) }}{{ end }}ok
`;
const chartFiles = (name: string, version: string, more = '') => ({
  [`${name}/Chart.yaml`]: `apiVersion: v2\nname: ${name}\nversion: ${version}\nappVersion: 8.0\n${more}`,
  [`${name}/templates/all.yaml`]: template,
});

async function planOf(args: readonly string[]) {
  const invocation = parseArguments(['plan', ...args]);
  if (invocation.command !== 'plan') throw new Error('not a plan');
  return planFrom(null, invocation.flags, 'auto');
}

/** Renders with a Helm configuration of its own in `home`. */
async function rendered(args: readonly string[], home?: string) {
  const env = { PATH: process.env.PATH, HOME: home ?? (await folderOf({})) };
  const where = { namespace: 'ns', clusterScoped: 'allow' } as const;
  const { objects, remarks } = await objectsOf(await planOf(args), where, { env });
  const names = objects.map(({ metadata }) => metadata.name);
  return { names, remarks, values: JSON.parse(String(asMap(objects.at(-1)?.data).values)) };
}

/** A chart repository and an OCI registry with the chart `cache` in two versions. */
async function serveCharts() {
  const files = new Map<string, string | Buffer>();
  const manifestType = 'application/vnd.oci.image.manifest.v1+json';
  const digestOf = (body: string | Buffer) =>
    `sha256:${createHash('sha256').update(body).digest('hex')}`;
  const blob = (mediaType: string, body: string | Buffer) => {
    files.set(`/v2/charts/cache/blobs/${digestOf(body)}`, body);
    return { mediaType, digest: digestOf(body), size: body.length };
  };
  const versions = ['1.1.0', '1.0.0'];
  const entries = versions.map((version) => ({ apiVersion: 'v2', name: 'cache', version }));
  for (const entry of entries) {
    const folder = await folderOf(chartFiles('cache', entry.version));
    const archive = execFileSync('tar', ['-czf', '-', '-C', folder, 'cache']);
    files.set(`/cache-${entry.version}.tgz`, archive);
    const manifest = JSON.stringify({
      ...{ schemaVersion: 2, mediaType: manifestType },
      config: blob('application/vnd.cncf.helm.config.v1+json', JSON.stringify(entry)),
      layers: [blob('application/vnd.cncf.helm.chart.content.v1.tar+gzip', archive)],
    });
    for (const reference of [entry.version, digestOf(manifest)]) {
      files.set(`/v2/charts/cache/manifests/${reference}`, manifest);
    }
  }
  const cache = entries.map((entry) => ({ ...entry, urls: [`cache-${entry.version}.tgz`] }));
  const index = JSON.stringify({ apiVersion: 'v1', entries: { cache } });
  files.set('/index.yaml', index);
  files.set('/v2/charts/cache/tags/list', JSON.stringify({ tags: versions }));
  const server = createServer(({ url = '' }, response) => {
    const body = files.get(url);
    if (body === undefined) return void response.writeHead(404).end();
    const type = url.includes('/manifests/') ? manifestType : 'application/octet-stream';
    const headers = { 'content-length': body.length, 'docker-content-digest': digestOf(body) };
    response.writeHead(200, { 'content-type': type, ...headers }).end(body);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url: `http://${host}`, oci: `oci://${host}/charts`, index, server };
}

describe.skipIf(!hasHelm)('a chart', { timeout: 60_000 }, () => {
  test('comes from an OCI registry, in the latest version or the given one', async () => {
    const chart = ['--chart', `${(await serveCharts()).oci}/cache`];
    expect((await rendered(chart)).remarks).toEqual([
      expect.stringMatching(/^chart cache 1\.1\.0 .*as release cache$/),
    ]);
    const older = await rendered([...chart, '--chart-version', '1.0.0', '--release', 'mine']);
    expect(older.names).toEqual(['mine-cache']);
    expect(older.remarks[0]).toContain('chart cache 1.0.0');
    await expect(rendered([...chart, '--chart-version', '3.0.0'])).rejects.toThrow(UsageError);
  });

  test('takes a values file with a comma in its path as one file', async () => {
    const folder = await folderOf({ ...chartFiles('cache', '1.0.0'), 'a,"b/own.yaml': 'size: 3' });
    const values = [join(folder, 'a,"b/own.yaml')];
    const { objects } = await renderChart({ path: join(folder, 'cache'), namespace: 'ns', values });
    expect(asMap(objects[0]?.data).values).toBe('{"size":3}');
  });

  test('comes from a repository, by its URL or by its name in the Helm configuration', async () => {
    const { url, index, server } = await serveCharts();
    const chart = ['--chart', 'cache', '--repo', url];
    expect((await rendered([...chart, '--chart-version', '~1.0'])).remarks[0]).toContain('1.0.0');
    const home = await folderOf({
      '.config/helm/repositories.yaml': JSON.stringify({ repositories: [{ name: 'our', url }] }),
      '.cache/helm/repository/our-index.yaml': index,
    });
    expect((await rendered(['--chart', 'our/cache'], home)).remarks[0]).toContain('cache 1.1.0');
    await expect(rendered(['--chart', 'their/cache'], home)).rejects.toThrow('helm repo add');
    await once(server.close(), 'close');
    await expect(rendered(chart)).rejects.toThrow(InfrastructureError);
  });

  test('gets its missing dependencies in a copy', async () => {
    const { url } = await serveCharts();
    const dependencies = `dependencies:
  - {name: cache, version: 1.0.0, repository: "${url}"}
  - {name: common, version: 2.0.0, repository: "file://../common"}`;
    const folder = await folderOf({
      ...chartFiles('app', '0.1.0', dependencies),
      ...chartFiles('common', '2.0.0'),
    });
    const before = readdirSync(folder, { recursive: true });
    const { names } = await rendered(['--chart', join(folder, 'app')]);
    expect(names.toSorted()).toEqual(['app-app', 'app-cache', 'app-common']);
    expect(readdirSync(folder, { recursive: true })).toEqual(before);
  });

  test('gets the values that Helm makes of the same flags, and manifests beside it', async () => {
    const folder = await folderOf({
      ...chartFiles('app', '0.1.0'),
      'values.yaml': 'users: [{name: a, role: b}]\nlist: [1, 2, 3]\ngone: 1',
      'more.yaml': configMap('beside'),
      text: 'two\nlines',
    });
    const flags = [
      ...['-f', join(folder, 'values.yaml'), '--set-string', 'tag=8,on=true,strings={1,b}'],
      ...['--set', 'users[0].role=x\\,y,list={a,2},n=text,n=10000000,zero=007,a\\.b=c=d,empty='],
      ...['--set', 'gone=null,tag=9,yes=true', '--set-file', `config=${join(folder, 'text')}`],
    ];
    const chart = join(folder, 'app');
    const ours = await rendered(['--chart', chart, '--manifests', `${folder}/more.yaml`, ...flags]);
    const helms = execFileSync('helm', ['template', chart, ...flags], { encoding: 'utf8' });
    expect(ours.values).toEqual(JSON.parse(JSON.parse(/values: (.*)/.exec(helms)?.[1] ?? '')));
    expect(ours.names).toEqual(['beside', 'app-app']);
  });

  test('does not reveal a password in its error', async () => {
    const folder = await folderOf(chartFiles('app', '0.1.0'));
    writeFileSync(join(folder, 'values.yaml'), 'refuse: true\npassword: hunter2');
    await expect(
      rendered(['--chart', join(folder, 'app'), '-f', join(folder, 'values.yaml')]),
    ).rejects.toThrow(/refused \*{6}$/);
  });
});

test('no text and no numeric password is in the arguments of helm', async () => {
  const folder = await folderOf({});
  const values = { set: ['a=hunter2,b={hunter2},auth.password=271828'], setString: ['c=hunter2'] };
  const args = await valueArguments(values, folder);
  expect(args.join(' ')).not.toMatch(/hunter2|271828/);
  const texts = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'));
  expect(texts.toSorted()).toEqual(['271828', 'hunter2', 'hunter2', 'hunter2']);
});

test.skipIf(!hasHelm)('values from a pipe reach every rendering', async () => {
  const folder = await folderOf({
    'Chart.yaml': 'apiVersion: v2\nname: kv\nversion: 1.0.0\n',
    'values.yaml': 'a: default\nb: default\n',
    'templates/map.yaml':
      'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: "{{ .Values.a }}-{{ .Values.b }}"}\n',
  });
  const [values, text] = [join(await folderOf({}), 'values'), join(await folderOf({}), 'text')];
  spawnSync('mkfifo', [values, text]);
  const written = Promise.all([writeFile(values, 'a: piped'), writeFile(text, 'too')]);
  const rendered = async () => {
    const args = await valueArguments(
      { values: [values], setFile: [`b=${text}`] },
      await folderOf({}),
    );
    return spawnSync('helm', ['template', folder, ...args], { encoding: 'utf8', timeout: 30_000 })
      .stdout;
  };
  await checkValues({ values: [values] });
  expect([await rendered(), await rendered()]).toEqual(
    Array(2).fill(expect.stringContaining('piped-too')),
  );
  await written;
});

test('a login in a URL is refused without being repeated', async () => {
  const refused = planOf(['--chart', 'a', '--repo', 'https://me:hunter2@example.com']);
  await expect(refused).rejects.toThrow(/helm repo add.*got something else$/);
});

test('an upgrade keeps the repository and the manifests, and --to-set wins', async () => {
  const plan = await planOf([
    ...['--chart', 'a', '--repo', 'https://example.com', '--chart-version', '1.0.0'],
    ...['--manifests', 'secret.yaml', '--set-string', 'tag=8,b=1', '--fault', 'upgrade'],
    ...['--to-chart-version', '2.0.0', '--to-set', 'tag=nine'],
  ]);
  expect(upgradedPlan(plan, 'ns').setup).toMatchObject({
    ...{ chart: 'a', repo: 'https://example.com', chartVersion: '2.0.0' },
    ...{ manifests: 'secret.yaml', set: ['tag=nine'], setString: ['b=1'] },
  });
});

test('rendered manifests lose the hooks that no installation runs', async () => {
  const hook = (name: string) => configMap(name, `  annotations: {helm.sh/hook: ${name}}\n`);
  const text = ['pre-install', 'test', 'pre-upgrade', 'post-delete'].map(hook).join('---\n');
  const plan = await planOf(['--manifests', await folderOf({ 'all.yaml': text })]);
  const found = await objectsOf(plan, { namespace: 'ns', clusterScoped: 'allow' }, {});
  expect(found.objects.map(({ metadata }) => metadata.name)).toEqual(['pre-install']);
  expect(found.remarks).toEqual(Array(3).fill(expect.stringMatching(/hook for .*: not applied/)));
});
