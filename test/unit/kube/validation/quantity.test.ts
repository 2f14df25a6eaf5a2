import { expect, it } from 'vitest';
import { bytesOf, quantityOf } from '../../../../src/kube/validation/quantity.ts';

it.each([
  ['1Gi', '1024Mi'],
  ['1', '1000m'],
  [1, '1.0'],
  ['0.5Gi', '512Mi'],
  ['1e3', '1k'],
  ['1E', '1000P'],
  ['1Ei', '1024Pi'],
  ['.5', '500m'],
  ['+1', 1],
  ['0.0001', '1m'], // rounded up
  [1e21, '1000E'],
])('%s is %s', (one, other) => {
  expect(quantityOf(one)).not.toBeNull();
  expect(quantityOf(one)).toBe(quantityOf(other));
});

it('keeps the order of amounts too large for a number', () => {
  expect(quantityOf('9007199254740993')).toBeGreaterThan(quantityOf('9007199254740992') ?? 0n);
  expect(quantityOf('-1Gi')).toBe(-(quantityOf('1Gi') ?? 0n));
});

it.each(['', 'lots', '1Xi', '1 Gi', '.', 'Gi', '--1', null, {}])('%j is none', (value) => {
  expect(quantityOf(value)).toBeNull();
});

it.each([
  ['256m', 1],
  ['1n', 1],
  ['1500m', 2],
  ['0.1Ki', 103],
  ['1e9', 1e9],
  ['1E+9', 1e9],
  [1e9, 1e9],
  ['1.G', 1e9],
  ['0.5Gi', 2 ** 29],
  ['1024Mi', 2 ** 30],
  [' 1Gi ', 2 ** 30],
  ['1073741824', 2 ** 30],
  ['0', 0],
  [undefined, 0],
])('%j is %i bytes', (value, bytes) => {
  expect(bytesOf(value)).toBe(bytes);
});
