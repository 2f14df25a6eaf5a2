import { UsageError } from '../../src/model/errors.ts';
import { packageBuilt } from '../../src/run/client-package/package-built.ts';

export const builtClients = ['go-redis', 'lettuce', 'jedis'] as const;
type BuiltClient = (typeof builtClients)[number];

/**
 * Builds the Go and Java apps into the cache, unless they are there.
 * @returns why, for each one whose toolchain this machine lacks
 */
export async function buildClients(): Promise<ReadonlyMap<BuiltClient, string>> {
  const { signal } = new AbortController(); // each step of a build has its own deadline
  const context = {
    provider: 'embedded',
    env: process.env,
    signal,
    progress: console.log,
  } as const;
  const missing = new Map<BuiltClient, string>();
  const build = (name: BuiltClient) =>
    packageBuilt({ name, version: null }, context).catch((error: unknown) => {
      // An app that does not compile is a UsageError too, and must fail.
      const lacksToolchain =
        error instanceof UsageError && error.message.includes('is built on this machine and needs');
      if (!lacksToolchain) throw error;
      missing.set(name, error.message);
      console.log(`skipped: ${error.message}`);
    });
  // Two Mavens must not fill one local repository at once.
  await Promise.all([build('go-redis'), build('lettuce').then(() => build('jedis'))]);
  return missing;
}

if (import.meta.main) await buildClients();
