import { builtLibraries } from './built-libraries.ts';
import {
  type ClientLibrary,
  type ClientMode,
  type ClientName,
  type ClientOptions,
  clientModes,
} from './library.ts';
import { scriptLibraries } from './script-libraries.ts';

export const clientLibraries: Readonly<Record<ClientName, ClientLibrary>> = {
  ...scriptLibraries,
  ...builtLibraries,
};

/** The options of `NAME:tuned`; null where no fix is known. */
export function tunedOptions(name: ClientName, mode: ClientMode): ClientOptions | null {
  const tuning = clientLibraries[name].tuned[mode];
  if (tuning.kind === 'no-known-fix') return null;
  return Object.fromEntries(tuning.fixes.flatMap(({ options }) => Object.entries(options)));
}

/**
 * The message for the first option that the app does not accept; null when it accepts all. While
 * the mode is not known, the options of every mode count.
 */
export function unknownOptionText(
  name: ClientName,
  mode: ClientMode | null,
  options: ClientOptions,
): string | null {
  const { optionNames } = clientLibraries[name];
  const known = new Set((mode ? [mode] : clientModes).flatMap((each) => optionNames[each]));
  const unknown = Object.keys(options).find((option) => !known.has(option));
  if (unknown === undefined) return null;
  const where = mode ? ` in ${mode} mode` : '';
  return `client ${name} has no option '${unknown}'${where}; there are: ${[...known].join(', ')}`;
}
