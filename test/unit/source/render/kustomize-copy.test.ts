import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { loadManifests } from '../../../../src/source/render/manifests.ts';
import { configMap, folderOf } from '../../kube/manifest-files.ts';
import { checkoutOf, encrypted, type Files } from '../gitops/repository-files.ts';

const hasKustomize = (await findOnPath('kustomize', process.env)) !== null;
if (!hasKustomize) console.log('skipped: kustomize is not on PATH');
const hasHelm = (await findOnPath('helm', process.env)) !== null;

async function overlay(fields: object, more: Files = {}): Promise<string> {
  const kustomization = { resources: ['../shared.yaml'], ...fields };
  const files = { 'shared.yaml': configMap('shared'), 'live/kustomization.yaml': kustomization };
  return join(await checkoutOf({ ...files, ...more }), 'live');
}

const generating = (...files: string[]) => ({
  configMapGenerator: [{ name: 'made', files, literals: ['text=../redis.conf'] }],
});

describe.skipIf(!hasKustomize)(
  'a kustomization with a file above itself',
  { timeout: 60_000 },
  () => {
    test('is built, also through links and in a base, and its folder stays as it is', async () => {
      const folder = await overlay(
        { resources: ['../linked'], ...generating('../redis.conf', 'key=../redis.conf', 'link') },
        {
          'redis.conf': 'port 1',
          'live/link': '->../redis.conf',
          linked: '->deep/base',
          'deep/base/kustomization.yaml': { resources: ['../../shared.yaml'] },
        },
      );
      const before = await readdir(folder);
      expect(await loadManifests(folder)).toMatchObject([
        { data: { 'redis.conf': 'port 1', key: 'port 1', link: 'port 1', text: '../redis.conf' } },
        { metadata: { name: 'shared' } },
      ]);
      expect(await readdir(folder)).toEqual(before);
    });

    test.skipIf(!hasHelm)('renders a chart from a home inside the repository only', async () => {
      const from = (chartHome: string) =>
        overlay(
          { resources: [], helmGlobals: { chartHome }, helmCharts: [{ name: 'cache' }] },
          {
            'charts/cache/Chart.yaml': { apiVersion: 'v2', name: 'cache', version: '1.0.0' },
            'charts/cache/values.yaml': { name: 'usual' },
            'charts/cache/templates/all.yaml': configMap('{{ .Values.name }}'),
            '../cache/values.yaml': { name: 'outside' },
          },
        ).then((folder) => loadManifests(folder));
      expect(await from('../charts')).toMatchObject([{ metadata: { name: 'usual' } }]);
      await expect(from('../..')).rejects.toThrow('leads outside the repository');
    });

    test.each(['../../outside.yaml', 'link', '../.git/config'])('cannot read %s', async (file) => {
      const folder = await overlay(generating(file), { 'live/link': '->../../outside.yaml' });
      await expect(loadManifests(folder)).rejects.toThrow('leads outside the repository');
    });

    test("keeps kustomize's restriction for fields that are not rewritten", async () => {
      const files = [join(await folderOf({ word: 'hidden' }), 'word')];
      const plugin = {
        apiVersion: 'builtin',
        kind: 'ConfigMapGenerator',
        metadata: { name: 'a' },
        files,
      };
      const folder = await overlay({ generators: ['plugin.yaml'] }, { 'live/plugin.yaml': plugin });
      await expect(loadManifests(folder)).rejects.toThrow(
        /word' is not in or below '\S+repo\/live'/,
      );
    });

    test('cannot reach a base beside its copy', async () => {
      const beside = await folderOf({
        'kustomization.yaml': 'configMapGenerator: [{name: other}]',
      });
      // The inner checkout is deeper than its copy, so only the copy has that base beside it.
      const outer = await checkoutOf({
        'deep/inner/.git/HEAD': '',
        'deep/inner/shared.yaml': configMap('shared'),
        'deep/inner/live/kustomization.yaml': {
          resources: ['../shared.yaml', `../../../../${basename(beside)}`],
        },
      });
      const folder = join(outer, 'deep/inner/live');
      await expect(loadManifests(folder)).rejects.toThrow('leads outside the repository');
    });

    test('names the encrypted namesake of a missing file', async () => {
      const folder = await overlay(generating('values.yaml'), {
        'live/values.enc.yaml': { password: encrypted },
      });
      await expect(loadManifests(folder)).rejects.toThrow(
        'live/values.yaml is missing. values.enc.yaml beside it is encrypted',
      );
    });
  },
);
