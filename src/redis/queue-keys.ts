import { hashTag } from './slot.ts';

/** The name of a key's queue, and of the consumer group on its stream. */
export const queueName = 'jobs';

/** What the names of a key's queue begin with. They are in the key's slot. */
function queuePrefix(key: string): string {
  return hashTag(key) === null ? `{${key}}` : key;
}

/** The stream with a key's jobs. BullMQ's own keys begin with this name too. */
export function streamKey(key: string): string {
  return `${queuePrefix(key)}:${queueName}`;
}

/** The entries of a reply to XRANGE, or of one stream in a reply to XREADGROUP. */
export function streamEntries(
  reply: unknown,
): readonly { readonly id: string; readonly fields: ReadonlyMap<string, string> }[] {
  // A pending entry that was deleted has no fields.
  return ((reply ?? []) as readonly [unknown, unknown[] | null][]).map(([id, flat]) => {
    const fields = new Map<string, string>();
    for (let at = 0; flat && at < flat.length; at += 2) {
      fields.set(String(flat[at]), String(flat[at + 1]));
    }
    return { id: String(id), fields };
  });
}
