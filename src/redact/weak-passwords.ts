import { redactionMark } from '../model/text/hidden-values.ts';
import { surePasswordWord } from '../model/text/password-names.ts';
import { escaped } from '../model/text/secret-patterns.ts';

/** A password that cannot be hidden wherever it appears, such as `redis`. */
export interface WeakPassword {
  readonly value: string;
  /** The variables, keys, directives and options that it follows in the manifests. */
  readonly after: readonly string[];
}

const tellingName = String.raw`[\w.-]{0,64}(?:${surePasswordWord}|[_r]auth)|-a|auth-pass[\s"',-]{1,80}[\w.-]+`;
/** Between a name and its value: in a line, in a list, in a `|` block or in an entry of `env`. */
const separator = String.raw`["']?(?:[ \t]*[:=,](?:[ \t]*\|-?\n)?\s*|[ \t]+|\n\s*- |:-|,?\s*"?value"?: ?)["']?`;

/** Hides such passwords where they follow a name that shows what they are, also on the next line. */
export function redactWeak(passwords: readonly WeakPassword[]): (text: string) => string {
  const patterns = passwords.flatMap(({ value, after }) => {
    const word = escaped(value);
    const own = after.filter((name) => /^[\w.-]+$/.test(name)).map(escaped);
    const name = `(?:${[tellingName, ...own].join('|')})`;
    return [
      String.raw`((?<![\w.-])${name}${separator})${word}(?![\w-]|[.:/]\w)`,
      // An entry of `env` with its value first.
      String.raw`(- value: ["']?)${word}(?=["']?\n\s*name: ${name}\n)`,
      // An ACL rule as an argument of its own.
      `(- ["']>)${word}(?=["'])`,
    ].map((source) => new RegExp(source, 'gi'));
  });
  return (text) =>
    patterns.reduce((rest, pattern) => rest.replace(pattern, `$1${redactionMark}`), text);
}
