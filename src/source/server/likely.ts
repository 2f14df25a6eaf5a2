/**
 * The best guess at a setting. Lint is silent about a hidden one, but a run needs a port to try
 * before it can ask the server. What the model knows for sure always goes first.
 */

import type { MountedFile } from '../../kube/resolved/files.ts';
import { linesBelow, type Origin } from '../../kube/resolved/origin.ts';
import { textOf } from '../../kube/resolved/value.ts';
import { writtenAt } from '../../kube/resolved/variables.ts';
import {
  type DirectiveName,
  type DirectiveValue,
  defaultWord,
  directiveValue,
} from '../../model/directives.ts';
import { fieldAt } from '../../model/json-value.ts';
import { dataFolderOf, type Server, settingValue } from './server.ts';
import { canonical, type Directive, wordsOf } from './settings.ts';
import {
  commandOf,
  isScript,
  isSentinelConfig,
  namedFiles,
  withoutComments,
  withVariables,
} from './texts.ts';

export type Line = Pick<Directive, 'name' | 'words' | 'origin'>;

/** The directives of one name in a configuration or ACL file. */
export function linesIn(
  { text, origin }: Pick<MountedFile, 'text' | 'origin'>,
  name: string,
): Line[] {
  return text.split('\n').flatMap((line, index) => {
    const words = wordsOf(line);
    const first = words.splice(0, name.split(' ').length).join(' ');
    return canonical(first) === name ? { name, words, origin: linesBelow(origin, index) } : [];
  });
}

/** The line of a directive; its container where it arrives through a variable such as `"$@"`. */
export function spelledOut({ name, origin }: Line, { container }: Server): Origin {
  const line = String(fieldAt(origin.object, origin.path)).split('\n')[origin.line ?? 0] ?? '';
  return line.toLowerCase().replaceAll('slave', 'replica').includes(name)
    ? origin
    : container.origin;
}

/** Where the value is written, if a directive takes its only word from a variable. */
export function variableBehind(
  { name, words, origin }: Line,
  { container }: Server,
): Origin | null {
  const { object, path, line = 0 } = origin;
  const step = path.at(-1);
  const next = typeof step === 'number' ? fieldAt(object, [...path.slice(0, -1), step + 1]) : '';
  // A flag's value is the next argument, and a command may continue on further lines.
  const text = `${String(fieldAt(object, path)).split('\n').slice(line).join('\n')} ${next ?? ''}`;
  const [command = ''] = text.replaceAll('\\\n', ' ').split('\n');
  const used = new RegExp(String.raw`${before(name)}\$[({]?(\w+)`).exec(
    command.replaceAll('slave', 'replica'),
  )?.[1];
  const variable = container.variables.get(used ?? '');
  const isWhole = variable && words.length === 1 && textOf(variable.value) === words[0];
  return isWhole ? writtenAt(variable) : null;
}

/** The files for this kind of server that its start names; an included one comes before its includer. */
function filesOf({ kind, container, containers }: Server): MountedFile[] {
  return namedFiles(container, containers)
    .filter(({ text }) => isSentinelConfig.test(text) === (kind === 'sentinel'))
    .toReversed();
}

/** The directives of one name, in order. Of a hidden setting, those in named files and arguments. */
export function likelyLines(server: Server, name: string): readonly Line[] {
  const sure = server.settings.directives.filter((one) => one.name === name);
  if (server.setting(name).state !== 'hidden') return sure;
  const files = filesOf(server).filter(({ text }) => !isScript(text));
  const given = sure.filter((one) => one.isVerbatim || one.origin === server.launch?.origin);
  return [...files.flatMap((file) => linesIn(file, name)), ...given];
}

/** A setting's value. Of a hidden one, that which its likely lines give, and never the default. */
export function likelyValue<Name extends DirectiveName>(
  server: Server,
  name: Name,
): DirectiveValue<Name> {
  return (
    settingValue(server, name) ?? directiveValue(name, likelyLines(server, name).at(-1)?.words[0])
  );
}

