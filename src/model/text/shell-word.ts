/** The text as one word of a POSIX shell, in quotes only where it needs them. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

/** The text, if it needs no quotes in a shell or in YAML. */
export function plainWord(text: unknown): string | null {
  return typeof text === 'string' && /^[\w/][\w./-]{0,252}$/.test(text) ? text : null;
}
