import { execFileSync } from 'node:child_process';
import { symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { planCommand } from '../../../../src/cli/plan-command.ts';
import type { FoundSetup } from '../../../../src/init/search/found.ts';
import { Renderer } from '../../../../src/init/search/renderer.ts';
import { lint } from '../../../../src/lint/lint.ts';
import { type PlanSource, readPlanOptions } from '../../../../src/plan/plan-source.ts';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { renderChart } from '../../../../src/source/render/chart.ts';
import { loadManifests } from '../../../../src/source/render/manifests.ts';
import { configMap, folderOf } from '../../kube/manifest-files.ts';

/**
 * Goal: a repository's chart reads neither `.git` nor what its schema refers to.
 * Method: the real helm and kustomize, on temporary folders and a loopback server.
 */
const has = async (name: string) => (await findOnPath(name, process.env)) !== null;
const hasPrograms = (await has('helm')) && ((await has('kustomize')) || (await has('kubectl')));
if (!hasPrograms) console.log('skipped: helm, and kustomize or kubectl, are not on PATH');

const { signal } = new AbortController();
const chartFile = (name: string) => `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`;

describe.runIf(hasPrograms)('a chart gets the files of a checkout, but not .git,', () => {
  const printing = (from: string) =>
    configMap(
      'cache',
      `data: {git: "{{ .Files.Get "${from}.git/config" }}", own: "{{ .Files.Get "${from}own.txt" }}"}\n`,
    );
  const checkout = async (files: Readonly<Record<string, string>> = {}) => {
    const all = {
      ...{ '.git/config': 'token', 'own.txt': 'own', 'values.yaml': '{}' },
      ...{ 'Chart.yaml': chartFile('cache'), 'templates/map.yaml': printing(''), ...files },
    };
    const inRepo = Object.entries(all).map(([name, text]) => [`repo/${name}`, text]);
    return join(await folderOf(Object.fromEntries(inRepo)), 'repo');
  };
  const render = async (path: string) =>
    (await renderChart({ path, namespace: 'default' })).objects;
  const withoutToken = [{ data: { git: '', own: 'own' } }];

  it('at the root', async () => {
    expect(await render(await checkout())).toMatchObject(withoutToken);
  });

  it('when init searches', async () => {
    const renderer = new Renderer(await checkout(), process.env, signal);
    expect(await renderer.chart({ paths: ['.'] } as unknown as FoundSetup)).toMatchObject(
      withoutToken,
    );
  });

  it('through a link to the root', async () => {
    const root = await checkout({
      'app/Chart.yaml': chartFile('app'),
      'app/.helmignore': 'files/up/app\n',
      'app/files/other.txt': '',
      '.git/config': '# token\n',
      'app/templates/map.yaml': printing('files/up/'),
    });
    execFileSync('git', ['init', '-q', root]);
    await symlink('../..', join(root, 'app/files/up'));
    expect(await render(join(root, 'app'))).toMatchObject(withoutToken);
  });

  it('as a dependency, which is refused where Helm would read it in place', async () => {
    const root = await checkout({ 'app/values.yaml': '{}' });
    const dependingOn = async (path: string) => {
      const dependency = `dependencies: [{name: cache, version: 1.0.0, repository: "file://${path}"}]`;
      await writeFile(join(root, 'app/Chart.yaml'), chartFile('app') + dependency);
      return render(join(root, 'app'));
    };
    expect(await dependingOn('..')).toMatchObject(withoutToken);
    await expect(dependingOn(root)).rejects.toThrow('includes .git');
  });

  it('in a kustomization, where a loop of links is refused', async () => {
    const root = await checkout({
      'kustomization.yaml': 'helmGlobals: {chartHome: ..}\nhelmCharts: [{name: repo}]\n',
      'app/kustomization.yaml':
        'helmGlobals: {chartHome: ../..}\nhelmCharts: [{name: repo, valuesFile: values.yaml}]\n',
      'app/values.yaml': '{}',
    });
    expect(await loadManifests(root)).toMatchObject(withoutToken);
    expect(await loadManifests(join(root, 'app'))).toMatchObject(withoutToken);
    await symlink('.', join(root, 'again'));
    await expect(loadManifests(join(root, 'app'))).rejects.toThrow('reaches a folder twice');
  });

  it("and so does a kustomization's generator at the root", async () => {
    const generating = async (file: string) =>
      loadManifests(
        await checkout({
          'kustomization.yaml': `configMapGenerator: [{name: a, files: [${file}]}]`,
        }),
      );
    expect(await generating('own.txt')).toMatchObject([{ data: { 'own.txt': 'own' } }]);
    await expect(generating('.git/config')).rejects.toThrow('.git/config leads outside');
  });
});

describe.runIf(hasPrograms).each([
  ['lint', (flags: PlanSource) => lint(null, flags)],
  ['plan', (flags: PlanSource) => planCommand({ planPath: null, flags, json: true }, signal)],
])('%s', (_name, command) => {
  const server = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis}
spec:
  serviceName: redis
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec: {containers: [{name: redis, image: "redis:7", ports: [{containerPort: 6379}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec: {selector: {app: redis}, ports: [{port: 6379}]}
`;
  const strict = { required: ['marker'] };
  async function withSchema(schema: object) {
    vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    const chart = await folderOf({
      'Chart.yaml': chartFile('cache'),
      'templates/all.yaml': server,
      'values.schema.json': JSON.stringify(schema),
    });
    return command(readPlanOptions([{ id: 'chart', label: '--chart', texts: [chart] }]));
  }

  it("does not follow a schema's reference to a URL or a file", async () => {
    const asked = vi.fn();
    const web = createServer((_request, response) => {
      asked();
      response.end(JSON.stringify(strict));
    });
    await new Promise<void>((resolve) => web.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void web.close());
    await withSchema({ $ref: `http://127.0.0.1:${(web.address() as AddressInfo).port}/s.json` });
    expect(asked).not.toHaveBeenCalled();
    const outside = await folderOf({ 's.json': JSON.stringify(strict) });
    await withSchema({ $ref: `file://${outside}/s.json` });
  });

  it('still checks the values against a schema without one', async () => {
    await expect(withSchema(strict)).rejects.toThrow('marker');
  });
});