/** The container's command. Where that starts two servers, only its steps for this one. */
function ownCommand({ container, sharesContainer, beforeStart, start }: Server): string {
  if (!sharesContainer) return commandOf(container);
  return beforeStart.steps.flatMap((step) => (step === start.steps[0] ? [] : step.text)).join('\n');
}

/** The numbers that flags of the server's launch, or else of the container's command, give a setting. */
export function flagNumbers(server: Server, name: string): number[] {
  const launched = numbersIn([server.launch?.words.join(' ') ?? ''], `--${name}`).slice(-1);
  const command = withVariables(ownCommand(server), server.container);
  return launched.length > 0 ? launched : numbersIn([command], `--${name}`);
}

/** A numeric setting; `computed` when a script works it out, and null when nothing seems to set it. */
export function likelyNumber(server: Server, name: string): number | 'computed' | null {
  const { state } = server.setting(name);
  if (state === 'default') return null;
  const filled = (text: string) => withVariables(text, server.container);
  const word = filled(likelyLines(server, name).at(-1)?.words[0] ?? '');
  const written = /^\d+$/.test(word) ? Number(word) : null;
  if (state === 'set' && written !== null) return written;
  const { kind, sharesContainer } = server;
  const files = filesOf(server).filter(({ text }) => !sharesContainer || !isScript(text));
  const texts = [ownCommand(server), ...files.map(({ text }) => text)]
    .map(withoutComments)
    .map(filled);
  // A script that names Sentinel may configure both kinds of server.
  const own = texts.filter(
    (text) => kind === 'sentinel' || sharesContainer || !/sentinel/i.test(text),
  );
  const found = flagNumbers(server, name)[0] ?? written ?? unanimousNumber(numbersIn(own, name));
  const computed = new RegExp(`${before(name)}\\$`, 'm');
  return found ?? (state === 'set' || texts.some((one) => computed.test(one)) ? 'computed' : null);
}

/** The data folder. Of a hidden one, that which the named files give, or else the only one that the scripts write. */
export function likelyDataFolder(server: Server): string | null {
  const stated = dataFolderOf(server) ?? likelyLines(server, 'dir').at(-1)?.words[0];
  if (stated !== undefined || server.setting('dir').state !== 'hidden') return stated ?? null;
  const { container, containers } = server;
  const readers = [container, ...containers.filter(({ role }) => role !== 'main')];
  const texts = readers.flatMap((one) => [
    commandOf(one),
    ...namedFiles(one, containers).map(({ text }) => text),
  ]);
  const mention = new RegExp(`${before('dir')}([/$][^\\s"']*)`, 'gm');
  const [folder = null, other] = new Set(
    texts.flatMap((text) => [...withoutComments(text).matchAll(mention)].map(([, path]) => path)),
  );
  return other === undefined ? folder : null;
}

/** The numbers that follow a directive or `--flag` in these texts, outside comments. */
export function numbersIn(texts: readonly string[], name: string): number[] {
  const mention = new RegExp(`${before(name)}(\\d+)\\b`, 'gim');
  return texts.flatMap((text) =>
    [...withoutComments(text).matchAll(mention)].map(([, digits]) => Number(digits)),
  );
}

/** The number that all are; null for none or several. */
export function unanimousNumber(numbers: readonly number[]): number | null {
  return new Set(numbers).size === 1 ? (numbers[0] ?? null) : null;
}

/** Matches up to a setting's value in a file, a command or a list of quoted arguments. */
function before(name: string): string {
  return String.raw`(?:^|["'\s]|--)${name}(?:[ \t=]+|["'],[ \t]*)["']?`;
}

export type FileSetting = 'dbfilename' | 'appendfilename' | 'appenddirname';

export function likelyFileName(server: Server, setting: FileSetting): string {
  return likelyValue(server, setting) ?? defaultWord(setting) ?? '';
}
