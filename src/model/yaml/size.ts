import { CST, Lexer } from 'yaml';
import { inputLimits } from '../input-limits.ts';

/** The lexer's own markers, which are not part of the text. */
export const markers: ReadonlySet<string> = new Set([CST.DOCUMENT, CST.FLOW_END, CST.SCALAR]);

const moreValuesThan = (limit: number): string =>
  `more than the limit of ${limit} keys and values; split the file`;
export const tooManyValues = moreValuesThan(inputLimits.values);
const tooManyTokens = `more than the limit of ${inputLimits.tokens} YAML tokens; split the file`;

/** Where a text passes the limit on tokens or on values, found without building its tree. */
export function firstExcess(
  text: string,
  maxValues: number = inputLimits.values,
): { readonly offset: number; readonly message: string } | null {
  if (text.length <= maxValues) return null;
  const valuesBegunBy = valueCounter();
  let offset = 0;
  let tokens = 0;
  let values = 0;
  for (const lexeme of new Lexer().lex(text)) {
    values += valuesBegunBy(lexeme);
    if (values > maxValues) return { offset, message: moreValuesThan(maxValues) };
    if (markers.has(lexeme)) continue;
    if (++tokens > inputLimits.tokens) return { offset: 0, message: tooManyTokens };
    offset += lexeme.length;
  }
  return null;
}

/**
 * Counts the places for keys and values, lexeme by lexeme: a document's root, the items of lists and
 * both sides of pairs. It never counts more than `expandAliases`, which has the last word.
 */
function valueCounter(): (lexeme: string) => number {
  /** The open `[` and `{`. */
  const flows: string[] = [];
  /** At the start of a document, or of an entry in `[]` or `{}`. */
  let isPlaceEmpty = false;
  let isScalarText = false;
  return (lexeme) => {
    // Too deep a text is the parser's to refuse, which it does at once.
    if (flows.length > inputLimits.depth) return 0;
    if (isScalarText) {
      isScalarText = false;
      return 0;
    }
    const filled = Number(isPlaceEmpty);
    switch (CST.tokenType(lexeme)) {
      case 'doc-mode':
      case 'comma':
        isPlaceEmpty = true;
        return 0;
      case 'flow-seq-start':
      case 'flow-map-start':
        flows.push(lexeme);
        isPlaceEmpty = true;
        return filled;
      case 'flow-seq-end':
      case 'flow-map-end':
        flows.pop();
        isPlaceEmpty = false;
        return 0;
      case 'seq-item-ind':
        isPlaceEmpty = false;
        return filled + 1;
      case 'map-value-ind':
        isPlaceEmpty = false;
        // In `{}` the key has been counted as the entry.
        return filled + (flows.at(-1) === '{' ? 1 : 2);
      case 'scalar':
        isScalarText = true;
        isPlaceEmpty = false;
        return filled;
      case 'single-quoted-scalar':
      case 'double-quoted-scalar':
      case 'alias':
        isPlaceEmpty = false;
        return filled;
      default:
        return 0;
    }
  };
}
