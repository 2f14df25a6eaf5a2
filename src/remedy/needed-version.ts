/** The version of Redis that a change needs. */
import type { Snippet } from '../model/verdict/fix.ts';
import { firstVersionWith, isBefore } from '../redis/versions.ts';
import type { Goal } from './goal.ts';

/** Undefined for a change that every version accepts. */
export function versionForGoal(goal: Goal): string | undefined {
  if (goal.kind === 'setting') return firstVersionWith(goal.name);
  const text = goal.kind === 'script' ? [...goal.lines, goal.flags].join(' ') : '';
  return newest(flagsIn(text).map(firstVersionWith));
}

/** An example that has a newer command says so itself. */
export function versionForSnippet({ language, text }: Snippet): string | undefined {
  const names = language.endsWith('.conf') ? text.match(/^(sentinel )?[a-z-]+/gm) : flagsIn(text);
  const stated = /(?<=# needs Redis )\d+(\.\d+)?/.exec(text)?.[0];
  return newest([stated, ...(names ?? []).map(firstVersionWith)]);
}

function flagsIn(text: string): readonly string[] {
  return text.match(/(?<=\s--|^--)[a-z-]+/g) ?? [];
}

function newest(versions: readonly (string | undefined)[]): string | undefined {
  return versions.reduce((a, b) => (a === undefined || (b && isBefore(a, b)) ? b : a), undefined);
}
