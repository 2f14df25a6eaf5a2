import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Renderer } from '../../../../src/init/search/renderer.ts';
import { withConfinedSchemas } from '../../../../src/kube/helm/schema-references.ts';
import { rendersCharts } from '../../../../src/kube/kustomize/tree.ts';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { runOrThrow } from '../../../../src/platform/process.ts';
import { withoutInputs } from '../../../../src/platform/program-error.ts';
import { renderChart } from '../../../../src/source/render/chart.ts';
import { loadManifests } from '../../../../src/source/render/manifests.ts';
import { configMap, folderOf } from '../../kube/manifest-files.ts';

/**
 * Goal: building a kustomization runs none of its programs and leaves nothing in its folder.
 * Method: the real kustomize and helm, and a program that would leave a marker file.
 */
const has = async (name: string) => (await findOnPath(name, process.env)) !== null;
const hasPrograms = (await has('helm')) && ((await has('kustomize')) || (await has('kubectl')));
if (!hasPrograms) console.log('skipped: helm, and kustomize or kubectl, are not on PATH');

const chartIn = (folder: string) => ({
  [`${folder}/Chart.yaml`]: 'apiVersion: v2\nname: cache\nversion: 1.0.0\n',
  [`${folder}/values.yaml`]: '{}\n',
  [`${folder}/templates/map.yaml`]: configMap(
    'cache',
    'data: {kube: "{{ .Capabilities.KubeVersion }}"}\n',
  ),
});

async function repository(
  kustomization: (folder: string) => string,
  files: Record<string, string> = {},
  program = 'mark',
) {
  const folder = await folderOf({ ...files, [program]: '' });
  await writeFile(join(folder, 'kustomization.yaml'), kustomization(folder));
  await writeFile(join(folder, program), `#!/bin/sh\ntouch '${folder}/ran'\n`);
  await chmod(join(folder, program), 0o755);
  return { folder, hasRun: () => existsSync(join(folder, 'ran')) };
}

