import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { BlockingWorkload } from '../../../../src/model/event/lifecycle.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import { proven } from '../proven.ts';
import { plan } from '../script-plan.ts';
import { at } from '../small-index.ts';

const ofRedis = { object: 'StatefulSet redis', file: 'redis.yaml', line: 1 };
const ofShop = { object: 'Deployment shop', file: 'shop.yaml', line: 1 };

function failure(workload?: BlockingWorkload): Finding | undefined {
  const message = 'pod a: main crashed: Error, exit code 1, 2 restarts';
  const events = proven([
    at(0, {
      kind: 'places',
      places: [{ anchor: 'server-workload', workload: 'redis', place: ofRedis }],
    }),
    at(1, {
      kind: 'broken',
      message,
      failure: { kind: 'defect', symptoms: [{ kind: 'crash-loop', how: 'failed' }] },
      ...(workload && { workload }),
    }),
  ]);
  const { findings } = evaluate({ plan, topology: 'cluster', events, operations: [] });
  return findings.find(({ id }) => id === 'topology-formed');
}

test('a workload that Redis does not need is the cause, and the fix is at that workload', () => {
  expect(failure({ name: ofShop.object, place: ofShop, isNeeded: false })).toMatchObject({
    verdict: 'fail',
    cause: { id: 'other-workload-does-not-start' },
    why: expect.stringMatching(/Deployment shop.*--only-redis/),
    fix: { place: ofShop },
  });
});

test('the fix for a crash is at the workload that crashed', () => {
  const cause = { id: 'container-crashes' };
  const needed = failure({ name: ofShop.object, place: ofShop, isNeeded: true });
  expect(needed).toMatchObject({ cause, fix: { place: ofShop } });
  expect(failure()).toMatchObject({ cause, fix: { place: ofRedis } });
});
