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

export type Line = string | MarkedLine | Paragraph;

/** GitHub masks a secret only within one line, and a secret may have spaces. Its logs get `unwrapped`. */
export type Layout = 'wrapped' | 'unwrapped';

export const verdictTones = {
  pass: 'good',
  fail: 'bad',
  inconclusive: 'open',
  error: 'bad',
} as const;

/** The width of a result. Commands, paths and snippets may be wider, so that they can be copied. */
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

/** The lines as they are printed. */
export function laidOut(lines: readonly Line[], layout: Layout): (string | MarkedLine)[] {
  return lines.flatMap((line) =>
    typeof line === 'string' || 'mark' in line ? [line] : paragraphLines(line, layout),
  );
}

function paragraphLines(
  { label, text, tone, maxLines = Infinity }: Paragraph,
  layout: Layout,
): (string | MarkedLine)[] {
  const columns = layout === 'wrapped' ? resultColumns - label.length - cutMark.length : Infinity;
  const all = text.split(/\r?\n/).flatMap((line) => wrap(line, columns));
  return all.slice(0, maxLines).map((line, at) => {
    const rest = at === maxLines - 1 && all.length > maxLines ? line + cutMark : line;
    if (at > 0) return ' '.repeat(label.length) + rest;
    return tone ? { mark: label, tone, rest } : label + rest;
  });
}
