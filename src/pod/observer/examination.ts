import type { NodeView } from '../../model/view.ts';
import type { Reply } from '../../redis/connection.ts';

/** How much data a server had at one look, in bytes of the replication stream. */
export interface ServerOffset {
  readonly role: 'master' | 'slave';
  readonly offset: number;
  readonly replicationId?: string;
}

/** How a server of one kind is polled on one connection. */
export interface Examination {
  /**
   * Asks everything that a view needs. Returns a reply for each question; a failed one has its
   * error in its place.
   * @throws NotSentError when the connection is gone
   */
  ask(): Promise<readonly Reply[]>;
  /**
   * Equal for two looks only if `read` would return the same for both; null when the replies must
   * be read.
   */
  digest(replies: readonly Reply[]): string | null;
  /**
   * Reads what the server says.
   * @throws the first error among the replies, or InfrastructureError when one cannot be understood
   */
  read(replies: readonly Reply[]): Pick<NodeView, 'server' | 'sentinel'>;
  /** How much data the server had; null when the replies do not say. */
  offset(replies: readonly Reply[]): ServerOffset | null;
}
