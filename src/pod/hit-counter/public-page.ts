import { sendCommand } from './command.ts';
import type { Counter, CounterResult } from './counter.ts';

/**
 * Counts a request without the token in a run. It only reads `hits`, so that nobody outside can add
 * to what the run judges. The page's number is in a key of its own, which takes in this request and
 * whatever the load has added to `hits` since the last one.
 */
export async function countExternalRequest(
  counter: Counter,
  keyPrefix: string,
): Promise<CounterResult> {
  const page = `{${keyPrefix}page}`;
  const included = `${page}:hits`;
  const hits = await sendCommand(counter, 'hits', ['GET', 'hits']);
  if (hits.outcome !== 'ok') return hits;
  const ofLoad = Number(hits.reply ?? 0);
  const before = await sendCommand(counter, page, ['GETSET', included, String(ofLoad)]);
  if (before.outcome !== 'ok') return before;
  const step = 1 + ofLoad - Number(before.reply ?? 0);
  const total = await sendCommand(counter, page, ['INCRBY', page, String(step)]);
  return total.outcome === 'ok' ? { ...total, value: Number(total.reply) } : total;
}
