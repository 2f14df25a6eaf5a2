/**
 * Splits a POSIX shell script into simple commands. It runs nothing and accepts any text; what only
 * running would tell is marked.
 */

/** Stands in a word for text that is only known at run time. From Unicode's private use area. */
export const computed = '\ue000';
/** Stands for the pod's own IP address. */
export const podAddress = '\ue001';
/** A variable in a word: its name, and the default of `${NAME:-DEFAULT}`. */
export const variableMark = /\ue002([\w@]+)(?:-([^\ue003]*))?\ue003/g;

/** Begins an array of bash, and each of its elements. */
export const arrayMark = '\ue004';

/** A command runs only if the one at index `test` ends as `succeeds` says. Null for any other condition. */
export type Guard = { readonly test: number; readonly succeeds: boolean } | null;

export interface ShellCommand {
  /** Without quotes and redirections. */
  readonly words: readonly string[];
  /** As written, with its here-document. */
  readonly text: string;
  /** From 0. */
  readonly line: number;
  /** In a branch, a loop or a function, or after `&&` or `||`. */
  readonly isConditional: boolean;
  /** The conditions under which the command runs, apart from its function being called. */
  readonly guards: readonly Guard[];
  /** The operator that ends it: `|`, `&`, `&&`, `||`, `;`. */
  readonly end: string;
  /** The command, or a list or block around it, ends with `&`. */
  readonly isInBackground: boolean;
  /** The enclosing function. */
  readonly within: string | null;
  /** The file to which the command, or its group, redirects output. */
  readonly output: string | null;
  /** Whether that redirection is `>>`. */
  readonly appends: boolean;
  /** The command's here-document, which starts on the next line. */
  readonly input: string | null;
}

type Draft = { -readonly [Field in keyof ShellCommand]: ShellCommand[Field] };

interface Block {
  readonly kind: 'group' | 'branch' | 'case';
  /** The index of the block's first command. */
  readonly first: number;
  /** The index of the first command in the list that the block is a part of. */
  readonly listStart: number;
  readonly within: string | null;
  /** The conditions around the block. */
  readonly outer: readonly Guard[];
  /** The conditions of the current branch. */
  own: readonly Guard[];
}

