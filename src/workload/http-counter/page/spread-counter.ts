import type { DriverContext } from '../../driver.ts';
import { readNumber } from './counter-keys.ts';
import { getPage } from './get-page.ts';
import type { PageCounter, PageNumber, Unusable } from './page-key.ts';
import { readPageNumber } from './page-number.ts';
import { readCounters } from './scan-counters.ts';

/** A Service picks a pod at random: so many requests all reach the same of two once in 65,000 times. */
const requestCount = 16;
/** So many visits of others may fall between two readings of the keys. */
const maxExternalRequests = 3;

/**
 * Why a page cannot be counted on whose visits are shared among several keys: one for each pod of the
 * app, or a sharded counter. Each of them would seem to lose writes. Null when the key counts every
 * visit, and also when no other key has the rest, because then the checks must find where it went.
 */
export async function spreadCounter(
  context: DriverContext,
  page: PageNumber,
  { key, master }: PageCounter,
): Promise<Unusable | null> {
  const read = async () => (await readNumber(context, key, master)) ?? 0;
  const first = await read();
  const served = await sendRequests(context, page);
  if ((await read()) - first >= served) return null;

  const before = await readCounters(context);
  if (before === null) return null;
  const requests = await sendRequests(context, page);
  const shares = [...((await readCounters(context)) ?? [])]
    .map(([name, value]) => ({ name, grown: value - (before.get(name) ?? 0) }))
    .filter(({ grown }) => grown > 0 && grown < requests);
  const sum = shares.reduce((all, { grown }) => all + grown, 0);
  if (shares.length < 2 || sum < requests || sum > requests + maxExternalRequests) return null;
  const sharesText = shares.map(({ name, grown }) => `${grown} under ${name}`).join(', ');
  return {
    why: `counts ${requests} visits under several keys (${sharesText}): lost or doubled requests can only be found where one key counts them all`,
  };
}

/** How many requests saw a number. Each has its own connection, or one pod would serve all. */
async function sendRequests({ signal }: DriverContext, page: PageNumber): Promise<number> {
  const site = { origin: page.origin, headers: { ...page.headers, connection: 'close' } };
  let served = 0;
  for (let request = 0; request < requestCount; request++) {
    const answer = await getPage(site, page.path, signal);
    if (answer.kind === 'page' && readPageNumber(answer.body, page.pattern) !== null) served++;
  }
  return served;
}
