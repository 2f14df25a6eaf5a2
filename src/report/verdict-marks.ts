import type { Verdict } from '../model/verdict/verdict.ts';

/** The symbol of each verdict in Markdown. */
export const verdictMarks: Readonly<Record<Verdict, string>> = {
  pass: '✅',
  fail: '❌',
  inconclusive: '❔',
  error: '💥',
};

/** Replaces the symbol of a pass with a reservation, such as a loss or a warning. */
export const lossMark = '⚠️';

/** `✅ pass`, for a table's cell. */
export function markedVerdict(verdict: Verdict): string {
  return `${verdictMarks[verdict]} ${verdict}`;
}

/** `✅ Pass`, for a heading. */
export function markedTitle(verdict: Verdict): string {
  return `${verdictMarks[verdict]} ${capitalised(verdict)}`;
}

export const capitalised = (text: string) => text.replace(/./, (letter) => letter.toUpperCase());
