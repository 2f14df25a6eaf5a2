import { existsSync } from 'node:fs';
import { chmod, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import { chooseRelease, findReleases } from '../../../../src/source/gitops/find-releases.ts';
import { helmfileEnvironments } from '../../../../src/source/gitops/helmfile.ts';
import { Repository } from '../../../../src/source/gitops/repository.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { checkoutOf, problemsOf, releaseOf, releasesOf } from './repository-files.ts';

const helmfile = (more: object) => ({
  repositories: [{ name: 'charts', url: 'https://charts.invalid' }],
  releases: [{ name: 'store', chart: 'charts/cache', version: '1.2.3', ...more }],
});

describe('a plain Helmfile', () => {
  test('gives the chart, and its values in their order with set last', async () => {
    const release = await releaseOf({
      'deploy/values.yaml': '{a: file, b: file, c: file}',
      'deploy/helmfile.yaml': helmfile({
        values: ['values.yaml', { b: 'inline', c: 'inline' }],
        set: [{ name: 'c', value: 'x,y' }],
      }),
    });
    expect(release.values).toEqual({ a: 'file', b: 'inline', c: 'x,y' });
    expect(release).toMatchObject({
      chart: { chart: 'cache', repo: 'https://charts.invalid', chartVersion: '1.2.3' },
      inputs: ['deploy/helmfile.yaml', 'deploy/values.yaml'],
    });
  });

  test('takes the version of a range from its lock, unless that has none or several', async () => {
    const locked = (...versions: string[]) =>
      releaseOf({
        'helmfile.yaml': helmfile({ version: '~1.0' }),
        'helmfile.lock': { dependencies: versions.map((version) => ({ name: 'cache', version })) },
      });
    expect(await locked('1.0.7')).toMatchObject({
      chartVersion: '1.0.7',
      inputs: ['helmfile.yaml', 'helmfile.lock'],
      problems: [],
    });
    expect(problemsOf(await locked())[0]).toContain('chartVersion: helmfile.lock has no version');
    expect(problemsOf(await locked('1.0.7', '1.0.8'))[0]).toContain('versions 1.0.7, 1.0.8');
    expect(await locked('2.0.0', '1.0.7')).toMatchObject({ chartVersion: '1.0.7', problems: [] });
  });

  test.each([
    ['^20.0.0', 'cache', true, null],
    ['^20.0.0', 'team/cache', true, null],
    ['^20.0.0', 'cache', false, 'has no version'],
    ['^21.0.0', 'cache', true, 'at 20.1.0, outside the range ^21.0.0'],
    ['>= 20, < 21', 'cache', true, null],
    ['>= 19, < 20', 'cache', true, 'outside the range'],
    ['!=19.0.0', 'cache', true, null],
    [undefined, 'cache', true, null],
  ])('compares the range %s with the lock of %s (OCI: %s)', async (version, name, oci, problem) => {
    const release = await releaseOf({
      'helmfile.yaml': {
        ...helmfile({ chart: 'charts/team/cache', version }),
        repositories: [{ name: 'charts', url: `${oci ? '' : 'https://'}charts.invalid`, oci }],
      },
      'helmfile.lock': { dependencies: [{ name, version: '20.1.0' }] },
    });
    if (problem) expect(problemsOf(release)[0]).toContain(problem);
    else expect(release).toMatchObject({ chartVersion: '20.1.0', problems: [] });
  });

  test('gives its namespace and defaults to each release', async () => {
    const top = { namespace: 'shop', helmDefaults: { skipSchemaValidation: true } };
    const release = await releaseOf({
      'helmfile.yaml': { ...top, ...helmfile({ namespace: 'own' }) },
    });
    expect(release).toMatchObject({ namespace: 'shop', skipsSchema: true });
  });

  test('has no release that is not installed', async () => {
    expect(await releasesOf({ 'helmfile.yaml': helmfile({ installed: false }) })).toEqual([]);
  });

  test('leaves a reference to a secret store unknown', async () => {
    const values = [{ password: 'ref+vault://store/word' }];
    const { unknowns } = await releaseOf({ 'helmfile.yaml': helmfile({ values }) });
    expect(unknowns).toMatchObject([{ why: 'it is a reference to a secret store' }]);
  });

  test.each<[string, object]>([
    ['a values file', { values: ['../outside.yaml'] }],
    ['a linked values file', { values: ['link.yaml'] }],
    ['a glob', { values: ['l*.yaml'] }],
    ['the file of a set', { set: [{ name: 'text', file: 'link.yaml' }] }],
    ['a chart', { chart: '../cache' }],
  ])('does not read %s outside the repository', async (_, more) => {
    const files = { 'link.yaml': '->../outside.yaml', 'helmfile.yaml': helmfile(more) };
    const release = await releaseOf(files);
    expect(release.values).toEqual({});
    expect(problemsOf(release)).toEqual([expect.stringContaining('is outside the repository')]);
  });
});

describe('a templated Helmfile', () => {
  const file = 'helmfile.yaml.gotmpl';

  /** With a program `helmfile` that notes its start and prints one release. */
  async function templated() {
    const built = `---\n#  Source: ${file}\n\n${JSON.stringify(helmfile({ version: '4.5.6' }))}`;
    const root = await checkoutOf({
      [file]: 'releases:\n  - name: store\n    version: {{ env "VERSION" }}\n',
      'bin/helmfile': `#!/bin/sh\necho "$@" > "$0.started"\nprintf '%s\\n' '${built}'\n`,
    });
    await chmod(join(root, 'bin/helmfile'), 0o755);
    const choose = (runHelmfile: boolean, PATH = join(root, 'bin')) =>
      chooseRelease(
        { path: join(root, file), namespace: 'default', runHelmfile, helmfileEnvironment: 'live' },
        { env: { PATH }, signal: new AbortController().signal },
      );
    return { root, choose, hasStarted: () => existsSync(join(root, 'bin/helmfile.started')) };
  }

  test('is evaluated by helmfile only with permission', async () => {
    const { root, choose, hasStarted } = await templated();
    expect(findReleases(root, [file])).toMatchObject([{ name: null, line: 3 }]);
    await expect(choose(false)).rejects.toThrow(/gotmpl:3:1: only helmfile .*--run-helmfile/);
    expect(hasStarted()).toBe(false);
    expect((await choose(true)).release).toMatchObject({ chartVersion: '4.5.6', line: 2 });
    expect(hasStarted()).toBe(true);
  });

  test('is evaluated for the chosen environment', async () => {
    const { root, choose } = await templated();
    expect((await choose(true)).release.remarks[0]).toContain('for the environment live');
    expect(await readFile(join(root, 'bin/helmfile.started'), 'utf8')).toContain(
      '--environment=live',
    );
  });

  test('names its environments and those of its bases', async () => {
    const root = await checkoutOf({
      'base.yaml': 'environments: {trial: {}}\n',
      [file]:
        'bases:\n- base.yaml\n---\nenvironments:\n  live:\n    values:\n      - {{ env "A" }}\n  local:\nreleases: []\n',
    });
    expect(helmfileEnvironments(new Repository(root), file)).toEqual(['trial', 'live', 'local']);
  });

  test('blames the network when helmfile crashes in a download', async () => {
    const { root, choose } = await templated();
    await writeFile(
      join(root, 'bin/helmfile'),
      '#!/bin/sh\necho pkg/remote.HttpFileExists >&2\nexit 2\n',
    );
    await expect(choose(true)).rejects.toThrow('cannot reach the address');
  });

  test('needs helmfile on PATH', async () => {
    const { root, choose } = await templated();
    await expect(choose(true, root)).rejects.toThrow(InfrastructureError);
  });

  test('cannot be permitted by a plan file', async () => {
    const text = `setup: {chart: ${file}, runHelmfile: true}\n`;
    const root = await checkoutOf({ 'plan.yaml': text });
    await expect(
      planFrom(join(root, 'plan.yaml'), { values: {}, origins: {} }, 'auto'),
    ).rejects.toThrow('a file of the repository cannot allow that');
  });
});
