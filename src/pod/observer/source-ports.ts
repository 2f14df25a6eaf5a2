/**
 * Source ports for the observer's clients. A connection that a silent pod never answered leaves its
 * conntrack entry for two minutes, and kube-proxy does not clear TCP entries. A new connection from
 * the same port follows that entry to the old pod, wherever the Service leads by then. The kernel
 * can pick a port again within seconds, so the clients take their ports in turn.
 */
import { randomInt } from 'node:crypto';
import type { Connection, ConnectionOptions } from '../../redis/connection.ts';
import { openConnection } from '../../redis/open-connection.ts';
import { classify } from '../../redis/outcome.ts';

/** The odd ports of Linux's ephemeral range. The kernel gives other connections the even ones. */
const firstPort = 32_769;
const portCount = 14_116;
const maxTries = 10;

let turn = randomInt(portCount);

/** Like `openConnection`, from the source port that has been unused for the longest time. */
export async function openFromNextPort(options: ConnectionOptions): Promise<Connection> {
  for (let tries = 1; ; tries++) {
    turn = (turn + 1) % portCount;
    try {
      return await openConnection({ ...options, localPort: firstPort + 2 * turn });
    } catch (error) {
      const { errorClass } = classify(error, false);
      const isTaken = errorClass === 'EADDRINUSE' || errorClass === 'EADDRNOTAVAIL';
      if (!isTaken || tries === maxTries) throw error;
    }
  }
}
