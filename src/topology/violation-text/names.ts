import type { NodeName } from '../../model/verdict/violation.ts';

/** The first characters of a node id, enough to tell nodes apart. */
export function shortId(id: string): string {
  return id.slice(0, 8);
}

/** `redis-0 (1a2b3c4d)`, or only the short id when no live pod owns it. */
export function nodeText({ id, pod }: NodeName): string {
  return pod === null ? `node ${shortId(id)}` : `${pod} (${shortId(id)})`;
}

/** `10.0.0.1:6379 or 10.0.0.2:6379`. */
export function addressesText(addresses: readonly string[]): string {
  return addresses.length > 0 ? addresses.join(' or ') : 'no address yet';
}
