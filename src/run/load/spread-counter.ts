import { numberOn } from '../../workload/http-answer.ts';
import type { TopologyContext } from '../context.ts';
import { readNumber } from './counter-keys.ts';
import { getPage } from './page-answer.ts';
import type { PageCounter, PageNumber, Standing } from './page-key.ts';
import { readCounters } from './read-counters.ts';

/** A Service picks a pod at random: so many visitors all reach the same of two once in 65,000 times. */
const visitors = 16;
/** So many visits of others may fall between two readings of the keys. */
const strangers = 3;

/**
 * Why a page cannot be counted on whose visits are shared among several keys: one for each pod of the
 * app, or a sharded counter. Each of them would seem to lose writes. Null when the key counts every
 * visit, and also when no other key has the rest, because then the checks must find where it went.
 */
export async function spreadCounter(
  context: TopologyContext,
  page: PageNumber,
  { key, master }: PageCounter,
): Promise<Standing | null> {
  const read = async () => (await readNumber(context, key, master)) ?? 0;
  const first = await read();
  const served = await visit(context, page);
  if ((await read()) - first >= served) return null;

  const before = await readCounters(context);
  if (before === null) return null;
  const visits = await visit(context, page);
  const shares = [...((await readCounters(context)) ?? [])]
    .map(([name, value]) => ({ name, grown: value - (before.get(name) ?? 0) }))
    .filter(({ grown }) => grown > 0 && grown < visits);
  const sum = shares.reduce((all, { grown }) => all + grown, 0);
  if (shares.length < 2 || sum < visits || sum > visits + strangers) return null;
  const told = shares.map(({ name, grown }) => `${grown} under ${name}`).join(', ');
  return {
    why: `counts ${visits} visits under several keys (${told}): lost or doubled requests can only be found where one key counts them all`,
  };
}

/** How many visitors saw a number. Each has a connection of their own, or one pod would serve all. */
async function visit({ signal }: TopologyContext, page: PageNumber): Promise<number> {
  const site = { origin: page.origin, headers: { ...page.headers, connection: 'close' } };
  let served = 0;
  for (let visitor = 0; visitor < visitors; visitor++) {
    const answer = await getPage(site, page.path, signal);
    if (answer.kind === 'page' && numberOn(answer.body, page.pattern) !== null) served++;
  }
  return served;
}
