import type { Address } from '../redis/address.ts';
import type { Connection } from '../redis/connection.ts';
import { openConnection } from '../redis/open-connection.ts';
import type { Login } from './logins.ts';

/** A connection for polling one server, one command at a time. */
export interface KeptConnection {
  /** The reply; null when the server is down, frozen or refuses. The next question connects anew. */
  ask(argv: readonly string[]): Promise<unknown>;
  close(): void;
}

/** Connects at the first question. `timeoutMs` holds for connecting and for each reply. */
export function keepConnection(address: Address, login: Login, timeoutMs: number): KeptConnection {
  let connection: Connection | null = null;
  const close = () => {
    connection?.close();
    connection = null;
  };
  const limits = { connectTimeoutMs: timeoutMs, commandTimeoutMs: timeoutMs };
  return {
    close,
    async ask(argv) {
      try {
        // A server closes its clients' connections when a Sentinel changes its role.
        if (!connection?.isReady) close();
        connection ??= await openConnection({ ...login, ...limits, address });
        return await connection.send(argv);
      } catch {
        close();
        return null;
      }
    },
  };
}
