/** The directives and sizes that a replacement carries over. */

import { configBytes } from '../../model/directives.ts';
import type { Side } from '../../patch/migration/servers.ts';
import type { Redact } from '../../redact/redact.ts';
import { directiveIn, wordsOf } from '../../source/server/settings.ts';
import { isScript, isSentinelConfig, namedFiles } from '../../source/server/texts.ts';

export interface OldDirective {
  readonly name: string;
  /** Null where a word is only known at run time. */
  readonly words: readonly (string | null)[];
}

/** Where a script hides the configuration, the files that it names stand for it. */
export function directivesOf({ server }: Side): readonly OldDirective[] {
  const files = server.settings.isOpaque ? namedFiles(server.container, server.containers) : [];
  const inFiles = files
    .filter(({ text }) => !isScript(text) && !isSentinelConfig.test(text))
    .flatMap(({ text }) => text.split('\n'))
    .filter((line) => /^\s*[a-z]/i.test(line))
    .map((line) => directiveIn(wordsOf(line)));
  return [...inFiles, ...server.settings.directives];
}

/** The hardened scripts rely on their own addresses, files and commands. */
const ofScripts =
  /^(bind|daemonize|supervised|protected-mode|rename-command|masteruser|tls-.*|.*announce.*|.*(file|filename|dirname|port))$/;

/** These are carried over as a size or as a role, or belong to the old pods alone. */
const needsNoMention =
  /^(maxmemory|requirepass|masterauth|replicaof|port|dir|bind|daemonize|supervised|protected-mode|pidfile|logfile|.*filename|cluster-config-file|.*announce.*)$/;

interface Sorted {
  readonly lines: readonly string[];
  /** The names of the directives whose values end with the old set-up. */
  readonly dropped: readonly string[];
}

/** @param shipped the text of the hardened set-up, which keeps every directive that it writes */
export function sortDirectives(
  all: readonly OldDirective[],
  shipped: string,
  redact: Redact,
): Sorted {
  const [config = ''] = /(?<=redis\.conf: \|\n)( {4}.*\n|\n)+/.exec(shipped) ?? [];
  const isWritten = (name: string): boolean =>
    (name !== 'maxmemory-policy' && config.includes(`    ${name} `)) ||
    ["printf '", "echo '", '\\n'].some((before) => shipped.includes(`${before}${name} `));
  const lineOf = ({ name, words }: OldDirective): string =>
    [name, ...words.map((word) => word || '""')].join(' ');
  const isCarried = (one: OldDirective): boolean =>
    /^[\w-]+$/.test(one.name) &&
    one.words.length > 0 &&
    one.words.every((word) => word !== null && /^[\w.%-]*$/.test(word)) &&
    redact(lineOf(one)) === lineOf(one) &&
    !ofScripts.test(one.name) &&
    !isWritten(one.name);
  const dropped = all
    .filter((one) => !isCarried(one) && !config.includes(`    ${lineOf(one)}\n`))
    .map(({ name }) => name)
    .filter((name) => /^[\w-]+$/.test(name) && !needsNoMention.test(name));
  // Of equal lines the last stays, because a later line overrides an earlier one.
  const lines = [...new Set(all.filter(isCarried).map(lineOf).toReversed())].toReversed();
  return { lines, dropped: [...new Set(dropped)] };
}

const mebibyte = 1024 ** 2;

export interface Memory {
  readonly maxmemoryMib: number;
  readonly limitMib: number;
  /** The old servers had no `maxmemory`. */
  readonly isNewlyBounded: boolean;
}

/** The limit leaves as much room again as `maxmemory`, for a fork. */
export function memoryOf({ facts }: Side, directives: readonly OldDirective[]): Memory {
  const written = directives.findLast(({ name }) => name === 'maxmemory')?.words[0];
  const maxmemory = facts.maxmemoryBytes ?? configBytes(written ?? '');
  const limitMib = Math.ceil((facts.memoryLimitBytes ?? 0) / mebibyte);
  // A limit such as `256m`, which is one byte, says nothing of the data.
  const maxmemoryMib = Math.ceil(
    maxmemory ? maxmemory / mebibyte : (limitMib > 1 ? limitMib : 512) / 2,
  );
  const isNewlyBounded = !maxmemory;
  return { maxmemoryMib, limitMib: Math.max(limitMib, 2 * maxmemoryMib), isNewlyBounded };
}
