import type { DriverContext } from '../../driver.ts';
import { addTo, candidateMasters, isNear, keysOfPage, readNumber } from './counter-keys.ts';
import { getPage, type Site } from './get-page.ts';
import { readPageNumber } from './page-number.ts';
import { readCounters } from './scan-counters.ts';

/** How long to wait for the number to grow, ms. A page may be cached for this long. */
const growMs = 5000;
const hitEveryMs = 50;

/** Where a page's number is found. */
export interface PageNumber extends Site {
  readonly path: string;
  readonly pattern: RegExp;
}

/** The counter behind a page's number. */
export interface PageCounter {
  /** The key that holds the page's counter. */
  readonly key: string;
  /** The last number that we saw on the page. */
  readonly shown: number;
  /** The master that holds the key, where several masters might; otherwise null. */
  readonly master: string | null;
}

/** Why a page cannot be counted on, and whether it is because nothing on it grows. */
export interface Unusable {
  readonly why: string;
  readonly isStatic?: true;
}

/**
 * The key that grows with the page: the one that the plan names, `hits`, or any other counter of
 * the set-up.
 */
export async function keyOfPage(
  context: DriverContext,
  page: PageNumber,
): Promise<PageCounter | Unusable> {
  const named = context.plan.load.key;
  const first = named ?? 'hits';
  const homes = candidateMasters(context, first);
  const numbers = () => Promise.all(homes.map((home) => readNumber(context, first, home)));
  const before = await numbers();
  const seen = await requestUntilGrown(context, page);
  if (!seen.grown) {
    const shown = `shows the number ${seen.value}`;
    if (seen.refused !== null) return { why: `${shown}, and then ${seen.refused}` };
    return { why: `${shown}, which does not grow with the hits`, isStatic: true };
  }
  if (seen.step > maxDuplicateStep) {
    return {
      why: `shows a number that grows by ${seen.step} with each hit: lost or doubled requests can only be found where each adds 1`,
    };
  }
  const after = await numbers();
  const grown = after.findIndex(
    (value, index) => value !== null && value > (before[index] ?? 0) && isNear(value, seen),
  );
  if (grown >= 0) return { key: first, shown: seen.value, master: homes[grown] ?? null };
  if (named !== null) {
    return {
      why: `shows ${seen.value}, and key ${named} went from ${before[0] ?? 'no number'} to ${after[0] ?? 'no number'}`,
    };
  }
  const all = await readCounters(context);
  if (all === null)
    return { why: 'counts under a key that is not hits, of too many to look through' };
  const again = await requestUntilGrown(context, page);
  const keys = keysOfPage(all, (await readCounters(context)) ?? new Map(), again);
  if (keys.length === 0) {
    return { why: `shows ${again.value}, and no key of the servers holds that number` };
  }
  const { topology, recorder, plan } = context;
  const owners = new Set(keys.map((each) => topology.ownerOf(recorder.world, each)?.address));
  // In a set-up that was there before, any of them will do if one fault hits them all.
  const isOne = keys.length === 1 || (plan.setup.existing && owners.size === 1);
  const raised = isOne ? { keys, seen: again } : await identifyByRaising(context, page, keys);
  const [key, ...others] = raised.keys;
  if (key === undefined || (!isOne && others.length > 0)) {
    return {
      why: `shows ${again.value}, and several keys hold that number: --key ${keys.map((each) => `'${each}'`).join(' or ')}`,
    };
  }
  const able = candidateMasters(context, key);
  for (const master of able) {
    const there = await readNumber(context, key, master);
    const isThere = there !== null && there >= (all.get(key) ?? 0);
    // Another master may have a key of the same name.
    if (isThere && (master === null || isNear(there, raised.seen))) {
      return { key, shown: raised.seen.value, master };
    }
  }
  return { why: `counts under ${key}, which the master that should have it does not hold` };
}

/** Far more than all hits of a moment. */
const raiseBy = 1000;

/**
 * Finds out whose number the page shows. Several keys may count every hit and still differ after an
 * outage, and an app may count its own requests, so each key is raised by another amount, and the
 * page is requested again.
 * @returns the keys that the page follows; none in a set-up that was there before, where nothing is
 * raised
 */
export async function identifyByRaising(
  context: DriverContext,
  page: PageNumber,
  keys: readonly string[],
): Promise<{ readonly keys: readonly string[]; readonly seen: PageSamples }> {
  const amount = (at: number) => (context.plan.setup.existing ? 0 : (at + 1) * raiseBy);
  const raised = await Promise.all(
    keys.map((key, at) => amount(at) > 0 && addTo(context, key, amount(at))),
  );
  const seen = await requestUntilGrown(context, page);
  const numbers = await Promise.all(keys.map((key) => readNumber(context, key)));
  const isShown = (at: number) => isNear(numbers[at] ?? Number.NaN, seen);
  return { keys: raised.includes(true) ? keys.filter((_, at) => isShown(at)) : [], seen };
}

interface PageSamples {
  readonly value: number;
  readonly hits: number;
  readonly grown: boolean;
  /** What the last request was answered in place of the page, such as a rate limit's refusal. */
  readonly refused: string | null;
  /**
   * The greatest common divisor of all steps between the values; 1 when there are too few to tell.
   */
  readonly step: number;
}

/**
 * The largest step that a bug could explain: a hit that is counted several times (an increment
 * before and after, or a handler that is called twice), which is a duplicate and therefore a
 * failure. A larger step must be the page's own unit.
 */
const maxDuplicateStep = 3;

/**
 * This many values make a step believable: with external requests in between, some value would not fit
 * it.
 */
const minSamples = 6;

async function requestUntilGrown(
  { clock, signal }: DriverContext,
  page: PageNumber,
): Promise<PageSamples> {
  const startUs = clock.nowUs();
  const values: number[] = [];
  for (let hits = 1; ; hits++) {
    const answer = await getPage(page, page.path, signal);
    const value = answer.kind === 'page' ? readPageNumber(answer.body, page.pattern) : null;
    if (value !== null) values.push(value);
    const [first = 0] = values;
    const grown = values.length >= minSamples && (values.at(-1) ?? 0) > first;
    if (grown || (clock.nowUs() - startUs) / 1000 > growMs) {
      const rose = values.length > 2 && (values.at(-1) ?? 0) > first;
      const refused = answer.kind === 'page' ? null : answer.what;
      return { value: values.at(-1) ?? 0, hits, grown: rose, refused, step: commonStep(values) };
    }
    await clock.sleep(hitEveryMs, signal);
  }
}

function commonStep(values: readonly number[]): number {
  const steps = values.slice(1).map((value, index) => Math.abs(value - (values[index] ?? value)));
  const moved = steps.filter((step) => step > 0);
  return moved.length < minSamples - 1 ? 1 : moved.reduce(greatestDivisor);
}

function greatestDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestDivisor(b, a % b);
}
