import { truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkValues, passwordsIn } from '../../../../src/kube/helm/chart-values.ts';
import { readPodPatch } from '../../../../src/kube/own-pods/read-pod-patch.ts';
import { inputLimits } from '../../../../src/model/input-limits.ts';
import { isReleaseFile } from '../../../../src/model/release-file.ts';
import { parsePlan } from '../../../../src/plan/parse.ts';
import { chooseRelease, findReleases } from '../../../../src/source/gitops/find-releases.ts';
import { outsideReference } from '../../../../src/source/render/outside-references.ts';
import { checkoutOf, problemsOf, releaseOf } from './repository-files.ts';

const helmfile = (more: string) => `releases:\n  - name: store\n    chart: a/b\n    ${more}\n`;

test.each<[string, (text: string) => Buffer]>([
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-16LE', (text) => Buffer.from(text, 'utf16le')],
  ['UTF-16BE', (text) => Buffer.from(text, 'utf16le').swap16()],
])('files in %s with a byte order mark are read as clean ones', async (_, encode) => {
  const root = await checkoutOf({});
  const save = async (name: string, text: string) => {
    await writeFile(join(root, name), encode(`\ufeff${text}`));
    return join(root, name);
  };
  const values = await save('values.yaml', 'password: wörd\n');
  expect(await passwordsIn({ values: [values] })).toEqual(['wörd']);
  expect(isReleaseFile(await save('helmfile.YAML', helmfile('values: [values.yaml]')))).toBe(true);
  expect(findReleases(root, ['helmfile.YAML'])).toMatchObject([{ values: { password: 'wörd' } }]);
  const patch = await readPodPatch(await save('patch.yaml', 'spec: {priorityClassName: low}'));
  expect(patch.spec).toEqual({ priorityClassName: 'low' });
  await save('kustomization.yaml', 'resources: [../cache]');
  expect(await outsideReference(root, { manifests: '.' })).toContain('leads outside');
});

test('a plan may have merge keys', () => {
  const { values } = parsePlan('setup: {<<: {chart: a, onlyRedis: true}, chart: b}', 'plan.yaml');
  expect(values).toEqual({ chart: 'b', onlyRedis: true });
});

describe('a refusal names the limit', () => {
  test('of a release or a values file, also an optional one', async () => {
    const root = await checkoutOf({
      'large.yaml': '',
      'helmfile.yaml': `missingFileHandler: Warn\n${helmfile('values: [large.yaml]')}`,
    });
    const path = join(root, 'large.yaml');
    await truncate(path, inputLimits.fileBytes + 1);
    const search = { env: {}, signal: new AbortController().signal };
    await expect(chooseRelease({ path, namespace: 'default' }, search)).rejects.toThrow('16 MiB');
    await expect(checkValues({ values: [path] })).rejects.toThrow('16 MiB');
    expect(findReleases(root, ['helmfile.yaml']).flatMap(problemsOf)[0]).toContain('16 MiB');
  });

  test('of nested values and of the name in a set', async () => {
    const name = `${'a.'.repeat(20_000)}a`;
    await expect(checkValues({ set: [`${name}=1`] })).rejects.toThrow('limit of 200 levels');
    for (const more of [`set: [{name: ${name}, value: 1}]`, 'values: [deep.yaml]']) {
      const files = { 'helmfile.yaml': helmfile(more), 'deep.yaml': '{a: '.repeat(300) };
      expect(problemsOf(await releaseOf(files))[0]).toContain('limit of 200 levels');
    }
  });
});
