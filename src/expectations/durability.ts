import type { Durability } from '../model/event/disk.ts';

/** With `everysec`, a write waits for a running sync for up to two seconds (aof.c). */
const everysecMs = 2000;

/**
 * The age from which the settings promise that an acknowledged write is on disk; null when only a
 * snapshot or a rewrite is sure to sync it.
 */
export function syncedWithinMs({ appendOnly, appendfsync }: Durability): number | null {
  if (!appendOnly) return null;
  if (appendfsync === 'always') return 0;
  return appendfsync === 'everysec' ? everysecMs : null;
}
