import { findProgram } from './tools.ts';

/** Escaped characters, bracket expressions and plain characters, up to the next `\d` or `\D`. */
const before = String.raw`^((\\[^dD]|\[\^?\]?(\[:[a-z]+:\]|[^]])*\]|[^\\[])*)`;
const translation = String.raw`:a; s/${before}\\d/\1[0-9]/; ta; s/${before}\\D/\1[^0-9]/; ta`;

/**
 * Alpine's grep and sed use musl's regular expressions, in which `\d` is a digit (regcomp.c:
 * tre_macros). GNU's would match nothing, and a healthy start script would fail.
 */
export function muslPrograms(): Record<string, { file: string; script: string }> {
  const [grep, sed] = [findProgram('grep', ''), findProgram('sed', '')];
  if (grep === null || sed === null) return {};
  return {
    grep: { file: grep, script: wrapper('grep') },
    sed: { file: sed, script: wrapper('sed') },
  };
}

function wrapper(name: 'grep' | 'sed'): string {
  const folder = '/usr/local/libexec/image';
  return String.raw`#!/bin/sh
for word; do
  case $word in -F* | -[a-zA-Z]F* | -[a-zA-Z][a-zA-Z]F*) exec ${folder}/${name} "$@" ;; esac
done
for word; do
  shift
  case $word in *\\[dD]*) word=$(printf %s "$word" | ${folder}/sed -zE '${translation}') ;; esac
  set -- "$@" "$word"
done
exec ${folder}/${name} "$@"
`;
}
