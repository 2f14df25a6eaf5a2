import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inputLimits } from '../../../../src/model/input-limits.ts';
import { loadManifests } from '../../../../src/source/render/manifests.ts';
import { type Files, folderWith, object, workload } from '../../cli/searched-repository.ts';
import { repository } from '../../init/init-repository.ts';

/**
 * Goal: kustomize never starts on a local file beyond our limits.
 * Method: a script in its place, which leaves a marker file.
 */
const kustomize = `#!/bin/sh\n: > "$0.ran"\necho '${object('ConfigMap', 'built')}'\n`;
const levels = [1, 2, 3, 4, 5, 6, 7].map((n) => `a${n}: &a${n} [${Array(9).fill(`*a${n - 1}`)}]`);
const nested = `{a0: &a0 x, ${levels.join(', ')}}`;
const inline = JSON.stringify(nested);
const transformer = (field: string) => object('PatchTransformer', 't', field, 'builtin');

function build(kustomization: string, files: Files = {}) {
  const root = folderWith({
    'over/kustomization.yaml': kustomization,
    'over/big.yaml': nested,
    ...files,
  });
  const PATH = folderWith({ kustomize });
  return {
    built: loadManifests(join(root, 'over'), { env: { PATH } }),
    hasRun: () => existsSync(join(PATH, 'kustomize.ran')),
  };
}

// biome-ignore format: one case in each line
test.each<[string, string, Files?]>([
  ['resources: [big.yaml]', 'over/big.yaml:1:'],
  ['Resources: [big.yaml]', 'over/big.yaml:1:'],
  ['bases: [../a]', 'b/big.yaml:1:', { 'a/kustomization.yaml': 'components: [../b]', 'b/Kustomization': 'patches: [{path: big.yaml}]', 'b/big.yaml': nested }],
  ['patchesStrategicMerge: [big.yaml]', 'over/big.yaml:1:'],
  ['patchesJson6902: [{path: big.yaml}]', 'over/big.yaml:1:'],
  ['helmCharts: [{name: a, valuesFile: big.yaml}]', 'over/big.yaml:1:'],
  ['transformers: [t.yaml]', 'over/big.yaml:1:', { 'over/t.yaml': transformer('path: big.yaml') }],
  [`patches: [{patch: ${inline}}]`, 'over/kustomization.yaml: in its inline YAML'],
  [`metadata: ${nested}`, 'over/kustomization.yaml:1:'],
  ['resources: [long.yaml]', 'over/long.yaml: it is larger', { 'over/long.yaml': '#'.repeat(inputLimits.fileBytes + 1) }],
])('refuses a file beyond a limit before the build (%#)', async (kustomization, place, files) => {
  const { built, hasRun } = build(kustomization, files);
  await expect(built).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringMatching(new RegExp(`${place}.*limit of`)),
  });
  expect(hasRun()).toBe(false);
});

// biome-ignore format: one case in each line
test.each<[string, string, Files?]>([
  ['a few aliases', 'resources: [a.yaml]', { 'over/a.yaml': 'a: &a [x]\nb: *a' }],
  ["a generator's data", 'configMapGenerator: [{name: a, files: [big.yaml]}]'],
  ['a schema', 'openapi: {path: big.yaml}'],
  ["a resource's field that looks like a patch", 'resources: [a.yaml]', { 'over/a.yaml': object('A', 'a', 'path: big.yaml') }],
  ['mistakes', 'resources: [a.yaml, missing.yaml, ., "https://git.invalid/a"]', { 'over/a.yaml': 'a: [' }],
])('leaves %s to kustomize', async (_, kustomization, files) => {
  const { built, hasRun } = build(kustomization, files);
  expect(await built).toMatchObject([{ metadata: { name: 'built' } }]);
  expect(hasRun()).toBe(true);
});

test.each([[[]], [['--manifests', 'k8s']]])('init %j builds and writes nothing', async (flags) => {
  const files = {
    'k8s/kustomization.yaml': 'namespace: a\nresources: [kv.yaml, big.yaml]',
    'k8s/kv.yaml': workload('kv'),
    'k8s/big.yaml': nested,
  };
  const { refusal } = repository(files, { kustomize });
  expect(await refusal(...flags)).toMatch(/k8s\/big\.yaml:1:.*limit of/);
  expect(existsSync(join(`${process.env.PATH}`, 'kustomize.ran'))).toBe(false);
});
