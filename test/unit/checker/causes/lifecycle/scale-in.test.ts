import { expect, test } from 'vitest';
import { withHeadline } from '../../../../../src/checker/headline.ts';
import type { Violation } from '../../../../../src/model/verdict/violation.ts';
import { victim } from '../../script-plan.ts';
import { indexedFault } from '../../small-index.ts';
import { causeOf, explained, failed } from '../build-context.ts';

const unclaimed: Violation = { kind: 'slots-unclaimed', slots: '0-5460' };
const tooMany: Violation = { kind: 'node-count', pod: 'redis-1', knows: 6, expected: 5 };

/** An upgrade that removed the master redis-0 and left these members of its shard. */
function scaleIn(members: readonly string[], ...violations: readonly Violation[]) {
  const shards = [{ name: 'first', masterId: victim.nodeId ?? '', replicas: 0, members }];
  const expectation = { ...indexedFault().expectation, shards };
  const fault = indexedFault({ targets: [{ ...victim, shard: 'first' }], expectation });
  return { fault, violations, removedPods: [victim.pod] };
}

test.each(['slots-covered', 'identity-kept', 'outage-within-budget'] as const)(
  '%s names the removed master and its slots',
  (check) => {
    const finding = explained(failed(check), scaleIn([], unclaimed, tooMany));
    const { cause, explanation, headline } = withHeadline({ faults: [] }, finding);
    expect(headline).toBe('A master was removed while it owned slots');
    expect(cause?.id).toBe('removed-master-owned-slots');
    expect(explanation).toContain('redis-0 owned 0-5460');
  },
);

test('a removed master is not blamed when a replica stays, or its slots were moved', () => {
  const of = (change: ReturnType<typeof scaleIn>) => causeOf(failed('identity-kept'), change);
  expect(of(scaleIn(['replica'], unclaimed, tooMany))).toBe('removed-node-not-forgotten');
  expect(of(scaleIn([], tooMany))).toBe('removed-node-not-forgotten');
  expect(of({ ...scaleIn([], unclaimed, tooMany), removedPods: [] })).toBeNull();
});

test('peers that no longer exist are no change of all addresses', () => {
  const ids = new Map(['a', 'b'].map((pod) => [pod, pod]));
  const fault = indexedFault({ expectation: { ...indexedFault().expectation, ids } });
  const of = (right: readonly string[] | null) =>
    causeOf(failed('slots-covered'), {
      fault,
      violations: [...ids.keys()].map((pod) => ({
        kind: 'peer-address',
        pod,
        node: { id: 'c', pod: null },
        address: '10.0.0.1:6379',
        right,
      })),
    });
  expect(of(['10.0.0.2:6379'])).toBe('all-addresses-changed');
  expect(of(null)).toBeNull();
});
