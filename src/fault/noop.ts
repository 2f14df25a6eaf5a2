import type { Fault } from './fault.ts';

/** A control: a run with it must pass, or the tool itself causes failures. */
export const noop: Fault = {
  name: 'noop',
  victimWas: 'left alone',
  summary: 'Injects nothing, as a control: any failure then has a cause other than a fault',
  class: 'one-pod',
  ends: 'never',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  harmless: true,
  shownBy: 'uid-gone',
  aims: 'itself',
  needs: () => [],
  choose: () => [],
  inject: async () => [],
  lastsMs: null,
};
