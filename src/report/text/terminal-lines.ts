/** A line for a terminal, which colours the `mark` with which it begins. */
export interface MarkedLine {
  readonly mark: string;
  readonly tone: 'good' | 'bad' | 'open' | 'heading' | 'dim';
  readonly rest: string;
}

interface Paragraph {
  readonly label: string;
  readonly text: string;
  readonly tone?: MarkedLine['tone'];
  readonly maxLines?: number;
}

/** Lines that cannot be wrapped, with a form for a terminal that they do not fit. */
interface Table {
  readonly wide: readonly string[];
  readonly narrow: readonly string[];
}

export type Line = string | MarkedLine | Paragraph | Table;

/** GitHub masks a secret only within one line, and a secret may have spaces. Its logs get `unwrapped`. */
export type Layout = 'wrapped' | 'unwrapped';

export const verdictTones = {
  pass: 'good',
  fail: 'bad',
  inconclusive: 'open',
  error: 'bad',
} as const;

/** The full width of a result. Commands, paths and snippets may be wider, so that they can be copied. */
export const resultColumns = 120;

/** The lines without colour. */
export function plainText(lines: readonly Line[], layout: Layout = 'wrapped'): string {
  return laidOut(lines, layout)
    .map((line) => (typeof line === 'string' ? line : line.mark + line.rest))
    .join('\n');
}

/** Breaks text at spaces. A word that is longer than a line stays whole. */
export function wrap(text: string, columns: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= columns) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else {
      lines.push(word);
    }
  }
  return lines;
}

const cutMark = ' …';

/** Text that is wrapped beside its label, and ends with an ellipsis if it has over `maxLines`. */
export function labelled(
  label: string,
  text: string,
  options: Pick<Paragraph, 'tone' | 'maxLines'> = {},
): Line[] {
  return [{ label, text, ...options }];
}

/** The lines as they are printed in a terminal that is `columns` wide. */
export function laidOut(
  lines: readonly Line[],
  layout: Layout,
  columns: number = resultColumns,
): (string | MarkedLine)[] {
  return lines.flatMap<string | MarkedLine>((line) => {
    if (typeof line === 'string' || 'mark' in line) return [line];
    if ('wide' in line)
      return line.wide.some((row) => row.length > columns) ? line.narrow : line.wide;
    return layout === 'wrapped'
      ? paragraphLines(line, resultColumns, Math.min(columns, resultColumns))
      : paragraphLines(line, Infinity, Infinity);
  });
}

/** With less room beside its label, a text goes below it. */
const minTextColumns = 30;
const indentBelowLabel = 4;

/** `maxLines` counts at the full width, so that a narrow terminal shows the same words. */
function paragraphLines(
  { label, text, tone, maxLines = Infinity }: Paragraph,
  fullColumns: number,
  columns: number,
): (string | MarkedLine)[] {
  const isBelow = label.length > indentBelowLabel && columns - label.length < minTextColumns;
  const indent = isBelow ? indentBelowLabel : label.length;
  const all = text
    .split(/\r?\n/)
    .flatMap((part, at) =>
      wrap(part, fullColumns - indent - cutMark.length).map((line) => ({ line, at })),
    );
  const kept = [...Map.groupBy(all.slice(0, maxLines), ({ at }) => at).values()].flatMap((part) =>
    wrap(part.map(({ line }) => line).join(' '), columns - indent - cutMark.length),
  );
  return [...(isBelow ? [''] : []), ...kept].map((line, at, { length }) => {
    const rest = at === length - 1 && all.length > maxLines ? line + cutMark : line;
    if (at > 0) return ' '.repeat(indent) + rest;
    return tone ? { mark: label, tone, rest } : label + rest;
  });
}
