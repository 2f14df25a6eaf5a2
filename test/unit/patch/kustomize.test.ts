import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { loadManifests } from '../../../src/source/render/manifests.ts';
import { drafted, server, serverWithClaim } from './drafted.ts';

const program =
  (await findOnPath('kustomize', process.env)) ?? (await findOnPath('kubectl', process.env));
const overlay = 'namespace: shop\nnamePrefix: prod-\nresources:\n- ../base\n';
const alone = {
  'base/kustomization.yaml': 'resources: [store.yaml]\n',
  'base/store.yaml': serverWithClaim,
  'prod/kustomization.yaml': overlay,
};
const shared = { ...alone, 'dev/kustomization.yaml': 'resources: [../base]\n' };
const patched = {
  'prod/kustomization.yaml': `${overlay}patches:\n- path: own.yaml\n`,
  'prod/own.yaml': server,
};
const generated = {
  'base/kustomization.yaml':
    'resources: [store.yaml]\nconfigMapGenerator: [{ name: conf, files: [redis.conf] }]\n',
  'base/redis.conf': 'save ""\nappendonly no\n',
  'base/store.yaml': serverWithClaim
    .replace(/args: .*/, 'args: [/conf/redis.conf]')
    .replace('Mounts: [', '$&{ name: conf, mountPath: /conf }, ')
    .replace('volumes: [', '$&{ name: conf, configMap: { name: conf } }, '),
};
const noClaim = { 'base/store.yaml': server.replace('"no"', '"yes"') };
const newPatch = ['prod/kustomization.yaml', 'prod/store-deployment-json-patch.yaml'];

describe.skipIf(program === null)('a kustomization', () => {
  const targeting = `${overlay}patches:
- target: { kind: Deployment }
  patch: '[{ "op": "replace", "path": "/spec/template/spec/containers/0/args/1", "value": "77" }]'
`;

  test.each([
    ['prod', 'StatefulSet'],
    ['base', 'Deployment'],
  ])('keeps a patch for Deployments in force when %s is corrected', async (path, kind) => {
    const { root, patch } = drafted(
      { ...alone, ...noClaim, 'prod/kustomization.yaml': targeting },
      path,
    );
    expect((await patch()).diff).toContain('mountPath: /data');
    const objects = await loadManifests(join(root, 'prod'));
    expect(JSON.stringify(objects.find((one) => one.kind === kind))).toContain('"77"');
  });

  test.each([
    [
      'another overlay of its base',
      shared,
      ['leaves the shared base as it is, so a defect there stays in dev'],
    ],
    [
      'no overlay that builds on it',
      { ...alone, 'dev/kustomization.yaml': 'resources: [../prod]\n' },
      [],
    ],
    [
      'no overlay of another base',
      { ...alone, 'dev/kustomization.yaml': 'resources: [../web]\n' },
      [],
    ],
  ])('names %s as keeping the defect', async (_, files, expected) => {
    expect((await drafted(files, 'prod').patch()).changes[0]?.sideEffects).toEqual(expected);
  });

  test.each([
    ['a base of its own', alone, ['base/store.yaml']],
    ['a shared base', shared, newPatch],
    ['a patch that holds the field', { ...alone, ...patched }, ['prod/own.yaml']],
    ['a generated ConfigMap', { ...alone, ...generated }, ['base/redis.conf']],
    ['a shared generated ConfigMap', { ...shared, ...generated }, newPatch],
    ['no claim in its own base', { ...alone, ...noClaim }, ['base/store.yaml']],
    [
      'no claim in a shared base',
      { ...shared, ...noClaim },
      ['prod/kustomization.yaml', 'prod/store-statefulset-patch.yaml'],
    ],
  ])('with %s is cured in these files', async (_, files, expected) => {
    const { findings, patch } = drafted(files, 'prod');
    const result = await patch();
    expect(result.files).toEqual(expected);
    expect(JSON.stringify(result.source.objects)).not.toContain('prod-prod');
    expect(await findings()).toMatchObject([{ id: 'no-memory-request' }]);
  });
});