/** A chart repository on loopback with the chart `cache`. */
async function chartRepository(): Promise<string> {
  const folder = await folderOf(chartIn('cache'));
  const { signal } = new AbortController();
  await runOrThrow('helm', ['package', join(folder, 'cache'), '-d', folder], {
    timeoutMs: 60_000,
    signal,
  });
  const archive = await readFile(join(folder, 'cache-1.0.0.tgz'));
  const entry = { apiVersion: 'v2', name: 'cache', version: '1.0.0', urls: ['cache-1.0.0.tgz'] };
  const index = JSON.stringify({ apiVersion: 'v1', entries: { cache: [entry], alias: [entry] } });
  const server = createServer(({ url }, response) =>
    response.end(url?.endsWith('.tgz') ? archive : index),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe.skipIf(!hasPrograms)('a kustomization', () => {
  it.each(['exec: {path: ./mark}', 'container: {image: localhost/mark}'])(
    'runs no function: %s',
    async (how) => {
      const { folder, hasRun } = await repository(() => 'generators: [plugin.yaml]\n', {
        'plugin.yaml': `apiVersion: example.com/v1\nkind: Mark\nmetadata:\n  name: mark\n  annotations: {config.kubernetes.io/function: '${how}'}\n`,
      });
      await expect(loadManifests(folder)).rejects.toThrow('external plugins disabled');
      expect(hasRun()).toBe(false);
    },
  );

  it.each(['mark', 'mark:1'])('cannot name a release after the post-renderer %s', async (name) => {
    const { folder, hasRun } = await repository(
      (here) => `helmCharts: [{name: cache, releaseName: "--post-renderer=${here}/${name}"}]\n`,
      chartIn('charts/cache'),
      name,
    );
    await expect(loadManifests(folder)).rejects.toThrow(/may not pass --post-renderer|releaseName/);
    expect(hasRun()).toBe(false);
  });

  it('gets a base from git, but cannot give git a program as its ref', async () => {
    const base = await folderOf({
      'kustomization.yaml': 'helmCharts: [{name: cache}]\n',
      ...chartIn('charts/cache'),
    });
    const { signal } = new AbortController();
    const git = ['-C', base, '-c', 'user.name=a', '-c', 'user.email=a@example.com'];
    for (const args of ['init -b main', 'add .', 'commit --no-gpg-sign -m base']) {
      await runOrThrow('git', [...git, ...args.split(' ')], { timeoutMs: 60_000, signal });
    }
    const at = (ref: string) => `resources: ["file://${base}?ref=${ref}"]\n`;
    expect(await loadManifests((await repository(() => at('main'))).folder)).toHaveLength(1);

    const { folder, hasRun } = await repository((here) => at(`--upload-pack=${here}/mark`));
    await expect(loadManifests(folder)).rejects.toThrow('--upload-pack');
    expect(await new Renderer(folder, process.env, signal).kustomization('.')).toBeNull();
    expect(hasRun()).toBe(false);
  });

  it('downloads a chart only into the repository, and not among its settings', async () => {
    const repo = await chartRepository();
    const top = await folderOf({ 'repo/.git/HEAD': '', 'repo/app/v.yaml': '{}', 'other/a': '' });
    await symlink('../other', join(top, 'repo/link'));
    const into = async (home: string) => {
      const text = `helmGlobals: {chartHome: ${home}}\nhelmCharts: [{name: cache, repo: "${repo}", valuesFile: v.yaml}]`;
      await writeFile(join(top, 'repo/app/kustomization.yaml'), text);
      return loadManifests(join(top, 'repo/app'), {
        env: { ...process.env, HOME: join(top, 'repo') },
      });
    };
    for (const home of [join(top, 'other'), '../link/new', '../.git'])
      await expect(into(home)).rejects.toThrow('leads outside the repository');
    await expect(into('../.config')).rejects.toThrow('your settings');
    expect(await into('../charts')).toHaveLength(1);
  });

  it("follows a chart's links only inside, also in a base without Git", async () => {
    const top = await folderOf({
      'app/kustomization.yaml': 'resources: [../base]',
      'base/kustomization.yaml': 'helmCharts: [{name: cache}]',
      'base/shared/note': '',
      ...chartIn('base/charts/cache'),
    });
    await symlink('../../shared', join(top, 'base/charts/cache/files'));
    await symlink('note', join(top, 'base/shared/near'));
    expect(await loadManifests(join(top, 'app'))).toHaveLength(1);
    await symlink(join(await folderOf({ note: '' }), 'note'), join(top, 'base/shared/.far'));
    await expect(loadManifests(join(top, 'app'))).rejects.toThrow('.far leads outside');
  });

  it('cannot name a second values file after a comma', async () => {
    const folder = await folderOf({
      'kustomization.yaml': 'helmCharts: [{name: cache, additionalValuesFiles: ["a,b"]}]\n',
      'a,b': '{}\n',
      ...chartIn('charts/cache'),
    });
    await expect(loadManifests(folder)).rejects.toThrow('may not pass the values file');
  });

  it('keeps no chart that unpacks under another name', async () => {
    const folder = await folderOf({
      'kustomization.yaml': `helmCharts: [{name: alias, repo: "${await chartRepository()}"}]\n`,
    });
    await expect(loadManifests(folder)).rejects.toThrow('alias/values.yaml');
    expect(await readdir(folder)).toEqual(['kustomization.yaml']);
  });

  it('cannot bring its own Helm plugins', async () => {
    const { folder, hasRun } = await repository(
      (here) =>
        `helmGlobals: {configHome: ${here}/helm}\nhelmCharts: [{name: cache, repo: "mark://charts"}]\n`,
      {
        'helm/.data/plugins/mark/plugin.yaml':
          'name: mark\nversion: 1.0.0\ndownloaders: [{command: mark, protocols: [mark]}]\n',
      },
      'helm/.data/plugins/mark/mark',
    );
    await expect(loadManifests(folder)).rejects.toThrow('protocol handler');
    expect(hasRun()).toBe(false);
  });

  it('keeps no chart that was downloaded for it, and every one that it had', async () => {
    const repo = await chartRepository();
    const chart = `{name: cache, repo: "${repo}", version: 1.0.0, releaseName: a, namespace: b, includeCRDs: true}`;
    const folder = await folderOf({ 'kustomization.yaml': `helmCharts: [${chart}]\n` });
    const builds = await Promise.all([loadManifests(folder), loadManifests(folder)]);
    expect(builds.flat().map(({ metadata }) => metadata.name)).toEqual(['cache', 'cache']);
    expect(await readdir(folder)).toEqual(['kustomization.yaml']);

    const vendored = await folderOf({
      'kustomization.yaml': `helmCharts: [${chart}]\n`,
      ...chartIn('charts/other'),
    });
    await loadManifests(vendored);
    expect(await readdir(join(vendored, 'charts'))).toEqual(['other']);
  });

  it.each([
    ['{name: cache}', 'v1.33.1'],
    ['{name: cache, kubeVersion: 1.29.0}', 'v1.29.0'],
  ])('renders the chart %s for Kubernetes %s', async (chart, kube) => {
    const folder = await folderOf({
      'kustomization.yaml': `helmCharts: [${chart}]\n`,
      ...chartIn('charts/cache'),
    });
    expect(await loadManifests(folder, { kubeVersion: 'v1.33.1' })).toMatchObject([
      { data: { kube } },
    ]);
  });
});

it('the charts of a base count as those of its overlay', async () => {
  const folder = await folderOf({
    'base/kustomization.yaml': 'helmCharts: [{name: cache}]\n',
    'overlay/kustomization.yaml': 'resources: [../base]\n',
    'loop/kustomization.yaml': 'resources: [../loop]\n',
  });
  expect(await rendersCharts(`-\n${join(folder, 'overlay', 'kustomization.yaml')}`)).toBe(true);
  expect(await rendersCharts(join(folder, 'loop'))).toBe(false);
});

describe.skipIf(!hasPrograms)('where schemas are confined', () => {
  const strict = { $ref: '#/definitions/a', definitions: { a: { required: ['marker'] } } };
  const referring = async () => ({
    $ref: `file://${await folderOf({ 's.json': JSON.stringify(strict) })}/s.json`,
  });
  const withSubchart = (schema: object) =>
    folderOf({
      'kustomization.yaml': 'helmCharts: [{name: top}]',
      'charts/top/Chart.yaml': 'apiVersion: v2\nname: top\nversion: 1.0.0\n',
      'charts/top/values.yaml': '{}',
      ...chartIn('charts/top/charts/cache'),
      'charts/top/charts/cache/values.schema.json': JSON.stringify(schema),
    });

  it.each(['folder', 'archive'])(
    'one in the %s is checked unless it refers to a file',
    async (form) => {
      const render = async (schema: object) => {
        const path = join(await withSubchart(schema), 'charts/top');
        if (form === 'archive') {
          const options = { timeoutMs: 60_000, signal: new AbortController().signal };
          await runOrThrow(
            'helm',
            ['package', `${path}/charts/cache`, '-d', `${path}/charts`],
            options,
          );
          await rm(`${path}/charts/cache`, { recursive: true });
        }
        return withConfinedSchemas(() => renderChart({ path, namespace: 'default' }));
      };
      await expect(render(strict)).rejects.toThrow('marker');
      expect((await render(await referring())).objects).toHaveLength(1);
    },
  );

  it("a kustomization's chart reads no other file", async () => {
    const folder = await withSubchart(await referring());
    await expect(loadManifests(folder)).rejects.toThrow('marker');
    expect(await withConfinedSchemas(() => loadManifests(folder))).toHaveLength(1);
  });
});

it("kustomize's message keeps a URL, without its login", () => {
  expect(withoutInputs("'https://me:p@ss@host/a@v1' at /app/https:/me:p@ss@host/a", {})).toBe(
    "'https://******@host/a@v1' at /app/https:/******@host/a",
  );
});

describe.runIf(hasPrograms)('a named chart in a checkout', () => {
  async function renderLinkedTo(target: string) {
    const folder = await folderOf({
      ...chartIn('checkout/cache'),
      'checkout/.git/config': '',
      'checkout/shared.txt': '',
      'private.txt': '',
    });
    execFileSync('git', ['init', '-q', join(folder, 'checkout')]);
    const path = join(folder, 'checkout/cache');
    await symlink(join(folder, target), join(path, 'linked.txt'));
    return renderChart({ path, values: [], set: [], namespace: 'default' });
  }

  it('may link to a file of the checkout', async () => {
    expect((await renderLinkedTo('checkout/shared.txt')).objects).toHaveLength(1);
  });

  it.each(['private.txt', 'checkout/.git/config'])('may not link to %s', async (target) => {
    await expect(renderLinkedTo(target)).rejects.toThrow('cache/linked.txt leads outside');
  });
});
