import { expect, test } from 'vitest';
import { textOf, workload } from '../source/select/objects.ts';
import { pullRequest, redis } from './pull-request.ts';

/** Goal: the required check never hides what `exclude` leaves out. Method: pull requests with given reports. */

const plan = (more: string) => ({ 'plan.yaml': `setup: {manifests: deploy${more}}\n` });
const excluding = ', exclude: [Deployment/labeller]';
const labeller = (image: string) => ({
  'deploy/labeller.yaml': textOf([
    workload('Deployment', 'labeller', {
      container: { image, envFrom: [{ configMapRef: { name: 'labels' } }] },
    }),
  ]),
});
const labels = (value: string) => ({
  'deploy/labels.yaml': `{apiVersion: v1, kind: ConfigMap, metadata: {name: labels}, data: {A: ${value}}}`,
});
const bare = { ...plan(''), 'deploy/redis.yaml': redis, ...labels('a') };
const whole = { ...bare, ...labeller('example/labeller:1') };
const tuned = { 'deploy/redis.yaml': redis.replace('appendonly no', 'hz 20') };
const edited = 'Deployment/labeller or an object that it uses changes';
const weaker = 'because it changes setup.exclude';

test.each([
  ['the workload', '', labeller('example/labeller:2'), true],
  ['the workload, with only-redis', ', onlyRedis: true', labeller('example/labeller:2'), true],
  ['its ConfigMap, with only-redis', ', onlyRedis: true', labels('b'), true],
  ['another file', '', { 'README.md': 'text' }, false],
])('an edit to %s starts no run', async (_, more, edit, isNamed) => {
  const step = await pullRequest({ ...whole, ...plan(excluding + more) }, edit);
  expect([step.outcome, step.faults]).toEqual(['success', []]);
  expect(step.comment.includes(edited)).toBe(isNamed);
  expect(step.comment.includes('Not tested: ')).toBe(isNamed);
});

test('a new entry is a weaker plan, and removes no workload', async () => {
  const step = await pullRequest(whole, plan(excluding));
  expect(step.outcome).toBe('success');
  expect(step.comment).toContain(weaker);
  expect(step.comment).not.toContain('removes Deployment labeller');
});

test('an entry that is taken out is no weaker plan', async () => {
  const step = await pullRequest({ ...whole, ...plan(excluding) }, plan(''));
  expect(step.comment).not.toContain(weaker);
  expect(step.faults).toContain('upgrade');
});

test.each([
  ['the change', bare, labeller('example/labeller:1'), edited],
  ['the base', whole, { 'deploy/labeller.yaml': null }, 'take it out of exclude too'],
])('a name that only %s has breaks neither side', async (_, before, edit, warning) => {
  const inputs = { exclude: 'Deployment/labeller' };
  const step = await pullRequest(before, { ...tuned, ...edit }, { inputs });
  expect(step.outcome).toBe('success');
  expect(step.faults).toContain('upgrade');
  expect(step.comment).toContain(warning);
  for (const { setup } of step.runs) expect(setup.mayLackExcluded).toBe(true);
});

test('a name that neither side has is refused', async () => {
  await expect(pullRequest(whole, plan(', exclude: [Deployment/labeler]'))).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining('did you mean Deployment/labeller?'),
  });
});
