import { type ClientLibrary, untried } from './library.ts';

const optionNames = { cluster: [], sentinel: [], single: [] };
const tuned = { cluster: untried, sentinel: untried, single: untried };

/** The libraries whose apps run from a ConfigMap on a stock image. */
export const scriptLibraries = {
  ioredis: { name: 'ioredis', language: 'node', version: '6.2.0', optionNames, tuned },
  'node-redis': { name: 'node-redis', language: 'node', version: '6.4.0', optionNames, tuned },
  'redis-py': { name: 'redis-py', language: 'python', version: '8.2.1', optionNames, tuned },
} as const satisfies Record<string, ClientLibrary>;
