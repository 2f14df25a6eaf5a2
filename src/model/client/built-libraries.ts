import { type ClientLibrary, untried } from './library.ts';

const optionNames = { cluster: [], sentinel: [], single: [] };
const tuned = { cluster: untried, sentinel: untried, single: untried };

/** The libraries whose apps are built on the runner. */
export const builtLibraries = {
  'go-redis': { name: 'go-redis', language: 'go', version: '9.24.1', optionNames, tuned },
  lettuce: { name: 'lettuce', language: 'java', version: '7.9.0', optionNames, tuned },
  jedis: { name: 'jedis', language: 'java', version: '8.0.2', optionNames, tuned },
} as const satisfies Record<string, ClientLibrary>;
