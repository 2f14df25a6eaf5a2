/** Draws a variation from a seed, and shrinks one. */
import { hash } from 'node:crypto';
import { type Random, seededRandom } from '../../../src/platform/random.ts';
import { type Base, bases, canFailOver, crashRow, type Design, plainDesign } from './bases.ts';
import { changes } from './changes.ts';

export interface Variation {
  readonly seed: number;
  readonly base: Base;
  readonly row: string;
  readonly changes: readonly { readonly name: string; readonly made: Partial<Design> }[];
}

const defaultRowChance = 0.45;

export function drawVariation(seed: number, { crash = false } = {}): Variation {
  // Each draw has its own stream, so a new change leaves the rest of every seed as it was.
  const stream = (name: string): Random =>
    seededRandom(hash('sha1', `${seed} ${name}`, 'buffer').readUInt32BE());
  const { pick, next } = stream('base');
  const weighted = pick(bases.flatMap((one) => Array(one.weight).fill(one)) as [Base, ...Base[]]);
  const base = bases.find(({ name, chance = 0 }) => stream(name).next() < chance) ?? weighted;
  const design = { ...plainDesign, ...base.design };
  const drawnRow = base.otherRows && next() >= defaultRowChance ? pick(base.otherRows) : design.row;
  const row = crash ? crashRow : drawnRow;
  const drawn = Object.entries(changes).flatMap(([name, { chance, fits, make }]) => {
    const random = stream(name);
    const isDrawn = random.next() < chance && (fits?.({ ...design, row }) ?? true);
    return isDrawn ? { name, made: make(random, design) } : [];
  });
  return { seed, base, row, changes: drawn };
}

/** The first seeds from `first` on, of which half draw a broken set-up, and half of each a Sentinel or a cluster. */
export function balancedSeeds(first: number, count: number): number[] {
  const halves = (whole: number): number[] => [whole >> 1, whole - (whole >> 1)];
  const wanted = halves(count).flatMap(halves);
  const seeds: number[] = [];
  for (let seed = first; seeds.length < count; seed++) {
    const drawn = drawVariation(seed);
    const group = (drawn.base.failingCheck ? 0 : 2) + Number(canFailOver(designOf(drawn)));
    const left = wanted[group] ?? 0;
    wanted[group] = left - 1;
    if (left > 0) seeds.push(seed);
  }
  return seeds;
}

/** The healthy half of twice as many balanced seeds. */
export function healthySeeds(first: number, count: number): number[] {
  return balancedSeeds(first, 2 * count).filter((seed) => !drawVariation(seed).base.failingCheck);
}

export function designOf({ base, row, changes }: Variation): Design {
  return Object.assign({ ...plainDesign, ...base.design, row }, ...changes.map(({ made }) => made));
}

export function describeVariation({ base, row, changes }: Variation): string {
  const words = changes.map(({ name, made }) =>
    [name, ...Object.values(made).filter((value) => value !== true)].join('='),
  );
  return `${base.name}, ${row} [${words.join(' ')}]`;
}

const shrinkRuns = 8;

/** Drops groups of changes while the disagreement stays, and halves a group that cannot go. */
export async function shrink(
  variation: Variation,
  stillDisagrees: (smaller: Variation) => Promise<boolean>,
): Promise<Variation> {
  const halves = <T>(all: readonly T[]): T[][] =>
    [all.slice(0, all.length >> 1), all.slice(all.length >> 1)].filter(({ length }) => length > 0);
  const groups = halves(variation.changes);
  let smallest = variation;
  for (let runs = 0; runs < shrinkRuns; runs++) {
    const group = groups.shift();
    if (!group) break;
    const smaller = {
      ...smallest,
      changes: smallest.changes.filter((one) => !group.includes(one)),
    };
    if (await stillDisagrees(smaller)) smallest = smaller;
    else if (group.length > 1) groups.push(...halves(group));
  }
  return smallest;
}
