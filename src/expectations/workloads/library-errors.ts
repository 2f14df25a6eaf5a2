/** What client libraries say when they reach no server that can serve them. */

interface LibraryErrors {
  /** Texts that identify a client of Redis by themselves. */
  readonly own: readonly RegExp[];
  /** Texts that other software has too. They count only beside Redis's name or port. */
  readonly shared?: readonly RegExp[];
}

const libraries: Readonly<Record<string, LibraryErrors>> = {
  ioredis: {
    own: [
      /Connection is closed\./,
      /Stream isn't writeable|enableOfflineQueue options is false/,
      /Reached the max retries per request limit/,
      /Failed to refresh slots cache/,
      /None of startup nodes is available/,
      /All sentinels are unreachable/,
    ],
    shared: [/Command timed out/],
  },
  'node-redis': {
    own: [
      /The client is (?:closed|offline)/,
      /All the root nodes are unavailable/,
      /None of the sentinels are available/,
    ],
    shared: [/Connection timeout/, /Socket closed unexpectedly/],
  },
  'redis-py': {
    own: [
      /\bError -?\d+ connecting to \S+:\d+/,
      /Timeout connecting to server/,
      /No master found for /,
      /Redis Cluster cannot be connected/,
    ],
    shared: [/Timeout (?:reading from|writing to)/],
  },
  'go-redis': {
    own: [
      /redis: (?:client is closed|connection pool timeout|cluster has no nodes)/,
      /all sentinels .{0,40}unreachable/,
    ],
  },
  Lettuce: {
    own: [/Currently not connected\. Commands are rejected/],
    shared: [/Command timed out/, /Connection is closed/],
  },
  Jedis: {
    own: [
      /Could not get a resource from the pool/,
      /No more cluster attempts left|Cluster retry deadline exceeded/,
      /All sentinels down/,
    ],
  },
  'StackExchange.Redis': {
    own: [
      // The library refuses this itself, so no server counts a READONLY.
      /Command cannot be issued to a replica/,
      /is active\/available to service this operation/,
      /Timeout awaiting response \(outbound=/,
    ],
    shared: [/Timeout awaiting response/],
  },
  'redis-client': { own: [/RedisClient::(?:\w{0,8}Timeout|Failover)Error/] },
  phpredis: { own: [/Redis server (?:\S+ )?went away/], shared: [/read error on connection/] },
  'redis-cli and Spring': { own: [/(?:Could not|Unable to) connect to (?:Redis|Valkey)/] },
};

function anyOf(column: keyof LibraryErrors): RegExp {
  const patterns = Object.values(libraries).flatMap((library) => library[column] ?? []);
  return new RegExp(patterns.map(({ source }) => source).join('|'));
}

export const ownLibraryError = anyOf('own');
export const sharedLibraryError = anyOf('shared');
