import type { ClientResult } from '../report.ts';

/** A client for people: `ioredis 6.2.0`, `ioredis:tuned 6.2.0`. */
export function clientLabel(client: Pick<ClientResult, 'name' | 'version' | 'preset'>): string {
  const { name, version, preset } = client;
  return `${name}${preset === 'defaults' ? '' : `:${preset}`} ${version}`;
}
