/** The words with which a server or Sentinel refuses to start, for the causes and for "can never start". */

import { redactionMark } from '../model/text/hidden-values.ts';
import { lineClass } from './line-classes.ts';
import { withoutPrefix } from './log-lines.ts';

/** What embedded logs, before the host's name, where a Sentinel older than 6.2 would exit. */
export const unresolvedHostText = 'A Sentinel before 6.2 exits here, because it cannot resolve';

/** From rdb.c, aof.c, cluster.c, config.c, sentinel.c and server.c. A group captures a detail. */
const patterns = {
  'newer-format': /Can't handle RDB format version (\d+)/,
  'truncated-aof': /Unexpected end of file reading the append only file/,
  'damaged-aof': /Bad file format reading the append only file|Invalid AOF manifest file format/,
  // "Short read or OOM" alone may be a lack of memory.
  'damaged-rdb':
    /Wrong signature trying to load DB|Wrong RDB checksum|Unexpected EOF reading RDB file/,
  'damaged-nodes-conf': /corrupted cluster config file/,
  // Each version has other words before the system's error.
  'denied-data':
    /(?:append|\bAOF\b|open the RDB file|loading the DB|acquire a lock).*Permission denied/i,
  'missing-module': /Can't load module from .*: server aborting/,
  'missing-config': /can't open config file '([^']*)': No such file/,
  'unresolved-host': new RegExp(unresolvedHostText),
  'refused-host-name': /Can't resolve instance hostname/,
  'read-only-config': /Sentinel config file (\S+) is not writable/,
  'read-only-folder': /Sentinel config dir (\S+) is not writable/,
  'duplicate-monitor': /Duplicate master name/,
  'empty-monitor': />>> 'sentinel monitor \S+ {2,}\d+ +\d+'/i,
  // server.c puts each value from the command line in double quotes.
  'config-after-option': />>> '(?!sentinel )[\w-]+ \S.* "(\/[^"]+)"'/,
  // config.c quotes the line that it refuses.
  directive: /^\s*>>> '((?:sentinel )?[\w-]+)/i,
} as const;

export type StartRefusal = keyof typeof patterns;

const refusals = Object.entries(patterns).map(([id, pattern]) => ({
  id: id as StartRefusal,
  pattern,
  isIn: lineClass(id, (line) => pattern.test(withoutPrefix(line))),
}));

/** These are about the data files, which another start finds unchanged. */
export const dataRefusals: readonly StartRefusal[] = [
  'newer-format',
  'truncated-aof',
  'damaged-aof',
  'damaged-rdb',
  'damaged-nodes-conf',
  'denied-data',
];

export interface LoggedRefusal {
  readonly id: StartRefusal;
  readonly line: string;
  /** The version, path or directive that the line names; empty for none. */
  readonly detail: string;
}

/** The refusals in these lines, which have no prefix. The most specific one comes first. */
export function refusalsIn(lines: readonly string[]): readonly LoggedRefusal[] {
  return refusals.flatMap(({ id, pattern, isIn }) =>
    lines.filter(isIn).map((line) => {
      const match = pattern.exec(line);
      return { id, line, detail: match ? (match[1] ?? '') : redactionMark };
    }),
  );
}
