/** Finds the clients that a write pause holds. Redis reports no pause, and the reader may not write. */

import { maxListedClients } from '../../pod/observer/list-connections.ts';
import type { Reply } from '../../redis/connection.ts';
import type { Session } from './session.ts';

/**
 * Counts the blocked clients whose command never blocks by itself, as the server describes the command.
 * @param listed a fresh reply to CLIENT LIST, if the caller has one
 */
export async function countHeldClients(
  session: Session,
  info: ReadonlyMap<string, string>,
  listed?: Reply,
): Promise<number> {
  const count = (field: string): number => Number(info.get(field) ?? 0);
  if (count('blocked_clients') === 0 || count('connected_clients') > maxListedClients) return 0;
  const [list] = listed ? [listed] : await session.pipeline([['CLIENT', 'LIST']]);
  const blocked = String(list)
    .split('\n')
    .flatMap((line) => / flags=\S*b.* cmd=(\S+)/.exec(line)?.[1] ?? [])
    // Not every version describes WAIT as blocking.
    .filter((name) => !name.startsWith('wait'));
  if (blocked.length === 0) return 0;
  const names = [...new Set(blocked)];
  const [commands] = await session.pipeline([['COMMAND', 'INFO', ...names]]);
  return blocked.filter((name) => {
    const described: unknown = Array.isArray(commands) && commands[names.indexOf(name)];
    if (!Array.isArray(described)) return false;
    const [, , flags, , , , categories] = described;
    // A module may block in any of its commands.
    return ![flags, categories].flat().some((one) => one === '@blocking' || one === 'module');
  }).length;
}
