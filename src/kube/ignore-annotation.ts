import { valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { didYouMean } from '../model/text/suggestion.ts';
import { checkIds } from '../model/verdict/checks.ts';
import { objectError } from './manifest-source.ts';
import { podTemplatePath } from './pod-template.ts';

/** Lists the rules to suppress and the checks to waive: `ID, ID (REASON)`. */
export const ignoreAnnotation = 'redis-k8s-chaos/lint-ignore';

/** Stands for the user's reason in a line that we print. */
export const reasonPlaceholder = 'REASON';

export interface IgnoreEntry {
  readonly id: string;
  readonly reason: string | null;
}

/** The pod template counts too, because many charts have a value only for its annotations. */
export function annotationPaths(object: KubeObject): readonly (readonly string[])[] {
  const own = ['metadata', 'annotations', ignoreAnnotation];
  const template = podTemplatePath(object) ?? [];
  return template.length === 0 ? [own] : [own, [...template, ...own]];
}

/** A reason may have one further level of parentheses. */
const entryPattern = /([^\s,][^\s,(]*)(?:\s*\(((?:[^()]|\([^()]*\))*)\))?/g;

export function entriesAt(object: KubeObject, path: readonly string[]): readonly IgnoreEntry[] {
  return entriesIn(String(valueAt(object, path) ?? ''));
}

export function entriesIn(text: string): readonly IgnoreEntry[] {
  return [...text.matchAll(entryPattern)].map(([, id = '', reason = '']) => ({
    id,
    reason: reason.trim().replaceAll(/\s+/g, ' ') || null,
  }));
}

/** The entries as they are written, whether or not they are valid. */
export function ignoreEntries(object: KubeObject): readonly IgnoreEntry[] {
  return annotationPaths(object).flatMap((path) => entriesAt(object, path));
}

/** The annotation as a line of YAML. An entry replaces an earlier one with its id. */
export function ignoreLine(entries: readonly IgnoreEntry[], key = ignoreAnnotation): string {
  const text = [...new Map(entries.map(({ id, reason }) => [id, reason]))]
    .map(([id, reason]) => (reason === null ? id : `${id} (${reason})`))
    .join(', ');
  return `${key}: ${text.includes('(') ? JSON.stringify(text) : text}`;
}

/** @throws UsageError for an entry that names neither a rule nor a check with a reason */
export function ignoredIds(object: KubeObject, ruleIds: readonly string[]): readonly string[] {
  return annotationPaths(object).flatMap((path) =>
    entriesAt(object, path).map((entry) => {
      const problem = problemOf(entry, ruleIds);
      if (problem !== null) throw objectError(object, path, `${ignoreAnnotation}: ${problem}`);
      return entry.id;
    }),
  );
}

function problemOf({ id, reason }: IgnoreEntry, ruleIds: readonly string[]): string | null {
  if (/[():=]/.test(id)) return `expected ID or ID (${reasonPlaceholder}), got ${id}`;
  if (reason === reasonPlaceholder) return `replace ${reason} with why ${id} is acceptable`;
  if (ruleIds.includes(id)) return null;
  if (!checkIds.some((check) => check === id)) {
    return `there is no rule ${id}${didYouMean(id, [...ruleIds, ...checkIds])}`;
  }
  return reason === null
    ? `the waiver of a check needs a reason: ${id} (${reasonPlaceholder})`
    : null;
}
