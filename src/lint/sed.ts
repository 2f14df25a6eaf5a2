import { computed } from '../model/text/shell.ts';

const command = /^(?:\/((?:[^/\\]|\\.)*)\/\s*)?s([^\w\s\\])(.*)$/;
const classes: Readonly<Record<string, string>> = {
  digit: '0-9',
  xdigit: '0-9a-fA-F',
  space: '\\s',
};

/**
 * What `sed` with these arguments makes of each line. Null for anything but one substitution with
 * an optional `/address/`, and for a pattern that could take long.
 */
export function sedEdit(args: readonly string[]): ((line: string) => string) | null {
  const [script = '', ...files] = args.filter((word) => !word.startsWith('-'));
  const [, address = '', separator = '', rest = ''] = command.exec(script.trim()) ?? [];
  if (separator === '' || files.length !== 1 || script.includes(computed)) return null;
  const [from = '', to = '', flags, ...more] = rest.split(separator);
  if ((flags !== '' && flags !== 'g') || more.length > 0 || from === '') return null;
  const isExtended = args.some((word) => /^-[a-z]*[Er]|^--regexp-extended$/.test(word));
  const [selects, pattern] = [address, from].map((one) => regExpOf(one, isExtended, flags));
  if (!selects || !pattern) return null;
  const replacement = to.replaceAll(/\\(.)|[&$]/g, (whole, escaped?: string) => {
    if (escaped === undefined) return whole === '&' ? '$&' : '$$';
    return /\d/.test(escaped) ? `$0${escaped}` : escaped;
  });
  return (line) => (line.search(selects) < 0 ? line : line.replace(pattern, replacement));
}

function regExpOf(posix: string, isExtended: boolean, flags: string): RegExp | null {
  // In a basic expression these characters are operators only after a backslash.
  const extended = isExtended
    ? posix
    : posix.replaceAll(/\\.|[(){}+?|]/g, (token) => {
        if (token.length === 1) return `\\${token}`;
        return '(){}+?|'.includes(token.slice(1)) ? token.slice(1) : token;
      });
  const source = extended.replaceAll(/\[:(\w+):\]/g, (whole, name) => classes[name] ?? whole);
  const isSlow =
    /\)([*+]|\{(?![1-3]\}))|\.[*+][^(]*\)\{/.test(source) || source.split(/[*+]/).length > 6;
  if (isSlow || /\[:|\\[<>d]/.test(source)) return null;
  try {
    return new RegExp(source, flags);
  } catch {
    return null; // sed has its own opinion of it
  }
}
