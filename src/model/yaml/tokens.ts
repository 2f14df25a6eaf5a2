import { type CST, Lexer, Parser } from 'yaml';
import { UsageError, type UsageErrorKind } from '../errors.ts';
import { inputLimits } from '../input-limits.ts';
import { firstExcess, markers } from './size.ts';

/** Makes the error for a problem at an offset of the text. */
export type Refuse = (offset: number, message: string, kind?: UsageErrorKind) => Error;

export const tooDeep = `maps and lists are nested deeper than the limit of ${inputLimits.depth} levels`;

export const notUnicode = 'this text is neither UTF-8 nor UTF-16; save the file as UTF-8';

/** What copying from a web page leaves at the start of a line. The parser's errors would not name it. */
const pasted: readonly (readonly [start: RegExp, message: string])[] = [
  [/^```/, 'this is the fence of a Markdown code block; remove the lines with ```'],
  [
    /^([\w./-]+:|-)?\u00a0/,
    'this line has a no-break space (U+00A0); replace it with a plain space',
  ],
];

/** What pasting left in the first token of a line. */
export function pastingMistake(token: string): string | null {
  return pasted.find(([start]) => start.test(token))?.[1] ?? null;
}

/** Returns a function that takes a text's lexemes in order, and names what pasting left in each. */
function pastingFinder(): (lexeme: string) => string | null {
  let isLineStart = true;
  return (lexeme) => {
    const mistake = isLineStart ? pastingMistake(lexeme) : null;
    if (!markers.has(lexeme) && !/^ *$/.test(lexeme)) isLineStart = lexeme.endsWith('\n');
    return mistake;
  };
}

/**
 * Looks for those mistakes alone, in a text which another program parses.
 * @throws UsageError with the line
 */
export function refusePasted(text: string, file: string): void {
  if (!/\u00a0|```/.test(text)) return;
  const mistakeIn = pastingFinder();
  let line = 1;
  for (const lexeme of new Lexer().lex(text)) {
    const mistake = mistakeIn(lexeme);
    if (mistake) throw new UsageError(mistake, { position: { file, line, column: 1 } });
    line += lexeme.split('\n').length - 1;
  }
}

/**
 * The syntax tree of a text in YAML 1.2. It feeds the library's parser token by token, to stop at a
 * limit before memory is spent.
 */
export function* syntaxTree(text: string, refuse: Refuse): Generator<CST.Token> {
  const excess = firstExcess(text);
  if (excess) throw refuse(excess.offset, excess.message, 'over-limit');
  const parser = new Parser();
  const isWellFormed = text.isWellFormed();
  const mistakeIn = pastingFinder();
  for (const lexeme of new Lexer().lex(text)) {
    const { offset } = parser;
    const mistake = mistakeIn(lexeme);
    if (mistake) throw refuse(offset, mistake, 'pasted');
    for (const token of parser.next(lexeme)) {
      yield token;
      if (token.type === 'error') return; // only the first error is reported
    }
    // Besides the collections, the stack holds the document and one scalar.
    if (parser.stack.length > inputLimits.depth + 2) throw refuse(offset, tooDeep, 'over-limit');
    if (!isWellFormed && !lexeme.startsWith('#') && !lexeme.isWellFormed()) {
      throw refuse(offset, notUnicode);
    }
  }
  yield* parser.end();
}
