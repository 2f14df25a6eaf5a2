import { plantCanaries, readInitials } from '../evidence/audit.ts';
import { steady } from '../setup/start/settle.ts';
import { type ObservedStage, TooLittleLoad } from '../stage.ts';
import type { Page } from './find-page.ts';
import type { RunKeys } from './keys.ts';
import { enoughBefore, type RunLoad, startLoad } from './load.ts';
import { entrustOwnKeys } from './own-keys.ts';
import { throwIfWritesRefused } from './refused-writes.ts';

/**
 * Writes the canaries and reads the counters' initial values; then starts the load and waits until
 * every key has enough requests and every pod is steady.
 */
export async function steadyLoad(
  stage: ObservedStage,
  keys: RunKeys,
  page: Page,
): Promise<RunLoad> {
  await entrustOwnKeys(stage, keys);
  await stage.observer.setProbes(keys.probes);
  await stage.observer.setClients(keys.clients);
  await plantCanaries(stage, keys);
  await readInitials(stage, keys);
  const load = await startLoad(stage, keys, page);
  try {
    await enoughBefore(stage, load);
    await steady(stage);
  } catch (error) {
    await load.drain();
    if (error instanceof TooLittleLoad) await throwIfWritesRefused(stage);
    throw error;
  }
  return load;
}
