import { expect, test } from 'vitest';
import { nightlyPath } from '../../../src/init/workflow-file.ts';
import { singleServer } from '../../support/migration-setups.ts';
import { repository } from './init-repository.ts';

test.each([
  ['only snapshots', { config: ['save 60 1'] }, true],
  ['an append-only file', { config: ['appendonly yes'] }, false],
  ['only a save at its stop', { config: ['save ""', 'shutdown-on-sigterm save'] }, false],
  ['nothing', { config: ['save ""'], volume: 'emptyDir' }, false],
] as const)(
  'init writes no default for a lone server that keeps %s',
  async (_, more, allowsLoss) => {
    const text = singleServer({
      kind: 'StatefulSet',
      image: 'redis:7.0',
      volume: 'claim',
      ...more,
    });
    const { written, read } = repository({ 'deploy/redis.yaml': text });
    const { plan, planText, status } = await written();
    expect(status).toBe('accepted');
    expect(plan.provider).toBeUndefined();
    expect(plan.faults).toEqual(allowsLoss ? { crash: true } : undefined);
    expect(/since its last snapshot in a named fault/.test(planText)).toBe(allowsLoss);
    expect(read(nightlyPath)).not.toContain('claims');
  },
);
