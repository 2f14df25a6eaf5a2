/** Which files the `rm` commands in a pod's scripts may remove. Pure. */

import { posix } from 'node:path';
import { samePathsIn } from '../../kube/resolved/mounts.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { computed, parseShell, variableMark } from '../../model/text/shell.ts';
import { tracedVariable } from '../server/trace.ts';

/** The values that each variable may have; `computed` for one that only running would tell. */
type Variables = ReadonlyMap<string, readonly string[]>;

/**
 * `rm` with the character before it and the rest of its line. It is searched in the text, because it
 * may be inside `trap`, `$(...)` or `sh -c`, or in a script that no command of the pod names.
 */
const removal = /(?<=^|([\s;&|("'`]))(?:(?:\/usr)?\/bin\/|\\)?rm(?![^\s;&|)"'`])(?=((?:\\\n|.)*))/g;
const assignment = /^([A-Za-z_]\w*)(\+?)=(.*)$/s;
/** Bounds variables that refer to each other. */
const maxExpansions = 200;

/**
 * Whether an `rm` in the texts may remove one of the files, or a folder above it. What the texts do
 * not decide, such as the operands of `xargs rm`, may be anything.
 * @param files absolute paths in the container `owner`
 */
export function mayRemove(
  texts: readonly string[],
  pod: readonly Container[],
  owner: string,
  files: readonly string[],
): boolean {
  const operands = texts.flatMap(operandsOfRm);
  if (operands.length === 0) return false;
  const variables = possibleValues(texts, pod);
  const paths = files.flatMap((file) => pathsInPod(pod, owner, file)).flatMap(withFolders);
  return operands
    .flatMap((operand) => expansions(operand, variables))
    .flatMap((text) => text.split(/\s+/))
    .some((pattern) => pattern !== '' && mayName(pattern, paths));
}

function operandsOfRm(text: string): readonly string[] {
  return [...text.matchAll(removal)].flatMap(({ 1: before = '', 2: line = '', index }) => {
    const isQuoted = /["'`]/.test(before) && !line.includes(`\\${before}`);
    const [command] = parseShell(`rm${isQuoted ? line.split(before)[0] : line}`);
    const operands = (command?.words.slice(1) ?? []).filter((word) => !word.startsWith('-'));
    const isFed = /\bxargs\b[^;&|\n]*$/.test(text.slice(text.lastIndexOf('\n', index) + 1, index));
    return operands.length === 0 || isFed ? [computed] : operands;
  });
}

function possibleValues(texts: readonly string[], pod: readonly Container[]): Variables {
  const variables = new Map<string, string[]>();
  const add = (name: string, value: string) =>
    variables.set(name, [...(variables.get(name) ?? []), value]);
  for (const container of pod) {
    for (const name of container.variables.keys())
      add(name, tracedVariable(container, name) ?? computed);
  }
  for (const { words, text } of texts.flatMap(parseShell)) {
    const [first = '', ...rest] = words;
    if (first === 'read') for (const name of rest) add(name, computed);
    if (first === 'for') {
      for (const value of rest[1] === 'in' ? rest.slice(2) : [computed]) add(rest[0] ?? '', value);
    }
    for (const word of words) {
      const [, name, appends, value = ''] = assignment.exec(word) ?? [];
      if (name === undefined) continue;
      const isNewFile =
        value === computed && new RegExp(`\\b${name}="?(\\$\\(|\`)mktemp\\b`).test(text);
      add(name, isNewFile ? '/tmp/tmp.XXXXXX' : appends ? computed : value);
    }
  }
  return variables;
}

/** The word with every combination of its variables' values. */
function expansions(word: string, variables: Variables): readonly string[] {
  const done: string[] = [];
  const open = [word];
  for (const [count, text] of open.entries()) {
    if (count > maxExpansions) return [computed];
    const [mark] = text.matchAll(variableMark);
    if (mark === undefined) {
      done.push(text);
      continue;
    }
    const [whole, name = '', fallback] = mark;
    const values = variables.get(name) ?? (fallback === undefined ? [computed] : []);
    for (const value of [...values, ...(fallback === undefined ? [] : [fallback])]) {
      open.push(text.replace(whole, () => value));
    }
  }
  return done;
}

/** A file's paths in all containers that mount its volume. */
export function pathsInPod(
  pod: readonly Container[],
  owner: string,
  file: string,
): readonly string[] {
  const container = pod.find(({ name }) => name === owner);
  return [file, ...(container ? pod.flatMap((other) => samePathsIn(other, container, file)) : [])];
}

function withFolders(path: string): readonly string[] {
  const folder = posix.dirname(path);
  return folder === path ? [path] : [path, ...withFolders(folder)];
}

/** A relative pattern may start in any folder, because a script can change its own. */
function mayName(pattern: string, paths: readonly string[]): boolean {
  const normal = posix.normalize(pattern).replace(/(?<=.)\/$/, '');
  const inner = normal.replace(/^(\.\.?(\/|$))+/, '');
  if (inner === '') return true;
  const source = inner.replaceAll(/\{.*\}|\[[^\]]+\]|\W/gu, (part) => {
    if (part === computed || part.startsWith('{')) return '.*';
    if (part === '*') return '[^/]*';
    return part === '?' || part.length > 1 ? '[^/]+' : `\\u{${part.codePointAt(0)?.toString(16)}}`;
  });
  const matcher = new RegExp(`${inner.startsWith('/') ? '^' : '(^|/)'}${source}$`, 'u');
  return paths.some((path) => matcher.test(path));
}