const blank = /(?:[ \t\r]|\\\n)+|#[^\n]*/y;
const operator = /\n|&&|\|\||;;|\([ \t]*\)|&(?!>)|[;|()]/y;
const redirection = /(\d?|&)(<<<|<<-?|>>|[<>]&|[<>])[ \t]*/y;
const plain = /[^\s'"\\$`;&|()<>]+/y;
const variable = /\$(?:([A-Za-z_]\w*|[\d@])|\{([\w@]+|\w+\[@\])(?::?-([^}$`"']*)|:?\?[^}$`]*)?\})/y;
const opens: Readonly<Record<string, Block['kind']>> = {
  if: 'branch',
  while: 'branch',
  until: 'branch',
  for: 'branch',
  case: 'case',
  '{': 'group',
};

/** Bounds the work for deeply nested blocks. */
const maxGuards = 16;

export function parseShell(script: string): readonly ShellCommand[] {
  const commands: Draft[] = [];
  const blocks: Block[] = [];
  const documents: { command: Draft; delimiter: string; isQuoted: boolean }[] = [];
  /** The commands of each outermost list that ends with `&`. */
  const background: { from: number; to: number }[] = [];
  let [at, start, line, counted, listStart] = [0, 0, 0, 0, 0];
  let current: Draft | null = null;
  let closed: Block | undefined;
  let definition: string | null = null;
  let isChained = false;
  let chain: Guard = null;
  const negated = new Set<number>();
  const guardBy = (test: number, succeeds: boolean): Guard => ({
    test,
    succeeds: succeeds !== negated.has(test),
  });
  const guards = (): readonly Guard[] => {
    const { outer = [], own = [] } = blocks.at(-1) ?? {};
    const all = [...outer, ...own, ...(isChained ? [chain] : [])];
    return all.length > maxGuards ? [null] : all;
  };

  const take = (pattern: RegExp) => {
    pattern.lastIndex = at;
    const match = pattern.exec(script);
    if (match) at = pattern.lastIndex;
    return match;
  };
  const begin = (offset: number): Draft => {
    for (; counted < offset; counted++) if (script[counted] === '\n') line++;
    start = offset;
    const block = blocks.at(-1);
    const isConditional = isChained || (block !== undefined && block.kind !== 'group');
    const within = block?.within ?? null;
    return {
      words: [],
      text: '',
      line,
      isConditional,
      guards: guards(),
      end: ';',
      isInBackground: false,
      within,
      output: null,
      appends: false,
      input: null,
    };
  };
  const open = (kind: Block['kind']) => {
    const outer = blocks.at(-1);
    const isPlain = definition === null && !isChained && (outer?.kind ?? 'group') === 'group';
    const within = outer?.within ?? definition;
    blocks.push({
      kind: kind === 'group' && !isPlain ? 'branch' : kind,
      first: commands.length,
      listStart,
      within,
      outer: guards(),
      own: kind === 'group' ? [] : [null],
    });
    definition = null;
    listStart = commands.length;
  };
  const close = () => {
    listStart = blocks.at(-1)?.listStart ?? listStart;
    return blocks.pop();
  };
  const enterBranch = (keyword: string) => {
    const block = blocks.at(-1);
    if (keyword === '!') negated.add(commands.length);
    if (!block) return;
    const [first = null, ...later] = block.own;
    if (keyword === 'then' && commands.length === block.first + 1)
      block.own = [guardBy(block.first, true)];
    if ((keyword === 'else' || keyword === 'elif') && later.length === 0) {
      block.own = [
        first && { ...first, succeeds: !first.succeeds },
        ...(keyword === 'elif' ? [null] : []),
      ];
    }
  };
  const finish = (end: string, offset: number) => {
    if (current) commands.push(Object.assign(current, { end, text: script.slice(start, offset) }));
    if (end === '&') {
      while ((background.at(-1)?.from ?? -1) >= listStart) background.pop();
      background.push({ from: listStart, to: commands.length });
    }
    if (end === '\n' ? current || closed : ['&', ';', ';;'].includes(end))
      listStart = commands.length;
    if (end === '&&' || end === '||')
      chain = current && !isChained ? guardBy(commands.length - 1, end === '&&') : null;
    if (current || end !== '\n')
      isChained = end === '&&' || end === '||' || (end === '|' && isChained);
    current = null;
    closed = undefined;
  };
  const readDocuments = () => {
    for (const { command, delimiter, isQuoted } of documents.splice(0)) {
      const lines: string[] = [];
      while (at < script.length) {
        const text = take(/[^\n]*\n?/y)?.[0] ?? '';
        if (text.trim() === delimiter) break;
        lines.push(text);
      }
      const body = lines.join('');
      command.text += `\n${body}`;
      command.input = isQuoted ? body : readQuoted(body, 0, null).word;
    }
  };
  const word = () => {
    const read = readWord(script, at);
    at = read.end;
    return read.word;
  };

  while (at < script.length) {
    if (take(blank)) continue;
    const offset = at;
    const end = take(operator)?.[0];
    if (end !== undefined) {
      const isPattern = end === ')' && blocks.at(-1)?.kind === 'case';
      const isDefinition = end.length > 1 && end.startsWith('(');
      if (isDefinition) definition = current?.words.at(-1) ?? definition;
      if (isPattern || isDefinition) current = null;
      finish(end, offset);
      if (end === '\n') readDocuments();
      if (end === '(') open('group');
      if (end === ')' && !isPattern) closed = close();
      continue;
    }
    const [, stream, arrow] = take(redirection) ?? [];
    if (arrow !== undefined) {
      const from = at;
      const target = word();
      const isOutput = (arrow === '>' || arrow === '>>') && stream !== '2';
      if (closed) {
        const inner = isOutput ? commands.slice(closed.first) : [];
        for (const command of inner.filter(({ output }) => output === null))
          Object.assign(command, { output: target, appends: arrow === '>>' });
        continue;
      }
      current ??= begin(offset);
      if (isOutput) Object.assign(current, { output: target, appends: arrow === '>>' });
      if (arrow === '>&' && stream !== '2') current.output = '/dev/stderr';
      if (arrow === '<') current.words = [...current.words, target];
      if (arrow === '<<' || arrow === '<<-') {
        const isQuoted = /['"\\]/.test(script.slice(from, at));
        documents.push({ command: current, delimiter: target, isQuoted });
      }
      continue;
    }
    const text = word();
    if (at === offset) at++; // white space that the shell does not know
    if (current === null) {
      const kind = Object.hasOwn(opens, text) ? opens[text] : undefined;
      if (kind) open(kind);
      enterBranch(text);
      if (text === 'function' && take(blank)) definition = word();
      if (['fi', 'done', 'esac', '}'].includes(text)) {
        closed = close();
        continue;
      }
      const isKeyword = kind || ['then', 'else', 'elif', 'do', '!', 'function'].includes(text);
      if (isKeyword && text !== 'for' && text !== 'case') continue;
    }
    current ??= begin(offset);
    (current.words as string[]).push(text);
  }
  finish(';', script.length);
  for (const { from, to } of background)
    for (const command of commands.slice(from, to)) command.isInBackground = true;
  return commands;
}

/** The scripts of the outermost command substitutions in a command's text. */
export function substitutionsIn(text: string): readonly string[] {
  const scripts: string[] = [];
  let isQuoted = false;
  for (let at = 0; at < text.length; at++) {
    const [before = ' ', char, next] = [text[at - 1], text[at], text[at + 1]];
    if (char === '\\') at++;
    else if (char === '"') isQuoted = !isQuoted;
    else if (char === "'" && !isQuoted) at = closing(text, at) - 1;
    else if (char === '#' && !isQuoted && /\s/.test(before)) at = `${text}\n`.indexOf('\n', at);
    else if (char === '`' || (before === '$' && char === '(' && next !== '(')) {
      const end = closing(text, at) - 1;
      scripts.push(text.slice(at + 1, end));
      at = end;
    }
  }
  return scripts;
}

interface Read {
  readonly word: string;
  readonly end: number;
}

function readWord(text: string, from: number): Read {
  let word = '';
  let at = from;
  for (;;) {
    const char = text[at];
    let part: Read;
    if (char === "'") {
      const end = closing(text, at);
      part = { word: text.slice(at + 1, end - 1), end };
    } else if (char === '"') part = readQuoted(text, at + 1, '"');
    else if (char === '\\') part = { word: (text[at + 1] ?? '').replace('\n', ''), end: at + 2 };
    else if (char === '$' || char === '`') part = readExpansion(text, at);
    else if (char === '(' && word.endsWith('=')) part = readArray(text, at);
    else {
      plain.lastIndex = at;
      const match = plain.exec(text);
      if (!match) return { word, end: at };
      part = { word: match[0], end: plain.lastIndex };
    }
    word += part.word;
    at = part.end;
  }
}

function readArray(text: string, from: number): Read {
  const end = closing(text, from);
  const inner = text.slice(from + 1, end - 1);
  const elements = inner.includes('=(')
    ? [computed]
    : parseShell(inner).flatMap(({ words }) => words);
  return { word: ['', '', ...elements].join(arrayMark), end };
}

/** Text in double quotes, or a here-document. */
function readQuoted(text: string, from: number, quote: '"' | null): Read {
  let word = '';
  let at = from;
  while (at < text.length && text[at] !== quote) {
    const [char, next = ''] = [text[at], text[at + 1]];
    if (char === '$' || char === '`') {
      const part = readExpansion(text, at);
      word += part.word;
      at = part.end;
    } else if (char === '\\' && '$`"\\'.includes(next)) {
      word += next;
      at += 2;
    } else {
      word += char;
      at++;
    }
  }
  return { word, end: at + 1 };
}

function readExpansion(text: string, at: number): Read {
  variable.lastIndex = at;
  const [whole, bare, braced, fallback] = variable.exec(text) ?? [];
  if (whole !== undefined) {
    const suffix = fallback === undefined ? '' : `-${fallback}`;
    return {
      word: `\ue002${bare ?? braced?.replace('[@]', '@')}${suffix}\ue003`,
      end: at + whole.length,
    };
  }
  if (text[at] === '`') return { word: computed, end: closing(text, at) };
  const next = text[at + 1] ?? ' ';
  if ('({'.includes(next)) return { word: computed, end: closing(text, at + 1) };
  return '*#?$!-'.includes(next) ? { word: computed, end: at + 2 } : { word: '$', end: at + 1 };
}

const closers: Readonly<Record<string, string>> = { '(': ')', '{': '}' };

/** The offset after the quote or bracket that closes the one at `from`. */
function closing(text: string, from: number): number {
  const awaited: string[] = [];
  for (let at = from; at < text.length; at++) {
    const char = text[at] ?? '';
    const top = awaited.at(-1);
    if (char === top) awaited.pop();
    else if (top === "'") continue;
    else if (char === '\\') at++;
    else if (top === '"' && !(text[at - 1] === '$' && char in closers)) continue;
    else if (`'"\`({`.includes(char)) awaited.push(closers[char] ?? char);
    if (awaited.length === 0) return at + 1;
  }
  return text.length;
}
