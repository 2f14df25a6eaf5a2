/** The advice of all causes and warnings together. */
import type { Anchor } from '../model/event/places.ts';
import { causes } from './causes/catalogue.ts';
import { type Advice, type Variant, variants } from './fixes/advice.ts';
import { warningCatalogue } from './warnings/catalogue.ts';

/** The advice of every cause and warning, with its variants. */
export const everyAdvice: readonly Advice[] = [...causes, ...Object.values(warningCatalogue)]
  .map(({ fix }) => fix)
  .flatMap((one) => [one, ...Object.keys(variants).flatMap((name) => one[name as Variant] ?? [])]);

/** A run records the places of these. */
export const anchorsInUse: ReadonlySet<Anchor> = new Set<Anchor>([
  ...everyAdvice.flatMap(({ at }) => at),
  // Only the advice for a line of a Sentinel's log has it.
  'sentinel-command',
]);
