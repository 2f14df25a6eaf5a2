/** Draws a variation from a seed, and shrinks one. */
import { hash } from 'node:crypto';
import { type Random, seededRandom } from '../../../src/platform/random.ts';
import { type Base, bases, canFailOver, crashRow, type Design, plainDesign } from './bases.ts';
import { changes } from './changes.ts';
import { brokenBases } from './flaws.ts';

export interface Variation {
  readonly seed: number;
  readonly base: Base;
  readonly row: string;
  readonly changes: readonly { readonly name: string; readonly made: Partial<Design> }[];
}

const defaultRowChance = 0.45;

/** Each draw has its own stream, so a new change leaves the rest of every seed as it was. */
function stream(seed: number, name: string): Random {
  return seededRandom(hash('sha1', `${seed} ${name}`, 'buffer').readUInt32BE());
}

function byWeight(some: readonly Base[]): [Base, ...Base[]] {
  return some.flatMap((one) => Array(one.weight).fill(one)) as [Base, ...Base[]];
}

export function drawVariation(seed: number, { crash = false } = {}): Variation {
  const { pick, next } = stream(seed, 'base');
  const weighted = pick(byWeight(bases));
  const base = bases.find(({ name, chance = 0 }) => stream(seed, name).next() < chance) ?? weighted;
  const row = base.otherRows && next() >= defaultRowChance ? pick(base.otherRows) : undefined;
  return withChanges(seed, base, crash ? crashRow : row);
}

/** Consecutive seeds go through every broken base, and then through each one's faults. */
export function drawBroken(seed: number): Variation {
  const all = byWeight(brokenBases);
  const at = seed % all.length;
  const base = all[at] as Base;
  const turn = Math.floor(seed / all.length) * base.weight + at;
  const fault = base.faults?.[turn % base.faults.length];
  return withChanges(seed, { ...base, design: { ...base.design, ...fault } });
}

function withChanges(
  seed: number,
  base: Base,
  row = base.design.row ?? plainDesign.row,
): Variation {
  const design = { ...plainDesign, ...base.design };
  const drawn = Object.entries(changes).flatMap(([name, { chance, fits, make }]) => {
    const random = stream(seed, name);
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
  const fault = [row, base.design.returns ?? []].flat().join(' ');
  return `${base.name}, ${fault} [${words.join(' ')}]`;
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
