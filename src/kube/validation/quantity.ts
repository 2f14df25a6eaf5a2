import { valueAt } from '../../model/json-value.ts';

/**
 * A resource.Quantity as an exact number of thousandths, so that `1Gi` and `1024Mi` are equal.
 * Smaller fractions are rounded up (core/v1 SetDefaults_ResourceList). Null when it is not a
 * quantity.
 */
export function quantityOf(value: unknown): bigint | null {
  const text = typeof value === 'number' ? plain(value) : value;
  if (typeof text !== 'string') return null;
  // The API server trims the text before it parses it.
  const match = /^([+-]?)(\d*)(?:\.(\d*))?([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/.exec(text.trim());
  const [, sign = '', whole = '', fraction = '', suffix = ''] = match ?? [];
  if (!match || whole + fraction === '') return null;
  const [factor, exponent] = scaleOf(suffix);
  const digits = BigInt(whole + fraction) * factor;
  const power = exponent + 3 - fraction.length;
  // The API caps quantities at 2^63, so higher powers make no difference.
  const thousandths =
    power >= 0
      ? digits * 10n ** BigInt(Math.min(power, 60))
      : roundUp(digits, 10n ** BigInt(-power));
  return sign === '-' ? -thousandths : thousandths;
}

/** Whole bytes, rounded up as Kubernetes does, so `256m` is 1. It is 0 without a quantity. */
export function bytesOf(value: unknown): number {
  return Number(roundUp(quantityOf(value) ?? 0n, oneUnit));
}

/** 0 without a limit. */
export function memoryLimitBytes(containerSpec: unknown): number {
  return bytesOf(valueAt(containerSpec, ['resources', 'limits', 'memory']));
}

/**
 * A number from YAML without an exponent, because the API does not accept forms such as `1e+21` and
 * `1e-7`.
 */
function plain(value: number): string {
  return String(value).replace('e+', 'e');
}

function roundUp(dividend: bigint, divisor: bigint): bigint {
  return (dividend + divisor - 1n) / divisor;
}

function scaleOf(suffix: string): [factor: bigint, exponent: number] {
  if (/^[eE][+-]?\d/.test(suffix))
    return [1n, Math.max(-60, Math.min(60, Number(suffix.slice(1))))];
  if (suffix.endsWith('i')) return [1024n ** BigInt('KMGTPE'.indexOf(suffix.slice(0, 1)) + 1), 0];
  const exponents: Readonly<Record<string, number>> = {
    n: -9,
    u: -6,
    m: -3,
    '': 0,
    k: 3,
    M: 6,
    G: 9,
    T: 12,
    P: 15,
    E: 18,
  };
  return [1n, exponents[suffix] ?? 0];
}

/** One unit in thousandths. */
export const oneUnit = 1000n;
