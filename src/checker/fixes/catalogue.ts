import type { Anchor } from '../../model/event/places.ts';
import { type Advice, type Variant, variants } from './advice.ts';
import { clusterFixes } from './cluster.ts';
import { dataFixes } from './data.ts';
import { outageFixes } from './outage.ts';
import { replicationFixes } from './replication.ts';
import { startFixes } from './start.ts';
import { warningFixes } from './warnings.ts';

const all = { ...startFixes, ...clusterFixes, ...replicationFixes, ...outageFixes, ...dataFixes };

/** A cause can be added to the catalogue only once it has a fix in one of these files. */
export type CauseId = keyof typeof all;

export const causeFixes: Readonly<Record<CauseId, Advice>> = all;

/** The advice of every cause and warning, with its variants. */
export const everyAdvice: readonly Advice[] = [causeFixes, warningFixes]
  .flatMap((fixes): Advice[] => Object.values(fixes))
  .flatMap((one) => [one, ...Object.keys(variants).flatMap((name) => one[name as Variant] ?? [])]);

/** A run records the places of these. */
export const anchorsInUse: ReadonlySet<Anchor> = new Set(everyAdvice.flatMap(({ at }) => at));
