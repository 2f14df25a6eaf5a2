/**
 * Finds passwords in a line of a log, a configuration or a script by their place: after a directive
 * of redis.conf, an option of a client, in a URL, in an ACL rule, or after a name that suggests a
 * secret. Each pattern has two groups: what stands before the value, and the value.
 */

import { redactionMark } from './hidden-values.ts';

/** A quoted value, also within a JSON string or in bash's `$'…'`, or everything up to the next blank, comma or closing bracket. */
const value = String.raw`(\\{1,3}"[^"\n]{1,500}?\\{1,3}"|"(?:[^"\\\n]|\\.)+"|'[^'\n]+'|\$'(?:[^'\\\n]|\\.)+'|[^\s"',;)}\]]+)`;
/** Words that follow a directive's name in prose, as in `requirepass is not set`. */
export const proseWord =
  '(?:is|are|was|were|and|or|set|not|does|in|from|of|to|has|but|directive|without|missing|differs|failed|error|called|with|for|command|mismatch)';
const prose = String.raw`(?!${proseWord}(?=[\s.,;:]|$))`;
/** A reference to a variable, also printf's, or a command reveals nothing, and an empty value is no password. */
const notReference = String.raw`(?!\\{1,3}"\\{1,3}"|(?:\\{0,3}["'])?(?:\$(?!(?<!["']\$)'[^'])|<|\{|\[|\||\*{3}|\x60[a-z/]+ [^\x60\n]*\x60)|(?:\\?["'])?%s(?:["'\s]|\\["n]|$)|""|'')`;
/** `automountServiceAccountToken: false`. */
const notSwitch = String.raw`(?!(?:true|false|null)\b)`;
/** Between a name and its value. Of a shell's expansions, only `:-` and `:=` give the name a value. */
const assigns = String.raw`(?:=|:(?<=\$\{\w{1,80}:)[-=]|:(?!(?<=\$\{\w{1,80}:)[-=?+]))`;

/** A pattern for a name with one letter added, dropped, changed or swapped with the next. */
function misspelt(name: string): string {
  return [...name, '']
    .flatMap((letter, at) => {
      const [head, tail] = [name.slice(0, at), name.slice(at + 1)];
      return [
        String.raw`${head}[\w-]?${tail}`,
        String.raw`${head}[\w-]${letter}${tail}`,
        `${head}${tail.slice(0, 1)}${letter}${tail.slice(1)}`,
      ];
    })
    .join('|');
}

const patterns: readonly RegExp[] = [
  // Directives of redis.conf and sentinel.conf, also as options or in CONFIG SET, plain or as JSON.
  new RegExp(
    String.raw`(\b(?:requirepass|masterauth|primaryauth|sentinel-pass|tls-key-file-pass|tls-client-key-file-pass)\b(?:\\{0,3}["'])?(?:[ \t]*(?:${assigns}|,)[ \t]*|[ \t]+))${prose}${notReference}${value}`,
    'gi',
  ),
  // Redis refuses a misspelt directive and logs its line, and the password is real all the same.
  new RegExp(
    String.raw`((?<![\w./-])(?:--)?(?:${['requirepass', 'masterauth', 'primaryauth'].map(misspelt).join('|')})[ \t]+)${prose}${notReference}${value}`,
    'gi',
  ),
  // `sentinel auth-pass NAME VALUE`
  new RegExp(
    String.raw`(\bauth-pass["']?[ \t,]+["']?[\w.-]+["']?[ \t,]+)${notReference}${value}`,
    'gi',
  ),
  // Before Redis 6.2, a Sentinel logs `+set master NAME HOST PORT auth-pass VALUE`.
  /(\+set master [^\n]{0,300}? auth-pass )(?!\*{3})(.+)/g,
  // AUTH, and AUTH within HELLO, with or without a user, as MONITOR and scripts write them.
  new RegExp(
    String.raw`((?:^|[\s"'])AUTH["']?[ \t,]+(?:(?:"[^"\n]+"|'[^'\n]+')[ \t,]+(?=["']))?)${prose}${notReference}${value}`,
    'g',
  ),
  // redis-cli, redis-benchmark
  new RegExp(
    String.raw`(\b(?:redis|valkey)-(?:cli|benchmark)\b[^\n|;&]{0,500}?[ \t"'](?:-a|--pass|--auth)(?:[ \t=]+|["'],[ \t]*))${notReference}${value}`,
    'g',
  ),
  // RFC 3986 user information
  /(\b[a-z][a-z0-9+.-]{0,30}:\/\/[^\s:/@"']*:)([^\s@/"'$]+)(?=@)/gi,
  // ACL rules: `user NAME … >VALUE`, and the digest of one
  // Its later passwords go first, while the first still shows. A redirection has a path or a variable.
  /((?<=\b(?:user|SETUSER)\b[^\n]{0,500}?[ \t"'][<>][^\s"',]+["']?)[ \t]+["']?)(>(?![>&/$])[^\s"',]+)/g,
  /(\b(?:user|SETUSER)\b[^\n]{0,500}?[ \t"'])([<>][^\s"',]+)/g,
  /((?:^|[\s"']))(#[0-9a-f]{64})\b/g,
  // Names that suggest a secret. `--auth secret:NAME/KEY` only says where the password is.
  new RegExp(
    String.raw`((?:passwor[dt]|passwd|passphrase|secret|credentials?|api[_-]?key|private[_-]?key|access[_-]?token|REDISCLI_AUTH|_PASS|_PWD)(?<=(?<!-(?:auth|tls|tls-client)[ =])\b[\w.-]{1,80})(?:\\{0,3}["'])?[ \t]*${assigns}[ \t]*)${notSwitch}${notReference}${value}`,
    'gi',
  ),
];

/** Hides the values at such places and leaves the rest readable. */
export function redactByPattern(text: string): string {
  return patterns.reduce(
    (line, pattern) =>
      line.replace(pattern, (_, before: string, found: string) => `${before}${quoted(found)}`),
    text,
  );
}

/** Every value that stands at such a place. */
export function valuesByPattern(text: string): readonly string[] {
  return patterns.flatMap((pattern) =>
    [...text.matchAll(pattern)].map(([, , found = '']) =>
      unquoted(found).replace(/^[<>](?=.)/, ''),
    ),
  );
}

const inQuotes = /^(\$?)(\\*["'])(.*)\2$/s;

function quoted(found: string): string {
  const [, dollar = '', mark = ''] = inQuotes.exec(found) ?? [];
  return `${dollar}${mark}${redactionMark}${mark}`;
}

function unquoted(found: string): string {
  return inQuotes.exec(found)?.[3] ?? found;
}
