import type { Exemption } from '../../model/verdict/exemption.ts';
import type { Finding } from '../../model/verdict/finding.ts';

export function dataExemption(type: Exemption['type'], name: string, reason: string): Exemption {
  return { type, subject: { kind: 'data', name }, reason };
}

/** Every part of `data-kept` declares this same one, so that a report lists it once. */
export const evictedKeys = dataExemption('evicted-keys', 'missing keys', 'eviction explains them');

export function withExemptions(finding: Finding, exemptions: readonly Exemption[]): Finding {
  if (exemptions.length === 0) return finding;
  return { ...finding, exemptions: [...(finding.exemptions ?? []), ...exemptions] };
}
