/** The white space and scalars of a text, by the rules of Go's YAML (go.yaml.in/yaml/v2, scannerc.go). */

import type { Refuse } from './tokens.ts';

const isBlank = (char: string | undefined): boolean => char === ' ' || char === '\t';
const isSpace = (char: string | undefined): boolean => isBlank(char) || char === '\n';

/** kubectl also ends a document at a `---` that a comment touches. */
const documentMarker = /---[ \t\n#]|\.\.\.[ \t\n]/y;
const plainEnd = /:[ \t\n]|[ \t]#|\n/g;
const plainEndInFlow = /:[ \t\n[{]|[ \t]#|[\n,[\]{}]/g;
const blockHeader = /[|>]([1-9][+-]?|[+-][1-9]?)?[ \t]*(#[^\n]*)?\n/y;
const quoteOrEscape = { '"': /\\.|"/gs, "'": /''?/g };
const specialInQuotes = {
  '"': /\\(?:\n[ \t\n]*|x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|.)|[ \t\n]+/gs,
  "'": /''|[ \t\n]+/g,
};
const escapes: Readonly<Record<string, string>> = {
  ...{ 0: '\0', a: '\x07', b: '\b', t: '\t', n: '\n', v: '\v', f: '\f', r: '\r', e: '\x1b' },
  ...{ N: '\x85', _: '\xa0', L: '\u2028', P: '\u2029' },
  ...Object.fromEntries([...'\t "\'/\\'].map((char) => [char, char])),
};

/** White space within a scalar: one line break is a space, and each further one stays. */
function folded(space: string): string {
  if (!space.includes('\n')) return space;
  return space.replaceAll(/[ \t]/g, '').slice(1) || ' ';
}

export class Scanner {
  readonly #text: string;
  readonly #refuse: Refuse;
  offset = 0;
  lineStart = 0;
  /** The end of the last token. */
  #tokenEnd = 0;

  /** @param text has only `\n` as line breaks */
  constructor(text: string, refuse: Refuse) {
    // kubectl and Helm end the last line, which shows in a block scalar.
    this.#text = text.endsWith('\n') ? text : `${text}\n`;
    this.#refuse = refuse;
  }

  /** Empty at the end of the text. */
  get char(): string {
    return this.#text[this.offset] ?? '';
  }

  get column(): number {
    return this.offset - this.lineStart;
  }

  get isFirstOnLine(): boolean {
    return this.#tokenEnd <= this.lineStart;
  }

  get isAtDocumentEnd(): boolean {
    return this.char === '' || (this.column === 0 && this.#match(documentMarker) !== null);
  }

  /** Whether this character comes next, with white space after it. */
  isAt(indicator: string): boolean {
    return this.char === indicator && isSpace(this.#text[this.offset + 1]);
  }

  invalid(problem: string, offset: number = this.offset): Error {
    return this.#refuse(offset, `not valid YAML: ${problem}`);
  }

  /** The column of a line's first token. */
  indentation(): number {
    for (let at = this.lineStart; at < this.offset; at++) {
      if (this.#text[at] === '\t') throw this.invalid('a tab indents this line; use spaces', at);
    }
    return this.column;
  }

  advance(length = 1): void {
    this.offset += length;
    this.#tokenEnd = this.offset;
  }

  /** @param pattern sticky, and within one line */
  take(pattern: RegExp): string {
    const token = this.#match(pattern)?.[0] ?? '';
    this.advance(token.length);
    return token;
  }

  skipBlanks(): void {
    while (isBlank(this.char)) this.offset++;
  }

  /** Also skips comments, which need no space before them unless a plain scalar does. */
  skipSpace(): void {
    for (;;) {
      this.skipBlanks();
      if (this.char === '#') this.offset = this.#text.indexOf('\n', this.offset);
      if (this.char !== '\n') return;
      this.lineStart = ++this.offset;
    }
  }

  /** Goes to the next line that begins with `---`. */
  skipDocument(): void {
    while (this.char !== '' && !(this.isAtDocumentEnd && this.char === '-')) {
      this.lineStart = this.offset = this.#text.indexOf('\n', this.offset) + 1;
    }
  }

  /** @param indent of the collection around it; null within `[]` and `{}`, where any will do */
  plain(indent: number | null): string {
    let [value, space] = ['', ''];
    let [end, lastLine] = [this.offset, this.lineStart];
    for (;;) {
      let stop = this.#match(indent === null ? plainEndInFlow : plainEnd)?.index ?? this.offset;
      while (stop > this.offset && isBlank(this.#text[stop - 1])) stop--;
      if (stop === this.offset) break;
      value += folded(space) + this.#text.slice(this.offset, stop);
      [end, lastLine] = [stop, this.lineStart];
      for (this.offset = stop; isSpace(this.char); this.offset++) {
        if (this.char === '\n') this.lineStart = this.offset + 1;
      }
      const goesOn = this.lineStart > lastLine && this.column > (indent ?? -1);
      if (!goesOn || this.char === '#' || this.isAtDocumentEnd) break;
      space = this.#text.slice(stop, this.offset);
    }
    this.#tokenEnd = this.offset = end;
    this.lineStart = lastLine;
    return value;
  }

  /** Its further lines may have any indentation. */
  quoted(quote: '"' | "'"): string {
    const start = this.offset++;
    let found = this.#match(quoteOrEscape[quote]);
    while (found !== null && found[0] !== quote) {
      this.offset = found.index + 2;
      found = this.#match(quoteOrEscape[quote]);
    }
    const written = this.#text.slice(start + 1, found?.index);
    if (found === null || /\n(---|\.\.\.)[ \t\n]/.test(written)) {
      throw this.invalid(`this ${quote} is not closed`, start);
    }
    this.#tokenEnd = this.offset = found.index + 1;
    if (written.includes('\n')) this.lineStart = start + 2 + written.lastIndexOf('\n');
    return written.replaceAll(specialInQuotes[quote], (special, at: number) => {
      if (special === "''") return "'";
      return special[0] === '\\' ? this.#unescaped(special, start + 1 + at) : folded(special);
    });
  }

  #unescaped(sequence: string, offset: number): string {
    if (sequence[1] === '\n') return sequence.slice(2).replaceAll(/[ \t]/g, '');
    const code = Number.parseInt(sequence.slice(2), 16);
    const char = code <= 0x10ffff ? String.fromCodePoint(code) : escapes[sequence.slice(1)];
    if (char !== undefined) return char;
    throw this.invalid('unknown escape; write \\\\ for a backslash, or use single quotes', offset);
  }

  /**
   * A `|` or `>` with its lines.
   * @param outer the indentation of the collection around it, wherever the `|` itself stands
   */
  block(outer: number): string {
    const isLiteral = this.char === '|';
    const [header, indicators = ''] = this.#match(blockHeader) ?? [];
    if (header === undefined) throw this.invalid(`the text of a ${this.char} begins on a new line`);
    this.offset += header.length;
    const step = Number(indicators.replace(/[+-]/, ''));
    const indent = step > 0 ? Math.max(outer, 0) + step : this.#blockIndent(outer);
    let [value, lineBreak, emptyLines, wasFoldable] = ['', '', '', false];
    for (;;) {
      this.lineStart = this.offset;
      while (this.column < indent && this.char === ' ') this.offset++;
      if (this.char === '\n') {
        emptyLines += '\n';
        this.offset++;
        continue;
      }
      if (this.column < indent) break;
      const isFoldable = !isLiteral && !isBlank(this.char);
      const end = this.#text.indexOf('\n', this.offset);
      value += wasFoldable && isFoldable ? emptyLines || ' ' : lineBreak + emptyLines;
      value += this.#text.slice(this.offset, end);
      [lineBreak, emptyLines, wasFoldable] = ['\n', '', isFoldable];
      this.offset = end + 1;
    }
    this.#tokenEnd = this.lineStart;
    if (indicators.includes('-')) return value;
    return value + lineBreak + (indicators.includes('+') ? emptyLines : '');
  }

  /** The most spaces on a line, up to the first line with text. */
  #blockIndent(outer: number): number {
    let [most, spaces] = [Math.max(outer + 1, 1), 0];
    for (let at = this.offset; this.#text[at] === ' ' || this.#text[at] === '\n'; at++) {
      spaces = this.#text[at] === ' ' ? spaces + 1 : 0;
      most = Math.max(most, spaces);
    }
    return most;
  }

  #match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.offset;
    return pattern.exec(this.#text);
  }
}
