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
