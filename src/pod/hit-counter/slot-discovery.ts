import type { SlotRange } from '../../model/view.ts';
import type { Address } from '../../redis/address.ts';
import { parseClusterSlots } from '../../redis/cluster-slots.ts';
import type { Connection } from '../../redis/connection.ts';
import type { LinkOptions } from '../node-link.ts';
import { askAtSeed } from './seed.ts';

/** One server's answer; `host` replaces the endpoints that it left empty. */
interface Discovered {
  readonly ranges: readonly SlotRange[];
  readonly host: string;
}

/**
 * Asks for the slot map, first on the given connections in order, and then at the seed's name.
 * Null when nobody knows any slot.
 */
export async function discoverSlots(
  connections: readonly Connection[],
  seed: Address,
  options: LinkOptions,
): Promise<Discovered | null> {
  for (const connection of connections) {
    const found = await ask(connection);
    if (found) return found;
  }
  return askAtSeed(seed, options, ask);
}

async function ask(connection: Connection): Promise<Discovered | null> {
  try {
    const ranges = parseClusterSlots(await connection.send(['CLUSTER', 'SLOTS']));
    return ranges.length > 0 ? { ranges, host: connection.address.host } : null;
  } catch {
    return null; // refused, not formed yet, or gone: the next server is asked
  }
}
