import type { Fault } from '../fault/fault.ts';
import type { HoldMode } from '../model/fault.ts';
import { type ProviderName, providerNames } from '../model/plan.ts';
import { capabilitiesOf } from '../provider/capabilities.ts';

const losses: Readonly<Record<Fault['losses'], string>> = {
  none: 'none',
  'sudden-death': 'last second, if not replicated',
  power: 'last second, if not replicated or not on disk',
  unsynced: 'what the settings leave unsynced',
  'cut-off': 'while isolated',
  silenced: 'last second, if not replicated, and while isolated',
  paused: 'until demoted',
  commanded: 'cluster: none; Sentinel: until fenced or demoted',
};

/** A fault's traits in words, for `explain` and the reference. */
export function faultFacts(fault: Fault): { providers: string; allowedLoss: string } {
  return { providers: providersOf(fault), allowedLoss: losses[fault.losses] };
}

function providersOf(fault: Fault): string {
  const able = (hold: HoldMode) =>
    providerNames.filter((name) =>
      fault.needs(hold).every((need) => capabilitiesOf[name].has(need)),
    );
  const text = (names: readonly ProviderName[]) => names.join(', ');
  const [held, plain] = [able('auto'), able('none')];
  return text(held) === text(plain) ? text(held) : `held: ${text(held)}; not held: ${text(plain)}`;
}
