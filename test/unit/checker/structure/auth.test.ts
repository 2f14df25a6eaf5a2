import { describe, expect, test } from 'vitest';
import { type RunIndex, worldAt } from '../../../../src/checker/run-index.ts';
import { missingRefusals } from '../../../../src/checker/structure/auth.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { sentinelView } from '../../topology/replication-world.ts';
import { plan } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import { bareIndex, existingPlan, podAt, viewAt } from './bare-index.ts';

test.each([
  ['cluster', []],
  ['cluster-tls', ['whether redis-0 refuses an unauthenticated client']],
] as const)(
  'an existing %s that was never probed lacks these answers: %j',
  (topologyName, missing) => {
    expect(missingRefusals(bareIndex([podAt(0, 0)], { plan: existingPlan, topologyName }))).toEqual(
      missing,
    );
  },
);

describe('after a fault, a pod with a server and a Sentinel', () => {
  const shipped = { ...plan, setup: { ...plan.setup, sentinelAuth: null } };
  const after = worldAt([podAt(0, 0), viewAt(0, sentinelView(0, 0))], 0);
  const missing = (topologyName: RunIndex['topologyName'], uid: string) => {
    const refusal: RunEvent = {
      atUs: 0,
      kind: 'refusal',
      pod: 'redis-0',
      uid,
      stage: 'after',
      refused: true,
      answer: 'NOAUTH',
    };
    return missingRefusals(
      bareIndex([refusal], { plan: shipped, topologyName, faults: [indexedFault({ after })] }),
    );
  };
  test('needs only the refusal of the server where Sentinels have no password', () => {
    expect(missing('cluster-auth', 'uid-0')).toEqual([]);
  });
  test('needs that of the Sentinel too in the shipped set-up', () => {
    expect(missing('sentinel', 'uid-0')).toEqual([
      'whether redis-0/sentinel refuses a client without a password (after)',
    ]);
  });
  test('is not covered by an earlier pod of the same name', () => {
    expect(missing('cluster-auth', 'uid-old')).toEqual([
      'whether redis-0 refuses a client without a password (after)',
    ]);
  });
});
