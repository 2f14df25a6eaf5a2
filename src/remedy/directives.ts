/** Goals for directives. */

import { defaultWord } from '../model/directives.ts';
import { type ServerFacts, secretSettings } from '../model/server-facts.ts';
import { type SettingGoal, type Variable, variableMark } from './goal.ts';
import type { Correction } from './remedy.ts';

export const whichVariable = 'Which Secret has the password? No variable of the container shows it';

export function directiveName(line: string): string {
  return line.split(' ', line.startsWith('sentinel ') ? 2 : 1).join(' ');
}

/** The setting's value, or its default if unset; null if unknown. */
export function ownValue({ kind, settings }: ServerFacts, name: string): string | null {
  return name in settings ? (settings[name]?.value ?? null) : defaultWord(name, kind);
}

function isInForce(server: ServerFacts, line: string): boolean {
  const name = directiveName(line);
  if (secretSettings.includes(name)) return name in server.settings;
  if (name === 'dir' && line === `dir ${server.data?.folder}`) return true;
  return line === `${name} ${ownValue(server, name)}`;
}

export function missingLines(server: ServerFacts, lines: readonly string[]): readonly string[] {
  return lines.filter((line) => !isInForce(server, line));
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
  if (lines.length === 0) {
    const names = wanted.map(directiveName).join(' and ');
    const caveat = `the manifests have that already, so look for what overrides them`;
    return { inForce: `the right ${names}`, lines: wanted, caveat };
  }
  const name = server.password?.variable;
  const goals = lines.map((line) =>
    name
      ? settingGoal(server, line.replace(/\bPASSWORD\b/, variableMark), { name, fieldPath: null })
      : settingGoal(server, line),
  );
  // Without a variable, only the password itself would do, and no patch may have that.
  const hasPlaceholder = goals.some(({ value }) => value.includes('PASSWORD'));
  return { goals, ...(hasPlaceholder && { question: whichVariable }) };
}
