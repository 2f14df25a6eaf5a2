/** Finds the secrets in a user's command by their position. */

import type { ProbeCommand } from '../model/application/probes/probe.ts';
import {
  hideUrlSecrets,
  parametersOf,
  redactionMark,
  urlPattern,
} from '../model/text/hidden-values.ts';
import { cautiousPasswordWord } from '../model/text/password-names.ts';
import { valuesByPattern } from '../model/text/secret-patterns.ts';

/** A short word does not count as the end of a longer one, as in `--bypass`. */
const secretName = String.raw`(?:[\w.-]{0,64}${cautiousPasswordWord}(?<![a-z](?:pass|pwd|auth)))`;
const redisCli = String.raw`\b(?:redis|valkey)-(?:cli|benchmark)\b[^\n|;&]{0,500}?`;
/** A variable or a command's output reveals nothing, and an option is not the value of another. */
const word = String.raw`(?!(?!\$')"?[$\x60]|--)((?:\$'(?:[^'\\]|\\.)*'|'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^\s'";&|)])(?:\\.|[^\s'";&|)])*)`;
const curl = String.raw`\bcurl\b[^\n|;]{0,500}?[ \t]`;
const headerOption = String.raw`(?<![\w-])(?:-H|--header)[ \t=]*`;
const secretHeader = String.raw`(?:${secretName}|[\w-]{1,64}-key):`;
const scheme = '(?:bearer|basic|token) ';

/** The fields of a form, a query, a cookie, JSON or XML that are named like a secret. */
const fields: readonly RegExp[] = [
  String.raw`((?:[?&]|; )(?!auth=)(?:\w+\[)?${secretName}\]?=)(?![$\x60])([^\s'"&;|)\\]+)`,
  String.raw`("${secretName}"\s*:\s*")(?!['"]{0,2}\$\{?\w+\}?['"]|'?"?\$\()((?:[^"\\]|\\.)+)`,
  String.raw`(\\"${secretName}\\"\s*:\s*\\")(?!\$|\\")(.+?)(?=\\")`,
  String.raw`('${secretName}'\s*:\s*')(?!"?\$)([^']+)`,
  String.raw`("${secretName}\\?"\s*:\s*)(\d{4,})`,
  String.raw`(<${secretName}>)(?!\$)([^<]+)(?=</)`,
].map((source) => new RegExp(source, 'gi'));

/** The values of such fields in a body or a header, however short they are. */
export function secretFields(text: string): readonly string[] {
  return fields.flatMap((field) =>
    [...`&${text}`.matchAll(field)].map(([, , value = '']) => value),
  );
}

/** The credentials of an HTTP request. Unlike an option's name, these forms do not occur in prose. */
const requestPositions: readonly RegExp[] = [
  String.raw`(${curl}(?:(?:-[a-z]*u|--user|--proxy-user)[ \t]+|-[fiklsv]*u)["']?[^\s:"']*:)${word}`,
  String.raw`(${curl}(?:--oauth2-bearer[ \t]+|(?:-b|--cookie)[ \t]+(?=\S+=(?!\$))))${word}`,
  String.raw`(\b(?:authorization|cookie|x-${secretName}):[ \t]*(?:${scheme}+)?)(?![\s$]|${scheme})([^"'\n]+)`,
  // Without the option, such a name may be that of a host or a Redis key. A number is a host's port.
  String.raw`(${headerOption}["']${secretHeader}[ \t]*(?:${scheme}+)?)(?![\s$]|${scheme})([^"'\n]+)`,
  String.raw`(${headerOption}${secretHeader})(?!\d{1,5}\b)${word}`,
].map((source) => new RegExp(source, 'gi'));

/** Each has two groups: what stands before the secret, and the secret. */
const positions: readonly RegExp[] = [
  String.raw`((?<![\w-])--?(?!-?no-)${secretName}[ \t]+)${word}`,
  String.raw`((?<![\w.?-]|(?<!&)&)${secretName}=)${word}`,
  String.raw`(${redisCli}[ \t](?:-a|auth(?:[ \t]+[\w.-]+(?=[ \t]+[^\s;&|<>]))?)[ \t]+)${word}`,
  // Other programs take USER:PASSWORD too. Two numbers are a user's and a group's id.
  String.raw`([ \t](?:-u|--user|--auth)[ \t=]+["']?(?!\d+:\d+\b)[\w.@-]+:(?!//))${word}`,
]
  .map((source) => new RegExp(source, 'gi'))
  .concat(requestPositions, fields);

