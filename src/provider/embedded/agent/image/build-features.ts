/** Features that the servers of the public images are compiled with, and a local one may lack. */
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';

/** Distributions link the system's jemalloc, which cannot defragment. */
const noDefrag = /Active defragmentation cannot be enabled/;
/** Before 7.2, a build without TLS does not know its options. */
const noTls =
  /Failed finding TLS support|>>> 'tls-(port|(ca-)?cert-file|key-file|ca-cert-dir|auth-clients|replication|cluster) \S+'\r?\nBad directive/;

/** The feature for whose lack a server ended, by its last output; null for any other reason. */
export function featureMissingIn(log: string): string | null {
  if (noDefrag.test(log)) return 'active defragmentation';
  return noTls.test(log) ? 'TLS' : null;
}

/** Debian's dash has this option since release 13, and a tag does not tell an image's release. */
export function lacksPipefail(log: string): boolean {
  return log.includes('set: Illegal option -o pipefail');
}

/** The options that this build refuses, and that the test can do without. */
export async function unbuiltOptions(server: string): Promise<readonly string[]> {
  // The invalid port ends a server that accepts the option before it.
  const child = spawn(server, ['--activedefrag', 'yes', '--port', 'none'], {
    argv0: 'redis-server',
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: 5000,
  });
  child.on('error', () => {}); // the container reports a program that cannot run
  return noDefrag.test(await text(child.stderr)) ? ['activedefrag'] : [];
}
