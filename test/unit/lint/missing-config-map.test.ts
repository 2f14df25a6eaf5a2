import { expect, test } from 'vitest';
import { lint } from '../../../src/lint/lint.ts';
import { folderWith, object, workload } from '../cli/searched-repository.ts';

const redis = workload(
  'store',
  'image: redis:8.0\nvolumeMounts: [{name: c, mountPath: /conf}]',
  'volumes: [{name: c, configMap: {name: settings}}]',
);

async function notesFor(text: string) {
  const manifests = folderWith({ 'all.yaml': text });
  return (await lint(null, { values: { manifests }, origins: {} })).notes;
}

test('a required ConfigMap that nothing creates is named', async () => {
  expect(await notesFor(redis)).toEqual([
    expect.stringContaining('StatefulSet store: needs ConfigMap settings'),
  ]);
});

test('one that the manifests have is not', async () => {
  expect(await notesFor(redis + object('ConfigMap', 'settings'))).toBeUndefined();
});
