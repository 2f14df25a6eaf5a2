export const clientNames = [
  'ioredis',
  'node-redis',
  'redis-py',
  'go-redis',
  'lettuce',
  'jedis',
] as const;
export type ClientName = (typeof clientNames)[number];

/** How a client finds the master; its app reads this from `REDIS_MODE`. */
export const clientModes = ['cluster', 'sentinel', 'single'] as const;
export type ClientMode = (typeof clientModes)[number];

/** Options by the library's own names; the app reads them from `CLIENT_OPTIONS`. */
export type ClientOptions = Readonly<Record<string, unknown>>;

/** What a library does wrong in a fault. */
type ClientSymptom = 'dead-socket' | 'stale-slot-map' | 'retry-after-timeout' | 'offline-queue';

/** Options that belong together, and what they remove. */
export interface ClientFix {
  readonly options: ClientOptions;
  readonly removes: readonly ClientSymptom[];
}

/** The options of `NAME:tuned` in one mode. */
export type Tuning =
  /** A run has passed the delete, the blackhole and the stall with all `fixes` together. */
  | { readonly kind: 'proven'; readonly fixes: readonly ClientFix[] }
  /** `tried` says in a sentence what was tried and how it failed. */
  | { readonly kind: 'no-known-fix'; readonly tried: string };

export interface ClientLibrary {
  readonly name: ClientName;
  readonly language: 'node' | 'python' | 'go' | 'java';
  /** The version that runs without `@VERSION`. */
  readonly version: string;
  /** The options that the app accepts. A dot leads into a nested object: `socket.keepAlive`. */
  readonly optionNames: Readonly<Record<ClientMode, readonly string[]>>;
  readonly tuned: Readonly<Record<ClientMode, Tuning>>;
  /**
   * The library can use every core during an outage, so its pod is limited to one core. Other
   * libraries get no limit, because some derive their defaults from the core count.
   */
  readonly busyWaits?: true;
}
