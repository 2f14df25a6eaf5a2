import type { EventOf } from '../run-index.ts';

/** What a new client that started at one pod read of a key. */
export type CanaryRead = EventOf<'canary'>;

/** The id in `NODE_ID@ADDRESS`; empty when there is none. */
export function nodeOf(owner: string | null): string {
  return owner?.split('@')[0] ?? '';
}

/** One line for everything on which all pods agree. */
export function agreedText(reads: readonly CanaryRead[]): string {
  const [first] = reads;
  return `${first?.key} is ${first?.value ?? 'nothing'} at ${first?.owner ?? 'an unknown server'}, through ${reads.map(({ seed }) => seed).join(' ')}`;
}

export function readText(read: CanaryRead | undefined): string {
  if (!read) return '';
  const { key, seed, value, expected, owner, error } = read;
  if (error !== null) return `${key} through ${seed}: ${error}`;
  const wanted = value === expected ? '' : `, expected ${expected ?? 'nothing'}`;
  return `${key} through ${seed}: ${value ?? 'nothing'}${wanted}, from ${owner ?? 'an unknown server'}`;
}