/** Hides a request's credentials in any text, also where they are common words. */
export function hideRequestSecrets(text: string): string {
  return requestPositions.reduce(
    (rest, position) =>
      rest.replace(position, (whole, before: string, value: string) =>
        isLiteral(value) ? `${before}${redactionMark}` : whole,
      ),
    text,
  );
}

/** Scripts and templates put a secret together from references, as in `AUTH="-a $PASSWORD"`. */
function isLiteral(value: string): boolean {
  const rest = value.replace(/^[\s\\"'(]*((-[a-z]|--[a-z-]+)([\s=][\s\\"']*|$))?/, '');
  return !/^($|\$[\w{(]|\{\{|%s\b|\*{6}[\\"']*$)/.test(rest);
}

/** Starts a line that is no comment. No script has a NUL character. */
export const sedBreak = '\n\0 ';
const sedPart = String.raw`((?:\\.|(?!\1)[^\\\n])*)`;
const substitution = new RegExp(String.raw`(?<=[\s"';]s)([/|#,@~])${sedPart}\1${sedPart}\1`, 'g');

/** Gives each side of sed's substitutions its own line, so that a password ends at the delimiter. */
export function withSedBreaks(script: string): string {
  return script.replaceAll(/\bsed\b(?:\\\n|.)*/g, (command) =>
    command.replaceAll(substitution, ['$1', '$2', '$1', '$3', '$1'].join(sedBreak)),
  );
}

/** The secrets that a script, or a container's list of arguments, spells out. */
export function scriptSecrets(script: ProbeCommand): readonly string[] {
  const joined = typeof script === 'string' ? script.replaceAll(/\\\r?\n/g, ' ') : script;
  return commandSecrets(joined).filter(isLiteral);
}

function hideInLine(line: string): string {
  return positions
    .reduce((rest, position) => rest.replace(position, `$1${redactionMark}`), line)
    .replaceAll(urlPattern, (url) => (hasOnlyVariables(url) ? url : hideUrlSecrets(url)));
}

/** As in `redis://:$REDIS_PASSWORD@redis`, which a stored plan can keep. */
function hasOnlyVariables(url: string): boolean {
  const values = [urlPassword(url), ...parametersOf(url).map(({ value }) => value)];
  return values.every((value) => /^(\$\{?\w+\}?)?$/.test(value));
}

/** A user without a password may be a token. */
export function urlPassword(url: string): string {
  return /^[\w+.-]+:\/\/(?:[^/?:]*:)?([^/?]*)@/.exec(url)?.[1] ?? '';
}

/** Whether the arguments before this one make all of it a secret. */
function isSecretArgument(argument: string, index: number, all: readonly string[]): boolean {
  const before = all.slice(0, index).map((one) => (/^[\w./-]+$/.test(one) ? one : 'x'));
  return (
    !argument.startsWith('--') &&
    hideInLine(`${before.join(' ')} x:x${argument.includes('=') ? '=x' : ''}`).endsWith(
      redactionMark,
    )
  );
}

/** `--password=two words` is one argument, so its value does not end where a shell's word would. */
const secretAssignment = new RegExp(`^(-${secretName}=)(.+)`, 'is');

/** What a line would have before this argument that gives a part of it a secret's position. */
function prefixOf(index: number, all: readonly string[]): string {
  if (/^(-H|--header)$/.test(all[index - 1] ?? '')) return "-H '";
  return all.slice(0, index).some((one) => /(^|\/)curl$/.test(one)) ? 'curl ' : '';
}

export function hideCommandSecrets(
  command: ProbeCommand,
  redact: (text: string) => string,
): ProbeCommand {
  if (typeof command === 'string') return hideInLine(redact(command));
  return command.map((argument, index) => {
    if (isSecretArgument(argument, index, command)) return redactionMark;
    const prefix = prefixOf(index, command);
    const rest = redact(argument.replace(secretAssignment, `$1${redactionMark}`));
    return hideInLine(prefix + rest).slice(prefix.length);
  });
}

/** The values in a password's position, as they are written and as the program gets them. */
export function commandSecrets(command: ProbeCommand): readonly string[] {
  if (typeof command !== 'string') {
    return command.flatMap((argument, index) =>
      isSecretArgument(argument, index, command)
        ? [argument, argument.replace(/^[\w.@-]*:/, '')] // It may be USER:PASSWORD.
        : (secretAssignment.exec(argument)?.[2] ??
          commandSecrets(prefixOf(index, command) + argument)),
    );
  }
  const found = positions
    .flatMap((position) => [...command.matchAll(position)])
    .map(([, , value = '']) => value.replace(/^\$?(["'])(.*)\1$/s, '$2'));
  return [
    ...found,
    ...found.map((value) => value.replaceAll(/\\(.)/g, '$1')),
    ...valuesByPattern(command),
  ];
}
