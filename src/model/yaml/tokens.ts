import { CST, Lexer, Parser } from 'yaml';
import { UsageError, type UsageErrorKind } from '../errors.ts';
import { inputLimits } from '../input-limits.ts';
import { firstExcess, markers } from './size.ts';

/** Makes the error for a problem at an offset of the text. */
export type Refuse = (offset: number, message: string, kind?: UsageErrorKind) => Error;

export const tooDeep = `maps and lists are nested deeper than the limit of ${inputLimits.depth} levels`;

/** What copying from a web page leaves at the start of a line. The parser's errors would not name it. */
const pasted: readonly (readonly [start: RegExp, message: string])[] = [
  [/^```/, 'this is the fence of a Markdown code block; remove the lines with ```'],
  [
    /^([\w./-]+:|-)?\u00a0/,
    'this line has a no-break space (U+00A0); replace it with a plain space',
  ],
];

/** Returns a function that takes a text's lexemes in order, and names what pasting left in each. */
function pastingFinder(): (lexeme: string) => string | null {
  let isLineStart = true;
  return (lexeme) => {
    const mistake = isLineStart ? pasted.find(([start]) => start.test(lexeme)) : undefined;
    if (!markers.has(lexeme) && !/^ *$/.test(lexeme)) isLineStart = lexeme.endsWith('\n');
    return mistake?.[1] ?? null;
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
 * The syntax tree of a text. It feeds the library's parser token by token, to stop at a limit before
 * memory is spent and to start a new document where one JSON object follows another, as kubectl does.
 */
export function* syntaxTree(
  text: string,
  onNewLine: (offset: number) => void,
  refuse: Refuse,
): Generator<CST.Token> {
  onNewLine(0);
  const excess = firstExcess(text);
  if (excess) {
    // The error's position needs the lines before it.
    for (let at = 0; at < excess.offset; at++) if (text[at] === '\n') onNewLine(at + 1);
    throw refuse(excess.offset, excess.message, 'over-limit');
  }
  const parser = new Parser(onNewLine);
  const isWellFormed = text.isWellFormed();
  let isAfterRootMap = false;
  const mistakeIn = pastingFinder();
  for (const lexeme of new Lexer().lex(text)) {
    const { offset } = parser;
    const mistake = mistakeIn(lexeme);
    if (mistake) throw refuse(offset, mistake, 'pasted');
    if (isAfterRootMap && lexeme === '{') {
      yield* parser.end();
      yield* parser.next(CST.DOCUMENT);
    }
    for (const token of parser.next(lexeme)) {
      yield token;
      if (token.type === 'error') return; // only the first error is reported
    }
    // Besides the collections, the stack holds the document and one scalar.
    if (parser.stack.length > inputLimits.depth + 2) throw refuse(offset, tooDeep, 'over-limit');
    if (!isWellFormed && !lexeme.startsWith('#') && !lexeme.isWellFormed()) {
      throw refuse(offset, 'this text is neither UTF-8 nor UTF-16; save the file as UTF-8');
    }
    if (lexeme.trim() !== '') isAfterRootMap = lexeme === '}' && isRootFlow(parser.stack);
  }
  yield* parser.end();
}

function isRootFlow(stack: readonly CST.Token[]): boolean {
  return stack.length === 2 && stack[1]?.type === 'flow-collection';
}
