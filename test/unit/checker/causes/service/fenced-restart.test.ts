import { expect, test } from 'vitest';
import { causeOf, failed, noDiagnosis } from '../build-context.ts';

test.each([
  ['NOREPLICAS', 'redis-0', false, 'master-needs-replica'],
  ['NOREPLICAS', 'redis-0', true, null],
  ['NOREPLICAS', 'redis-1', false, null],
  ['WRONGTYPE', 'redis-0', false, null],
])(
  'an outage with %s on %s, and a promotion: %s, has the cause %s',
  (name, pod, promoted, cause) => {
    const diagnosis = { ...noDiagnosis, errors: [{ name, count: 700, pods: [pod] }] };
    expect(causeOf(failed('outage-within-budget'), { diagnosis, promoted })).toBe(cause);
  },
);
