import { expect, test, vi } from 'vitest';
import { objectOf, watchedPods } from './watched-pods.ts';

const pod = objectOf('Pod', 'p', '1');
const slice = objectOf('EndpointSlice', 's', '2');

test.each([
  ['the same versions in another order', [objectOf('Pod', 'q', '3'), pod, slice], true],
  ['a pod with the same state and a new version', [pod, objectOf('Pod', 'q', '4'), slice], false],
  ['a replaced pod', [pod, objectOf('Pod', 'r', '3'), slice], false],
  ['a pod less', [pod, slice], false],
  [
    'a new version of a slice',
    [pod, objectOf('Pod', 'q', '3'), objectOf('EndpointSlice', 's', '4')],
    false,
  ],
])('a list with %s is marked accordingly', async (_, objects, isUnchanged) => {
  await using watched = watchedPods([pod, objectOf('Pod', 'q', '3'), slice]);
  await vi.waitUntil(() => watched.lists().length > 0, { timeout: 30_000, interval: 1 });
  const next = watched.lists().length;
  watched.cluster.objects = objects;
  await watched.context.state.listPodsBeforeFault?.();
  expect('unchangedUntilUs' in watched.lists()[next]).toBe(isUnchanged);
  expect(watched.lists()[0]).not.toHaveProperty('unchangedUntilUs');
});

test('pods without a version are never unchanged, and a fault gets a list of its own', async () => {
  await using watched = watchedPods([objectOf('Pod', 'p')]);
  await watched.context.state.listPodsBeforeFault?.();
  await watched.context.state.listPodsBeforeFault?.();
  expect(watched.lists().filter((list) => list.beforeFault)).toHaveLength(2);
  expect(watched.lists().filter((list) => 'unchangedUntilUs' in list)).toEqual([]);
});
