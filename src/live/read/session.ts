/** The only way from the live reader to a server. */

import type { Address } from '../../redis/address.ts';
import { Connection, type Reply } from '../../redis/connection.ts';
import { isReplyError, replyError } from '../../redis/outcome.ts';
import type { TlsIdentity } from '../../redis/tls.ts';

/** None of these changes anything, reads a key or takes time in proportion to the data. */
export const liveCommands: readonly string[] = [
  'AUTH',
  'PING',
  'INFO',
  'CONFIG GET',
  'CLIENT LIST',
  'COMMAND INFO',
  'ACL LIST',
  'MODULE LIST',
  'CLUSTER MYID',
  'CLUSTER NODES',
  'CLUSTER SLOTS',
  'CLUSTER INFO',
  'SENTINEL MYID',
  'SENTINEL MASTERS',
  'SENTINEL REPLICAS',
  'SENTINEL SENTINELS',
];

export interface Session extends Pick<Connection, 'send' | 'pipeline' | 'close'> {
  /** Takes a command off this session's list, because each denial would add to the server's ACL LOG. */
  withhold(command: string): void;
}

/**
 * Connects without sending anything. A command that is not on the list stays here, and its reply is
 * the error of a denied one. A lost connection and a timeout throw.
 */
export async function openSession(
  address: Address,
  tls: TlsIdentity | null,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Session> {
  signal.throwIfAborted();
  const limits = { connectTimeoutMs: timeoutMs, commandTimeoutMs: timeoutMs };
  const connection = new Connection({ address, tls, password: null, ...limits });
  const close = () => connection.close();
  signal.addEventListener('abort', close, { once: true });
  connection.onClose(() => signal.removeEventListener('abort', close));
  await connection.opened(timeoutMs);
  const listed = new Set(liveCommands);
  const isListed = ([command = '', subcommand]: readonly string[]): boolean =>
    listed.has(command) || listed.has(`${command} ${subcommand}`);
  const pipeline = async (argvs: readonly (readonly string[])[]): Promise<readonly Reply[]> => {
    const replies = [...(await connection.pipeline(argvs.filter(isListed)))];
    const lost = replies.find((reply) => reply instanceof Error && !isReplyError(reply));
    if (lost) throw lost;
    return argvs.map((argv) =>
      isListed(argv) ? (replies.shift() ?? null) : replyError('NOPERM not sent'),
    );
  };
  return {
    close,
    pipeline,
    withhold: (command) => void listed.delete(command),
    async send(argv) {
      const [reply] = await pipeline([argv]);
      if (reply instanceof Error) throw reply;
      return reply;
    },
  };
}
