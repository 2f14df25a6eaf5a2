import { expect, onTestFinished, test, vi } from 'vitest';
import * as opening from '../../../../src/run/setup/open-provider.ts';
import { shareProvider } from '../../../../src/trials/jobs/shared-provider.ts';
import { calmContext, passed } from './scripted-jobs.ts';

const object = (kind, name) => ({ apiVersion: 'v1', kind, metadata: { name } });
const standard = object('StorageClass', 'standard');

/** What happens to the clusters of these runs. Each cluster has `standard` from its start. */
async function clustersOf(...runs) {
  const log = [];
  const lent = { list: async () => [standard], dispose: async () => {} };
  const spy = vi
    .spyOn(opening, 'openProvider')
    .mockImplementation(async (_, _plan, _run, { undo }) => {
      log.push(`create in ${undo}`);
      return { lend: async () => lent, dispose: async () => log.push('delete') };
    });
  onTestFinished(() => spy.mockRestore());
  const shared = shareProvider('rjob', 'shared');
  for (const { keep = 'never', objects = [], nodes = 1, ...more } of runs) {
    const context = { ...calmContext, undo: 'own', namespace: 'default', applied: objects };
    await shared.open(
      'kind',
      { ...passed.plan, keep, provider: { ...passed.plan.provider, nodes } },
      { say() {} },
      { ...context, needs: { objects }, ...more },
    );
  }
  await shared.dispose();
  return log.join(', ');
}

const once = 'create in shared, delete';

test.each([
  ['has an object that emptying deletes', { objects: [object('StorageClass', 'fast')] }, {}],
  [
    'overwrites an object that the second declares too',
    { objects: [standard] },
    { objects: [standard] },
  ],
  ['has a single worker', { nodes: 2 }, {}],
  ['loads more images', { clientImages: ['go'] }, {}],
])('two runs share a cluster if the first %s', async (_, first, second) => {
  expect(await clustersOf(first, second)).toBe(once);
});

test.each([
  ['an overwritten object', { objects: [standard] }, {}],
  [
    'an overwritten object that only its rollout has',
    { objects: [standard] },
    { applied: [standard] },
  ],
  ['files on a node', { released: [object('PersistentVolume', 'data')] }, {}],
  ['too many workers', { nodes: 7 }, {}],
  ['too few workers', {}, { nodes: 2 }],
  ['another namespace', {}, { namespace: 'shop' }],
  ['a missing image', {}, { clientImages: ['go'] }],
  ['a network that is unfit for policies', {}, { objects: [object('NetworkPolicy', 'kv')] }],
])('a run that would meet %s gets a new cluster', async (_, first, second) => {
  expect(await clustersOf(first, second)).toBe(`${once}, ${once}`);
});

test('a run that may be kept has its own cluster and journal', async () => {
  expect(await clustersOf({}, { keep: 'on-failure' })).toBe(`${once}, create in own`);
});
