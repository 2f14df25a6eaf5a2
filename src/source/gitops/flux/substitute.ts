import { parseValues } from '../../../kube/helm/values-tree.ts';

/** The value of a variable, whose expression may have a default; null when it is not set. */
export type Lookup = (name: string, hasDefault: boolean) => string | null;

/** The text of an expression that is not evaluated here. */
export type Unsupported = (expression: string) => string;

const maxDepth = 20;

/**
 * Replaces `${VAR}` as Flux's envsubst does. `$VAR` stays, and `$$` is a `$`. A default applies to
 * an empty value too, with or without the colon.
 */
export function substitute(text: string, lookup: Lookup, unsupported: Unsupported, depth = 0) {
  let result = '';
  let from = 0;
  for (let at = text.indexOf('$'); at >= 0; at = text.indexOf('$', from)) {
    result += text.slice(from, at);
    if (text[at + 1] !== '{') {
      result += '$';
      from = at + (text[at + 1] === '$' ? 2 : 1);
      continue;
    }
    const end = closingBrace(text, at + 2);
    if (end < 0 || depth > maxDepth) return result + unsupported('${');
    const inner = (part: string): string => substitute(part, lookup, unsupported, depth + 1);
    const expression = text.slice(at + 2, end);
    result +=
      evaluate(expression, lookup, inner) ?? unsupported(/^#?\w*/.exec(expression)?.[0] ?? '');
    from = end + 1;
  }
  return result + text.slice(from);
}

function closingBrace(text: string, start: number): number {
  for (let at = start, open = 1; at < text.length; at++) {
    if (text.startsWith('${', at)) open++;
    else if (text[at] === '}' && --open === 0) return at;
  }
  return -1;
}

/** Null for what is not supported: patterns with wildcards, and operations on unknown values. */
function evaluate(expression: string, lookup: Lookup, inner: (text: string) => string) {
  const [, length, name, operator = '', rest = ''] =
    /^(#?)(\w+)(:?[-=]|\^\^?|,,?|##?|%%?|\/[/#%]?|:|$)(.*)$/s.exec(expression) ?? [];
  if (name === undefined) return null;
  const hasDefault = /[-=]/.test(operator);
  const value = lookup(name, hasDefault) ?? '';
  if (hasDefault) return value || inner(rest);
  if (operator === '' && length === '') return value;
  if (/rkcunknown\d/.test(value)) return value;
  if (length !== '') return String(Buffer.byteLength(value));
  if (operator === '^^') return value.toUpperCase();
  if (operator === ',,') return value.toLowerCase();
  if (operator === '^') return value.slice(0, 1).toUpperCase() + value.slice(1);
  if (operator === ',') return value.slice(0, 1).toLowerCase() + value.slice(1);
  if (operator === ':') {
    const [, offset, count] = /^(\d+)(?::(\d+))?$/.exec(inner(rest)) ?? [];
    if (offset === undefined) return null;
    return value.slice(Number(offset)).slice(0, count === undefined ? undefined : Number(count));
  }
  if (operator.startsWith('/')) {
    const [old = '', ...others] = rest.split(/(?<!\\)\//).map((one) => one.replaceAll('\\/', '/'));
    return replaced(value, operator, inner(old), inner(others.join('/')));
  }
  if (/[*?[\\]/.test(rest)) return null;
  return replaced(value, `/${operator[0]}`, inner(rest), '');
}

function replaced(value: string, operator: string, old: string, text: string): string {
  if (operator === '//') return value.replaceAll(old, () => text);
  if (operator === '/') return value.replace(old, () => text);
  if (operator === '/#') return value.startsWith(old) ? text + value.slice(old.length) : value;
  return value.endsWith(old) ? value.slice(0, value.length - old.length) + text : value;
}

/**
 * Flux substitutes in the YAML that kustomize writes, which quotes a text only where it must. So
 * `"${PORT}"` becomes a number, whatever quotes the file has.
 * @returns undefined when the result is not valid YAML
 */
export function retyped(before: string, after: string): unknown {
  const isQuoted = /^[\s!"#%&'*,>@[\]`{|}]|^[-?:]( |$)|:( |$)| #|\n|\s$/.test(before);
  return isQuoted || before === after ? after : parseValues(`value: ${after}`)?.value;
}
