import type { AskReply } from '../../../pod/observer/observer-protocol.ts';
import { addCommand, onKey, readCommand } from '../../../redis/counter.ts';
import type { DriverContext } from '../../driver.ts';
import { type Counters, numberOf } from './scan-counters.ts';

/**
 * How long to watch for external traffic, ms: long enough to notice a request every few seconds.
 * If there is any, a second period measures its rate.
 */
export const idleMs = 5000;
type ReadContext = Pick<DriverContext, 'topology' | 'recorder' | 'observer'>;

/**
 * The number under one key, read from its owner or from the master of the given name; null when the
 * key holds no number.
 */
export async function readNumber(
  context: ReadContext,
  key: string,
  master: string | null = null,
): Promise<number | null> {
  const answer = await askOwner(context, { key, master }, readCommand(key));
  return answer?.ok ? numberOf(answer.reply) : null;
}

/**
 * In how many ms the key of a counter expires; null when it does not, or when each hit extends its
 * life.
 */
export async function expiresInMs(
  context: ReadContext,
  counter: { readonly key: string; readonly master: string | null },
  hit: () => Promise<unknown>,
): Promise<number | null> {
  const look = async () => {
    const answer = await askOwner(context, counter, onKey(counter.key, 'PTTL'));
    return answer?.ok ? numberOf(answer.reply) : null;
  };
  const before = await look();
  if (before === null) return null;
  await hit();
  const after = await look();
  return after !== null && after < before ? after : null;
}

async function askOwner(
  { topology, recorder, observer }: ReadContext,
  { key, master }: { readonly key: string; readonly master: string | null },
  command: readonly string[],
): Promise<AskReply | null> {
  const { world } = recorder;
  const withHome = master === null ? world : { ...world, homes: new Map([[key, master]]) };
  const owner = topology.ownerOf(withHome, key);
  return owner ? observer.ask(owner.address, command) : null;
}

/** Adds to a counter of the user's; false when that cannot be, as to the length of a list. */
export async function addTo(context: ReadContext, key: string, amount: number): Promise<boolean> {
  const command = addCommand(key, amount);
  return command !== null && (await askOwner(context, { key, master: null }, command))?.ok === true;
}

/**
 * The masters that may hold a key whose name does not tell. When only one can, the result is
 * `null`, which stands for the key's owner.
 */
export function candidateMasters(
  { topology, recorder }: Pick<DriverContext, 'topology' | 'recorder'>,
  key: string,
): readonly (string | null)[] {
  const names = topology.shards(recorder.world).map(({ name }) => name);
  const able = names.filter((name) => topology.covers(name, key));
  return able.length > 1 ? able : [null];
}

/**
 * How much a counter grows while we do not touch it, that is, by what others do. Our own hits may
 * still raise it to the number that the page has shown, because an app may write them later.
 */
export async function idleGrowth(
  context: Pick<DriverContext, 'clock' | 'signal' | 'topology' | 'recorder' | 'observer'>,
  page: { readonly key: string; readonly shown: number; readonly master?: string | null },
): Promise<{ readonly grown: number; readonly overMs: number }> {
  const { key, shown, master = null } = page;
  const { clock, signal } = context;
  const startUs = clock.nowUs();
  const before = Math.max((await readNumber(context, key, master)) ?? 0, shown);
  for (let look = 1; ; look++) {
    await clock.sleep(idleMs, signal);
    const grown = ((await readNumber(context, key, master)) ?? before) - before;
    const overMs = Math.round((clock.nowUs() - startUs) / 1000);
    if (grown === 0 || look === 2) return { grown: Math.max(0, grown), overMs };
  }
}

/**
 * The keys under which the page may count: those that grew while the page was requested. Of
 * several, the ones that hold the number on the page now; else those close to it, with `hits`
 * first.
 */
export function keysOfPage(
  before: Counters,
  after: Counters,
  page: { readonly value: number; readonly hits: number },
): readonly string[] {
  const grown = [...after].filter(([key, value]) => value > (before.get(key) ?? 0));
  const same = grown.filter(([, value]) => value === page.value);
  if (same.length > 0) return same.map(([key]) => key);
  // A page may lag behind (a cache, a replica), and an external client may have requested it meanwhile.
  const near = grown.filter(([, value]) => isNear(value, page));
  const hits = near.filter(([key]) => key === 'hits');
  return (hits.length > 0 ? hits : near).map(([key]) => key);
}

/** Whether a counter may be the one that the page shows. The page may be a few hits behind. */
export function isNear(
  value: number,
  page: { readonly value: number; readonly hits: number },
): boolean {
  return Math.abs(value - page.value) <= 2 * page.hits + 5;
}
