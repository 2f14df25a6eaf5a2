import { expect, test } from 'vitest';
import { cluster, drafted } from './drafted.ts';

test.each([
  [{ minAvailable: 2 }, { maxUnavailable: 1 }],
  [{ minAvailable: '50%' }, { maxUnavailable: 1 }],
  [{ maxUnavailable: 3 }, { maxUnavailable: 1 }],
  [{ minAvailable: 5 }, { minAvailable: 5 }],
])('a budget of six pods with %j ends with %j', async (given, expected) => {
  const selector = { matchLabels: { app: 'store' } };
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'store' },
    spec: { ...given, selector },
  };
  const { source } = await drafted(
    { 'a.yaml': cluster, 'b.json': JSON.stringify(budget) },
    '.',
  ).patch();
  expect(source.objects.filter(({ kind }) => kind === budget.kind)).toEqual([
    { ...budget, spec: { ...expected, selector } },
  ]);
});
