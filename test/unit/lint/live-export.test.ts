import { expect, test } from 'vitest';
import { lint } from '../../../src/lint/lint.ts';
import { folderWith, object, workload } from '../cli/searched-repository.ts';

const owned = (name: string, kind: string) =>
  `${name}, ownerReferences: [{apiVersion: apps/v1, kind: ${kind}, name: store, uid: a}]`;
const pod = (kind: string) =>
  object('Pod', owned('store-0', kind), 'spec: {containers: [{name: main, image: redis}]}');
const linted = (text: string) =>
  lint(null, { values: { manifests: folderWith({ 'all.yaml': text }) }, origins: {} });

test.each([
  ['a workload in the input', workload('store') + pod('StatefulSet'), 'StatefulSet store'],
  ['a workload outside it', pod('StatefulSet'), 'Pod store-0'],
  [
    "an operator's resource",
    object('Cache', 'store', '', 'example.com/v1') + pod('Cache'),
    'Pod store-0',
  ],
])('a server whose pod belongs to %s is read once', async (_, text, name) => {
  expect((await linted(text)).servers).toMatchObject([{ workload: name }]);
});

test('a ConfigMap that a workload owns is still read', async () => {
  const redis = workload('store', 'image: redis\nenvFrom: [{configMapRef: {name: settings}}]');
  const { notes } = await linted(redis + object('ConfigMap', owned('settings', 'StatefulSet')));
  expect(notes).toBeUndefined();
});
