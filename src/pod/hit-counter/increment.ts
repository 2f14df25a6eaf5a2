import type { Outcome } from '../../model/operation.ts';
import type { Connection, Reply } from '../../redis/connection.ts';
import { ledgerKey } from '../../redis/ledger-key.ts';
import { classify, NotSentError } from '../../redis/outcome.ts';
import { parseRedirect, type Redirect } from '../../redis/redirect.ts';

/** One increment, with its entry in the ledger. */
export interface Increment {
  readonly key: string;
  readonly opId: string;
  /** Sends WAIT for this many replicas after EXEC; null for no WAIT. */
  readonly wait: { readonly replicas: number; readonly timeoutMs: number } | null;
  /** Replaces the transaction, so that another command can be routed in the same way. */
  readonly attempt?: (connection: Connection, asking: boolean) => Promise<Attempt>;
}

/** The result of one attempt on one connection. */
export interface Attempt {
  readonly outcome: Outcome;
  readonly value: number | null;
  readonly errorClass: string | null;
  /** Where another server owns the slot, according to the one that refused. */
  readonly redirect: Redirect | null;
  /** How many replicas acknowledged the write within the WAIT; null without one. */
  readonly replicas: number | null;
}

/**
 * Sends `MULTI, INCR K, RPUSH LEDGER OP_ID, EXEC` once, in a single write. After an ASK redirect,
 * `asking` puts ASKING in front, which then applies to the whole transaction (server.c,
 * resetClient).
 */
export async function attemptIncrement(
  connection: Connection,
  increment: Increment,
  asking: boolean,
): Promise<Attempt> {
  const { key, opId, wait, attempt } = increment;
  if (attempt) return attempt(connection, asking);
  const commands = [
    ...(asking ? [['ASKING']] : []),
    ['MULTI'],
    ['INCR', key],
    ['RPUSH', ledgerKey(key), opId],
    ['EXEC'],
    ...(wait ? [['WAIT', String(wait.replicas), String(wait.timeoutMs)]] : []),
  ];
  let replies: readonly Reply[];
  try {
    replies = await connection.pipeline(commands);
  } catch (error) {
    return failed(error, !(error instanceof NotSentError));
  }
  const [multi, incr, rpush, exec, waited] = replies.slice(asking ? 1 : 0);
  return {
    ...judgeTransaction(multi, incr, rpush, exec),
    replicas: typeof waited === 'number' ? waited : null,
  };
}

/**
 * What the four replies together say about the write.
 * - EXEC returned a list: both commands were applied.
 * - A command was refused while queueing (`MOVED`, `READONLY`…): EXEC aborts and nothing was
 * applied, even if EXEC's own reply was lost.
 * - EXEC was refused (`CLUSTERDOWN`, `TRYAGAIN`…): nothing was applied.
 * - EXEC was not answered: unknown.
 */
export function judgeTransaction(
  multi: Reply,
  incr: Reply,
  rpush: Reply,
  exec: Reply,
): Omit<Attempt, 'replicas'> {
  if (typeof incr === 'number' || typeof rpush === 'number') return judgeUnqueued(incr, rpush);
  for (const queued of [incr, rpush, multi]) {
    const refused = refusal(queued);
    if (refused) return refused;
  }
  if (exec instanceof Error) return failed(exec, true);
  if (!Array.isArray(exec)) return rejected('exec-null');
  const [value, length] = exec;
  if (typeof value === 'number' && typeof length === 'number') return applied(value);
  // Redis does not roll back. When INCR failed, the counter is unchanged (its value is not a
  // number). When only RPUSH failed, the counter has grown and no ledger will ever show it.
  const error = [value, length].find((reply) => reply instanceof Error);
  const errorClass = error ? classify(error, true).errorClass : 'unknown-reply';
  return value instanceof Error ? rejected(errorClass) : unknown(errorClass);
}

/**
 * MULTI was refused and a later command was not, for example because a script had just ended. The
 * commands then ran one by one.
 */
function judgeUnqueued(incr: Reply, rpush: Reply): Omit<Attempt, 'replicas'> {
  if (typeof incr === 'number' && typeof rpush === 'number') return applied(incr);
  return unknown('split-transaction');
}

function refusal(reply: Reply): Omit<Attempt, 'replicas'> | null {
  if (!(reply instanceof Error)) return null;
  const { outcome, errorClass } = classify(reply, true);
  if (outcome !== 'rejected') return null;
  return { outcome, value: null, errorClass, redirect: parseRedirect(reply) };
}

export function failed(error: unknown, sent: boolean): Attempt {
  const { outcome, errorClass } = classify(error, sent);
  return { outcome, value: null, errorClass, redirect: parseRedirect(error), replicas: null };
}

const applied = (value: number) =>
  ({ outcome: 'ok', value, errorClass: null, redirect: null }) as const;

const rejected = (errorClass: string) =>
  ({ outcome: 'rejected', value: null, errorClass, redirect: null }) as const;

const unknown = (errorClass: string) =>
  ({ outcome: 'indeterminate', value: null, errorClass, redirect: null }) as const;
