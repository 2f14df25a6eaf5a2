import { InfrastructureError } from '../../../model/errors.ts';
import type { RunContext } from '../../context.ts';
import type { RedisServer } from '../../watch/world.ts';

/** The ports on which a pod's processes listen, from the kernel. */
interface Listening {
  /** Ports that others can reach. */
  readonly open: readonly number[];
  /** Ports that only the pod itself can reach. */
  readonly loopback: readonly number[];
}

const execTimeoutMs = 10_000;
/** The state (`st`) of a listening socket (Linux, include/net/tcp_states.h). */
const listenState = '0A';

/**
 * The ports on which anything in the pod listens, read in the server's container; null when they
 * cannot be read (no `cat` in the image).
 */
export async function listeningPorts(
  { provider, signal }: Pick<RunContext, 'provider' | 'signal'>,
  server: RedisServer,
): Promise<Listening | null> {
  const argv = ['cat', '/proc/net/tcp', '/proc/net/tcp6'];
  try {
    const { stdout } = await provider.exec(
      server.pod,
      server.container,
      argv,
      { timeoutMs: execTimeoutMs },
      signal,
    );
    // Some runtimes report a missing program as the command's own result. Without IPv6, cat exits with 1.
    return stdout.includes('local_address') ? parseListening(stdout.toString('utf8')) : null;
  } catch (error) {
    if (error instanceof InfrastructureError) return null;
    throw error;
  }
}

/** Parses /proc/net/tcp and tcp6 (proc(5)), where addresses and ports are hexadecimal. */
export function parseListening(text: string): Listening {
  const open = new Set<number>();
  const loopback = new Set<number>();
  for (const line of text.split('\n')) {
    const match = /^\s*\d+: ([0-9A-F]+):([0-9A-F]{4}) [0-9A-F]+:[0-9A-F]{4} ([0-9A-F]{2}) /.exec(
      line,
    );
    if (!match || match[3] !== listenState) continue;
    const [, address = '', port = ''] = match;
    const set = isLoopback(address) ? loopback : open;
    set.add(Number.parseInt(port, 16));
  }
  const ascending = (ports: Iterable<number>) => [...ports].sort((a, b) => a - b);
  return {
    open: ascending(open),
    loopback: ascending([...loopback].filter((port) => !open.has(port))),
  };
}

/** 127.0.0.0/8 in little-endian byte order, ::1, and 127.0.0.0/8 mapped to IPv6. */
function isLoopback(address: string): boolean {
  return (
    /^[0-9A-F]{6}7F$/.test(address) ||
    address === '00000000000000000000000001000000' ||
    /^0{16}FFFF0000[0-9A-F]{6}7F$/.test(address)
  );
}
