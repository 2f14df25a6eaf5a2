import { expect, test } from 'vitest';
import { stepForTargets } from '../../../../src/run/fault/inject/timed-return.ts';
import { plan } from '../../checker/script-plan.ts';

test.each([
  ['ReplicaSet', {}, 'none'],
  ['StatefulSet', {}, 'auto'],
  ['ReplicaSet', { awayMs: 5000 }, 'auto'],
  ['ReplicaSet', { fault: 'partition' }, 'auto'],
])('a default fault on the pod of a %s, with %j, has the hold %s', (kind, more, hold) => {
  const recorder = { world: { pods: new Map([['u', { pod: { owner: { kind } } }]]) } };
  const step = { fault: 'master-delete', hold: 'auto', awayMs: null, ...more };
  expect(
    stepForTargets({ plan: { ...plan, faults: { ...plan.faults, steps: [] } }, recorder }, step, [
      { uid: 'u' },
    ]).hold,
  ).toBe(hold);
});
