/** CLIENT LIST shows a client that never logged in as the user `default`, like one that did. */

/** Only an accepted command sets a user, a name, a database or RESP3, or blocks or subscribes. */
const needsLogin =
  / (?:user=(?!default(?:\s|$))\S|(?:lib-)?name=\S|db=[1-9]|resp=3|flags=\S*[bPx])/;
const beforeLogin: readonly string[] = ['NULL', 'auth', 'hello'];

/**
 * The lines of a CLIENT LIST whose clients are shown to be logged in.
 * @param info the same server's INFO, with errorstats and commandstats
 */
export function loggedInClients(list: string, info: string): string {
  // CLIENT LIST shows a client's last command even if it was rejected, so a command proves a login
  // only if the server has never rejected that command.
  const rejected = /^errorstat_NOAUTH:/m.test(info)
    ? [...info.matchAll(/^cmdstat_([^:]+):.*rejected_calls=[1-9]/gm)].map(([, name]) => name)
    : [];
  const doubtful = new Set([...beforeLogin, ...rejected]);
  return list
    .split('\n')
    .filter(
      (line) => needsLogin.test(line) || !doubtful.has(/ cmd=(\S+)/.exec(line)?.[1] ?? 'NULL'),
    )
    .join('\n');
}
