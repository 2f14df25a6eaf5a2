import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';

const spec = { volumes: null, nodeSelector: { a: null }, containers: [{ name: 'c', env: null }] };
const specIn = (apiVersion: string) =>
  parseManifests(JSON.stringify({ apiVersion, kind: 'Pod', metadata: { name: 'p' }, spec }), 'f')[0]
    ?.spec;

test('a field without a value is not given, however deep; a label without one is', () => {
  expect(specIn('v1')).toStrictEqual({ nodeSelector: { a: null }, containers: [{ name: 'c' }] });
});

test('a custom resource stays as it is written', () => {
  expect(specIn('example.com/v1')).toStrictEqual(spec);
});
