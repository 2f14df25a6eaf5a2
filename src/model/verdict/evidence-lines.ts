/** The most evidence lines that people see for one check; the files contain the rest. */
const maxLines = 12;

/** The first 12 evidence lines of a finding, with a count of the others. */
export function shortened(lines: readonly string[]): readonly string[] {
  if (lines.length <= maxLines) return lines;
  const shown = lines.slice(0, maxLines - 1);
  return [...shown, `and ${lines.length - shown.length} more`];
}
