/** The difference between two states of an object, as text to paste. */
import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { kustomizeOriginOf, objectName } from '../../kube/manifest-source.ts';
import { asMap, isMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Snippet } from '../../model/verdict/fix.ts';
import { yamlLines } from '../../remedy/fields.ts';
import { alignment } from '../alignment.ts';

export interface Section {
  readonly language: Snippet['language'];
  /** `in the container redis of StatefulSet cache` */
  readonly where: string;
  readonly lines: readonly string[];
}

type SecretTest = (text: string) => boolean;

/** Maps that get a section of their own, so that their fields need no indentation. */
const scopes: Readonly<Record<string, string>> = {
  spec: 'the spec',
  'spec.template.spec': "the pod's spec",
};
const itemNouns: Readonly<Record<string, string>> = { containers: 'container', volumes: 'volume' };

/** Wider than the redaction: a misspelt option or a comment may hold a password too. */
const possibleSecret =
  /(?:(?:pass|auth|user|rename|secret|token)[\w-]*["']?[ =]+| -a +| #\s*)["']?[^\s"'$]+/gi;

function repeatsSecret(old: string, now: string): boolean {
  return old.match(possibleSecret)?.some((found) => now.includes(found)) ?? false;
}

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
const nameOf = (item: unknown): unknown => asMap(item).name;
const isScript = (value: unknown): value is string =>
  typeof value === 'string' && value.trim().includes('\n');
const lacking = (from: readonly unknown[], list: readonly unknown[]): unknown[] =>
  from.filter((one) => !list.some((other) => isDeepStrictEqual(one, other)));

/** A section is null if it would repeat what may be a secret. */
export function objectSections(
  before: KubeObject,
  after: KubeObject,
  isSecret: SecretTest,
): readonly (Section | null)[] {
  if (before === after) return [];
  const sections: (Section | null)[] = [];
  const name = objectName(before);

  /** A generated ConfigMap is in no file under its built name. */
  function textName(key: string, scope: string, path: readonly string[]): string {
    const origin = path[0] === 'data' ? kustomizeOriginOf(before) : null;
    const file = origin?.generatorName() && origin.lineOf(path)?.file;
    if (!file) return `${key} of ${scope}`;
    return basename(file) === key ? file : `${key} of ${file}`;
  }

  function addScope(old: unknown, now: unknown, scope: string, path: readonly string[]): void {
    const lines = mapLines(asMap(old), asMap(now), scope, path);
    if (lines.length > 0) sections.push({ language: 'yaml', where: `in ${scope}`, lines });
  }

  function mapLines(
    oldMap: JsonMap,
    newMap: JsonMap,
    scope: string,
    above: readonly string[],
  ): string[] {
    return Object.keys({ ...oldMap, ...newMap }).flatMap((key) => {
      const [old, now, path] = [oldMap[key], newMap[key], [...above, key]];
      if (isDeepStrictEqual(old, now)) return [];
      if (now === undefined) return `# remove ${key}`;
      const own = scopes[path.join('.')];
      if (own) addScope(old, now, `${own} of ${name}`, path);
      else if (typeof old === 'string' && (above[0] === 'data' || isScript(old)))
        sections.push(...textSections(old, String(now), textName(key, scope, path), isSecret));
      else if (Array.isArray(old) && Array.isArray(now)) return listLines(old, now, scope, path);
      else if (isMap(old) && isMap(now)) return extended(key, mapLines(old, now, scope, path));
      else return yamlLines({ [key]: now });
      return [];
    });
  }

  function listLines(
    old: readonly unknown[],
    now: readonly unknown[],
    scope: string,
    path: readonly string[],
  ): string[] {
    const key = path.at(-1) ?? '';
    if (isDeepStrictEqual(old, now.slice(0, old.length)))
      return extended(key, yamlLines(now.slice(old.length)));
    const isOfMaps = old.every(isMap);
    const isHidden =
      !isOfMaps &&
      (repeatsSecret(old.join(' '), now.join(' ')) || isSecret(yamlLines(now).join('\n')));
    const isLongStart = path.at(-2) !== 'exec' && (isHidden || old.some(isScript));
    if ((isOfMaps || isLongStart) && isDeepStrictEqual(old.map(nameOf), now.map(nameOf))) {
      for (const [at, item] of old.entries()) {
        const noun = itemNouns[key];
        const where = noun ? `the ${noun} ${nameOf(item)} of ${name}` : `${key}[${at}] of ${scope}`;
        if (isOfMaps) addScope(item, now[at], where, path);
        else sections.push(...textSections(String(item), String(now[at]), where, isSecret));
      }
      return [];
    }
    if (isHidden) sections.push(null);
    if (!isOfMaps) return [`${key}: # in place of the existing one`, ...indented(yamlLines(now))];
    const added = lacking(now, old);
    return [
      ...lacking(old, now).map(
        (item) => `# remove ${asMap(item).mountPath ?? nameOf(item)} from ${key}`,
      ),
      ...extended(key, added.length > 0 ? yamlLines(added) : []),
    ];
  }

  addScope(before, after, name, []);
  return sections;
}

function extended(key: string, lines: readonly string[]): string[] {
  return lines.length > 0 ? [`${key}: # add to the existing one`, ...indented(lines)] : [];
}

/** Lines are counted in the text as it is now, and named by their first word. */
function textSections(
  before: string,
  after: string,
  name: string,
  isSecret: SecretTest,
): (Section | null)[] {
  const [old = [], now = []] = [before, after].map((text) =>
    text.trim() ? text.trimEnd().split('\n') : [],
  );
  const conf = /^\s*sentinel /m.test(after) ? 'sentinel.conf' : 'redis.conf';
  const language = /^\S+\.conf( |$)/.test(name) ? conf : 'shell';
  return alignment(old, now).map(({ start, removed, newStart, added }) => {
    const gone = old
      .slice(start, start + removed)
      .join('\n')
      .trim();
    const lines = now.slice(newStart, newStart + added);
    const [word] = /^(exec |sentinel )?[a-z-]+(?= )/.exec(old[start]?.trim() ?? '') ?? [];
    const numbers = removed > 1 ? `lines ${start + 1} to ${start + removed}` : `line ${start + 1}`;
    const verb = removed === 0 ? 'before' : added === 0 ? 'remove' : 'in place of';
    const hint = word && !isSecret(word) ? ` (${word} …)` : '';
    const where = `in ${name}, ${start === old.length ? 'at the end' : `${verb} its ${numbers}${hint}`}`;
    const text = lines.join('\n');
    if (!gone || !(repeatsSecret(gone, text) || isSecret(text))) return { language, where, lines };
    const masked = withoutOld(gone, text);
    return repeatsSecret(gone, masked.text) || !masked.legend
      ? null
      : { language, where: `${where}; ${masked.legend}`, lines: [masked.text] };
  });
}

/** Leaves out the old text, or the options that stay. */
function withoutOld(
  old: string,
  text: string,
): { readonly text: string; readonly legend?: string } {
  if (text.includes(old))
    return { text: text.replaceAll(old, 'OLD'), legend: 'OLD stands for the present text' };
  const [before = [], after = []] = [old, text.trim()].map((one) => one.split(/ (?=--)/));
  const changed = after.filter((option, at) => option !== before[at]);
  return before.length === after.length && before[0] === after[0]
    ? { text: changed.join(' '), legend: 'change only these options' }
    : { text };
}
