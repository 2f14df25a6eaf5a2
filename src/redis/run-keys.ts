/** What the name of every key of a run begins with, after the brace of a hash tag if it has one. */
export function keyPrefixOf(runId: string): string {
  return `rkc:${runId}:`;
}

/** Whether this is the prefix of one run. A shorter one, or a glob, would match keys of others. */
export function isKeyPrefix(text: string): boolean {
  return /^rkc:[\w-]+:$/.test(text);
}

export function hasKeyPrefix(key: string, prefix: string): boolean {
  return key.startsWith(prefix) || key.startsWith(`{${prefix}`);
}

/**
 * The commands that delete keys, the better one first: UNLINK frees a long list in the background,
 * but it may be renamed or denied where DEL is not.
 */
export const deleteCommands = ['UNLINK', 'DEL'] as const;

/** Whether an error reply says that the command is renamed or denied, which no retry cures. */
export function isUnavailable(message: string): boolean {
  return /^(NOPERM\b|ERR unknown command)/.test(message);
}

/** For a message about keys that stay. */
export function keysLeftText(prefix: string, why: string): string {
  return `keys of this run may remain in your Redis: ${why}. They begin with ${prefix} or {${prefix} and are in database 0; list them on each master with: redis-cli --scan --pattern '*${prefix}*'`;
}
