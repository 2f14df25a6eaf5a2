import { setFlagsFromString } from 'node:v8';

const maxPatternLength = 2000;
/** Go's syntax that JavaScript would accept with another meaning. */
const goOnlySyntax = /\[:|\[\^?\]|\\[aApPQzC]|\\x\{/;

/**
 * Compiles a regular expression that a repository wrote for a Go program. With backtracking it could
 * take any time, so V8's linear engine (flag `l`) runs it.
 * @returns null for one that this engine refuses or would misread
 */
export function goPattern(pattern: string): RegExp | null {
  if (pattern.length > maxPatternLength || goOnlySyntax.test(pattern)) return null;
  setFlagsFromString('--enable-experimental-regexp-engine');
  try {
    return new RegExp(pattern, 'l');
  } catch {
    return null;
  }
}
