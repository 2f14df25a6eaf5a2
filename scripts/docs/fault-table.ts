import { faultFacts } from '../../src/cli/fault-facts.ts';
import { builtFaults, findFault } from '../../src/fault/catalogue.ts';
import { cell, table } from './table.ts';

/** One row per fault, from the traits that the run and the checker use. */
export function faultRows(): string {
  return table(
    [
      'fault',
      'what it does',
      '[class](#claims)',
      'providers',
      '[allowed loss](#write-loss)',
      'fails by design',
    ],
    builtFaults.map((name) => {
      const fault = findFault(name);
      const { providers, allowedLoss } = faultFacts(fault);
      return [
        `[\`${name}\`](#${name})`,
        cell(fault.summary),
        fault.harmless ? '–' : `\`${fault.class}\``,
        providers,
        allowedLoss,
        (fault.byDesign ?? []).map((id) => `\`${id}\``).join(' ') || '–',
      ];
    }),
  );
}
