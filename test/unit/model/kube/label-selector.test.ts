import { expect, test } from 'vitest';
import { matchesSelector, serviceSelects } from '../../../../src/model/kube/label-selector.ts';

const labels = { app: 'redis', role: 'master' };
const object = (spec: object, kind = 'Service') => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'redis' },
  spec,
});
const expression = (key: string, operator: string, ...values: string[]) => ({
  matchExpressions: [{ key, operator, values }],
});

test('an empty LabelSelector matches every pod, and an empty selector of a Service none', () => {
  expect(matchesSelector({}, labels)).toBe(true);
  expect(serviceSelects(object({ selector: {} }), labels)).toBe(false);
});

test('a missing selector matches nothing in either form', () => {
  expect(matchesSelector(undefined, labels)).toBe(false);
  expect(matchesSelector(null, labels)).toBe(false);
  expect(serviceSelects(object({}), labels)).toBe(false);
});

test('a Service selects the pods that have all of its labels, unless it is an ExternalName', () => {
  const selector = { app: 'redis' };
  expect(serviceSelects(object({ selector }), labels)).toBe(true);
  expect(serviceSelects(object({ selector: { ...selector, role: 'replica' } }), labels)).toBe(
    false,
  );
  expect(serviceSelects(object({ selector, type: 'ExternalName' }), labels)).toBe(false);
  expect(serviceSelects(object({ selector }, 'ReplicationController'), labels)).toBe(false);
});

test.each([
  [expression('role', 'In', 'master', 'replica'), true],
  [expression('tier', 'In', 'cache'), false],
  [expression('role', 'NotIn', 'master'), false],
  [expression('tier', 'NotIn', 'cache'), true],
  [expression('role', 'Exists'), true],
  [expression('role', 'DoesNotExist'), false],
  [{ ...expression('role', 'Exists'), matchLabels: { app: 'web' } }, false],
])('%j matches: %s', (selector, expected) => {
  expect(matchesSelector(selector, labels)).toBe(expected);
});
