import { ChaosError } from '../model/errors.ts';
import type { Outcome } from '../model/operation.ts';

/** Why a command failed, and what that says about its effect. */
interface Classified {
  readonly outcome: Exclude<Outcome, 'ok'>;
  /** `CLUSTERDOWN`, `timeout`, `closed`, `ECONNREFUSED`, `connect-timeout`, `not-connected`… */
  readonly errorClass: string;
}

/** The command was certainly not sent: there was no connection, or it was not ready. */
export class NotSentError extends ChaosError {
  override readonly name: string = 'NotSentError';
}

/**
 * What a failed write proves (Jepsen's ok / fail / info):
 * - not sent (refused, connect timeout, no DNS answer, failed AUTH): rejected
 * - an error reply (`MOVED`, `CLUSTERDOWN`, `READONLY`, `NOAUTH`…): rejected, because Redis answers
 * so before it executes anything; EXECABORT says so for a whole transaction
 * - sent, followed by a timeout, reset, EOF or broken reply: indeterminate
 * A lost connection alone does not show whether the command had been sent, so `sent` must say it.
 */
export function classify(error: unknown, sent: boolean): Classified {
  if (error instanceof NotSentError) {
    return { outcome: 'rejected', errorClass: transportClass(error.cause) ?? 'not-connected' };
  }
  if (isReplyError(error)) {
    const code = /^([A-Z][A-Z0-9_-]*)(?= |$)/.exec(error.message)?.[1];
    // Redis's own error replies start with a code. Any other comes from a proxy ("upstream
    // failure"), which may have forwarded the write.
    if (code !== undefined) return { outcome: 'rejected', errorClass: code };
    return { outcome: sent ? 'indeterminate' : 'rejected', errorClass: 'unknown-reply' };
  }
  return {
    outcome: sent ? 'indeterminate' : 'rejected',
    errorClass: transportClass(error) ?? (sent ? 'unknown' : 'not-connected'),
  };
}

/** An error that the server sent as its reply. */
interface ReplyError extends Error {
  readonly name: 'ReplyError';
}

/**
 * Whether an error class comes from the server itself. Those are in capitals, but so are errors of
 * sockets (ECONNREFUSED) and Node (ERR_…).
 */
export function isServerWord(errorClass: string): boolean {
  return /^[A-Z][A-Z0-9_-]*$/.test(errorClass) && !/^(E[A-Z]{3,}|ERR_.*)$/.test(errorClass);
}

/** Whether the server itself sent this error, alone or within the reply to EXEC. */
export function isReplyError(error: unknown): error is ReplyError {
  return error instanceof Error && error.name === 'ReplyError';
}

/**
 * What the server itself said, either as its reply or before it hung up on us; null when the error
 * is only the connection's.
 */
export function serversWord(error: unknown): ReplyError | null {
  if (isReplyError(error)) return error;
  return error instanceof Error ? serversWord(error.cause) : null;
}

/**
 * The server's error reply, `CODE text`. It has no stack trace, because one is created for each
 * such reply.
 */
export function replyError(message: string): ReplyError {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  const error = new Error(message);
  Error.stackTraceLimit = limit;
  error.name = 'ReplyError';
  return error as ReplyError;
}

/** No reply arrived in time. */
export function timeoutError(): Error {
  return new Error('Command timed out');
}

/**
 * The connection ended before the reply arrived; `cause` is the socket's error, or null for an EOF.
 */
export function closedError(cause: Error | null): Error {
  return new Error('Connection is closed.', cause ? { cause } : undefined);
}

function transportClass(error: unknown): string | null {
  if (!(error instanceof Error)) return null;
  if (isReplyError(error)) return classify(error, false).errorClass; // a refused AUTH
  const { code, syscall } = error as NodeJS.ErrnoException;
  if (code === 'ETIMEDOUT' && syscall === 'connect') return 'connect-timeout';
  if (error.message === 'Command timed out') return 'timeout';
  if (typeof code === 'string') return code;
  const caused = transportClass(error.cause);
  if (caused !== null) return caused;
  return error.message.startsWith('Connection is closed') ? 'closed' : null;
}
