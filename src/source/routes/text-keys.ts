/**
 * The keys and values in a script or a configuration file. Mounted files are often templates that
 * no parser accepts, so this reads what the usual formats share: pairs, flags and nesting.
 */

export interface TextKey {
  /** The path of keys, joined by dots. Empty for the rest of a line. */
  readonly name: string;
  /** Null for an expression of a program. */
  readonly value: string | null;
  /** From 0. */
  readonly line: number;
}

/** A comment up to the end of its line, or a quoted text, in which none begins. */
const quotedOrComment = /("[^"\n]*"|'[^'\n]*')|(?<!\S)(?:#|\/\/\s|^;).*/g;
/** Longer lines are data or minified code. */
const maxLineLength = 4096;
/** `getenv("NAME", "default")`, in any language. */
const lookupWithDefault = /(?<![\w.])[\w.]+\(["']([A-Z]\w*)["'],\s*["']?([^\s"')]*)["']?\)/g;

const keyForms = [
  String.raw`(?:--|-D)(?<flag>[a-z][\w.-]*)(?:=|\s+(?!-))`,
  String.raw`-(?<letter>[hpan])\s+(?!-)`,
  String.raw`<(?<tag>[\w.-]+)>(?=[^<]*<\/)`,
  String.raw`["':$]?(?<key>[A-Za-z_][\w.-]*)["']?(?:\s*=>?(?!=)|\s*:(?=[\s"'{[]|$)|(?<=["']):)\s*`,
];
const valueForms = [
  String.raw`(?<quote>["'])(?<quoted>(?:, |\S)*?)\k<quote>(?![\w"'$])`,
  String.raw`\[(?<list>[^\][{}()=]*)\]`,
  String.raw`(?<bare>(?:\$\{[^}]*\}|\$\([^)]*\)|\{\{.*?\}\}|[,;](?=\w)|<(?!\/)|[^\s"',;<(){}[\]])+)`,
];
const token = new RegExp(
  String.raw`(?<![^\s,;>({["'])(?:${keyForms.join('|')})(?:${valueForms.join('|')}|(?<opens>[{[(]|$))|(?<bracket>[(){}[\]])`,
  'g',
);
/** The flags of redis-cli. */
const letters: Readonly<Record<string, string>> = { h: 'host', p: 'port', a: 'password', n: 'db' };

/** @param isProgram whether a word without quotes may be a variable of a program */
export function keysIn(text: string, isProgram: boolean): TextKey[] {
  let section: readonly string[] = [];
  let parents: { readonly indent: number; readonly path: readonly string[] }[] = [];
  return text.split('\n').flatMap((raw, line) => {
    if (raw.length > maxLineLength) return [];
    const content = raw
      .replaceAll(quotedOrComment, '$1')
      .replaceAll(lookupWithDefault, (_, name, fallback) => `"\${${name}:-${fallback}}"`)
      .trimEnd();
    const header = /^\s*\[+([\w.-]+)\]+$/.exec(content)?.[1];
    if (header) section = [header];
    if (header || content === '') return [];
    const indent = /^\s*(- )?/.exec(content)?.[0].length ?? 0;
    parents = parents.filter((parent) => parent.indent < indent);
    const { keys, path } = readLine(
      content.slice(indent),
      parents.at(-1)?.path ?? section,
      isProgram,
    );
    parents.push({ indent, path });
    return keys.map((key) => ({ ...key, line }));
  });
}

/** The path is that of the keys that are still open at the end of the line. */
function readLine(
  content: string,
  parent: readonly string[],
  isProgram: boolean,
): { readonly keys: readonly Omit<TextKey, 'line'>[]; readonly path: readonly string[] } {
  const path = [...parent];
  const keys: Omit<TextKey, 'line'>[] = [];
  const nameOf = (own = ''): string => [...path, own].filter(Boolean).join('.');
  let [rest, end] = ['', 0];
  for (const { 0: whole, index, groups = {} } of content.matchAll(token)) {
    const { flag, letter = '', tag, key, quoted, list, bare, opens, bracket } = groups;
    if (bracket) {
      if ('({['.includes(bracket)) path.push('');
      else if (path.length > parent.length) path.pop();
      continue;
    }
    const name = flag ?? letters[letter] ?? tag ?? key ?? '';
    const isExpression =
      isProgram &&
      key &&
      /^[a-z_][\w.]*(,|$)/i.test(bare ?? '') &&
      (path.length > 0 || /\s/.test(whole));
    const value = quoted ?? bare ?? list?.replaceAll(/["'\s]/g, '') ?? '';
    if (opens !== undefined) path.push(name);
    else keys.push({ name: key || tag ? nameOf(name) : name, value: isExpression ? null : value });
    // A command substitution has flags and hosts of its own.
    const command = /\$\(([^)]*\s[^)]*)\)/.exec(value)?.[1];
    if (command) keys.push(...readLine(command, [], isProgram).keys);
    rest += `${content.slice(end, index)} `;
    end = index + whole.length;
  }
  rest += content.slice(end);
  const item = end === 0 ? /^["']?([^\s"']+?)["']?,?$/.exec(rest)?.[1] : undefined;
  if (/\w/.test(rest)) keys.push({ name: item ? nameOf() : '', value: item ?? rest });
  return { keys, path };
}
