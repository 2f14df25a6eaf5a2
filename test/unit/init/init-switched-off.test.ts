import { expect, test, vi } from 'vitest';
import { chart, repository } from './init-repository.ts';

const shop = {
  'shop/Chart.yaml': chart('shop', 'dependencies: [{name: redis, condition: cache.enabled}]'),
  'shop/values.yaml': 'cache: {enabled: false}',
  'shop/charts/redis/Chart.yaml': chart('redis'),
};
const store = { 'store/Chart.yaml': chart('valkey') };
const values = { 'redis-ha/values.yaml': 'sentinel: {enabled: true}' };
const offer = '--chart shop --set cache.enabled=true  # its Redis is switched off';
const listed = 'redis-ha/values.yaml: these values name no chart';

test.each([[[]], [['--all']], [['--chart', 'shop']]])(
  'init %j writes nothing for a Redis that is switched off',
  async (flags) => {
    expect(await repository(shop).refusal(...flags)).toContain(offer);
  },
);

test('--all plans only the Redis that is on, and names the other', async () => {
  const { plans, setup, output } = await repository({ ...shop, ...store }).written('--all');
  expect(plans).toHaveLength(1);
  expect(setup.chart).toBe('store');
  expect(output).toContain(offer);
});

test('a yes on the terminal switches it on', async () => {
  const ask = vi.fn(async (_question: string) => true);
  expect((await repository(shop, {}, ask).written()).setup.set).toEqual(['cache.enabled=true']);
  expect(ask).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('switched off in shop'));
});

test.each([false, null])('the answer %s does not', async (answer) => {
  expect(await repository(shop, {}, async () => answer).refusal()).toContain(offer);
});

test('values that the user gives get no switch', async () => {
  const { written } = repository({ ...shop, 'mine.yaml': 'replicas: 2' });
  const { setup } = await written('--chart', 'shop', '--values', 'mine.yaml');
  expect(setup).not.toHaveProperty('set');
});

test('no other --set reaches the plan or the output', async () => {
  const text = await repository(shop).refusal('--chart', 'shop', '--set', 'cache.password=Zq81x');
  expect(text).toContain('init takes only the values that it prints');
  expect(text).not.toContain('Zq81x');
});

test("a Redis chart's values are listed beside any set-up", async () => {
  expect(await repository({ ...shop, ...values }).refusal()).toContain(listed);
  expect((await repository({ ...store, ...values }).written()).output).toContain(listed);
});

test('values that a chart in the repository uses are not said to name none', async () => {
  const site = { 'store/envs/prod/values.yaml': 'image: valkey/valkey:9' };
  const { output } = await repository({ ...store, ...site }).written();
  expect(output).toContain('store/envs/prod/values.yaml');
  expect(output).not.toContain('name no chart');
});
