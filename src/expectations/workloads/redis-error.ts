/** Recognises the errors of Redis and its clients in an application's log. */
import { firstClassOf, type LineClass, lineClass } from '../line-classes.ts';
import { ownLibraryError, sharedLibraryError } from './library-errors.ts';

const errorReply =
  /\b(?:READONLY|CLUSTERDOWN|MASTERDOWN|TRYAGAIN|NOREPLICAS|NOAUTH|WRONGPASS|WRONGTYPE|NOPERM|NOSCRIPT|NOGROUP|MISCONF|EXECABORT|UNBLOCKED|OOM command|MOVED \d+|LOADING (?:Redis|Valkey))\b|against a read only replica/;
const redisName = /redis(?!tr|cover)|valkey|jedis|lettuce|sentinel|\b2?6379\b/i;
/** `redis.exceptions.TimeoutError`, `Redis::CannotConnectError`, `JedisConnectionException` */
const libraryException =
  /\b(?:(?:redis|valkey)\.(?:exceptions|sentinel)\.|P?[Rr]edis\\|Redis|Valkey|Jedis|MaxRetriesPerRequest)[\w:\\]{0,60}(?:Error|Exception)\b|\[ioredis\] Unhandled error/;
/** Socket errors as libc, Node, Go and Java print them. They are not specific to Redis. */
const socketError =
  /\bE(?:CONN[A-Z]+|NOTFOUND|HOSTUNREACH|AI_AGAIN|TIMEDOUT|PIPE)\b|[Cc]onnect(?:ion)? (?:refused|reset|timed out|closed by)|[Bb]roken pipe|No route to host|Name or service not known|failure in name resolution|(?:dial|read|write) tcp|UnknownHostException/;
const failure =
  /error|exception|fatal|panic|fail|unable|can't|cannot|could not|refused|reset|closed|lost|timeout|timed out/i;

/** Whether a line quotes an error that a server answered. */
export const isErrorReply: LineClass = lineClass('error-reply', errorReply);

/** Whether a line has a reply of Redis, or an error of a client library or of its socket. */
export const isRedisError: LineClass = lineClass(
  'redis-error',
  (line) =>
    isErrorReply(line) ||
    refusalIn(line) !== undefined ||
    libraryException.test(line) ||
    isConnectError(line),
);

/** For choosing a line to quote, never for a verdict: `"redis": "up", "failed": 0` matches too. */
export function mayExplainFailure(line: string): boolean {
  return isRedisError(line) || (redisName.test(line) && failure.test(line));
}

function isConnectError(line: string): boolean {
  return (
    ownLibraryError.test(line) ||
    libraryException.exec(line)?.[0].includes('Connect') ||
    (redisName.test(line) && (socketError.test(line) || sharedLibraryError.test(line)))
  );
}

/** Some libraries, such as redis-py, drop the code of an error reply and keep its text. */
const lastingReply = firstClassOf({
  READONLY: /\bREADONLY\b|against a read only replica/,
  WRONGPASS: /\bWRONGPASS\b|invalid username-password pair/,
  NOAUTH:
    /\bNOAUTH\b|AuthenticationError: Authentication required\.|HELLO must be called with the client already authenticated/,
  NOPERM:
    /\bNOPERM\b|has no permissions to (run|access)|No permissions to access a (key|channel)\b/,
  OOM: /command not allowed when used memory|\bOOM command/,
  MISCONF: /\bMISCONF\b/,
  NOSCRIPT: /\bNOSCRIPT\b(?!>)|NoScriptError|No matching script/,
});
/** Whether a line quotes the refusal of a password by a server that has none. */
export const isNeedlessPassword: LineClass = lineClass(
  'needless-password',
  /called without any password configured|but no password is set/,
);
/** Any client may get these replies during a failover. */
const failoverReply = /\b(?:CLUSTERDOWN|MASTERDOWN|NOREPLICAS|NOGROUP|MOVED(?= \d+))\b/;

/** The code of the lasting error reply that a text quotes; null when there is none. */
export function quotedReply(text: string): string | null {
  return lastingReply(text) ?? null;
}

/** The code of any refusal that a line quotes. INFO errorstats counts it under its first word. */
export function refusalIn(line: string): string | undefined {
  if (isNeedlessPassword(line)) return 'ERR AUTH';
  return quotedReply(line) ?? failoverReply.exec(line)?.[0];
}

export function isLoginRefusal(code: string | null | undefined): boolean {
  return code === 'NOAUTH' || code === 'WRONGPASS' || code === 'ERR AUTH';
}

/** Stands in place of a reply's code for a client that does not reach a server. */
export const noConnection = 'connection errors';

/** What keeps a running client from Redis, by a line of its log. A bare text may be another service's. */
export function troubleIn(
  line: string,
): { readonly error: string; readonly isBare?: true } | undefined {
  const error = refusalIn(line);
  if (error) return { error };
  if (line.includes('Authentication required.')) return { error: 'NOAUTH', isBare: true };
  return isConnectError(line) ? { error: noConnection } : undefined;
}
