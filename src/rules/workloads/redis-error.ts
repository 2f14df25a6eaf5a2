/** Recognises the errors of Redis and its clients in an application's log. */

const errorReply =
  /\b(?:READONLY|CLUSTERDOWN|MASTERDOWN|TRYAGAIN|NOREPLICAS|NOAUTH|WRONGPASS|WRONGTYPE|NOPERM|NOSCRIPT|NOGROUP|MISCONF|EXECABORT|UNBLOCKED|OOM command|MOVED \d+|LOADING (?:Redis|Valkey))\b|against a read only replica/;
const redisName = /redis(?!tr|cover)|valkey|jedis|lettuce|sentinel|\b2?6379\b/i;
const failure =
  /error|exception|fatal|panic|fail|unable|can't|cannot|could not|refused|reset|closed|lost|timeout|timed out/i;

/** Whether a line quotes an error that a server answered. */
export function isErrorReply(line: string): boolean {
  return errorReply.test(line);
}

/** Whether a line has such a reply, or a failure beside the name or port of Redis or a client. */
export function isRedisError(line: string): boolean {
  return isErrorReply(line) || (redisName.test(line) && failure.test(line));
}

const refusal =
  /\b(?:READONLY|CLUSTERDOWN|MASTERDOWN|NOREPLICAS|NOAUTH|WRONGPASS|NOPERM|NOSCRIPT|NOGROUP|MISCONF|OOM(?= command)|MOVED(?= \d+))\b/;
/** Some libraries, such as redis-py, drop the code of a reply. */
const refusalTexts = [
  ['READONLY', 'against a read only replica'],
  ['NOAUTH', 'AuthenticationError: Authentication required'],
  ['WRONGPASS', 'invalid username-password pair'],
  ['OOM', 'command not allowed when used memory'],
] as const;

/** The code of the refusal that a line quotes, as INFO errorstats names it. */
export function refusalIn(line: string): string | undefined {
  return refusal.exec(line)?.[0] ?? refusalTexts.find(([, text]) => line.includes(text))?.[0];
}
