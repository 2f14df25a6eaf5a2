import type { ProviderName, ProviderPlan } from '../../model/plan.ts';

/**
 * The provider that the report names: the one that ran, or else the one that was chosen and did not
 * come up. If the choice itself failed, it is the one that `auto` prefers.
 */
export function providerOf(
  ran: ProviderName | null,
  chosen: ProviderName | null,
  planned: ProviderPlan['name'],
): ProviderName {
  return ran ?? chosen ?? (planned === 'auto' ? 'embedded' : planned);
}
