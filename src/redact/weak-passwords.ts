import { surePasswordWord } from '../model/text/password-names.ts';
import { hidingAll } from './literals.ts';
import { between, type Place } from './matcher.ts';

/** A password that cannot be hidden wherever it appears, such as `redis`. */
export interface WeakPassword {
  readonly value: string;
  /** The variables, keys, directives and options that it follows in the manifests. */
  readonly after: readonly string[];
}

const tellingName = String.raw`[\w.-]{0,64}(?:${surePasswordWord}|[_r]auth)|-a|auth-pass[\s"',-]{1,80}[\w.-]+`;
/** Between a name and its value: in an entry of `env`, in a list, in a line or in a `|` block. */
const separator = String.raw`["']?(?:,?\s*"?value"?: ?|\n\s*- |[ \t]*[:=,](?:[ \t]*\|-?\n)?\s*|[ \t]+|:-)["']?`;
const places = [
  between(String.raw`(?<=(?<![\w.-])(?:${tellingName})${separator})`, '', 'i'),
  // An entry of `env` with its value first.
  between(`(?<=- value: ["']?)`, String.raw`["']?\n\s*name: (?:${tellingName})\n`, 'i'),
  // An ACL rule as an argument of its own.
  between(`(?<=- ["']>)`, `["']`),
];
const endsWord = between('', String.raw`(?![\w-]|[.:/]\w)`);
const nameBefore = new RegExp(String.raw`(?<=(?<![\w.-])([\w.-]{1,253})${separator})`, 'y');
const nameAfter = /["']?\n\s*name: ([\w.-]+)\n/y;

/** Hides such passwords where they follow a name that shows what they are, also on the next line. */
export function redactWeak(
  passwords: readonly WeakPassword[],
  stays?: Place,
): (text: string) => string {
  return hidingAll(
    passwords.map(({ value, after }) => ({ value, place: besideName(after) })),
    stays,
  );
}

function besideName(own: readonly string[]): Place {
  const names = new Set(own.map((name) => name.toLowerCase()));
  const hasOwn = (pattern: RegExp, text: string, at: number): boolean => {
    pattern.lastIndex = at;
    return names.has(pattern.exec(text)?.[1]?.toLowerCase() ?? '\n');
  };
  return (text, start, end) =>
    endsWord(text, start, end) &&
    (places.some((place) => place(text, start, end)) ||
      hasOwn(nameBefore, text, start) ||
      hasOwn(nameAfter, text, end));
}
