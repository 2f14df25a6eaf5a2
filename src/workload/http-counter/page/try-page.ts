import { formatMs } from '../../../model/duration.ts';
import type { DriverContext } from '../../driver.ts';
import { ownPattern } from '../../hit-counter.ts';
import { expiresInMs } from './counter-keys.ts';
import { getPage, type Site, shortText } from './get-page.ts';
import { identifyByRaising, keyOfPage, type PageCounter, type Unusable } from './page-key.ts';
import { linksOf } from './page-links.ts';
import { countingNumbers, readPageNumber } from './page-number.ts';
import { throwIfTooSlow, UserPattern } from './page-pattern.ts';
import { pageRequest } from './page-request.ts';
import { spreadCounter } from './spread-counter.ts';

/** A page that counts its hits, and the number that is read there. */
export interface CountingPage extends PageCounter, Site {
  readonly path: string;
  readonly pattern: RegExp;
}

/** Why a page cannot be counted on. */
export interface Failure {
  readonly why: string;
  readonly permanent: boolean;
  /** Other pages that may count, when no request makes a number on this one grow. */
  readonly links?: readonly string[];
  /** The app answered, but with no page: it may want to be asked under another address. */
  readonly refused?: true;
  /** The address to which it sends everybody. */
  readonly redirect?: URL;
  /** The page that answered with a success, although it does not count. */
  readonly served?: string;
}

/** How many times to request a page whose number is not known yet. */
const sampleCount = 5;

/** Requests one page and finds its number and key, each as the plan names it or by trying. */
export async function tryPage(
  context: DriverContext,
  site: Site,
  wanted: string,
): Promise<CountingPage | Failure> {
  const isGet = pageRequest(wanted).method === 'GET';
  const first = await getPage(site, wanted, context.signal);
  if (first.kind !== 'page') {
    const { what, kind } = first;
    const isPermanent = kind === 'no-page';
    return {
      why: `at ${wanted} ${what}`,
      permanent: isPermanent,
      ...(isPermanent && isGet ? { links: [`POST ${wanted}`] } : {}),
      ...(isPermanent ? { refused: true } : {}),
      ...(isPermanent && first.elsewhere ? { redirect: first.elsewhere } : {}),
    };
  }
  const counting = await countOn(context, site, first, isGet);
  return 'origin' in counting ? counting : { ...counting, served: first.path };
}

async function countOn(
  context: DriverContext,
  site: Site,
  { path, body }: { readonly path: string; readonly body: string },
  isGet: boolean,
): Promise<CountingPage | Failure> {
  const failed = ({ why, isStatic: stands }: Unusable): Failure => ({
    why: `at ${path} ${why}`,
    permanent: true,
    ...(stands && isGet
      ? { links: linksOf(body, { origin: site.origin, path, host: site.headers.host }) }
      : {}),
  });
  const patterns = await patternsOf(context, { ...site, path }, body);
  if ('why' in patterns) return failed(patterns);
  const reasons: Unusable[] = [];
  for (const pattern of patterns) {
    const page = { ...site, path, pattern };
    const key = await keyOfPage(context, page);
    throwIfTooSlow(pattern);
    if ('why' in key) {
      reasons.push(key);
      continue;
    }
    const mayRaise = !context.plan.setup.existing || patterns.length > 1;
    const raised = mayRaise ? await identifyByRaising(context, page, [key.key]) : null;
    if (patterns.length > 1 && raised?.keys.length === 0) continue;
    const spread = await spreadCounter(context, page, key);
    throwIfTooSlow(pattern);
    if (spread !== null) return failed(spread);
    if (raised === null || (raised.seen.grown && raised.seen.value >= key.shown)) {
      return unlessExpiring(context, page, key);
    }
    const why = `shows the number ${key.shown}, but a higher one not in full (as in 99+ or 1.2K)`;
    return failed({ why });
  }
  const [only] = reasons;
  if (only !== undefined && patterns.length === 1) return failed(only);
  const choice = patterns.map(({ source }) => `'${source}'`).join(' or ');
  return failed({
    why: `shows ${shortText(body)}, where several numbers grow: one of --pattern ${choice}`,
  });
}

/** A page whose counter does not expire during the run. */
async function unlessExpiring(
  context: DriverContext,
  found: Site & Pick<CountingPage, 'path' | 'pattern'>,
  counter: PageCounter,
): Promise<CountingPage | Failure> {
  const page = { ...found, ...counter };
  const { path, key } = page;
  const endsMs = await expiresInMs(context, page, () => getPage(page, path, context.signal));
  if (endsMs === null || endsMs >= minTtlMs) return page;
  const why = `counts under ${key}, which expires in ${formatMs(endsMs)}: a counter that starts again looks like lost writes`;
  return { why: `at ${path} ${why}`, permanent: true };
}

/** A counter must last at least this long, ms; a run is over by then even on a busy machine. */
const minTtlMs = 600_000;

/**
 * The patterns that may find the number on the page: the plan's, our own app's where it fits, or
 * one for each number that grew. Otherwise the reason why there is none.
 */
async function patternsOf(
  context: DriverContext,
  page: Site & { readonly path: string },
  body: string,
): Promise<readonly RegExp[] | Unusable> {
  const given = context.plan.load.pattern;
  const pattern = given === null ? ownPattern : new UserPattern(given);
  if (readPageNumber(body, pattern) !== null) return [pattern];
  throwIfTooSlow(pattern);
  const shown = `shows ${shortText(body)}`;
  if (given !== null) {
    const why = `${shown}, where --pattern ${given} finds no number`;
    return { why, isStatic: true };
  }
  const bodies = [body];
  for (let sample = 1; sample < sampleCount; sample++) {
    const answer = await getPage(page, page.path, context.signal);
    if (answer.kind === 'page') bodies.push(answer.body);
    if (answer.kind === 'no-page') return { why: `${shown}, and then ${answer.what}` };
  }
  const numbers = countingNumbers(bodies);
  if (numbers.length === 0) {
    return { why: `${shown}, where no number grows with the hits`, isStatic: true };
  }
  const patterns = numbers.map((number) => number.pattern);
  context.progress.say(`the number on the page: ${patterns.join(' or ')}`);
  // Where no key may be raised, equal numbers cannot be told apart.
  const areEqual = new Set(numbers.map(({ values }) => values.join())).size === 1;
  const tried = context.plan.setup.existing && areEqual ? patterns.slice(0, 1) : patterns;
  return tried.map((text) => new RegExp(text));
}
