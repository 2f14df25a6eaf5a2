import { lookup } from 'node:dns/promises';
import type { Address } from '../../redis/address.ts';
import type { Connection } from '../../redis/connection.ts';
import { openConnection } from '../../redis/open-connection.ts';
import type { LinkOptions } from '../node-link.ts';

/**
 * Asks the servers behind a name in turn, until one gives an answer other than null. The name is
 * resolved each time, because a restarted pod has a new address.
 */
export async function askAtSeed<T>(
  seed: Address,
  options: Omit<LinkOptions, 'mode'>,
  ask: (connection: Connection) => Promise<T | null>,
): Promise<T | null> {
  for (const address of await resolve(seed)) {
    const connection = await openConnection({ ...options, address }).catch(() => null);
    if (!connection) continue; // the next address, or the next round, may answer
    const found = await ask(connection).finally(() => connection.close());
    if (found !== null) return found;
  }
  return null;
}

async function resolve({ host, port }: Address): Promise<Address[]> {
  try {
    const found = await lookup(host, { all: true });
    return found.slice(0, 8).map(({ address }) => ({ host: address, port }));
  } catch {
    return []; // no name yet (a headless Service without ready pods): tried again later
  }
}
