import { describe, expect, test } from 'vitest';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { pullRequest, redis } from './pull-request.ts';

/** Goal: the waiver's line goes into the user's values, and never into a dependency's template. */

const hasHelm = (await findOnPath('helm', process.env)) !== null;

/** Helm packs the dependency, so its template is no file of the user's chart. */
async function wayThrough(annotations: string, inPlan = ''): Promise<string | undefined> {
  const files = {
    'plan.yaml': 'setup: {chart: shop, values: [prod.yaml]}\n',
    'prod.yaml': "kv: {aof: 'no'}\n",
    'shop/Chart.yaml':
      "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: kv, version: 1.0.0, repository: 'file://../kv'}]\n",
    'kv/Chart.yaml': 'apiVersion: v2\nname: kv\nversion: 1.0.0\n',
    'kv/values.yaml': 'redis: {annotations: {}}\n',
    'kv/templates/redis.yaml': redis
      .replace('appendonly no', 'appendonly {{ .Values.aof }}')
      .replace('StatefulSet\nmetadata: {', `$&annotations: ${annotations}, `),
  };
  const { comment } = await pullRequest(files, {
    'prod.yaml': "kv: {aof: 'yes'}\n",
    'plan.yaml': files['plan.yaml'] + inPlan,
  });
  return comment?.split('How to proceed')[1];
}

describe.skipIf(!hasHelm)('for a packaged subchart, the step', { timeout: 60_000 }, () => {
  test('names the value that only the subchart declares', async () => {
    const text = await wayThrough('{{ toJson .Values.redis.annotations }}');
    expect(text).toContain('set this in prod.yaml');
    expect(text).toContain('kv:\n  redis:\n    annotations:\n      redis-k8s-chaos/lint-ignore:');
  });

  test('prints a waiver for the plan if no value serves, which lets the change through', async () => {
    const text = await wayThrough('{}');
    expect(text).toContain('No value of the chart can carry the waiver');
    const [, snippet] = /```yaml\n(.*?)```/s.exec(text);
    expect(snippet).toBe('assert:\n  acceptRegression: appendonly-switched-on\n');
    expect(await wayThrough('{}', snippet)).toBeUndefined();
  });
});
