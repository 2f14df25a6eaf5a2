/** Goals for directives, printed for the place where this server gets them from. */
import {
  configBytes,
  recordedSettings,
  type ServerFacts,
  secretSettings,
} from '../model/server-facts.ts';
import { redisConf, type Snippet, sentinelConf } from '../model/verdict/fix.ts';
import { asFlags, into } from './forms.ts';
import { type SettingGoal, type Variable, variableMark } from './goal.ts';
import type { Correction } from './remedy.ts';
import { beforeStart } from './script-forms.ts';

export const whichVariable = 'Which Secret has the password? No variable of the container shows it';

const isComment = (line: string) => line.startsWith('#');

export function directiveName(line: string): string {
  return line.split(' ', line.startsWith('sentinel ') ? 2 : 1).join(' ');
}

/** Null when it is not known. */
export function ownValue({ settings }: ServerFacts, name: string): string | null {
  return name in settings ? (settings[name]?.value ?? null) : (recordedSettings[name] ?? null);
}

function isInForce(server: ServerFacts, line: string): boolean {
  const name = directiveName(line);
  if (secretSettings.includes(name)) return name in server.settings;
  if (name === 'dir' && line === `dir ${server.data?.folder}`) return true;
  return line === `${name} ${ownValue(server, name)}`;
}

/** The lines that the server does not have yet. A comment between them goes with the next one. */
export function missingLines(server: ServerFacts, lines: readonly string[]): readonly string[] {
  return lines.filter((line, index) =>
    isComment(line)
      ? index === 0 || !isInForce(server, lines[index + 1] ?? '')
      : !isInForce(server, line),
  );
}

export function settingGoal(server: ServerFacts, line: string, variable?: Variable): SettingGoal {
  const name = directiveName(line);
  const value = line.slice(name.length + 1);
  return {
    kind: 'setting',
    server,
    name,
    value,
    ...(variable && value.includes(variableMark) && { variable }),
  };
}

/** Sets the directives that are not in force, so that nothing overrides them. */
export function directives(server: ServerFacts, ...wanted: readonly string[]): Correction {
  const lines = missingLines(server, wanted);
  const names = lines.filter((line) => !isComment(line)).map(directiveName);
  if (names.length === 0) {
    const there = wanted.filter((line) => !isComment(line)).map(directiveName);
    return { snippet: null, caveat: `the manifests have the right ${there.join(' and ')} already` };
  }
  const inFile = server.kind === 'data' ? redisConf : sentinelConf;
  const name = lines.some((line) => line.includes('PASSWORD')) && server.password?.variable;
  const isOverridden = names.some((one) => server.settings[one]?.isInFile === false);
  const variable = name ? { name, fieldPath: null } : undefined;
  const marked = lines.map((line) =>
    name && !isComment(line)
      ? line.replace(' PASSWORD', ` ${variableMark}`).replace('>PASSWORD', `>${variableMark}`)
      : line,
  );
  const all = marked.flatMap((line) =>
    isComment(line) ? [] : settingGoal(server, line, variable),
  );
  // Without a variable, only the password itself would do, and no patch may have that.
  const wants = all.some(({ value }) => value.includes('PASSWORD'))
    ? { question: whichVariable }
    : { goals: all };
  // A mounted file can have a password only in the clear.
  if (server.configFile === null || isOverridden || name) {
    const snippet = names.some((one) => one.startsWith('sentinel '))
      ? appended(server, marked, name || '')
      : asFlags(server, marked, variable);
    return { ...wants, snippet: snippet ?? inFile(...lines) };
  }
  const set = names.filter((one) => one in server.settings);
  const how = set.length > 0 ? `in place of ${set.join(' and ')}` : 'at the end';
  const snippet = into(server, 'config', inFile(`# in ${server.configFile}, ${how}`, ...lines));
  return { ...wants, snippet };
}

export function appendCommand(line: string, variable: string, file: string): string {
  return line.includes(variableMark)
    ? `printf '\\n${line.replace(variableMark, '"%s"')}\\n' "$${variable}" >> ${file}`
    : `printf '\\n${line}\\n' >> ${file}`;
}

/** A Sentinel's file is writable, and a later line overrides any but `sentinel monitor`. */
function appended(server: ServerFacts, lines: readonly string[], variable: string): Snippet | null {
  const { configPath } = server;
  if (configPath === null || lines.some((line) => line.startsWith('sentinel monitor ')))
    return null;
  return beforeStart(
    server,
    lines.map((line) => (isComment(line) ? line : appendCommand(line, variable, configPath))),
  );
}

/** Limits that a fix only ever raises. */
const raisedLimits = ['maxmemory', 'maxclients', 'repl-backlog-size', 'repl-timeout'];

/** The line, with twice the server's own value where the example would not raise that. */
export function aboveOwn(server: ServerFacts, line: string): string {
  const [name = '', value = ''] = line.split(' ');
  const own = raisedLimits.includes(name) ? (ownValue(server, name) ?? '') : '';
  if ((configBytes(own) ?? -1) < (configBytes(value) ?? 0)) return line;
  const number = Number.parseInt(own, 10);
  return `${name} ${2 * number}${own.slice(String(number).length)}`;
}
